// Waits with a reason: a predicate answers done, not yet because …, or give up because …; a time-out gives the last reason.
import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Seconds, formatSeconds, monotonic, seconds } from './clock.ts';
import { DrillError, hintOf, reasonOf, type ErrorDetail } from './errors.ts';
import { harnessTimeout, scaled, withScaleHint } from './timeout-scale.ts';
import { currentSignal, reportWait, reportWaitEnd } from './trace.ts';

export type Answer<T> =
  | { readonly done: T }
  | { readonly notYet: string }
  /** `output` is what the program printed that ended or failed. */
  | { readonly giveUp: string; readonly output?: string };

/**
 * Also what the error of a time-out says. Its default code is `wait-timeout`. A time-out is the harness's own, and makes a drill inconclusive,
 * unless `blame`, `refused` or `isExact` is set.
 */
export interface WaitOptions extends Partial<
  Pick<ErrorDetail, 'code' | 'blame' | 'refused' | 'node' | 'hint'>
> {
  /** How long to wait at most. Default 60 s. SWARM_DRILL_TIMEOUT_SCALE multiplies it, unless it is exact. */
  readonly limit?: Seconds;
  /** Set for a limit that the user wrote, or that is scaled already. */
  readonly isExact?: boolean;
  /**
   * Asked when a limit that is not exact runs out. While the answer is yes, a wait in a recovery goes on until the RTO is over.
   * @param thrown what the predicate threw last, if it did
   */
  readonly isStillStarting?: (thrown: unknown) => boolean | Promise<boolean>;
}

/** Returns the limit that the user wrote, which is exact, or else the default. */
export const writtenOr = (written: Seconds | undefined, limit: Seconds): WaitOptions => ({
  limit: written ?? limit,
  isExact: written !== undefined,
});

const rtoDeadline = new AsyncLocalStorage<number>();

/** Runs a recovery or its checks. @param deadline when the RTO is over, on the `monotonic` clock; 0 without an RTO */
export const withRtoDeadline = <T>(deadline: number, body: () => Promise<T>): Promise<T> =>
  rtoDeadline.run(deadline, body);

const FIRST_PAUSE_MS = 15;
const LONGEST_PAUSE_MS = 250;
/** A pause lasts at least as long as the look before it, up to this. On a busy machine, looks would else slow down what they wait for. */
const LONGEST_REST_MS = 1000;

/**
 * Calls `predicate` until it is done. A predicate that throws has answered `not yet`, with the error as its reason.
 * @throws DrillError `wait-timeout` or `wait-given-up`, with the last reason; the signal's reason if stopped.
 */
export async function waitUntil<T>(
  what: string,
  predicate: () => Promise<Answer<T>>,
  { limit: given = seconds(60), isExact = false, isStillStarting, ...detail }: WaitOptions = {},
): Promise<T> {
  const signal = currentSignal();
  const limit = isExact ? given : scaled(given);
  const began = monotonic();
  let allowed: number = limit;
  let pause = FIRST_PAUSE_MS;
  let last = 'it was not asked yet';
  let reported: string | undefined;
  using _reporting = { [Symbol.dispose]: () => reported !== undefined && reportWaitEnd(reported) };
  for (;;) {
    signal.throwIfAborted();
    let cause: unknown;
    const lookedAt = monotonic();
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
    const waited = monotonic() + pause / 1000 - began;
    if (waited > allowed) {
      const isStarting = isExact ? false : await isStillStarting?.(cause);
      const untilRto = (rtoDeadline.getStore() ?? 0) - began;
      if (!isStarting || untilRto <= waited) {
        const reason = `waited ${formatSeconds(allowed)} for ${what}: ${last}`;
        const output = cause instanceof DrillError ? cause.output : undefined;
        const ended = { code: 'wait-timeout', ...detail, cause, output };
        // More time helps neither a limit that the user chose, nor what has crashed.
        throw isStarting === false ? new DrillError(reason, ended) : tooSlow(reason, ended);
      }
      allowed = Math.min(waited + limit, untilRto);
    }
    const rest = Math.min((monotonic() - lookedAt) * 1000, LONGEST_REST_MS);
    await sleep(Math.max(pause, rest), undefined, { signal }).catch(() => signal.throwIfAborted());
    pause = Math.min(pause * 1.5, LONGEST_PAUSE_MS);
  }
}

function tooSlow(reason: string, detail: ErrorDetail): DrillError {
  const hint = detail.hint ?? hintOf(detail.cause);
  if (detail.blame !== 'finding' && !detail.refused) return harnessTimeout(reason, { ...detail, hint });
  return new DrillError(reason, {
    ...detail,
    hint: withScaleHint(hint ?? 'Look for the cause in the logs.'),
  });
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

/** `waitUntil` for the code of drills and workloads: a limit that their author wrote is exact. */
export const waitAsWritten: typeof waitUntil = (what, predicate, options) =>
  waitUntil(what, predicate, { isExact: options?.limit !== undefined, ...options });

/** `retryWhile` for the code of drills and workloads. */
export const retryAsWritten: typeof retryWhile = (what, attempt, endsByItself, options) =>
  retryWhile(what, attempt, endsByItself, { isExact: options?.limit !== undefined, ...options });

/**
 * Calls `look` after each pause until it is disposed of. The pause begins when the last look has ended, so that looks at a slow engine
 * don't pile up. A look that fails is ignored. It does not keep the program from exiting.
 */
export function pollEvery(pauseMs: number, look: () => Promise<unknown>): Disposable {
  let isOver = false;
  const lookAndPause = async (): Promise<void> => {
    await look().catch(() => undefined);
    if (!isOver) timer.refresh();
  };
  const timer = setTimeout(() => void lookAndPause(), pauseMs).unref();
  return {
    [Symbol.dispose]() {
      isOver = true;
      clearTimeout(timer);
    },
  };
}
