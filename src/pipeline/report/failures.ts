// Lists the failures of a run by how long the recovery took: one class for each kind of failure, one row for each drill.
import { listObjectives, type Verdict } from '../../drill/verdict/verdict.ts';
import { roundToThousandths } from '../../support/clock.ts';
import { freeName } from '../../support/free-name.ts';
import { countStatus } from './check-status.ts';
import { findCriticalPath, sumByStep } from './measure/critical-path.ts';
import type { FailureClass, FailureRow, Report } from './schema.ts';

/** The directory of their pages, in the run's. */
export const FAILURE_PAGES = 'by-failure';

/** Sorts rows and classes alike: what did not recover first, then by recovery time, slowest first. */
export function buildFailures(drills: readonly Report[]): FailureClass[] {
  const taken = new Set<string>();
  const sorted = drills
    .map((report) => ({ failure: report.failureClass, row: buildRow(report) }))
    .toSorted((a, b) => compareRows(a.row, b.row));
  return [...Map.groupBy(sorted, ({ failure }) => failure)].map(([failure, own]) => ({
    failure,
    page: `${FAILURE_PAGES}/${fileName(failure, taken)}.html`,
    rows: own.map(({ row }) => row),
  }));
}

export const WORST_FIRST: readonly Verdict[] = ['not-recovered', 'inconclusive', 'recovered'];

type Ranked = Pick<FailureRow, 'drill' | 'verdict' | 'rtaSeconds'>;

export function compareRows(a: Ranked, b: Ranked): number {
  const byVerdict = WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict);
  // A recovery that was never measured did not end: it is the slowest.
  const [slowA, slowB] = [a.rtaSeconds ?? Number.MAX_VALUE, b.rtaSeconds ?? Number.MAX_VALUE];
  return byVerdict || slowB - slowA || a.drill.localeCompare(b.drill);
}

function buildRow(report: Report): FailureRow {
  const { actual, objectives, availability, checks, subject } = report;
  const used = [...new Set([subject ?? [], report.artifacts].flat().map(({ method }) => method))];
  return {
    drill: report.name,
    title: report.title,
    verdict: report.verdict,
    reason: report.reason,
    tags: report.tags,
    method: subject?.method ?? used.join(', '),
    methods: used,
    engine: report.environment?.nodeEngine ?? '',
    rtaSeconds: actual.rtaSeconds,
    rtoSeconds: objectives.rtoSeconds,
    provenSeconds: actual.provenSeconds,
    rpaSeconds: actual.rpaSeconds,
    rpaIsLowerBound: actual.rpaIsLowerBound,
    rpoSeconds: objectives.rpoSeconds,
    lostWrites: actual.lostWrites,
    acknowledgedWrites: actual.acknowledgedWrites,
    longestGapSeconds: availability?.longestGapSeconds ?? null,
    gapIsLowerBound: availability !== null && availability.gapEndedAt === null,
    othersDuringRecovery: report.sideBySide?.duringRecovery ?? null,
    objectives: judgeObjectives(report),
    dominant: findDominant(report),
    checks: countChecks(checks),
    unproven: checks
      .filter(({ result }) => result === 'unproven')
      .map(({ name, detail, notChecked }) => ({
        check: name,
        reason: detail,
        ...(notChecked && { notChecked }),
      })),
  };
}

export function countChecks(checks: Report['checks']): FailureRow['checks'] {
  const count = (wanted: string): number => checks.filter(({ result }) => result === wanted).length;
  const notChecked = countStatus(checks, 'not checked');
  return {
    passed: count('pass'),
    failed: count('fail'),
    unproven: count('unproven'),
    ...(notChecked > 0 && { notChecked }),
  };
}

function judgeObjectives(report: Report): FailureRow['objectives'] {
  const objectives = listObjectives(report);
  if (objectives.length === 0) return 'none set';
  if (objectives.some(({ isMissed }) => isMissed)) return 'missed';
  return objectives.some(({ measured }) => measured === null) ? 'not measured' : 'met';
}

/** Returns the step that the recovery waited for longest; null if the service never answered. */
function findDominant({ steps, job, marks: { disaster, firstResponse } }: Report): FailureRow['dominant'] {
  if (disaster === null || firstResponse === null) return null;
  const path = findCriticalPath(
    job ? steps.filter(({ harness }) => !harness) : steps,
    disaster,
    firstResponse,
  ).filter(({ step }) => !step.gap);
  const [longest] = sumByStep(path);
  if (!longest) return null;
  const { step, within, seconds } = longest;
  const causes = (step.causes ?? []).map(({ name, link }) => ({ name, link }));
  return { step: step.name, within: [...within], seconds: roundToThousandths(seconds), causes };
}

const LONGEST_NAME = 60;

/** Returns a file name in lower-case ASCII that no other class has. */
function fileName(failure: string, taken: Set<string>): string {
  const plain = failure
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, LONGEST_NAME)
    .replaceAll(/^-|-$/g, '');
  const name = freeName(plain || 'failure', taken);
  taken.add(name);
  return name;
}
