// Lets the code that restores a stored backup add its checks to a TypeScript drill, whichever `app` that drill returns.
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Check } from '../model/check.ts';
import type { Seconds } from '../support/clock.ts';

export interface StoredContext {
  readonly drillFile: string;
  /** The directory of all runs; undefined: nothing is kept. */
  readonly reports: string | undefined;
  readonly rpo: Seconds | undefined;
  readonly rto: Seconds | undefined;
  /** Whether these checks may destroy the restored data, because nothing needs it afterwards. */
  readonly mayDestroy: boolean;
}

export interface StoredChecks {
  /** Set by the code that restores a stored backup. */
  make?: (context: StoredContext) => Promise<readonly Check[]>;
}

/** Has a value while the `restore` function of a drill runs. */
export const storedChecks = new AsyncLocalStorage<StoredChecks>();
