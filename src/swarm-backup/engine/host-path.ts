// Reads the source of a bind mount on a manager's machine: a script that a service starts, or a directory that may be empty.
import { opendir, readFile, stat } from 'node:fs/promises';
import type { Engine } from '../../lab/engine/engine.ts';
import { execInContainer } from '../../lab/engine/process.ts';

/** The text of a small file, or the first names in a directory. Undefined for anything else. */
export type HostPath = string | readonly string[] | undefined;

const MOST_BYTES = 256 * 1024;
const MOST_NAMES = 1000;

const asText = (text: string): string | undefined => (text.includes('\0') ? undefined : text);

export async function readLocalPath(path: string): Promise<HostPath> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile())
    return found.size > MOST_BYTES ? undefined : readFile(path, 'utf8').then(asText, () => undefined);
  const directory = found?.isDirectory() ? await opendir(path).catch(() => undefined) : undefined;
  if (!directory) return undefined;
  const names: string[] = [];
  for await (const { name } of directory) if (names.push(name) === MOST_NAMES) break;
  return names;
}

const READ = `if [ -d "$1" ]; then printf d; ls -A "$1" | head -n ${MOST_NAMES}
elif [ -f "$1" ] && [ "$(stat -Lc %s "$1")" -le ${MOST_BYTES} ]; then printf f; cat "$1"; fi`;

export async function readPathInContainer(
  engine: Engine,
  container: string,
  path: string,
): Promise<HostPath> {
  const output = await execInContainer(engine, container, ['sh', '-c', READ, 'sh', path]);
  if (output.startsWith('d')) return output.slice(1).split('\n').filter(Boolean);
  return output === '' ? undefined : asText(output.slice(1));
}
