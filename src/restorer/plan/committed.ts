// The files that a fresh clone has in a restore target, such as a `.gitkeep`. They don't make `--set-aside` necessary.
import { lstat, realpath } from 'node:fs/promises';
import { basename, relative } from 'node:path';
import { findRepository, readClone } from '../../project/mounts/clone.ts';
import { isWithin, PLACEHOLDER } from '../../project/mounts/project.ts';
import type { RestoreRequest } from './request.ts';

/** Sizes by relative path. */
export type Committed = ReadonlyMap<string, number>;

/** Returns the files that are as in the project's last commit; none if git can't be asked. */
export async function listCommitted({ base }: RestoreRequest, source: string): Promise<Committed> {
  if (!source.startsWith('/')) return new Map();
  try {
    const real = await realpath(source);
    const top = await findRepository(await realpath(base));
    if (top === undefined || !isWithin(real, top)) return new Map();
    const unchanged = (await readClone(top, [real])).files.filter(({ otherIn }) => otherIn === undefined);
    return new Map(
      await Promise.all(
        unchanged.map(async ({ path }) => [relative(real, path), (await lstat(path)).size] as const),
      ),
    );
  } catch {
    return new Map();
  }
}

/** An empty file that a service mounts by itself has the path ''. */
export const isOfClone = (committed: Committed, [path, size]: readonly [string, number]): boolean =>
  committed.get(path) === size || (size === 0 && (path === '' || PLACEHOLDER.test(basename(path))));
