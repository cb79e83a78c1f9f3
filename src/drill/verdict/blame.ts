// Who is to blame for the error that ended a drill. Whoever makes an error says what it means, and one that says nothing blames no backup: the
// table in docs/reference/typescript.md (Errors) lists the kinds.
import { causesOf, DrillError, isFinding } from '../../support/errors.ts';
import { isWaitTimeout } from '../../support/poll.ts';
import type { Phase } from '../events.ts';
import { isBrokenConnection, isOfLab, refusesData } from './error-meaning.ts';
import { isOfLibrary, isOwnCode, linesIn, placeOf, reasonWithPlace } from './own-code.ts';
import { harnessTimeoutIn } from '../../support/timeout-scale.ts';

/** @param file the drill's */
export function explainFailure(error: unknown, phase: Phase, file: string) {
  const mistake = mistakeOf(error);
  if (mistake) return { blame: 'harness' as const, reason: describeMistake(mistake, file) };
  return { blame: blameFor(error, phase), reason: reasonWithPlace(error, file) };
}

export function blameFor(error: unknown, phase: Phase): 'finding' | 'harness' {
  const all = causesOf(error);
  const known = all.filter((cause) => cause instanceof DrillError);
  // A backup or a restore that fails because the machine under it does is wrapped in a finding.
  if (known.some(({ blame }) => blame === 'lab')) return 'harness';
  if (wasTooSlow(error)) return 'harness';
  if (AFTER_DISASTER.has(phase) && all.some(isOfLab)) return 'harness';
  // Later, a service that refuses connections has not come back. A server that ends while it loads its data breaks them, too.
  const hasEnded = known.some(({ code }) => code === 'interrupted');
  if (phase === 'restore' && all.some(isBrokenConnection) && !hasEnded) return 'harness';
  if (!RESTORING.has(phase)) return known[0]?.blame === 'finding' ? 'finding' : 'harness';
  const classified = known.find(({ blame }) => blame !== 'harness');
  if (classified) return classified.blame === 'finding' ? 'finding' : 'harness';
  return all.some(refusesData) ? 'finding' : 'harness';
}

/** Whether a limit of the harness ran out, and the last answer before that did not blame the restore. */
export function wasTooSlow(error: unknown): boolean {
  const timeout = harnessTimeoutIn(error);
  const blames = (answer: unknown): boolean => isFinding(answer) || refusesData(answer);
  return timeout !== undefined && !causesOf(timeout.cause).some(blames);
}

const RESTORING: ReadonlySet<Phase> = new Set(['restore', 'first-response']);
/** The phases in which the machine is the lab's alone. Before them, its failure may be what the drill is about. */
const AFTER_DISASTER: ReadonlySet<Phase> = new Set([...RESTORING, 'verify']);

/**
 * Returns the error if it is a mistake in a program, such as a property of undefined: it says nothing about a backup. One with a cause is
 * none: `fetch` throws a TypeError when a service refuses the connection.
 */
function mistakeOf(error: unknown): Error | undefined {
  const thrown = isWaitTimeout(error) ? error.cause : error;
  if (thrown instanceof Error && thrown.cause !== undefined) return undefined;
  return thrown instanceof TypeError || thrown instanceof ReferenceError ? thrown : undefined;
}

/** The text starts with the line of the drill's own code, or of its workload's, else with the first line outside of Node.js and libraries. */
function describeMistake(error: Error, file: string): string {
  const lines = linesIn(error.stack).filter((line) => !isOfLibrary(line));
  const own = lines.find(({ path }) => path === file) ?? lines.find(isOwnCode) ?? lines[0];
  const text = `${error.name}: ${error.message}`;
  return own ? `${placeOf(own)}: ${text}` : text;
}
