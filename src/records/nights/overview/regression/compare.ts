// Compares recoveries with a baseline. A recovery is slower than before only if it is slower than the machine's noise explains.
import { formatSeconds } from '../../../../support/clock.ts';
import { formatOthers } from '../../../../pipeline/report/measure/side-by-side.ts';
import type { Percentile } from '../../../history/percentile.ts';
import { type Measured, type Metric, METRICS } from './baseline.ts';

/** Fewer recoveries say nothing about how much they vary. */
export const FEWEST_SAMPLES = 5;
/** By how much more than the 95th percentile a recovery may take: a share of the median, and some seconds of any median. */
const TOLERANCE = { share: 0.1, seconds: 1 };
/** Smaller differences in the mean number of other drills come from drills that overlapped for moments more or less. */
const SAME_LOAD = 0.25;

export interface Comparison {
  readonly drill: string;
  readonly metric: Metric;
  /** `slower` is a regression. `unproven`: there is too little to compare with, or the machine was not the same. */
  readonly outcome: 'slower' | 'as before' | 'unproven';
  /** Seconds. */
  readonly now: number;
  /** Seconds; null without a baseline. */
  readonly limit: number | null;
  readonly detail: string;
}

const NAMES: Readonly<Record<Metric, string>> = {
  rta: 'recovery time',
  rpa: 'data loss window',
  proven: 'time to proven',
  total: 'time of the drill',
};

/**
 * Compares the 95th percentile of each metric that was measured; that of a single recovery is what it took.
 * @param baseline undefined if the drill had never recovered when the baseline was saved
 */
export const compareWithBaseline = (
  drill: string,
  now: Measured,
  baseline: Measured | undefined,
): Comparison[] =>
  METRICS.flatMap((metric) => {
    const value = now.metrics[metric]?.p95;
    return value === undefined ? [] : { drill, metric, now: value, ...judge(metric, value, now, baseline) };
  });

type Judgement = Pick<Comparison, 'outcome' | 'limit' | 'detail'>;

function judge(metric: Metric, value: number, now: Measured, baseline: Measured | undefined): Judgement {
  const before = baseline?.metrics[metric];
  const unproven = (detail: string, limit: number | null = null): Judgement => ({
    outcome: 'unproven',
    limit,
    detail: `${NAMES[metric]}: ${detail}`,
  });
  if (!baseline || !before) return unproven('the saved timings have no recovery of this drill');
  if (before.count < FEWEST_SAMPLES)
    return unproven(
      `the saved timings have ${before.count} recoveries (expected at least ${FEWEST_SAMPLES})`,
    );
  if (now.size !== baseline.size)
    return unproven(`the amount of data is ${now.size}, but ${baseline.size} in the saved timings`);
  const slowdown = measureSlowdown(now, baseline);
  const limit = limitOf(before, slowdown);
  const text =
    `${NAMES[metric]} ${formatSeconds(value)}, limit ${formatSeconds(limit)} ` +
    `(the limit is the saved p95, ${formatSeconds(before.p95)}, plus a margin for noise${describeSpeed(slowdown)})`;
  if (value <= limit) return { outcome: 'as before', limit, detail: text };
  const more = (now.others ?? 0) - (baseline.others ?? 0);
  if (more > SAME_LOAD)
    return unproven(
      `${text}; it shared the machine with ${formatOthers(now.others ?? 0)}, in the saved timings with ${formatOthers(baseline.others ?? 0)}`,
      limit,
    );
  return { outcome: 'slower', limit, detail: text };
}

/** Returns how much slower the machine packed and unpacked the same data than in the baseline; 1 if that is not known, or it was faster. */
const measureSlowdown = ({ packSeconds: now }: Measured, { packSeconds: before }: Measured): number =>
  now !== null && before !== null && before > 0 ? Math.max(1, now / before) : 1;

const limitOf = ({ median, p95 }: Percentile, slowdown: number): number =>
  slowdown * (p95 + Math.max(TOLERANCE.seconds, TOLERANCE.share * median));

const describeSpeed = (slowdown: number): string =>
  slowdown > 1 ? `; the machine was ${slowdown.toFixed(2)} times as slow as when the timings were saved` : '';
