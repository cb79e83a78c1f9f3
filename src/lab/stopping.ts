// Stops the preparation of a lab without leftovers. Most steps, such as a pull, can be abandoned. A step that has something to remove is waited for.
import { AsyncLocalStorage } from 'node:async_hooks';
import { orAborted } from '../support/abort.ts';

interface Preparation {
  readonly signal: AbortSignal;
  readonly toAwait: Promise<unknown>[];
}

const current = new AsyncLocalStorage<Preparation>();

/** Runs `work` until `signal` fires, and then waits only for its steps in `withCleanup`. @throws the signal's reason */
export async function untilStopped<T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const toAwait: Promise<unknown>[] = [];
  try {
    return await orAborted(signal, () => current.run({ signal, toAwait }, work));
  } finally {
    if (signal.aborted) await Promise.allSettled(toAwait);
  }
}

/**
 * Runs a step that cleans up after itself, which the end of the process would prevent. It does not start once the preparation is stopped.
 * @param step should end soon after its signal fires
 */
export async function withCleanup<T>(step: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { signal, toAwait } = current.getStore() ?? { signal: new AbortController().signal, toAwait: [] };
  signal.throwIfAborted();
  const running = step(signal);
  toAwait.push(running);
  return running;
}
