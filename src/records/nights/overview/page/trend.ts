// The trend of one drill: its last results as small charts, drawn as SVG without a script.
import {
  formatObjective,
  formatTime,
  NOT_MEASURED,
  pluralize,
} from '../../../../pipeline/report/view/format.ts';
import type { DrillResult } from '../../../evidence/format/ledger.ts';
import type { Occurrence } from '../../../history/past-run.ts';
import { DEFAULT_SAMPLES, summarize } from '../../../history/percentile.ts';
import { formatSize } from '../../../../support/size.ts';

/** Results that are drawn: more would be narrower than a line. */
export const RESULTS_DRAWN = 100;

/** Units of the drawing's own coordinates; it is stretched to the width of its column. */
const WIDTH = 1000;
const HEIGHT = 100;
/** Share of the height that the largest value takes. */
const TOP = 0.9;

interface Series {
  readonly label: string;
  readonly of: 'rta' | 'rpa' | 'proven' | 'bytes';
  readonly objective?: 'rto' | 'rpo';
}

const SERIES: readonly Series[] = [
  { label: 'Recovery time (RTA)', of: 'rta', objective: 'rto' },
  { label: 'Recovery point (RPA)', of: 'rpa', objective: 'rpo' },
  { label: 'Time to proven', of: 'proven' },
  { label: 'Stored by the backup', of: 'bytes' },
];

/** @param occurrences of one drill, oldest first */
export const buildTrend = (occurrences: readonly Pick<Occurrence, 'result'>[]) => {
  const drawn = occurrences.slice(-RESULTS_DRAWN).map(({ result }) => result);
  return SERIES.map((series) => buildChart(series, drawn));
};

function buildChart({ label, of, objective }: Series, drawn: readonly DrillResult[]) {
  const isTime = of !== 'bytes';
  const format = isTime ? formatTime : formatSize;
  // A drill that stored nothing has no size.
  const valueOf = (result: DrillResult): number | null => (isTime ? result[of] : result.bytes || null);
  const values = drawn.map(valueOf);
  const measured = values.filter((one) => one !== null);
  const objectives = drawn.map((result) => (objective ? result[objective] : null));
  const last = values.at(-1) ?? null;
  const asked = objectives.at(-1) ?? null;
  const isAtLeast = of === 'rpa' && drawn.at(-1)?.rpaIsLowerBound === true;
  const scale = Math.max(0, ...measured, ...objectives.filter((one) => one !== null)) / TOP || 1;
  const x = (index: number): string => ((WIDTH * index) / drawn.length).toFixed(0);
  /** Returns a path with a step for each result: what was not measured is a gap. */
  const draw = (amounts: readonly (number | null)[]): string =>
    amounts
      .map((amount, index) => {
        if (amount === null) return '';
        const y = (HEIGHT - (HEIGHT * amount) / scale).toFixed(1);
        return `${(amounts[index - 1] ?? null) === null ? `M${x(index)} ` : 'V'}${y}H${x(index + 1)}`;
      })
      .join('');
  // The same recoveries as those that objectives over time are about.
  const recent = summarize(
    drawn
      .filter(({ verdict }) => verdict === 'recovered')
      .slice(-DEFAULT_SAMPLES)
      .flatMap((result) => valueOf(result) ?? []),
  );
  return {
    label,
    last: last === null ? NOT_MEASURED : `${isAtLeast ? 'at least ' : ''}${format(last)}`,
    note: [
      ...(isTime && last !== null && drawn.at(-1)?.fixtures ? ['with fixtures'] : []),
      ...(recent && recent.count > 1 && isTime ? [`p95 ${format(recent.p95)}`] : []),
      ...(objective ? [`${objective.toUpperCase()} ${formatObjective(asked)}`] : []),
    ].join(', '),
    missed: last !== null && asked !== null && (isAtLeast || last > asked),
    lines: draw(values),
    objective: draw(objectives),
    height: HEIGHT,
    width: WIDTH,
    words: describeChart(label, measured, format),
  };
}

function describeChart(
  label: string,
  measured: readonly number[],
  format: (value: number) => string,
): string {
  const summary = summarize(measured);
  if (!summary) return `${label}: ${NOT_MEASURED}`;
  const range = `${format(Math.min(...measured))} to ${format(Math.max(...measured))}`;
  return `${label} of the last ${pluralize(summary.count, 'result')}: ${range}, median ${format(summary.median)}`;
}
