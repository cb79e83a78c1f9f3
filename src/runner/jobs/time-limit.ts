// The timeout of a drill. Without it, a hanging drill would block its slot and the run forever.
import type { Conditions } from '../../drill/conditions.ts';
import type { Cause } from '../../drill/verdict/unstarted.ts';
import { formatSeconds, minutes, seconds, type Seconds } from '../../support/clock.ts';
import type { DrillProcess } from './drill-process.ts';
import type { DrillEnd } from './messages.ts';
import { scaled } from '../../support/timeout-scale.ts';

export interface TimeLimit {
  /** From the start of the drill's process. */
  readonly drill: Seconds;
  /** How long a stopped drill gets for logs, cleanup and report before its process is killed. */
  readonly stopping: Seconds;
}

/** For everything that a drill does besides the recovery. The built-in drills take minutes. */
const TIME_BEYOND_RTO = minutes(30);

/** The timeout includes the RTO, so a long recovery is never stopped before it has missed its objective. */
export const drillLimitOf = ({ objectives: { rto = seconds(0) } }: Pick<Conditions, 'objectives'>): Seconds =>
  seconds(rto + scaled(TIME_BEYOND_RTO));

/** A cleanup step may take a minute: see src/drill/teardown.ts. */
export const STOPPING_LIMIT = minutes(3);

/**
 * Stops a drill that times out, as Ctrl-C does. A drill that does not end after any stop is killed: a
 * scheduler sends no second Ctrl-C, and would kill the whole run before it has a report.
 */
export function limitTime({ drill, stopping }: TimeLimit, process: DrillProcess): DrillProcess {
  let killed: Cause | undefined;
  const stop = (why: Cause): void => {
    clearTimeout(timer);
    process.stop(why);
    timer = setTimeout(() => {
      killed = why;
      process.kill();
    }, stopping * 1000);
  };
  let timer = setTimeout(stop, drill * 1000, {
    reason: `the drill timed out after ${formatSeconds(drill)}`,
    hint: 'Open the report of the drill to see which step did not finish, or raise the timeout with --drill-limit (minutes).',
  });
  const ended = process.ended.then((end): DrillEnd => {
    clearTimeout(timer);
    if (!killed || end.kind === 'reported') return end;
    const { reason, hint } = killed;
    const also = `did not end within ${formatSeconds(stopping)}, and was killed`;
    return { kind: 'died', reason: `${reason}; it ${also}`, hint };
  });
  return { ...process, ended, stop };
}
