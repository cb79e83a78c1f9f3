// Waits with a reason: a predicate answers done, not yet because …, or give up because …; a time-out gives the last reason.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Seconds, formatSeconds, monotonic, seconds } from './clock.ts';
import { DrillError, reasonOf, type ErrorDetail } from './errors.ts';
import { currentSignal, reportWait, reportWaitEnd } from './trace.ts';

export type Answer<T> =
  | { readonly done: T }
  | { readonly notYet: string }
  /** `output` is what the program printed that ended or failed. */
  | { readonly giveUp: string; readonly output?: string };

/** Also what the error of a time-out says. Its default code is `wait-timeout`. */
export interface WaitOptions extends Partial<
  Pick<ErrorDetail, 'code' | 'blame' | 'refused' | 'node' | 'hint'>
> {
  /** How long to wait at most. Default 60 s. */
  readonly limit?: Seconds;
}

const FIRST_PAUSE_MS = 15;
const LONGEST_PAUSE_MS = 250;

/**
 * Calls `predicate` until it is done. A predicate that throws has answered `not yet`, with the error as its reason.
 * @throws DrillError `wait-timeout` or `wait-given-up`, with the last reason; the signal's reason if stopped.
 */
export async function waitUntil<T>(
  what: string,
  predicate: () => Promise<Answer<T>>,
  { limit = seconds(60), ...detail }: WaitOptions = {},
): Promise<T> {
  const signal = currentSignal();
  const deadline = monotonic() + limit;
  let pause = FIRST_PAUSE_MS;
  let last = 'it was not asked yet';
  let reported: string | undefined;
  using _reporting = { [Symbol.dispose]: () => reported !== undefined && reportWaitEnd(reported) };
  for (;;) {
    signal.throwIfAborted();
    let cause: unknown;
    const answer = await predicate().catch((error: unknown): Answer<T> => {
      cause = error;
      return { notYet: reasonOf(error) };
    });
    if ('done' in answer) return answer.done;
    if ('giveUp' in answer)
      throw new DrillError(`gave up waiting for ${what}: ${answer.giveUp}`, {
        code: 'wait-given-up',
        blame: detail.blame,
        refused: detail.refused,
        output: answer.output,
      });
    if (answer.notYet !== last) reportWait((reported = `${what}: ${answer.notYet}`));
    last = answer.notYet;
    if (monotonic() + pause / 1000 > deadline)
      throw new DrillError(`waited ${formatSeconds(limit)} for ${what}: ${last}`, {
        code: 'wait-timeout',
        ...detail,
        cause,
        output: cause instanceof DrillError ? cause.output : undefined,
      });
    await sleep(pause, undefined, { signal }).catch(() => signal.throwIfAborted());
    pause = Math.min(pause * 1.5, LONGEST_PAUSE_MS);
  }
}

/** Whether a wait ended because its time was up. */
export const isWaitTimeout = (error: unknown): error is DrillError =>
  error instanceof DrillError && error.code === 'wait-timeout';

/**
 * Repeats `attempt` while it fails with an error that ends by itself. Any other error is thrown at once.
 * @param endsByItself whether the error is such a one
 * @throws also DrillError `wait-timeout`
 */
export async function retryWhile<T>(
  what: string,
  attempt: () => Promise<T>,
  endsByItself: (error: Error) => boolean,
  options?: WaitOptions,
): Promise<T> {
  const ended = await waitUntil<{ value: T } | { error: Error }>(
    what,
    () =>
      attempt().then(
        (value) => ({ done: { value } }),
        (error: Error) => (endsByItself(error) ? { notYet: reasonOf(error) } : { done: { error } }),
      ),
    options,
  );
  if ('error' in ended) throw ended.error;
  return ended.value;
}
