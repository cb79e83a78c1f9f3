// What the auditor's pages say about one drill, from its result in the signed statement.
import { describeBasis } from '../../../drill/verdict/basis.ts';
import type { EarlierResult } from '../../../pipeline/report/earlier-results.ts';
import { isPartialLoss } from '../../../pipeline/report/job-failure.ts';
import { describeSource } from '../../../pipeline/report/view/drill/backup-view.ts';
import {
  capitalize,
  formatInteger,
  formatLossWindow,
  formatObjective,
  formatTime,
  pluralize,
} from '../../../pipeline/report/view/format.ts';
import { buildResultRows, type ShownResult } from '../../../pipeline/report/view/results-view.ts';
import { listSkipped } from '../../../pipeline/report/view/skipped-view.ts';
import { VERDICT_SIGNS } from '../../../pipeline/report/view/verdict-view.ts';
import type { EvidencePredicate, Procedure } from '../format/predicate.ts';
import { buildResult } from '../statement/results.ts';
import { isExpectation } from '../../../formats/released-words.ts';
import { abbreviate, sayMore, shorten, toList } from './lists.ts';
import type { RunView } from './view.ts';

export type StatedDrill = EvidencePredicate['results']['drills'][number] & {
  readonly procedure: Procedure;
  /** Whether the statement lists a backup of this drill. */
  readonly hasBackup: boolean;
  readonly earlier: readonly EarlierResult[];
};

/** If a statement has no procedure, it is derived from the reports, whose digests the statement has signed. */
export const listStated = ({ predicate, run, earlier }: RunView): StatedDrill[] =>
  predicate.results.drills.flatMap(({ procedure, ...stated }) => {
    const around = {
      hasBackup: predicate.backup.some(({ drill }) => drill === stated.drill),
      earlier: earlier.get(stated.drill) ?? [],
    };
    if (procedure) return { ...stated, ...around, procedure };
    const report = run.drills.find(({ name }) => name === stated.drill);
    return report ? { ...buildResult(report, []), ...around } : [];
  });

/** Up to so many drills get a row each. Up to so many also get a section, and share so many rows of values. */
const MOST = { rows: 30, sheets: 3, values: 18 };

/** @param drills the worst first */
export function buildDrills(
  drills: readonly StatedDrill[],
  titles = { resultsTitle: 'Results', sheetTitle: 'Drill' },
) {
  const mostValues = Math.floor(MOST.values / Math.max(1, drills.length));
  const rows = buildResultRows(drills.map(toShownResult)).filter(
    // A row that says what was not tested is never left out.
    ({ caveats }, index) => index < MOST.rows || caveats.length > 0,
  );
  return {
    ...titles,
    rows,
    moreRows: sayMore(drills.length - rows.length, 'drill'),
    skipped: listSkipped(drills.flatMap(({ procedure }) => procedure.disaster ?? [])),
    sheets: drills.length <= MOST.sheets ? drills.map((one) => buildSheet(one, mostValues)) : [],
  };
}

function toShownResult(stated: StatedDrill): ShownResult & { readonly source: string } {
  const { drill, verdict, procedure, rpaIsLowerBound, lostWrites, acknowledgedWrites, parts, earlier } =
    stated;
  const [source] = procedure.sources;
  return {
    drill,
    verdict,
    failure: procedure.scenario,
    source: source ? `production: ${source.id ?? source.takenAt.slice(0, 10)}` : procedure.data,
    caveats: [procedure.disaster?.notTested ?? []].flat(),
    rtaSeconds: stated.rta,
    rtoSeconds: stated.rto,
    rpaSeconds: stated.rpa,
    rpoSeconds: stated.rpo,
    rpaIsLowerBound,
    lostWrites,
    acknowledgedWrites,
    isPartial: parts !== undefined,
    earlier,
  };
}

function buildSheet(stated: StatedDrill, mostValues: number) {
  const { drill, verdict, procedure, basis, checks } = stated;
  const values = listValues(stated);
  const countOf = (result: string): number => checks.filter((one) => one.result === result).length;
  return {
    drill,
    verdict: VERDICT_SIGNS[verdict],
    facts: toList({
      Backup: describeBackups(stated),
      ...describeRetained(stated),
      Data: `${procedure.data === 'production' ? 'Production data' : 'Test data (fixtures)'}${basis ? `, ${describeBasis(basis)}` : ''}`,
      Procedure: describeSteps(stated),
      Checks: `${countOf('pass')} passed, ${countOf('fail')} failed, ${countOf('unproven')} not checked or not proven`,
    }),
    values: values.slice(0, mostValues),
    moreValues: values.length > mostValues && pluralize(values.length - mostValues, 'more value'),
  };
}

function describeBackups({ procedure: { sources, kind, disaster }, hasBackup }: StatedDrill): string {
  if (sources.length > 0) return capitalize(abbreviate(sources.map(describeSource), 3, '; '));
  if (kind === 'stored-backup') return 'None: the drill stopped before the restore';
  if (isPartialLoss(disaster) && !hasBackup) return 'None was restored';
  return `Made during the drill${kind === 'backup-job' ? ", by the system's own backup job" : ''}`;
}

/** A repository may keep its databases and volumes for different times. The shortest history counts. */
function describeRetained({ checks, procedure }: StatedDrill): Record<string, string> {
  if (procedure.sources.length === 0) return {};
  const [least] = checks.flatMap(({ data }) => data?.backups ?? []).sort((a, b) => a.count - b.count);
  return {
    'Backups kept': least
      ? `${formatInteger(least.count)}, the oldest from ${least.oldestAt.slice(0, 10)}`
      : 'Not counted in this run',
  };
}

function describeSteps({ procedure, hasBackup }: StatedDrill): string {
  const { kind, scenario, disaster, runbooks, steps } = procedure;
  const ofPartialLoss = hasBackup
    ? `ran its backup job, simulated a failure (${scenario}), and recovered from it with data from the backup`
    : `simulated a failure (${scenario}), and recovered from it`;
  const ofJob = isPartialLoss(disaster)
    ? ofPartialLoss
    : 'ran its backup job, destroyed the environment, and restored the backup';
  const start = {
    'stored-backup': 'Restored the stored backup into an empty, isolated Docker environment',
    'backup-job': `Deployed the system with test data in an isolated Docker environment, ${ofJob}`,
    scenario: `Simulated a failure in an isolated Docker environment (${scenario}), and recovered from it`,
  }[kind];
  const by = runbooks.length > 0 ? `, following ${runbooks.join(', ')}` : '';
  const detail =
    steps.length > 0
      ? ` Steps: ${abbreviate(
          steps.map((step) => shorten(step, 60)),
          6,
          '; ',
        )}.`
      : '';
  return `${start}${by}.${detail}`;
}

interface Value {
  readonly what: string;
  readonly expected: string;
  readonly found: string;
  readonly result: string;
  readonly tone: string;
}

const RESULTS = {
  pass: { result: 'met', tone: 'good' },
  fail: { result: 'not met', tone: 'bad' },
  unproven: { result: 'not compared', tone: 'neutral' },
} as const;

/** The objectives first, then what failed. */
function listValues({ rta, rto, rpa, rpo, rpaIsLowerBound, checks }: StatedDrill): Value[] {
  const objective = (
    what: string,
    asked: number | null,
    measured: number | null,
    isLowerBound = false,
  ): Value => ({
    what,
    expected: asked === null ? 'no objective is set' : `at most ${formatObjective(asked)}`,
    found: isLowerBound ? formatLossWindow(measured, true) : formatTime(measured),
    ...RESULTS[
      asked === null || measured === null ? 'unproven' : isLowerBound || measured > asked ? 'fail' : 'pass'
    ],
  });
  const hasFailed = (subject: string | undefined): boolean =>
    checks.some((one) => subject !== undefined && one.subject === subject && one.result === 'fail');
  const ofChecks = checks.flatMap((check): Value[] => {
    const { data, found, name, result, subject } = check;
    if (data) {
      const { expected, unit } = data;
      return [
        {
          what: `${shorten(data.name, 60)}: ${unit}`,
          expected: expected
            ? `${formatInteger(expected.count)} (${expected.from})`
            : 'nothing to compare with',
          found: formatInteger(data.restored),
          ...RESULTS[hasFailed(subject) ? 'fail' : result],
        },
      ];
    }
    // A drill that has no count of a database has counted its dump while it loaded it.
    const isCounted = checks.some((one) => one.data && one.subject === subject);
    if (found === undefined || (!isExpectation(check) && isCounted)) return [];
    const what = isExpectation(check) ? "The owner's test" : 'Database';
    return [{ what, expected: shorten(name, 110), found: shorten(found, 80), ...RESULTS[result] }];
  });
  return [
    objective('Recovery time objective (RTO)', rto, rta),
    objective('Recovery point objective (RPO): age of the data', rpo, rpa, rpaIsLowerBound),
    ...ofChecks.sort((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad')),
  ];
}
