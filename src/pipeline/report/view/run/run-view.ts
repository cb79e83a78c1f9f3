// Everything that index.mustache shows of a run.
import { describeGain } from '../../concurrency.ts';
import { WORST_FIRST } from '../../failures.ts';
import type { Report, Run } from '../../schema.ts';
import { briefReason } from '../drill/problems.ts';
import { refusalsOf } from '../drill/restore-view.ts';
import { buildSummary } from '../drill/summary-view.ts';
import { capitalize, formatTime, pluralize } from '../format.ts';
import { buildFailureTable } from './failures-view.ts';
import { LEGEND, buildMatrixViews } from './matrix-view.ts';
import { VERDICT_SIGNS } from '../verdict-view.ts';

const SHOWN_DRILLS = 3;

const describeDrill = (report: Report, level: number) => ({
  ...VERDICT_SIGNS[report.verdict],
  drill: report.name,
  link: `${encodeURIComponent(report.name)}/report.html`,
  reason: capitalize(briefReason(report)),
  drillSummary: buildSummary(report, level),
});

export function buildRunView(run: Run, name: string) {
  const tally = WORST_FIRST.map((verdict) => ({
    count: run.drills.filter((report) => report.verdict === verdict).length,
    word: VERDICT_SIGNS[verdict].word.toLowerCase(),
  })).filter(({ count }) => count > 0);
  const worstFirst = run.drills.toSorted(
    (a, b) => WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict),
  );
  const [only] = run.drills.length === 1 ? run.drills : [];
  const isFew = run.drills.length <= SHOWN_DRILLS;
  return {
    only: only && describeDrill(only, 2),
    // Of many, the table has those that recovered.
    first: only
      ? []
      : worstFirst
          .filter((report) => isFew || report.verdict !== 'recovered' || refusalsOf(report).length > 0)
          .slice(0, SHOWN_DRILLS)
          .map((report) => describeDrill(report, 3)),
    name,
    verdict: VERDICT_SIGNS[run.verdict],
    startedAt: run.startedAt,
    // Not from the first start to the last end: the drills of a merged run may be days apart.
    total: formatTime(run.concurrency.elapsedSeconds),
    title: only?.title ?? pluralize(run.drills.length, 'restore drill'),
    summary: tally.map(({ count, word }) => `${count} ${word}`).join(', '),
    gain: capitalize(describeGain(run.concurrency) ?? ''),
    warnings: run.warnings,
    matrices: buildMatrixViews(run),
    legend: LEGEND,
    ...buildFailureTable(run.failures, ''),
  };
}
