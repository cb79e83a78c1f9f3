// Decides whether the backup or the harness is to blame for the error that ended a drill. The code that
// creates an error classifies it, and an unclassified error never blames the backup. "Errors" in
// docs/reference/typescript.md lists the kinds.
import { causesOf, DrillError, isFinding } from '../../support/errors.ts';
import { isWaitTimeout } from '../../support/poll.ts';
import type { Phase } from '../events.ts';
import { isBrokenConnection, isOfLab, refusesData } from './error-meaning.ts';
import { isOfLibrary, isOwnCode, linesIn, placeOf, reasonWithPlace } from './own-code.ts';
import { harnessTimeoutIn } from '../../support/timeout-scale.ts';

/** @param file the drill file */
export function explainFailure(error: unknown, phase: Phase, file: string) {
  const mistake = mistakeOf(error);
  if (mistake) return { blame: 'harness' as const, reason: describeMistake(mistake, file) };
  return { blame: blameFor(error, phase), reason: reasonWithPlace(error, file) };
}

export function blameFor(error: unknown, phase: Phase): 'finding' | 'harness' {
  const all = causesOf(error);
  const known = all.filter((cause) => cause instanceof DrillError);
  // A failure of the machine may be wrapped in the finding of the backup or restore that it broke.
  if (known.some(({ blame }) => blame === 'lab')) return 'harness';
  if (wasTooSlow(error)) return 'harness';
  if (AFTER_DISASTER.has(phase) && all.some(isOfLab)) return 'harness';
  // During the restore, a broken connection is the lab's fault, unless the server crashed while it loaded the
  // data. In later phases, it means that a service was not restored.
  const hasEnded = known.some(({ code }) => code === 'interrupted');
  if (phase === 'restore' && all.some(isBrokenConnection) && !hasEnded) return 'harness';
  if (!RESTORING.has(phase)) return known[0]?.blame === 'finding' ? 'finding' : 'harness';
  const classified = known.find(({ blame }) => blame !== 'harness');
  if (classified) return classified.blame === 'finding' ? 'finding' : 'harness';
  return all.some(refusesData) ? 'finding' : 'harness';
}

/** Whether a timeout of the harness expired, and the last error before it did not blame the restore. */
export function wasTooSlow(error: unknown): boolean {
  const timeout = harnessTimeoutIn(error);
  const blames = (answer: unknown): boolean => isFinding(answer) || refusesData(answer);
  return timeout !== undefined && !causesOf(timeout.cause).some(blames);
}

const RESTORING: ReadonlySet<Phase> = new Set(['restore', 'first-response']);
/**
 * In these phases, a failure of the machine is the lab's fault. In earlier ones, it may be the failure that
 * the drill simulates.
 */
const AFTER_DISASTER: ReadonlySet<Phase> = new Set([...RESTORING, 'verify']);

/**
 * Returns the error if it is a programming mistake, such as reading a property of undefined, which says
 * nothing about a backup. An error with a cause does not count: `fetch` throws a TypeError when a service
 * refuses the connection.
 */
function mistakeOf(error: unknown): Error | undefined {
  const thrown = isWaitTimeout(error) ? error.cause : error;
  if (thrown instanceof Error && thrown.cause !== undefined) return undefined;
  return thrown instanceof TypeError || thrown instanceof ReferenceError ? thrown : undefined;
}

/**
 * Prefixes the error with its position in the drill or workload, or else with the first frame outside of
 * Node.js and libraries.
 */
function describeMistake(error: Error, file: string): string {
  const lines = linesIn(error.stack).filter((line) => !isOfLibrary(line));
  const own = lines.find(({ path }) => path === file) ?? lines.find(isOwnCode) ?? lines[0];
  const text = `${error.name}: ${error.message}`;
  return own ? `${placeOf(own)}: ${text}` : text;
}
