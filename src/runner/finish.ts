// The end of a run: every drill has a result, the observers are told of it, and the exit code follows from it.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Drill } from '../drill/plan.ts';
import { hasCompleteEvidence, hasPage, type RunObserver } from '../records/nights/observer.ts';
import type { Run } from '../pipeline/report/schema.ts';
import { JOURNAL_FILE, readRunReport } from '../pipeline/report/write.ts';
import { explainBreakdown } from '../support/breakdown.ts';
import { describeError, hintOf, reasonOf } from '../support/errors.ts';
import { asReachedHere } from '../support/project.ts';
import { explainSystemError } from '../support/system-error.ts';
import { EXIT, exitCodeOf } from '../terminal/exit-codes.ts';
import { recordNotStarted } from './jobs/post-mortem.ts';
import type { RunSettings } from './jobs/settings.ts';

interface EndingRun {
  readonly run: RunSettings;
  readonly drills: readonly Drill[];
  readonly observers: readonly RunObserver[];
  readonly print: (text: string) => void;
}

/** @param error why the run ended before its drills did @returns the exit code */
export async function finishRun(ending: EndingRun, error?: unknown): Promise<number> {
  const { observers, print } = ending;
  let report: Run | undefined;
  let failure = error;
  try {
    report = await readResults(ending, error);
  } catch (unreadable) {
    print(`warning: this run has no report: ${describeError(explainSystemError(unreadable))}`);
    failure ??= unreadable;
  }
  if (!report) {
    const exitCode = exitCodeOf(failure);
    for (const observer of observers) await observer.failed?.(failure, exitCode);
    return exitCode;
  }
  for (const observer of observers) await observer.ended?.(report, error);
  if (error !== undefined) return exitCodeOf(error);
  // A night that nobody can look at, or prove, is no good night. An upgrade rehearsal has no evidence.
  const { directory, images } = ending.run;
  const isRecorded = hasPage(directory) && (images !== undefined || hasCompleteEvidence(directory));
  if (report.exitCode === 0 && !isRecorded) return EXIT.inconclusive;
  const fails = observers.map((observer) => observer.fails?.(report) ?? false);
  return report.exitCode === 0 && fails.includes(true) ? EXIT.finding : report.exitCode;
}

/**
 * Returns the results of all drills. One that did not start because of `error` is inconclusive: a night without a lab is not a missing one.
 * @returns undefined if a mistake in the request kept all of them from starting
 */
async function readResults({ run, drills }: EndingRun, error: unknown): Promise<Run | undefined> {
  const unstarted = drills.filter(({ name }) => !existsSync(join(run.directory, name, JOURNAL_FILE)));
  if (exitCodeOf(error) === EXIT.usage && unstarted.length === drills.length) return undefined;
  const told = explainBreakdown(error);
  for (const drill of unstarted)
    await recordNotStarted(run, drill, {
      reason: `not started: ${reasonOf(told)}`,
      hint: hintOf(told) ?? asReachedHere('Check the machine with `swarm-drill doctor`.'),
      detail: describeError(error),
    });
  return readRunReport(run.directory);
}
