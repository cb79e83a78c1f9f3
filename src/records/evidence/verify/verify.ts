// The verifier: reads what is there, checks the twelve points, and adds up what they say.
import { readShownNames } from '../../older-runs/secrets.ts';
import { withTexts } from '../../../formats/journal/secret-texts.ts';
import { count } from '../../../support/count.ts';
import { describeProgram } from '../../../support/version.ts';
import { BUNDLE_FILE, MERGED_RUNS, STATEMENT_FILE } from '../format/files.ts';
import type { StoredRun } from '../format/run.ts';
import { listAbsent } from './absent.ts';
import { endOf, mayBeRunning } from './ledger.ts';
import type { Pinned } from './pinned.ts';
import { checkArtifacts } from './points/artifacts.ts';
import { checkCadence } from './points/cadence.ts';
import { checkCoverage } from './points/coverage.ts';
import { checkFiles, checkMergedFiles } from './points/files.ts';
import { checkFindings } from './points/findings.ts';
import { checkLedger } from './points/ledger.ts';
import { checkAbsentReviews, checkReviewer } from './points/reviewer.ts';
import { checkAnySignature, checkSignatures } from './points/signature.ts';
import { checkOrder, checkTimeStamps } from './points/time-stamps.ts';
import { checkVerdicts } from './points/verdicts.ts';
import { render } from './render.ts';
import { describeCircumstances, listRed } from './red-runs.ts';
import { readReports, type Reports } from './reports.ts';
import { Findings, type PointNumber, type PointResult } from './result.ts';

export type Verification = Awaited<ReturnType<typeof verifyEvidence>>;

/**
 * @param target a run, or a directory of runs
 * @param program this one: reports that another version wrote may have another form
 * @throws DrillError `usage` for a target that is neither
 */
export async function verifyEvidence(target: string, pinned: Pinned, program?: string) {
  const reports = readReports(target);
  const self = program ?? (await describeProgram());
  const known = new Map<string, readonly PointResult[]>();
  const resultsOf = (run: StoredRun): readonly PointResult[] => {
    const results = known.get(run.path) ?? checkRun(run, reports, pinned, self);
    known.set(run.path, results);
    return results;
  };
  const isSound = (run: StoredRun): boolean =>
    resultsOf(run).every(({ point, outcome }) => !ABOUT_CONTENT.has(point) || outcome !== 'failed');
  const absent = listAbsent(reports);
  const all = { ...reports, absent, pinned, isSound };
  const check = judgeAbout(null);
  const artifacts = new Findings();
  await checkArtifacts(reports, pinned, artifacts);
  const cadence = new Findings();
  const isCadenceEssential = checkCadence(all, cadence);
  const ofRuns = reports.runs.flatMap(resultsOf);
  const noRun =
    reports.runs.length === 0
      ? 'the directory contains no runs, so there is nothing to check'
      : 'no run here has ended, so there is nothing to check';
  const unchecked = ABOUT_RUNS.filter((one) => !ofRuns.some(({ point }) => point === one));
  const points = [
    ...ofRuns,
    ...unchecked.map((point) => check(point, (findings) => findings.cannotShow(noRun))),
    // What the runs lack as a whole.
    ...[
      check(1, (findings) => checkAnySignature(all, findings)),
      check(11, (findings) => checkAbsentReviews(all, findings)),
    ].filter(({ outcome }) => outcome !== 'passed'),
    check(7, (findings) => checkLedger(all, findings)),
    cadence.result(8, null),
    check(10, (findings) => checkFindings(all, findings)),
    artifacts.result(12, null),
  ];
  const essential = listEssential(pinned, isCadenceEssential);
  const undecided = essential.filter((one) =>
    points.some(({ point, outcome }) => point === one && outcome === 'not shown'),
  );
  return {
    path: reports.path,
    runs: reports.runs.length,
    drills: reports.runs.flatMap(({ files }) => files.filter(isJournal)).length,
    files: reports.runs.reduce((sum, { files }) => sum + files.length, 0),
    points: points.toSorted((a, b) => a.point - b.point),
    /** The runs that were verified, oldest first. What is not known of one is null. */
    verified: reports.runs.map(({ name, statement, plan }) => ({
      run: name,
      startedAt: endOf(reports.ledger, name)?.startedAt ?? plan?.recordedAt ?? null,
      verdict: statement?.predicate.results.verdict ?? null,
      /** Id of the key that signed it. */
      key: statement?.bundle?.keyId ?? null,
    })),
    /** How many runs the ledger has. */
    recorded: new Set(reports.ledger?.entries.map(({ run }) => run)).size,
    /** Runs that the ledger has, and whose files are not here: those first that did not recover. */
    absent,
    /** What did not recover, with what became of it, the newest run first. */
    red: listRed(reports, pinned.now),
    /** What has to be known with the results, the newest run first. */
    circumstances: describeCircumstances(reports),
    /** The points that may not stay unproven. */
    essential,
    /** The unproven points that cause exit code 2, unless a point has failed. */
    undecided,
    exitCode: exitCodeOf(points, undecided),
  };
}

/** @param run its name; null for the whole directory @returns a function that judges a point; `isDecisive` is that of `Findings` */
const judgeAbout =
  (run: string | null) =>
  (point: PointNumber, judge: (findings: Findings) => void, isDecisive = true): PointResult => {
    const findings = new Findings(isDecisive);
    judge(findings);
    return findings.result(point, run);
  };

/** Judges the points about one run. */
function checkRun(run: StoredRun, { ledger }: Reports, pinned: Pinned, program: string): PointResult[] {
  const { name, files } = run;
  const check = judgeAbout(name);
  const isSealed = files.includes(BUNDLE_FILE) || files.includes(STATEMENT_FILE);
  if (!isSealed && mayBeRunning(ledger, name, pinned.now))
    return [check(1, (findings) => findings.cannotShow('the run may still be in progress: see point 7'))];
  const rendered = render(run, program);
  const { drills, differences, undecided } = rendered;
  const end = endOf(ledger, name);
  return [
    check(1, (findings) => {
      judgeParts(run, findings, (part, own) => {
        // A run that was killed has no statement, unless its reports were built before it was merged.
        if (part === run || part.statement || part.problems.length > 0)
          checkSignatures(part, ledger, pinned, own);
        else
          own.cannotShow('the run was not sealed when it was merged: no one signed its journals until then');
      });
    }),
    check(2, (findings) => judgeParts(run, findings, (part, own) => checkTimeStamps(part, pinned, own))),
    check(3, (findings) => judgeParts(run, findings, (part, own) => checkOrder(part, drills, pinned, own))),
    check(4, (findings) => {
      checkFiles(run, pinned, findings);
      checkMergedFiles(run, findings);
    }),
    check(5, (findings) => {
      const late = run.statement?.predicate.integrity.late ?? end?.late;
      if (late !== undefined && run.statement?.predicate.results.verdict === 'recovered')
        findings.cannotShow(`sealed late, so its journals could be changed until then: ${late}`);
      if (undecided !== null) return findings.cannotShow(undecided);
      if (drills.length === 0) findings.fail({ where: name, what: 'no drill of the run has a journal' });
      else findings.fail(...differences);
      findings.see(`${count(drills.length, 'report')} rebuilt and compared`);
    }),
    withShownNames(
      run,
      check(6, (findings) => checkVerdicts(run, rendered, end, findings), undecided === null),
    ),
    check(9, (findings) => checkCoverage(run, drills, findings), undecided === null),
    check(11, (findings) => checkReviewer(run, pinned, findings)),
  ];
}

/** Problems quote the names of checks, which may repeat the values of expectations. */
const withShownNames = ({ path }: StoredRun, result: PointResult): PointResult =>
  result.problems.length > 0 ? withTexts(result, readShownNames(path)) : result;

/** Judges a run and each run that it was merged from, and puts the place of those in front of what is found. */
function judgeParts(
  run: StoredRun,
  findings: Findings,
  judge: (part: StoredRun, findings: Findings) => void,
): void {
  judge(run, findings);
  for (const part of run.merged) {
    const own = new Findings();
    judgeParts(part, own, judge);
    findings.include(`${MERGED_RUNS}/${part.name}`, own);
  }
}

const isJournal = (file: string): boolean => /^[^/]+\/journal\.jsonl$/.test(file);

const ABOUT_RUNS: readonly PointNumber[] = [1, 2, 3, 4, 5, 6, 9, 11];
/** Points about what a run itself has. */
const ABOUT_CONTENT: ReadonlySet<PointNumber> = new Set([1, 4, 5, 6]);
const ABOUT_TIME: readonly PointNumber[] = [2, 3];

/** Returns the points without which the others mean nothing, in their order. */
function listEssential({ timeAuthority }: Pinned, isCadenceEssential: boolean): PointNumber[] {
  const essential: PointNumber[] = [...ABOUT_CONTENT, 7];
  if (timeAuthority !== null) essential.push(...ABOUT_TIME);
  if (isCadenceEssential) essential.push(8);
  return essential.sort((a, b) => a - b);
}

/** Returns 0 for passed, 1 for failed, 2 for not decided. */
function exitCodeOf(points: readonly PointResult[], undecided: readonly PointNumber[]): 0 | 1 | 2 {
  if (points.some(({ outcome }) => outcome === 'failed')) return 1;
  return undecided.length > 0 ? 2 : 0;
}
