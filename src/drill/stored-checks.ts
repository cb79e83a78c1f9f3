// Lets the code that restores a stored backup add its checks to a TypeScript drill, whichever `app` that drill returns.
import type { Check } from '../model/check.ts';
import type { Seconds } from '../support/clock.ts';
import type { Swarm } from '../swarm/swarm.ts';

export interface StoredContext {
  readonly drillFile: string;
  /** The directory of all runs; undefined: nothing is kept. */
  readonly reports: string | undefined;
  readonly rpo: Seconds | undefined;
  readonly rto: Seconds | undefined;
  /** Whether nothing needs the restored data after these checks. */
  readonly mayDestroy: boolean;
}

/** For each swarm, the checks of the stored backup that was last restored into it. */
export const storedChecks = new WeakMap<Swarm, (context: StoredContext) => Promise<readonly Check[]>>();
