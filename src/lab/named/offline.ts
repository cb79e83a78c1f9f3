// `--offline`: no registry is asked. Images come from archives, the engine and the cache, or are built from packages.
import { labFailure } from '../../support/errors.ts';
import { isSwitchedOn } from '../../support/switched-on.ts';

export const OFFLINE = 'SWARM_DRILL_OFFLINE';

export const isOffline = (): boolean => isSwitchedOn(OFFLINE);

/** @throws DrillError `offline`, which counts as a registry that does not answer */
export function requireOnline(): void {
  if (isOffline()) throw labFailure('--offline disables registry access', { code: 'offline' });
}
