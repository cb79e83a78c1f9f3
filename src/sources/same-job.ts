// Tells whether one job made two backups, from when its backups came and what they cover. Names don't tell: some jobs use another one each night.
import { posix } from 'node:path';
import { readNames } from '../support/dates-in-names.ts';
import type { RecoveryPoint, StoredFile } from './store.ts';

/** With more entries than that on one level, their folder is what a backup covers. */
const MOST = 1000;

/** What a backup covers: the folders that its job was told, or else the first level of its listing that has more than one entry. */
export async function coverageOf(point: RecoveryPoint): Promise<readonly string[]> {
  const covered = point.paths ?? firstLevel(await point.listAll('/'));
  return readNames(covered.map((name) => ({ name }))).map(({ series }) => series);
}

/** Looks at each file once: a backup may have a million of them. */
function firstLevel(files: Iterable<StoredFile>): string[] {
  let folder: readonly string[] | undefined;
  let names = new Set<string>();
  for (const { path, type } of files) {
    if (type === 'directory') continue;
    const parts = path.split('/');
    folder ??= parts.slice(0, -1);
    const end = folder.findIndex((name, index) => name !== parts[index]);
    if (end >= 0) {
      names = new Set([folder[end] ?? '']);
      folder = folder.slice(0, end);
    }
    if (names.size <= MOST) names.add(parts[folder.length] ?? '');
  }
  const top = (folder ?? []).join('/');
  return names.size > MOST ? [top || '/'] : [...names].map((name) => `${top}/${name}`);
}

/** Whether something that one covers is, or is inside of, what the other covers. */
export function overlap(one: readonly string[], other: readonly string[]): boolean {
  const isInside = (path: string, folder: string): boolean =>
    path === folder || path.startsWith(posix.join(folder, '/'));
  return one.some((path) => other.some((own) => isInside(path, own) || isInside(own, path)));
}

/** What is known of each backup without looking into it. */
export type Run = Pick<RecoveryPoint, 'takenAt' | 'series'>;

const timeOf = ({ takenAt }: Run): number => Number(takenAt);

/** How much of the usual interval has to be over until the next backup may be the one in turn. */
const TURN = 0.75;
/** Backups don't come to the minute: so much longer than usual, an interval still has no gap. */
const WITHOUT_GAP = 1.1;

/** Where a newer backup stands to an older one with another name or other paths; `unclear` if the older one has no other of its series. */
export interface Standing {
  readonly is: 'in its turn' | 'of another job' | 'unclear';
  /** How long after the older one the first of the newer one's series came, in ms. */
  readonly waited: number;
}

/**
 * A job whose dump failed makes a backup where the next one was due, and none at other times. Jobs that run side by side have theirs between
 * those of each other.
 * @param points all of the machine, newest first
 */
export function standingOf(newer: Run, older: Run, points: readonly Run[]): Standing {
  const timesOf = (series: string): number[] => points.filter((one) => one.series === series).map(timeOf);
  const own = timesOf(older.series);
  const others = timesOf(newer.series);
  const last = timeOf(older);
  const waited = (others.findLast((at) => at > last) ?? timeOf(newer)) - last;
  const interval = usualInterval(own);
  if (interval === undefined) return { is: 'unclear', waited };
  const isBeside = (at: number): boolean => {
    const before = own.find((one) => one <= at);
    const after = own.findLast((one) => one > at);
    if (before === undefined || after === undefined) return false;
    return after - before < interval * WITHOUT_GAP || at - before < waited / 2;
  };
  const isInTurn = waited >= interval * TURN && !others.some(isBeside);
  return { is: isInTurn ? 'in its turn' : 'of another job', waited };
}

/** Of nights, some are missing, and of older backups, most were removed: a short one of the last intervals counts. @param times newest first */
function usualInterval(times: readonly number[]): number | undefined {
  const last = times.slice(0, 9);
  const intervals = last.slice(1).map((at, index) => (last[index] ?? at) - at);
  return intervals.sort((a, b) => a - b)[Math.floor(intervals.length / 4)];
}
