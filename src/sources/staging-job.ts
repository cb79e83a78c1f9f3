// Notices a dead job that used to copy a file into a staging directory, of which snapshots are still being taken.
import { HOUR } from '../support/dates-in-names.ts';
import { DAY } from './age.ts';
import { findIn } from './find.ts';
import type { Match } from './match.ts';
import type { RecoveryPoint } from './store.ts';
import { LAST_NEW_COPY } from './wording.ts';

/** How much the intervals of a scheduled job may differ. */
const JITTER = HOUR / 6;

/**
 * If the last three versions of a copied file were written at equal intervals, between an hour and a day, a job wrote them and not a person.
 * The file is then as old as the first snapshot with its last version. Archives are not searched: each would be read in full.
 * @param points of the same machine, newest first
 */
export async function dateByStagingJob(match: Match, points: readonly RecoveryPoint[]): Promise<Match> {
  const { point, file, age } = match;
  const own = points.filter(({ series }) => series === point.series);
  const first = own.findLast(({ takenAt }) => Number(takenAt) >= file.changedAt);
  if (point.isSlow || !first?.takenAt || first.takenAt >= age.at) return match;
  const versionBefore = async (time: number): Promise<number | undefined> => {
    const earlier = own.find(({ takenAt }) => Number(takenAt) < time);
    // An unreadable old snapshot says nothing about this one.
    return earlier && (await findIn(earlier, file.path).catch(() => []))[0]?.changedAt;
  };
  const previous = (await versionBefore(file.changedAt)) ?? -Infinity;
  const interval = file.changedAt - previous;
  if (interval < HOUR - JITTER || interval > DAY + JITTER) return match;
  const oldest = (await versionBefore(previous)) ?? -Infinity;
  if (Math.abs(previous - oldest - interval) > JITTER) return match;
  return { ...match, age: { ...age, at: first.takenAt, by: LAST_NEW_COPY } };
}
