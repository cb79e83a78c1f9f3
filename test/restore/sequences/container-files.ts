// Writes of the owner into a container, outside its mounts, and where they are afterwards.
import type { NewMachine } from '../support/machines.ts';

/** Also works for a stopped container. */
export const writeInContainer = (container: string, text: string): string =>
  `printf ${text} >/tmp/${text}; docker cp /tmp/${text} ${container}:/opt/`;

/** Reads the contents, not the names. A killed restore may still be removing the container. */
const READ = `read_writes() { docker cp "$1:/opt" - 2>/dev/null | tar -xO 2>/dev/null | grep -aoE 'written-[0-9]{3}' | sed "s|$| $2|"; }`;

async function find({ root }: NewMachine, script: string): Promise<[string, string][]> {
  const found = await root.ok(`${READ}\n${script}`);
  return [...found.matchAll(/^(written-\d+) (.*)$/gm)].map(([, text = '', where = '']) => [text, where]);
}

/** Returns each write with `container/<name>`. */
export const findInContainers = (machine: NewMachine): Promise<[string, string][]> =>
  find(machine, 'for name in shop-web-1 shop-db-1; do read_writes $name container/$name; done');
