// Beside production, a drill gets only the time that production leaves. A recovery that is late then says nothing about the backup, but
// data that is wrong or missing still does.
import type { CheckResult } from '../../model/check.ts';
import { causesOf, DrillError, labFailure, reasonOf } from '../../support/errors.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { currentRun } from '../current-run.ts';
import { selectEvents } from '../../formats/journal/reader.ts';
import { DEFAULT_LIMIT } from '../rto.ts';
import { AT_LOW_PRIORITY, MEASURE_ELSEWHERE } from './verdict.ts';

/** Codes of the errors and findings of a wait that ends when the RTO is over: something is not up yet. */
const NOT_UP: ReadonlySet<string> = new Set([
  'wait-timeout',
  'tool-hangs',
  'runbook-hangs',
  'expectation-not-answered',
  'expectation-service-not-ready',
  'service-not-running',
  'service-unhealthy',
  'service-lacks-containers',
  'service-lacks-tasks',
  'tasks-not-converged',
  'port-not-listening',
  'front-page-not-answering',
  'front-page-failing',
  'service-not-back',
  'port-not-back',
  'page-not-back',
  'health-not-back',
]);

/** In seconds. A wait gives up when its next pause would end after the deadline. */
const LAST_PAUSE = 1;

/** Returns the error that ends the drill, if it runs at low priority and its recovery has run out of time. */
function findOverdue(reason: string): DrillError | undefined {
  const journal = currentRun()?.journal;
  if (!journal) return undefined;
  const events = journal.readEvents();
  const disaster = selectEvents(events, 'mark').find(({ mark }) => mark === 'disaster');
  if (!disaster || !selectEvents(events, 'environment').at(-1)?.environment.isLowPriority) return undefined;
  const rto = selectEvents(events, 'plan')[0]?.objectives.rtoSeconds ?? undefined;
  const paused = selectEvents(events, 'paused').reduce((sum, { seconds }) => sum + seconds, 0);
  if (journal.now() - disaster.t - paused + LAST_PAUSE < (rto ?? scaled(DEFAULT_LIMIT))) return undefined;
  return labFailure(
    `the ${rto === undefined ? 'default timeout' : 'RTO'} ran out ${AT_LOW_PRIORITY}: ${reason}`,
    {
      code: 'late-at-low-priority',
      hint: MEASURE_ELSEWHERE,
    },
  );
}

/** For an error that blames the backup. Returns one that blames the lab instead, if the drill only ran out of time at low priority. */
export function excuseLateError(error: unknown): DrillError | undefined {
  const codes = causesOf(error)
    .filter((cause) => cause instanceof DrillError)
    .flatMap(({ code, findings }) => findings?.map((one) => one.code) ?? code);
  return codes.some((code) => NOT_UP.has(code)) ? findOverdue(reasonOf(error)) : undefined;
}

/**
 * Ends the drill at such a check, because the next ones would fail on the same application.
 * @throws DrillError `late-at-low-priority` if the check failed only because the drill ran out of time at low priority
 */
export function requireNotLate({ reasons = [], differences }: CheckResult): void {
  const faults = reasons.filter(({ is }) => is === 'fault');
  const isLate = faults.length > 0 && faults.every(({ code }) => NOT_UP.has(code));
  const error = isLate && findOverdue(differences[0] ?? '');
  if (error) throw error;
}
