// The one setting for slow machines: a factor for every time limit that swarm-drill chooses itself.
import { type Seconds, seconds } from './clock.ts';
import { causesOf, DrillError, type ErrorDetail, usage } from './errors.ts';

const VARIABLE = 'SWARM_DRILL_TIMEOUT_SCALE';
const LARGEST = 100;

/** @throws DrillError `usage` */
export function timeoutScale(): number {
  const written = process.env[VARIABLE]?.trim() || '1';
  const scale = /^\d+(?:\.\d+)?$/.test(written) ? Number(written) : 0;
  if (scale >= 1 && scale <= LARGEST) return scale;
  throw usage(
    `${VARIABLE}: expected a number from 1 to ${LARGEST}, such as 2.5, got "${written}"`,
    `Set the environment variable ${VARIABLE} to the factor by which timeouts should grow, or unset it.`,
  );
}

/**
 * Returns one of swarm-drill's own limits, multiplied by the setting. It grows by whole seconds, because `AbortSignal.timeout` refuses a
 * fraction of a millisecond.
 */
export const scaled = (limit: Seconds): Seconds => seconds(limit + Math.round(limit * (timeoutScale() - 1)));

/** Returns a hint that names the setting, after `hint` if there is one. */
export function withScaleHint(hint?: string): string {
  if (hint?.includes(VARIABLE)) return hint;
  const larger = Math.min(LARGEST, Math.ceil(timeoutScale() * 5));
  const advice = `If the machine is slow or busy, set ${VARIABLE}=${larger}, which multiplies all of swarm-drill's own timeouts.`;
  return hint === undefined ? advice : `${hint} ${advice}`;
}

/** Creates the error for a limit of swarm-drill's own that ran out. It makes a drill inconclusive in every phase. */
export const harnessTimeout = (reason: string, detail: ErrorDetail): DrillError =>
  new DrillError(reason, { ...detail, isHarnessTimeout: true, hint: withScaleHint(detail.hint) });

/** Returns the innermost cause of the error that `harnessTimeout` has made. */
export const harnessTimeoutIn = (error: unknown): DrillError | undefined =>
  causesOf(error).findLast(
    (cause): cause is DrillError => cause instanceof DrillError && cause.isHarnessTimeout,
  );
