// One section of the plan for each failure: whether it is proven, what it costs, and what to type.
import { CASES } from '../../drill-kinds/backup-job/applicable.ts';
import { hasCases } from '../../drill-kinds/backup-job/select-failures.ts';
import { isPartialLoss } from '../../pipeline/report/job-failure.ts';
import type { Report } from '../../pipeline/report/schema.ts';
import { targetOf } from '../../pipeline/report/view/drill/data-view.ts';
import { findProcedure, type Procedure } from '../../pipeline/report/view/drill/procedure-view.ts';
import { formatObjective, formatTime, NOT_MEASURED, pluralize } from '../../pipeline/report/view/format.ts';
import { FAILURE_NAMES } from '../../project/drill-file/failure-fields.ts';
import { formatAge } from '../../support/clock.ts';
import { formatSize } from '../../support/size.ts';
import type { FailureDrill, Project } from './project.ts';
import { type IsAffected, isSameTarget, longestGap, restoreSeconds } from './real-backup.ts';
import { type Result, type Standing, standingOf } from './results.ts';
import { completeProcedure } from './steps.ts';
import { type Symptom, symptomOf } from './symptoms.ts';
import { bytesToSend } from './transfer.ts';

export interface Section extends Symptom {
  readonly standing: Standing;
  /** The date of its last recovery. */
  readonly proven: string;
  readonly time: string;
  /** How `time` was found. */
  readonly timeBasis: string;
  readonly loss: string;
  readonly warnings: readonly string[];
  readonly procedure: Procedure | undefined;
}

/** The drills of the stored backup. */
export interface RealBackup {
  /** The last that recovered. */
  readonly proven: Report | undefined;
  /** The recent ones, newest first. */
  readonly recent: readonly Report[];
  /** Between the nodes of production, in bytes a second. */
  readonly bandwidth: number;
  /** Full names of the services that its restore holds back. */
  readonly held: readonly string[];
}

export interface Failures {
  /** Those whose drill has run. */
  readonly sections: readonly Section[];
  /** The titles of the others, with the reason if the drill file skips one. */
  readonly untested: readonly string[];
}

interface Candidate {
  readonly name: string;
  readonly title: string;
  /** Set if one has run. */
  readonly drill?: FailureDrill | undefined;
}

export function listFailures(
  project: Project,
  results: ReadonlyMap<string, Result>,
  real: RealBackup,
): Failures {
  const resultOf = ({ drill }: FailureDrill): Result => results.get(drill.name) as Result;
  const alike = Map.groupBy(project.failures, ({ failure, job }) => symptomOf(failure, job.read).title);
  const chosen = [...alike].map(([title, drills]): Candidate => {
    // Several files may drill the same failure. A green one must not hide one that is not.
    const ran = drills.filter((one) => resultOf(one).status.state !== 'never ran');
    const drill = ran.find((each) => resultOf(each).status.state !== 'recovered') ?? ran[0];
    return { title, drill, name: drills[0]?.failure.name ?? '' };
  });
  const rank = ({ name }: Candidate): number => [...FAILURE_NAMES, name].indexOf(name);
  const all = [...chosen, ...listUndrilled(project)].sort((a, b) => rank(a) - rank(b));
  return {
    sections: all.flatMap(({ drill }) => (drill ? toSection(drill, resultOf(drill), project, real) : [])),
    untested: all.flatMap(({ drill, title }) => (drill ? [] : title)),
  };
}

/** Returns the failures that apply to the application, and that no drill has. */
function listUndrilled({ failures }: Project): Candidate[] {
  const [{ job }] = failures;
  return FAILURE_NAMES.filter((name) => !failures.some(({ failure }) => failure.name === name)).flatMap(
    (name) => {
      const cases = CASES[name](job);
      const skipped = failures.flatMap((one) => one.skipped).find((one) => one.name === name);
      return (hasCases(cases) ? cases : []).map((one) => ({
        name,
        title: symptomOf({ ...one, name }, job.read).title + (skipped ? ` (${skipped.reason})` : ''),
      }));
    },
  );
}

function toSection(
  drill: FailureDrill,
  { status, proven, last }: Result,
  project: Project,
  real: RealBackup,
): Section {
  const symptom = symptomOf(drill.failure, drill.job.read);
  const report = proven ?? last;
  const found = report && findProcedure(report);
  const restored = (proven?.artifacts ?? []).map(targetOf);
  const isWhole = drill.failure.name !== 'own' && !isPartialLoss(drill.failure);
  const isAffected: IsAffected | undefined =
    isWhole || restored.length > 0
      ? (target) => isWhole || restored.some((one) => isSameTarget(one, target))
      : undefined;
  const known = real.recent[0]?.stored?.intervals?.map(({ target }) => target);
  const unknown = restored.filter((one) => known?.some((target) => isSameTarget(one, target)) === false);
  const warnings = [
    !found && `No report has its commands. Run \`npx swarm-drill run ${status.drill}\`.`,
    found && !proven && 'These commands come from a drill that did not recover, and may be incomplete.',
    drill.failure.isOwnRecovery &&
      'The recovery is code in the drill file, which may do more than these steps.',
    unknown.length > 0 &&
      `The drill of the stored backup has no restore target named ${unknown.join(' or ')}.`,
    proven?.job?.disaster?.notTested,
  ];
  return {
    ...symptom,
    standing: standingOf(status),
    proven: status.lastRecovered?.at.slice(0, 10) ?? 'never',
    ...describeTime(proven, isAffected && timeRealData(real, drill, isAffected)),
    loss: isAffected ? (symptom.loss ?? describeGap(real, isAffected)) : describeLostWrites(proven),
    warnings: warnings.filter((one) => typeof one === 'string'),
    procedure:
      found &&
      completeProcedure(found, project, {
        isWhole,
        held: isWhole || report.artifacts.length > 0 ? real.held : undefined,
      }),
  };
}

/** The time that the real data adds to a recovery. */
interface AddedTime {
  readonly seconds: number;
  /** Follows the time in a sentence. */
  readonly purpose: string;
}

/** A restore sends the data while it reads the backup, so the slower of the two counts. */
function timeRealData(
  { proven, bandwidth }: RealBackup,
  { job }: FailureDrill,
  isAffected: IsAffected,
): AddedTime | undefined {
  const restoring = proven && restoreSeconds(proven, isAffected);
  if (!proven || restoring === undefined) return undefined;
  const bytes = bytesToSend(proven, job.read, isAffected);
  const sending = bytes / bandwidth;
  return sending > restoring
    ? { seconds: sending, purpose: `to send ${formatSize(bytes)} at ${bandwidth / 1e6} MB/s` }
    : { seconds: restoring, purpose: 'for the real data' };
}

function describeTime(
  report: Report | undefined,
  added: AddedTime | undefined,
): Pick<Section, 'time' | 'timeBasis'> {
  const seconds = report?.actual.rtaSeconds ?? null;
  if (seconds === null) return { time: NOT_MEASURED, timeBasis: '' };
  if (!added) return { time: formatTime(seconds), timeBasis: 'with fixtures' };
  return {
    time: `about ${formatObjective(Math.ceil(seconds + added.seconds))}`,
    timeBasis: `estimate: ${formatTime(seconds)} with fixtures + ${formatTime(added.seconds)} ${added.purpose}`,
  };
}

function describeGap({ recent }: RealBackup, isAffected: IsAffected): string {
  const gap = longestGap(recent, isAffected);
  if (!gap) return 'everything since the last backup';
  return gap.isLowerBound
    ? `everything since the last backup: ${formatAge(gap.seconds)} or more`
    : `up to ${formatAge(gap.seconds)}`;
}

function describeLostWrites(report: Report | undefined): string {
  const { lostWrites = null, rpaSeconds = null } = report?.actual ?? {};
  if (lostWrites === null) return NOT_MEASURED;
  return lostWrites === 0
    ? 'none'
    : `${pluralize(lostWrites, 'write')} of the last ${formatTime(rpaSeconds)}`;
}
