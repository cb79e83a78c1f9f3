// Finishes a run: gives every drill a result, notifies the observers, and derives the exit code.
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
  // A run without a report or evidence must not exit with code 0. An upgrade rehearsal needs no evidence.
  const { directory, images } = ending.run;
  const isRecorded = hasPage(directory) && (images !== undefined || hasCompleteEvidence(directory));
  if (report.exitCode === 0 && !isRecorded) return EXIT.inconclusive;
  const fails = observers.map((observer) => observer.fails?.(report) ?? false);
  return report.exitCode === 0 && fails.includes(true) ? EXIT.finding : report.exitCode;
}

/**
 * Returns the results of all drills. A drill that `error` kept from starting is recorded as inconclusive, so
 * that the run does not look skipped.
 * @returns undefined if a usage error kept all drills from starting
 */
async function readResults({ run, drills }: EndingRun, error: unknown): Promise<Run | undefined> {
  const unstarted = drills.filter(({ name }) => !existsSync(join(run.directory, name, JOURNAL_FILE)));
  if (exitCodeOf(error) === EXIT.usage && unstarted.length === drills.length) return undefined;
  const explained = explainBreakdown(error);
  for (const drill of unstarted)
    await recordNotStarted(run, drill, {
      reason: `not started: ${reasonOf(explained)}`,
      hint: hintOf(explained) ?? asReachedHere('Check the machine with `swarm-drill doctor`.'),
      detail: describeError(error),
    });
  return readRunReport(run.directory);
}
