// Notices a dump that was not made anew: its job failed, and the next one backed up what was still there from the night before.
import { HOUR } from '../support/dates-in-names.ts';
import { DAY } from './age.ts';
import { DATE_IN_NAME } from './wording.ts';
import type { Wanted } from './last-night.ts';
import { describePoint } from './machines.ts';
import { type Match, newestIn } from './match.ts';
import type { RecoveryPoint } from './store.ts';

const timeOf = (point: RecoveryPoint | undefined): number => Number(point?.takenAt);

/** What speaks against a dump: `isCertain` if each backup before had a new one, and the drill needs one that young. */
export interface Unchanged {
  readonly reason: string;
  readonly isCertain: boolean;
}

/**
 * Looks into older backups only if this one has the same dump as the one before: most likely, backups are taken more often than dumps are
 * made.
 * @param match a file that a program writes anew each time
 * @param points of the same machine, newest first
 */
export async function findUnchanged(
  match: Match,
  points: readonly RecoveryPoint[],
  { rpo, pattern, now }: Wanted,
): Promise<Unchanged | undefined> {
  const { point, age } = match;
  const own = points.filter(({ series }) => series === point.series);
  const [last, before, third] = own;
  const at = Number(age.at);
  // A name alone may have the time of any zone.
  if (!last || !before || !third || match.file.type !== 'file' || age.by === DATE_IN_NAME) return undefined;
  if (at > timeOf(before) || at <= timeOf(third)) return undefined;
  const interval = timeOf(last) - timeOf(before);
  const hadNew = async (one: RecoveryPoint): Promise<boolean> => {
    const found = await newestIn(one, pattern, { now }).catch(() => undefined);
    return found !== undefined && timeOf(one) - Number(found.age.at) < interval;
  };
  if (!(await hadNew(third))) return undefined;
  const weekBefore = own.find((one) => Math.abs(timeOf(last) - 7 * DAY - timeOf(one)) < interval / 2);
  if (weekBefore && !(await hadNew(weekBefore))) return undefined;
  return {
    reason: `${match.file.path}: the file is stale: it did not change between ${describePoint(before)} and ${describePoint(last)}`,
    isCertain: rpo < 2 * interval && (weekBefore !== undefined || !mayBeWeekend(timeOf(last))),
  };
}

/** Some jobs rest then. In the zone of the machine, it may be up to half a day earlier or later. */
const mayBeWeekend = (at: number): boolean =>
  [at - 12 * HOUR, at + 12 * HOUR].some((time) => [0, 6].includes(new Date(time).getUTCDay()));
