// Work that ends when it is no longer wanted.
import type { Seconds } from './clock.ts';
import { currentSignal, withSignal } from './trace.ts';

/** Runs `work`, but ends when `signal` fires, also if `work` does not notice it. @throws the signal's reason */
export function orAborted<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const onAbort = (): void => reject(signal.reason as Error);
  if (signal.aborted) onAbort();
  else signal.addEventListener('abort', onAbort, { once: true });
  work().then(resolve, reject);
  return promise.finally(() => signal.removeEventListener('abort', onAbort));
}

/** Runs `work` for at most `limit`, also if it does not notice its end. @throws `reason`; the signal's reason */
export async function orTimedOut<T>(
  limit: Seconds,
  work: () => Promise<T>,
  reason = new Error(`no answer within ${limit} s`),
): Promise<T> {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(reason), limit * 1000);
  const signal = AbortSignal.any([currentSignal(), timeout.signal]);
  return withSignal(signal, () => orAborted(signal, work)).finally(() => clearTimeout(timer));
}
