// What a run gained by having several drills at one time.
import { formatSeconds, roundToThousandths } from '../../support/clock.ts';
import type { Report, Run } from './schema.ts';

/**
 * Adds up the drills' times, and the time in which at least one ran. Times between drills don't count: the runs of a merged report may
 * be days apart.
 * @param drills in the order in which they started
 */
export function measureConcurrency(
  drills: readonly Pick<Report, 'startedAt' | 'totalSeconds'>[],
): Run['concurrency'] {
  let drillSeconds = 0;
  let elapsedSeconds = 0;
  let last = Number.NEGATIVE_INFINITY;
  for (const { startedAt, totalSeconds } of drills) {
    const start = Date.parse(startedAt) / 1000;
    const end = start + totalSeconds;
    drillSeconds += totalSeconds;
    elapsedSeconds += Math.max(0, end - Math.max(start, last));
    last = Math.max(last, end);
  }
  return {
    drillSeconds: roundToThousandths(drillSeconds),
    elapsedSeconds: roundToThousandths(elapsedSeconds),
    gain: elapsedSeconds > 0 ? roundToThousandths(drillSeconds / elapsedSeconds) : 1,
  };
}

/** A smaller gain is that of drills that overlapped for a moment, or not at all. */
const NOTABLE = 1.05;

/** Returns how long the drills took together and individually; null if they ran one after the other. */
export function describeGain({ drillSeconds, elapsedSeconds, gain }: Run['concurrency']): string | null {
  if (gain < NOTABLE) return null;
  return (
    `the drills ran in parallel and took ${formatSeconds(elapsedSeconds)}; ` +
    `their individual times add up to ${formatSeconds(drillSeconds)}`
  );
}
