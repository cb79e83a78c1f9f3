// The table with one row for each drill, as results.mustache shows it on the page of a run and on the auditor's pages.
import { labelOfFailure } from '../../../drill/failure-class.ts';
import { listObjectives, type Verdict } from '../../../drill/verdict/verdict.ts';
import type { EarlierResult } from '../earlier-results.ts';
import { compareRows } from '../failures.ts';
import type { FailureRow } from '../schema.ts';
import { drawBars, MOST_BARS } from './bars.ts';
import {
  capitalize,
  cssPercent,
  formatInteger,
  formatLossWindow,
  formatObjective,
  formatTime,
} from './format.ts';
import { VERDICT_SIGNS } from './verdict-view.ts';

type Measured = 'rtaSeconds' | 'rtoSeconds' | 'rpaSeconds' | 'rpoSeconds' | 'rpaIsLowerBound';

export interface ShownResult extends Pick<FailureRow, Measured | 'lostWrites' | 'acknowledgedWrites'> {
  readonly drill: string;
  readonly verdict: Verdict;
  readonly failure: string;
  /** What the verdict does not say, in sentences. */
  readonly caveats: readonly string[];
  /** Whether the recovery time is that of a part of the backup. */
  readonly isPartial: boolean;
  readonly earlier: readonly EarlierResult[];
}

/** Shorter than `not measured`: the columns of the table are narrow. */
const NONE = '–';

/** Drills that did not recover come first, then the slowest recovery. A row keeps the other fields of its result. */
export function buildResultRows<T extends ShownResult>(results: readonly T[]) {
  return results.toSorted(compareRows).map((result) => {
    const { rtaSeconds: rta, rtoSeconds: rto, rpaSeconds: rpa, rpoSeconds: rpo, lostWrites } = result;
    const objectives = listObjectives({ objectives: result, actual: { ...result, lostBeforeBackup: null } });
    const isMissed = (name: string): boolean =>
      objectives.some((one) => one.objective === name && one.isMissed);
    const scale = Math.max(rta ?? 0, rto ?? 0) * 1.02;
    return {
      ...result,
      ...VERDICT_SIGNS[result.verdict],
      // A drill that never started has only its name.
      failure: result.failure === result.drill ? '' : capitalize(labelOfFailure(result.failure)),
      caveats: result.caveats.map((text) => ({ text })),
      time: {
        value: formatTime(rta),
        of: rta !== null && rto !== null && formatObjective(rto),
        isMissed: isMissed('RTO'),
      },
      gauge: rta !== null && rto !== null && { length: cssPercent(rta, scale), mark: cssPercent(rto, scale) },
      lost:
        lostWrites === null
          ? NONE
          : `${formatInteger(lostWrites)} of ${formatInteger(result.acknowledgedWrites)}`,
      age: rpa !== null &&
        (rpa > 0 || rpo !== null) && {
          value: formatLossWindow(rpa, result.rpaIsLowerBound),
          of: rpo !== null && formatObjective(rpo),
          isMissed: isMissed('RPO'),
        },
      trend: buildTrend(result),
    };
  });
}

/** A result without a recovery time has a bar of the full height: its recovery did not end. */
function buildTrend({ earlier, verdict, rtaSeconds }: ShownResult) {
  const previous = earlier.at(-1);
  if (!previous) return null;
  const results = [...earlier, { verdict, rta: rtaSeconds }].slice(-MOST_BARS);
  const slowest = Math.max(...results.map(({ rta }) => rta ?? 0)) || 1;
  const bars = drawBars(results.map(({ rta }) => rta ?? slowest));
  return {
    words: `The last ${results.length} results: ${results.map(describeResult).join('; ')}`,
    bars: results.map((result, index) => ({
      ...bars[index],
      ...(result.verdict !== 'recovered' && { tone: VERDICT_SIGNS[result.verdict].tone }),
    })),
    previous: describeResult(previous),
  };
}

const describeResult = ({ verdict, rta }: EarlierResult): string =>
  verdict === 'recovered' && rta !== null ? formatTime(rta) : VERDICT_SIGNS[verdict].word.toLowerCase();
