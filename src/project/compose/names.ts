// Messages with the names of the compose files: `db`, not `shop_db`.
import { relative } from 'node:path';
import type { Check } from '../../model/check.ts';
import { rewordObservation } from '../../model/observation.ts';
import type { Position, StackFacts } from './facts.ts';

/** Returns e.g. `deploy/shop.yml, line 12`. */
export const describePosition = ({ file, line }: Position): string =>
  `${relative(process.cwd(), file)}, line ${line}`;

/** What something of a stack is called in its compose file, and in the swarm. */
interface Named {
  readonly name: string;
  readonly fullName: string;
}

/** With several stacks, a name of a compose file would be ambiguous: then it is the one in the swarm. */
export const nameOf = ({ name, fullName }: Named, stacks: readonly StackFacts[]): string =>
  stacks.length > 1 ? fullName : name;

/** For an error that begins with the tool's own reason, and names the service only in passing. */
export const inUsersWords = (reason: string, services: readonly Named[]): string =>
  services.reduce(
    (text, { name, fullName }) =>
      text
        .replace(`service ${fullName}: `, '')
        .replace(` (service ${fullName})`, '')
        .replaceAll(fullName, name),
    reason,
  );

/** Replaces the names of services, volumes, networks, secrets and configs. */
export function asWritten(text: string, stacks: readonly StackFacts[]): string {
  const [stack, ...others] = stacks;
  if (!stack || others.length > 0) return text;
  const { services, volumes, networks, secrets, configs } = stack;
  const all: readonly Named[] = [...services, ...volumes, ...networks, ...secrets, ...configs];
  const written = new Map(all.map(({ fullName, name }) => [fullName, name]));
  return text.replaceAll(/[\w.-]+/g, (word) => written.get(word) ?? word);
}

export const inWordsOf = (stacks: readonly StackFacts[], check: Check): Check => ({
  ...check,
  observe: async (situation) =>
    rewordObservation(await check.observe(situation), (text) => asWritten(text, stacks)),
});
