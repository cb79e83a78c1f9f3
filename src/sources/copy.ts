// A small repository in place of a large one: the last backup of each job of one machine, for somebody who restores with the tool itself.
import { mkdir } from 'node:fs/promises';
import { cacheDirectory } from '../support/cache-directory.mjs';
import { labFailure } from '../support/errors.ts';
import { createPrivateFolder } from '../support/private-folder.ts';
import { DAY } from './age.ts';
import { openDirectory } from './directory/directory.ts';
import { machinesOf } from './machines.ts';
import { datePoints, newestOfSeries } from './match.ts';
import { pickItem } from './pick.ts';
import type { RecoveryPoint, Store, StoredItem } from './store.ts';

/** A job that has not run for longer has been given up. */
const LONGEST_PAUSE = 8 * DAY;

/**
 * Returns the recovery point of this name and the newest of each other job, the oldest first.
 * @param options.isOlder whether a backup before the newest was asked for: what came after it does not count
 */
export function choosePoints(
  all: readonly RecoveryPoint[],
  name: string,
  { isOlder }: { readonly isOlder: boolean },
): RecoveryPoint[] {
  const own = machinesOf(datePoints(all, new Date()).points).find((points) =>
    points.some((one) => one.name === name),
  );
  const chosen = own?.find((one) => one.name === name);
  if (!own || !chosen) throw labFailure(`${name} was removed while the drill ran`, { code: 'store-failed' });
  const at = Number(chosen.takenAt);
  const near = own.filter(
    ({ takenAt }) => Number(takenAt) > at - LONGEST_PAUSE && !(isOlder && Number(takenAt) > at),
  );
  return [...new Set([...newestOfSeries(near), chosen])].sort(
    (a, b) => Number(a.takenAt) - Number(b.takenAt),
  );
}

/** Calls `use` with the folder of the copy, which is removed afterwards. @throws DrillError as the store does when it is read */
export async function withCopy<T>(
  store: Store,
  points: readonly RecoveryPoint[],
  use: (folder: StoredItem) => Promise<T>,
): Promise<T> {
  await mkdir(cacheDirectory(), { recursive: true });
  await using folder = await createPrivateFolder({ at: cacheDirectory() });
  await store.copyTo?.(folder.path, points);
  const copy = await openDirectory({ directory: folder.path }, folder.path, `the copy of ${store.name}`);
  return await use(await pickItem(copy, '/', { now: new Date() }));
}
