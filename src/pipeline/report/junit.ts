// Renders junit.xml of a run, for CI servers: a suite per drill, a case per check, and one each for end, objectives and verdict.
import { isSlowAtLowPriority, listObjectives } from '../../drill/verdict/verdict.ts';
import { formatSeconds } from '../../support/clock.ts';
import { HASHED_VALUE } from '../../support/redaction/shown-text.ts';
import { freeName } from '../../support/free-name.ts';
import { statusOf } from './check-status.ts';
import { renderXml } from './html.ts';
import type { Report, Run } from './schema.ts';
import { listJobErrors } from './view/drill/job-output-view.ts';

/** Why a case did not pass. */
interface Problem {
  readonly kind: 'failure' | 'error' | 'skipped';
  readonly message: string;
  readonly detail?: string;
}
type TestCase = ReturnType<typeof listCases>[number];

export function renderJunit(run: Run): string {
  const suites = run.drills.map((report) => {
    const cases = listCases(report).map((one) => ({ ...one, time: one.seconds.toFixed(3) }));
    const { name: drill, startedAt, totalSeconds } = report;
    return { drill, startedAt, cases, ...countCases(cases, totalSeconds) };
  });
  const seconds = run.drills.reduce((sum, report) => sum + report.totalSeconds, 0);
  return renderXml('junit', {
    suites,
    ...countCases(
      suites.flatMap(({ cases }) => cases),
      seconds,
    ),
  });
}

/** A case without a problem passed. */
const listCases = (report: Report) => [
  { name: 'the drill ran to its end', seconds: report.totalSeconds, problem: judgeCompletion(report) },
  { name: 'objectives met', seconds: report.actual.rtaSeconds ?? 0, problem: judgeObjectives(report) },
  { name: 'verdict is recovered', seconds: 0, problem: judgeVerdict(report) },
  ...listChecks(report),
];

/** CI servers follow a case by its name, and a digest changes with its key. */
function listChecks(report: Report) {
  const taken = new Set<string>();
  return report.checks.map((check) => {
    const bare = check.name.replaceAll(HASHED_VALUE, '…');
    const name = bare === check.name ? bare : freeName(bare, taken);
    taken.add(name);
    return { name: `check: ${name}`, seconds: check.seconds, problem: judgeCheck(check, report) };
  });
}

function judgeCompletion({ failure, complete, reason }: Report): Problem | null {
  if (!failure) return complete ? null : { kind: 'error', message: reason };
  return {
    kind: failure.blame === 'finding' ? 'failure' : 'error',
    message: `${failure.phase}: ${failure.reason}`,
    detail: failure.detail,
  };
}

function judgeObjectives(report: Report): Problem | null {
  const objectives = listObjectives(report);
  const missed = objectives.filter(({ isMissed }) => isMissed);
  const open = objectives.filter(({ measured }) => measured === null);
  const describe = (those: typeof objectives): string =>
    those
      .map(({ objective, asked, name, words }) => `${objective} ${formatSeconds(asked)}, ${name} ${words}`)
      .join('; ');
  if (objectives.length === 0) return { kind: 'skipped', message: 'the drill has no objective' };
  const isExcused = report.environment?.isLowPriority && missed.every(({ objective }) => objective === 'RTO');
  if (missed.length > 0) return { kind: isExcused ? 'error' : 'failure', message: describe(missed) };
  return open.length > 0 ? { kind: 'error', message: describe(open) } : null;
}

function judgeVerdict(report: Report): Problem | null {
  const { verdict, reason } = report;
  if (verdict === 'recovered') return null;
  return {
    kind: verdict === 'not-recovered' ? 'failure' : 'error',
    message: `${verdict}: ${reason}`,
    detail: listJobErrors(report)
      .flatMap(({ lead, errors }) => [`${lead}:`, ...errors])
      .join('\n'),
  };
}

function judgeCheck(check: Report['checks'][number], { environment }: Report): Problem | null {
  const detail = check.differences.join('\n');
  if (check.result === 'pass') return null;
  const isExcused = isSlowAtLowPriority(check, environment?.isLowPriority);
  if (check.result === 'fail')
    return { kind: isExcused ? 'error' : 'failure', message: check.detail, detail };
  return {
    kind: check.required ? 'error' : 'skipped',
    message: `${statusOf(check)}: ${check.detail}`,
    detail,
  };
}

function countCases(cases: readonly TestCase[], seconds: number) {
  const count = (kind: Problem['kind']): number =>
    cases.filter(({ problem }) => problem?.kind === kind).length;
  return {
    tests: cases.length,
    failures: count('failure'),
    errors: count('error'),
    skipped: count('skipped'),
    time: seconds.toFixed(3),
  };
}
