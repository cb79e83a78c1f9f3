// Decides in which recovery points and tars a drill looks for manifests: those of this backup, and those of the previous one.
import { posix } from 'node:path';
import { isTar } from '../../../support/file-extensions.ts';
import { startOf } from '../../../sources/find.ts';
import { datePoints, newestOfSeries } from '../../../sources/match.ts';
import { machinesOf } from '../../../sources/machines.ts';
import type { Location, Store, StoredItem } from '../../../sources/store.ts';
import { HOUR } from '../../../support/dates-in-names.ts';
import type { Area } from './list-files.ts';
import type { StoreSource } from '../../../sources/kinds.ts';

/** What the search needs of a `StoredTarget`. */
export interface RestoredItem {
  readonly target: Readonly<{ name: string; kind: string; path: string; from: StoreSource }>;
  readonly item: StoredItem;
  readonly store: Store;
}

/** A manifest and a backup belong together if they are at most this far apart. */
export const MAX_GAP = 6 * HOUR;
/** A tar up to this size is read in about a second, so it may be read just in case. */
const SMALL_TAR = 100e6;

/** @param isExpected whether an earlier drill found a manifest */
export async function findAreas(stored: readonly RestoredItem[], isExpected: boolean): Promise<Area[]> {
  const items = stored.map(async ({ item, target }) => {
    const isOpened = target.kind === 'files' && isTar(item.path) && (isExpected || item.bytes <= SMALL_TAR);
    // The restore reports a damaged tar.
    return (isOpened ? await item.asFolder?.().catch(() => undefined) : undefined) ?? item;
  });
  return merge((await Promise.all(items)).flatMap((item) => areasOf(item)));
}

function areasOf(item: StoredItem, location: Location | undefined = item.location): Area[] {
  if (!location) return [];
  const { point, file, tar, below } = location;
  const container = tar?.file ?? file;
  // The time in a name may be in another time zone, but no backup is newer than its file.
  const times = point.takenAt
    ? [Number(point.takenAt), ...point.evidence.flatMap(({ at, within }) => (within === 0 ? at : []))]
    : [Number(item.changedAt), container.type === 'file' ? container.changedAt : Infinity];
  const area = {
    point,
    prefix: tar?.file.path ?? '',
    restored: [{ ...file, below }],
    takenAt: Math.min(...times),
  };
  if (tar) return [area, ...areasOf(item, tar)];
  const archive = { ...file, type: 'file', path: `/${point.id}` } as const;
  return point.beside ? [area, { ...area, point: point.beside, restored: [archive] }] : [area];
}

const merge = (areas: readonly Area[]): Area[] =>
  [...Map.groupBy(areas, ({ point }) => point.id).values()].map((same) =>
    same.reduce((all, one) => ({
      ...all,
      restored: [...all.restored, ...one.restored],
      takenAt: Math.max(all.takenAt, one.takenAt),
    })),
  );

/** Adds the other snapshots of the same night, from which nothing is restored. */
export async function withSameNight(
  areas: readonly Area[],
  stored: readonly RestoredItem[],
  { isOfAnyHost = false } = {},
): Promise<Area[]> {
  const time = Math.max(...areas.map(({ takenAt }) => takenAt));
  const distance = ({ takenAt }: Area['point']): number => Math.abs(Number(takenAt) - time);
  const others: Area[] = [];
  for (const { store, target } of stored) {
    const host = isOfAnyHost ? undefined : target.from.host?.toLowerCase();
    const points = datePoints(await store.points(), new Date())
      .points.filter((one) => !one.isSlow && distance(one) <= MAX_GAP)
      .filter((one) => host === undefined || one.host?.toLowerCase() === host)
      .sort((a, b) => distance(a) - distance(b));
    for (const point of machinesOf(points).flatMap(newestOfSeries))
      others.push({ point, prefix: '', restored: [], takenAt: Number(point.takenAt) });
  }
  return merge([...areas, ...others]);
}

/** Returns the areas of the previous backup, except for large tars. */
export async function findPreviousAreas(stored: readonly RestoredItem[]): Promise<Area[]> {
  const areas: Area[] = [];
  for (const one of stored) {
    const { item, target } = one;
    if (!item.location) continue;
    const { point, file, tar, previous } = item.location;
    if (point.isSlow && ((await point.summary?.())?.bytes ?? Infinity) > SMALL_TAR) continue;
    if (previous && !tar && !isTar(file.path) && startOf(posix.dirname(target.path)).isNamed)
      areas.push({ point: previous, prefix: '', restored: [file], takenAt: Number(previous.takenAt) });
    else if (previous ?? !startOf(target.path).isNamed)
      for await (const earlier of item.earlier()) {
        areas.push(...(await findAreas([{ ...one, item: earlier }], false)));
        break;
      }
  }
  return merge(areas);
}
