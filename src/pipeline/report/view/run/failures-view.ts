// The results of some drills of a run, as failures.mustache shows them on the page of the run and on that of a kind of failure.
import { labelOfFailure } from '../../../../drill/failure-class.ts';
import { VERDICTS } from '../../../../drill/verdict/verdict.ts';
import type { EarlierResults } from '../../earlier-results.ts';
import { usesFixtures } from '../../fixtures.ts';
import { formatOthers } from '../../measure/side-by-side.ts';
import type { FailureClass, FailureRow, Report, Run } from '../../schema.ts';
import { listRefusals, listWarnings } from '../drill/notices-view.ts';
import { briefReason } from '../drill/problems.ts';
import { openGapsOf } from '../drill/restore-view.ts';
import { capitalize, formatShare, formatTime, pluralize } from '../format.ts';
import { buildResultRows } from '../results-view.ts';
import { listSkipped } from '../skipped-view.ts';
import { VERDICT_SIGNS } from '../verdict-view.ts';

/** @param root the way from the page to the run's directory: empty, or `../` */
export function buildFailureTable(
  { failures, drills }: Pick<Run, 'failures' | 'drills'>,
  earlier: EarlierResults,
  root: string,
) {
  const shown = failures
    .flatMap(({ rows }) => rows)
    .flatMap((row) => {
      const report = drills.find(({ name }) => name === row.drill);
      return report ? { row, report } : [];
    });
  const rows = buildResultRows(
    shown.map(({ row, report }) => ({
      ...row,
      failure: report.failureClass,
      link: linkTo(row.drill, root),
      keywords: [...row.tags, ...row.methods, row.title].join(' '),
      reason: row.verdict !== 'recovered' && { text: capitalize(briefReason(report)) },
      caveats: listCaveats(report),
      isPartial: report.stored?.inParts !== undefined,
      hasFixtures: row.rtaSeconds !== null && usesFixtures(report),
      others: row.othersDuringRecovery ? `next to ${formatOthers(row.othersDuringRecovery)}` : false,
      earlier: earlier.get(row.drill) ?? [],
    })),
  );
  return {
    rows,
    hasFilter: rows.length > 1,
    skipped: listSkipped(shown.map(({ report: { file, job } }) => ({ ...job?.disaster, file }))),
    unproven: listUnproven(rows, root),
    verdicts: VERDICTS.map((verdict) => ({ value: verdict, word: VERDICT_SIGNS[verdict].word })),
    count: pluralize(rows.length, 'drill'),
  };
}

function listCaveats(report: Report): string[] {
  const { job, stored } = report;
  const refusals = listRefusals(report);
  const gaps = openGapsOf(report).map(({ subject }) => subject);
  const warnings = listWarnings(report).length - refusals.length;
  return [
    job?.disaster?.notTested ?? [],
    refusals.map(({ text, next }) => [text, next ?? []].flat().join('. ')),
    gaps.length > 0 ? `A real restore would skip ${gaps.join(', ')}.` : [],
    stored?.earlier === undefined ? [] : `Not the newest backup, but ${stored.earlier}.`,
    warnings > 0 ? `Its page has ${pluralize(warnings, 'warning')}.` : [],
  ].flat();
}

const linkTo = (drill: string, root: string): string => `${root}${encodeURIComponent(drill)}/report.html`;

/** Lists what could not be tested, each check and reason once, with its drills. */
function listUnproven(rows: readonly Pick<FailureRow, 'drill' | 'unproven'>[], root: string) {
  const all = rows.flatMap(({ drill, unproven }) =>
    unproven.map((one) => ({ ...one, drill, link: linkTo(drill, root) })),
  );
  return [...Map.groupBy(all, ({ check, reason }) => `${check}\0${reason}`).values()].map((drills) => ({
    ...drills[0],
    drills,
  }));
}

/** What failure-class.mustache shows: the drills of one kind of failure, by method and by version of the engine, and their longest steps. */
export function buildFailureView(one: FailureClass, { drills }: Run, earlier: EarlierResults) {
  const engineOf = ({ engine }: FailureRow): string => engine || 'unknown';
  const engines = [...new Set(one.rows.map(engineOf))].sort();
  const byMethod = Map.groupBy(one.rows, ({ method }) => method || 'no backup method');
  const table = buildFailureTable({ failures: [one], drills }, earlier, '../');
  return {
    ...table,
    rows: table.rows.map(({ dominant, ...row }) => ({
      ...row,
      longestStep: dominant && { ...dominant, share: formatShare(dominant.seconds, row.rtaSeconds ?? 0) },
    })),
    failure: labelOfFailure(one.failure),
    allHaveFixtures: table.rows.every(({ hasFixtures, rtaSeconds }) => hasFixtures || rtaSeconds === null),
    engines,
    methods: [...byMethod].map(([method, rows]) => ({
      method,
      cells: engines.map((engine) => ({
        drills: rows
          .filter((row) => engineOf(row) === engine)
          .map((row) => ({
            ...VERDICT_SIGNS[row.verdict],
            link: linkTo(row.drill, '../'),
            rta: formatTime(row.rtaSeconds),
          })),
      })),
    })),
  };
}
