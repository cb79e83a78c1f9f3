// Splits a drill into parts and caches their results, so that `watch` can rerun it from any part.
import { currentSignal, withSignal } from '../support/trace.ts';
import type { Journal, Mark } from './journal.ts';

/** In their order: `lab` ends with the disaster, `recovery` with the first response. */
export const PARTS = ['lab', 'recovery', 'checks'] as const;
export type Part = (typeof PARTS)[number];

interface Reached {
  readonly value: unknown;
  /** The position of the journal at the end of the part. */
  readonly mark: Mark;
}

/** What the parts of one drill have returned so far. */
export class Parts {
  readonly #reached = new Map<Part, Reached>();
  readonly #outlive: boolean;

  /** @param options.outlive whether a finished part's resources stay open when a later part is aborted */
  constructor({ outlive = false } = {}) {
    this.#outlive = outlive;
  }

  /** Returns the cached result of the part, or else runs it. */
  async reach<T>(part: Part, journal: Journal, run: () => Promise<T>): Promise<T> {
    const before = this.#reached.get(part);
    if (before) return before.value as T;
    const value = await (this.#outlive ? withOwnSignal(run) : run());
    this.#reached.set(part, { value, mark: journal.mark() });
    return value;
  }

  /** Returns the cached result of the part; undefined if the part has not finished. */
  valueOf(part: Part): object | undefined {
    return this.#reached.get(part)?.value as object | undefined;
  }

  /**
   * Discards the results of this part and all later ones.
   * @returns the position of the journal before the part; undefined if the drill did not get that far, and
   * has to start again
   */
  goBackTo(part: Part): Mark | undefined {
    const at = PARTS.indexOf(part);
    for (const one of PARTS.slice(at)) this.#reached.delete(one);
    const before = PARTS[at - 1];
    return before && this.#reached.get(before)?.mark;
  }
}

/** Runs `body` with its own abort signal. The current signal aborts it only while `body` is running. */
async function withOwnSignal<T>(body: () => Promise<T>): Promise<T> {
  const outer = currentSignal();
  outer.throwIfAborted();
  const own = new AbortController();
  const stop = (): void => own.abort(outer.reason);
  outer.addEventListener('abort', stop, { once: true });
  try {
    return await withSignal(own.signal, body);
  } finally {
    outer.removeEventListener('abort', stop);
  }
}
