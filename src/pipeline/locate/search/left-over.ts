// What a backup has of a stack, and the drill that `init` proposes does not use.
import { posix } from 'node:path';
import type { StoredFile } from '../../../sources/store.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { dumpName, type StoredDump } from './stored-dumps.ts';

/** Returns the dumps beside those that are used, without their copies, and volumes with the name of the stack that no compose file has. */
export function listUnused(
  used: readonly string[],
  {
    dumps,
    files,
    stack,
  }: {
    readonly dumps: readonly StoredDump[];
    readonly files: readonly StoredFile[];
    readonly stack: StackFacts;
  },
): string[] {
  const names = used.map(dumpName);
  const folders = used.map((pattern) => posix.dirname(pattern));
  const others = dumps
    .map(({ pattern }) => pattern)
    .filter((pattern) => !names.includes(dumpName(pattern)) && folders.includes(posix.dirname(pattern)));
  const known = stack.volumes.map(({ fullName }) => fullName);
  const volumes = files.flatMap(({ path }) => {
    const [folder, name = ''] = /^.*?\/([^/]+)\/_data(?=\/.)/.exec(path) ?? [];
    return folder !== undefined && name.startsWith(`${stack.name}_`) && !known.includes(name) ? folder : [];
  });
  return [...new Set([...others, ...volumes])];
}
