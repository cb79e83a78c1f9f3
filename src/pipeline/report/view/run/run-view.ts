// Everything that index.mustache shows of a run.
import { labelOfFailure } from '../../../../drill/failure-class.ts';
import { describeGain } from '../../concurrency.ts';
import type { EarlierResults } from '../../earlier-results.ts';
import { WORST_FIRST } from '../../failures.ts';
import type { Run } from '../../schema.ts';
import { briefReason } from '../drill/problems.ts';
import { capitalize, formatTime, pluralize } from '../format.ts';
import { buildFailureTable } from './failures-view.ts';
import { LEGEND, buildMatrixViews } from './matrix-view.ts';
import { VERDICT_SIGNS } from '../verdict-view.ts';

export function buildRunView(run: Run, name: string, earlier: EarlierResults) {
  const [only] = run.drills.length === 1 ? run.drills : [];
  const table = buildFailureTable(run, earlier, '');
  return {
    name,
    only: only && table.rows[0],
    verdict: VERDICT_SIGNS[run.verdict],
    startedAt: run.startedAt,
    // Not from the first start to the last end: the drills of a merged run may be days apart.
    total: formatTime(run.concurrency.elapsedSeconds),
    title: only?.title ?? pluralize(run.drills.length, 'restore drill'),
    // The reason of a drill that did not recover is in its row.
    summary: only
      ? only.verdict === 'recovered' && { text: capitalize(briefReason(only)) }
      : { text: countVerdicts(run) },
    needsAction: !only && run.verdict !== 'recovered',
    gain: capitalize(describeGain(run.concurrency) ?? ''),
    warnings: run.warnings,
    matrices: buildMatrixViews(run),
    legend: LEGEND,
    ...table,
    comparisons: run.failures
      .filter(({ rows }) => rows.length > 1)
      .map(({ failure, page }, index) => ({ failure: labelOfFailure(failure), page, isFirst: index === 0 })),
  };
}

/** Returns e.g. `1 not recovered, 8 recovered`. */
const countVerdicts = ({ drills }: Run): string =>
  WORST_FIRST.flatMap((verdict) => {
    const { length } = drills.filter((report) => report.verdict === verdict);
    return length === 0 ? [] : `${length} ${VERDICT_SIGNS[verdict].word.toLowerCase()}`;
  }).join(', ');
