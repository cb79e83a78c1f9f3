// Point 6: each verdict follows from the checks and measurements, and statement and plan say what the journals say. The rules of verdicts
// are written again here, on purpose, from the report only: a mistake in the program's own rules must not hide behind itself.
import { count } from '../../../../support/count.ts';
import type { DisasterFact } from '../../../../model/failure.ts';
import type { Report } from '../../../../pipeline/report/schema.ts';
import { describeObjectives } from '../../format/as-strict.ts';
import { ARTIFACT, BUNDLE_FILE, PLAN_FILE, STATEMENT_FILE, TEST_RESULT_FILE } from '../../format/files.ts';
import { plansOf, type StoredRun } from '../../format/run.ts';
import type { End } from '../ledger.ts';
import type { Rendered, RenderedDrill } from '../render.ts';
import { type Findings, NO_STATEMENT } from '../result.ts';

type Verdict = Report['verdict'];

/** @param recorded the end in the ledger, if it has the run */
export function checkVerdicts(
  stored: StoredRun,
  { run, drills }: Rendered,
  recorded: End | undefined,
  findings: Findings,
): void {
  if (drills.length === 0) findings.cannotShow('no drill of the run has a journal: see point 5');
  const verdicts = drills.map(({ report, directory }) => {
    const { verdict, because } = deriveVerdict(report);
    const what = `the verdict does not follow from the checks: ${because}`;
    findings.compare(`${directory}/report.json`, what, verdict, report.verdict);
    if (recorded) {
      const inLedger = recorded.drills.find(({ drill }) => drill === report.name);
      findings.compare(
        `ledger: ${report.name}`,
        'the ledger records a different verdict',
        verdict,
        inLedger?.verdict,
      );
    }
    return verdict;
  });
  const worst = worstOf(verdicts);
  const outcome = `${worst}, exit code ${{ recovered: 0, 'not-recovered': 1, inconclusive: 2 }[worst]}`;
  for (const [where, said] of Object.entries({ 'run.json': run, ledger: recorded }))
    if (said)
      findings.compare(
        where,
        'not the worst verdict of its drills',
        outcome,
        `${said.verdict}, exit code ${said.exitCode}`,
      );
  if (recorded)
    // The points about the ledger read there when which drills ran.
    findings.compare(
      'ledger',
      'its drills, tags or times differ from those in the journals',
      describeRun(run, new Map(drills.map(({ report: { name, tags } }) => [name, tags]))),
      describeRun(recorded, new Map(recorded.drills.map(({ drill, tags }) => [drill, tags]))),
    );
  // Generic tools know no "inconclusive": what was not shown to recover has failed.
  const allowed = worst === 'recovered' ? ['PASSED', 'WARNED'] : ['FAILED'];
  const { testResult } = stored;
  if (testResult && !allowed.includes(testResult.predicate.result))
    findings.fail({
      where: TEST_RESULT_FILE,
      what: 'has a different result than the run',
      expected: allowed.join(' or '),
      got: testResult.predicate.result,
    });
  findings.see(`${count(drills.length, 'verdict')} recomputed; the verdict of the run is "${worst}"`);
  checkClaims(stored, { run, drills }, findings);
  checkPlan(stored, drills, findings);
}

function describeRun(
  { startedAt, endedAt }: Pick<End, 'startedAt' | 'endedAt'>,
  drills: ReadonlyMap<string, readonly string[]>,
): string {
  const names = [...drills].map(([name, tags]) => `${name} (${tags.join(', ')})`).sort();
  return `${startedAt} to ${endedAt}: ${names.join(', ')}`;
}

/** Returns what the recorded facts allow. A finding outweighs any failure around it. */
function deriveVerdict(report: Report): { verdict: Verdict; because: string } {
  const { actual, objectives, checks, failure, disaster, cleanup } = report;
  const { rtoSeconds: rto, rpoSeconds: rpo } = objectives;
  const failed = checks.filter(({ result }) => result === 'fail');
  const slow = [
    ...failed.filter(({ kind }) => kind === 'whole-in-time').map(({ name }) => `"${name}" failed`),
    ...(rto !== null && actual.rtaSeconds !== null && actual.rtaSeconds > rto ? ['RTO missed'] : []),
  ];
  const isLowPriority = report.environment?.isLowPriority === true;
  const missed = [
    ...(failure?.blame === 'finding' ? [`${failure.phase} failed`] : []),
    ...failed.filter(({ kind }) => kind !== 'whole-in-time').map(({ name }) => `"${name}" failed`),
    ...(isLowPriority ? [] : slow),
    ...(rpo !== null && missesRpo(actual, rpo) ? ['RPO missed'] : []),
  ];
  if (missed.length > 0) return { verdict: 'not-recovered', because: missed.join(', ') };
  const open = [
    ...slow.map((one) => `${one} at low priority`),
    ...(failure ? [`the drill stopped in ${failure.phase}`] : []),
    ...(report.complete ? [] : ['the journal is truncated']),
    ...(report.damagedLines > 0 ? ['the journal is damaged'] : []),
    ...(report.marks.disaster === null ? ['no disaster'] : []),
    ...(disaster.length === 0 || disaster.some(({ before, after }) => before === after)
      ? ['the disaster is not proven']
      : []),
    ...(checks.length === 0 ? ['no check'] : []),
    ...checks
      .filter(({ required, result }) => required && result === 'unproven')
      .map(({ name }) => `"${name}" is unproven`),
    ...(rto !== null && actual.rtaSeconds === null ? ['RTA was not measured'] : []),
    ...(rpo !== null && actual.rpaSeconds === null ? ['RPA was not measured'] : []),
    ...(cleanup && cleanup.leaked.length > 0 && cleanup.shellCommand === undefined ? ['leftovers'] : []),
    ...checks
      .filter(({ result, compared, mismatched }) => result === 'pass' && (compared === 0 || mismatched > 0))
      .map(({ name }) => `"${name}" passed without an equal comparison`),
  ];
  return open.length > 0
    ? { verdict: 'inconclusive', because: open.join(', ') }
    : { verdict: 'recovered', because: 'nothing failed and nothing is open' };
}

/** A loss whose beginning is unknown meets no objective. */
const missesRpo = ({ rpaSeconds, rpaIsLowerBound }: Report['actual'], rpo: number): boolean =>
  rpaSeconds !== null && (rpaIsLowerBound || rpaSeconds > rpo);

function worstOf(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('not-recovered')) return 'not-recovered';
  return verdicts.length === 0 || verdicts.includes('inconclusive') ? 'inconclusive' : 'recovered';
}

/** The results and the artifacts in the statement are those of the journals. */
function checkClaims(
  { statement }: StoredRun,
  { drills, run }: Pick<Rendered, 'drills' | 'run'>,
  findings: Findings,
): void {
  if (!statement) return findings.cannotShow(NO_STATEMENT);
  const where = statement.bundle ? BUNDLE_FILE : STATEMENT_FILE;
  const { results } = statement.predicate;
  const compare = (what: string, expected: unknown, claimed: unknown): void =>
    findings.compare(where, what, JSON.stringify(expected), JSON.stringify(claimed));
  const artifacts = drills.flatMap(({ report }) =>
    report.artifacts.map(({ name, sha256 }) => `${report.name}/${name} ${sha256}`),
  );
  const claimedArtifacts = statement.artifacts.map(
    ({ name, digest }) => `${name.slice(ARTIFACT.length)} ${digest}`,
  );
  compare('its verdict does not match the journals', run.verdict, results.verdict);
  compare('its exitCode does not match the journals', run.exitCode, results.exitCode);
  compare('its artifacts do not match the journals', distinct(artifacts), distinct(claimedArtifacts));
  const actual = new Map(
    drills.map(({ report: { name, startedAt, verdict, basis, actual: measured, checks, job } }) => {
      const { rtaSeconds: rta, rpaSeconds: rpa, lostWrites } = measured;
      const failure = nameFailure(job?.disaster);
      return [
        name,
        { startedAt, verdict, basis, rta, rpa, lostWrites, failure, checks: checks.map(nameResult) },
      ];
    }),
  );
  const claimed = new Map(
    results.drills.map(({ drill, startedAt, verdict, basis, rta, rpa, lostWrites, checks, procedure }) => [
      drill,
      {
        startedAt,
        verdict,
        basis,
        rta,
        rpa,
        lostWrites,
        failure: nameFailure(procedure?.disaster),
        checks: checks.map(nameResult),
      },
    ]),
  );
  for (const name of distinct([...actual.keys(), ...claimed.keys()]))
    compare(`its results for ${name} do not match the journal`, actual.get(name), claimed.get(name));
}

const distinct = (texts: readonly string[]): string[] => [...new Set(texts)].sort();
const nameFailure = (disaster: DisasterFact | undefined) =>
  disaster && { name: disaster.name, notTested: disaster.notTested };
type Claim = Pick<Report['checks'][number], 'name' | 'result' | 'notChecked' | 'data'>;
const nameResult = ({ name, result, notChecked, data }: Claim): Claim => ({ name, result, notChecked, data });

/** The drills that ran are those of the plan, with the criteria that it fixed. */
function checkPlan(run: StoredRun, drills: readonly RenderedDrill[], findings: Findings): void {
  if (!run.statement) return findings.cannotShow(NO_STATEMENT);
  const unreadable = run.problems.find(({ where }) => where === PLAN_FILE);
  if (unreadable) return findings.fail(unreadable);
  const plans = plansOf(run);
  if (plans.length === 0)
    return findings.cannotShow(
      `the run has no ${PLAN_FILE}: its criteria were not recorded before it started`,
    );
  const planned = new Map(plans.flatMap((plan) => plan.drills.map((drill) => [drill.name, drill])));
  for (const { directory, report, text } of drills) {
    const { objectives, drillObjectives: own, stored } = report;
    const isOlder = stored?.earlier !== undefined && objectives.rpoSeconds === null;
    if (own)
      findings.see(
        `${directory}: ${format(objectives)}, from the command line; the drill has ${format(own)}`,
      );
    const plan = planned.get(directory);
    planned.delete(directory);
    if (!plan && run.merged.length > 0 && text === null)
      findings.see(`${directory}: none of the runs that were merged has it`);
    else if (!plan) findings.fail({ where: directory, what: 'a drill that was not planned' });
    else if (text !== null && text !== plan.sha256)
      findings.compare(directory, 'the drill was changed after the plan was recorded', plan.sha256, text);
    else if (text !== null)
      findings.compare(
        directory,
        'the objectives differ from the plan',
        // An earlier backup is older than allowed, on purpose.
        JSON.stringify(isOlder ? { ...plan.objectives, rpoSeconds: null } : plan.objectives),
        JSON.stringify(objectives),
      );
  }
  for (const name of planned.keys())
    findings.fail({ where: name, what: 'was planned and has no journal: it was removed or never started' });
}

const format = ({ rtoSeconds: rto, rpoSeconds: rpo }: Report['objectives']): string =>
  describeObjectives({ rto, rpo });
