// Runs work with a clean-up that happens in every case: a service is restarted, a snapshot is removed.
import { formatSeconds, type Seconds } from './clock.ts';
import { type Blame, DrillError, reasonOf } from './errors.ts';
import { withSignal } from './trace.ts';
import { harnessTimeout, scaled } from './timeout-scale.ts';

interface Undoing {
  /** Code of the error if `undo` fails. */
  readonly code: string;
  /** Its blame. Default `finding`. */
  readonly blame?: Blame;
  /** How long `undo` may take, also while the drill is being stopped. */
  readonly limit: Seconds;
}

/**
 * Runs `body`, then `undo`, also if `body` failed.
 * @throws what `body` throws; if `undo` fails, its error; if both fail, one error with `code` and both reasons, the first cause first
 */
export async function withCleanup<T>(
  body: () => Promise<T>,
  undo: () => Promise<unknown>,
  undoing: Undoing,
): Promise<T> {
  const result = await withRollback(body, undo, undoing);
  const { code, blame = 'finding' } = undoing;
  await runWithinLimit(undo, undoing).catch((cause: unknown) => {
    if (cause instanceof DrillError && cause.blame === blame) throw cause;
    throw new DrillError(reasonOf(cause), { code, blame, cause });
  });
  return result;
}

/** Runs `body`, then `undo` only if `body` failed. @throws as `withCleanup` */
export async function withRollback<T>(
  body: () => Promise<T>,
  undo: () => Promise<unknown>,
  undoing: Undoing,
): Promise<T> {
  try {
    return await body();
  } catch (cause) {
    await runWithinLimit(undo, undoing).catch((second: unknown) => {
      throw both(cause, second, undoing);
    });
    throw cause;
  }
}

async function runWithinLimit(undo: () => Promise<unknown>, undoing: Undoing): Promise<unknown> {
  const limit = scaled(undoing.limit);
  const timeout = new AbortController();
  const reason = harnessTimeout(`the cleanup timed out after ${formatSeconds(limit)}`, {
    code: undoing.code,
  });
  const timer = setTimeout(() => timeout.abort(reason), limit * 1000).unref();
  return withSignal(timeout.signal, undo).finally(() => clearTimeout(timer));
}

function both(cause: unknown, second: unknown, { code, blame = 'finding' }: Undoing): DrillError {
  const errors = [cause, second].filter((error) => error instanceof DrillError);
  const all = (part: 'output' | 'hint', between: string) => {
    const text = errors.flatMap((error) => error[part] || []).join(between);
    return text === '' ? {} : { [part]: text };
  };
  return new DrillError(`${reasonOf(cause)}; then the cleanup also failed: ${reasonOf(second)}`, {
    code,
    blame,
    cause,
    ...all('output', '\n'),
    ...all('hint', ' '),
  });
}
