// The RTO that is in force, and how long it lets a restored service take to start.
import { formatSeconds, minutes, monotonic, type Seconds, seconds } from '../support/clock.ts';
import { withRtoDeadline } from '../support/poll.ts';
import { scaled } from '../support/timeout-scale.ts';
import { currentRun } from './current-run.ts';

/** The timeout of a recovery without an RTO. */
export const DEFAULT_LIMIT = minutes(10);

/** The moment from which a service that is still starting counts as failed. */
export interface Deadline {
  /** On the monotonic clock. */
  readonly at: number;
  /** For messages: `the RTO of 4 h`. */
  readonly name: string;
}

/**
 * Returns `--rto`, or else the RTO of the running drill.
 * @param written `rto` of the drill file; it applies in a real restore, where no drill is running
 */
export function effectiveRto(written?: Seconds): Seconds | undefined {
  const run = currentRun();
  return run ? (run.options.objectives.rto ?? run.drill.plan.objectives.rto) : written;
}

/**
 * Call it right after the disaster. The returned function runs code whose waits for starting services last
 * until the RTO expires.
 */
export function startRto(): <T>(body: () => Promise<T>) => Promise<T> {
  const rto = effectiveRto();
  const deadline = rto === undefined ? 0 : monotonic() + rto;
  return (body) => withRtoDeadline(deadline, body);
}

/** Returns the timeout for one step of a recovery. The timeout scale is already applied. */
export const recoveryLimit = (written?: Seconds): Seconds => effectiveRto(written) ?? scaled(DEFAULT_LIMIT);

/**
 * Like `recoveryLimit`, but never shorter than `usual`. It is for steps that should finish even if they miss
 * the RTO.
 */
export const patientLimit = (written?: Seconds, usual = DEFAULT_LIMIT): Seconds =>
  seconds(Math.max(effectiveRto(written) ?? 0, scaled(usual)));

/** @param startedAt when the services were started, on the monotonic clock */
export function defaultDeadline(startedAt: number): Deadline {
  const limit = scaled(DEFAULT_LIMIT);
  return { at: startedAt + limit, name: `the default timeout of ${formatSeconds(limit)}` };
}

/**
 * Returns when the RTO expires. Like the RTA, it counts from the disaster. Before a disaster and in a real
 * restore, it counts from `startedAt`.
 * @returns undefined if a check has failed, because waiting for a service can no longer change the verdict
 */
export function recoveryDeadline(startedAt: number, written?: Seconds): Deadline | undefined {
  const journal = currentRun()?.journal;
  let began = startedAt;
  for (const one of journal?.readEvents() ?? []) {
    if (one.event === 'check' && one.check.result === 'fail') return undefined;
    if (one.event === 'mark' && one.mark === 'disaster') began = monotonic() - (journal?.now() ?? 0) + one.t;
    if (one.event === 'paused') began += one.seconds;
  }
  const rto = effectiveRto(written);
  if (rto === undefined) return defaultDeadline(startedAt);
  return { at: began + rto, name: `the RTO of ${formatSeconds(rto)}` };
}

export const isAhead = (deadline: Deadline | undefined): boolean =>
  deadline !== undefined && monotonic() < deadline.at;

/** Returns the suffix of a message about a service that has not started; empty unless the deadline has passed. */
export const describeOverdue = (deadline: Deadline | undefined): string =>
  deadline && !isAhead(deadline) ? `, and ${deadline.name} is over` : '';
