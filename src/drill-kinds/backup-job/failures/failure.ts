// A failure that a drill of a backup job causes, and how it recovers. The other files of this folder are examples.
import type { Aftermath } from '../../../model/disaster.ts';
import type { DrilledApp } from '../drilled-app.ts';

/** A is what `disaster` returns. */
export interface Failure<A = unknown> {
  /**
   * Causes the failure. If it returns the result of one of `disasters`, that is the proof. Otherwise the
   * drill compares the data with the baseline, and is inconclusive if nothing is damaged.
   */
  disaster(app: DrilledApp): Promise<A>;
  /** Does what an operator would do. The drill then waits for the application. */
  recover(app: DrilledApp, aftermath: A): Promise<unknown>;
}

/** What a built-in failure passes to the user's `recover`. `power-cut` and `node-cut-off` have `undo`. */
export type NamedAftermath = Aftermath<unknown> & { readonly undo?: () => Promise<void> };
