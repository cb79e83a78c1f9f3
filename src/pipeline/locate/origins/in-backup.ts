// Looks for places of a stack in the backups that a drill names: what they have is data, and its path is the most likely entry.
import { posix } from 'node:path';
import { datePoints, newestOfSeries } from '../../../sources/match.ts';
import type { StoreSource } from '../../../sources/kinds.ts';
import type { KeptPlace } from '../../../project/mounts/kept.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { findPlace, theOnly } from '../search/folders.ts';
import { listNight } from '../search/look-into.ts';
import type { PlaceWithoutEntry } from './sort.ts';
import { isFromBackup, type Target } from '../../../project/drill-file/targets.ts';
import type { FindOptions } from '../find-stored.ts';

/** Returns the stores of a drill. @param withFetched also those whose `fetch` command has to run first */
export function storesIn(
  { from }: Pick<BackupDrill, 'from'>,
  targets: readonly Target[],
  withFetched: boolean,
): StoreSource[] {
  const common = from && !('swarm-state' in from) ? [from] : [];
  const all = [...common, ...targets.filter(isFromBackup).map((target) => target.from)];
  const different = [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  return different.filter(({ fetch }) => withFetched || fetch === undefined);
}

/** Returns where the backup may have a path: where it is on this host, or beside what the drill restores from it. */
function likelyPaths(name: string, targets: readonly Target[]): string[] {
  const beside = targets.flatMap((target) => {
    if (target.kind !== 'files' || !name.startsWith('/') || /[*?]/.test(target.path)) return [];
    if (posix.basename(target.path) !== posix.basename(target.source)) return [];
    return posix.join(posix.dirname(target.path), posix.relative(posix.dirname(target.source), name));
  });
  return [...new Set([name, ...beside])];
}

/** Whether the newest backup has the path of this host. */
export async function isInBackup(
  { name }: Pick<KeptPlace, 'name'>,
  targets: readonly Target[],
  sources: readonly StoreSource[],
  { open }: FindOptions,
): Promise<boolean> {
  const paths = likelyPaths(name, targets);
  const has = async (source: StoreSource): Promise<boolean> => {
    const { points } = datePoints(await (await open(source)).points(), new Date());
    const own = points.filter(({ host }) => source.host === undefined || host === source.host);
    for (const point of newestOfSeries(own))
      for (const file of await point.list(paths)) if (paths.includes(file.path)) return true;
    return false;
  };
  // What is wrong with a store is said where the drill restores from it.
  return (await Promise.all(sources.map((source) => has(source).catch(() => false)))).includes(true);
}

/** Returns the path of each place in the newest backup, by its name. All of the backup is listed for it. */
export async function findInBackup(
  places: readonly PlaceWithoutEntry[],
  targets: readonly Target[],
  sources: readonly StoreSource[],
  { open }: FindOptions,
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const source of places.length > 0 ? sources : [])
    for (const [stack, own] of Map.groupBy(places, (place) => place.stack)) {
      // What is wrong with a store is said where the drill restores from it.
      const night = await listNight(await open(source), stack).catch(() => undefined);
      for (const { name, place } of night ? own : []) {
        const beside = likelyPaths(name, targets).find((path) => night?.files.has(path));
        const path =
          beside ??
          (night && theOnly(findPlace(night.files, place ?? { kind: 'bind', name }, stack))?.pattern);
        if (path !== undefined && !found.has(name)) found.set(name, path);
      }
    }
  return found;
}
