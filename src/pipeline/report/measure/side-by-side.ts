// Which other drills ran on the same machine: drills share its cores and its disk, so times are comparable only if this was the same.
import type { JournalEvent } from '../../../drill/events.ts';
import { selectEvents } from '../../../formats/journal/reader.ts';
import type { Report } from '../schema.ts';
import { roundToThousandths } from '../../../support/clock.ts';

type SideBySide = NonNullable<Report['sideBySide']>;

/** Returns null for a journal that does not say, such as that of a test that runs next to unknown others. */
export function measureOthers(events: readonly JournalEvent[], marks: Report['marks']): SideBySide | null {
  const changes = selectEvents(events, 'others');
  if (changes.length === 0) return null;
  const end = events.at(-1)?.t ?? 0;
  const intervals = changes.map(({ t, names }, index) => ({
    offset: t,
    seconds: roundToThousandths((changes[index + 1]?.t ?? end) - t),
    others: [...names],
  }));
  const [first] = selectEvents(events, 'repeated');
  return {
    most: Math.max(...intervals.map(({ others }) => others.length)),
    duringRecovery: meanBetween(intervals, marks.disaster, marks.firstResponse),
    intervals,
    ...(first && { firstAttempt: { reason: first.reason, others: [...first.others] } }),
  };
}

/** Returns the mean number of others, weighted by time. */
function meanBetween(
  intervals: SideBySide['intervals'],
  from: number | null,
  to: number | null,
): number | null {
  if (from === null || to === null || to <= from) return null;
  const overlaps = intervals.map(({ offset, seconds, others }) => {
    const overlap = Math.min(to, offset + seconds) - Math.max(from, offset);
    return Math.max(0, overlap) * others.length;
  });
  return roundToThousandths(overlaps.reduce((sum, one) => sum + one, 0) / (to - from));
}

/** Smaller differences are between drills that overlapped for moments more or less. */
const SAME = 0.1;

/**
 * Returns why the recovery times of these drills are not comparable; null if they are, or if there is nothing to compare.
 * @param drills those whose recovery time was measured
 */
export function warnOfUnequalLoad(drills: readonly Pick<Report, 'sideBySide'>[]): string | null {
  const others = drills.flatMap(({ sideBySide }) => sideBySide?.duringRecovery ?? []);
  if (Math.max(...others) - Math.min(...others) <= SAME) return null;
  return 'Recovery times are not comparable, because drills that run in parallel slow each other down by different amounts. For comparable times, run the drills with --jobs 1.';
}

/** Returns e.g. `no other drill`, `1 other drill` or `0.6 other drills on average`. */
export function formatOthers(mean: number): string {
  const rounded = Math.round(mean * 10) / 10;
  if (rounded === 0) return 'no other drill';
  if (!Number.isInteger(rounded)) return `${rounded} other drills on average`;
  return rounded === 1 ? '1 other drill' : `${rounded} other drills`;
}
