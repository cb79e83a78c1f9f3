// What becomes of an error that ends a command: a message and an exit code. Those of a verdict are in src/drill/verdict/verdict.ts.
import { CommanderError } from 'commander';
import { explainRefusal } from '../lab/engine/errors.ts';
import { explainBreakdown } from '../support/breakdown.ts';
import { describeError, DrillError } from '../support/errors.ts';
import { explainSystemError } from '../support/system-error.ts';
import { wrapWords } from './wrap-words.ts';
import { audienceOf } from './audience.ts';

export const EXIT = {
  /** The backup or the restore failed, not this program. */
  finding: 1,
  inconclusive: 2,
  usage: 64,
  /** Another run is active on this machine, and nothing was started: EX_TEMPFAIL of sysexits.h. */
  busy: 75,
  /** Stopped by a second signal. */
  interrupted: 130,
} as const;

/** Returns the exit code for an error that ends a command. */
export function exitCodeOf(error: unknown): number {
  if (!(error instanceof DrillError)) return EXIT.inconclusive;
  if (error.code === 'busy') return EXIT.busy;
  if (error.blame === 'usage') return EXIT.usage;
  return error.blame === 'finding' ? EXIT.finding : EXIT.inconclusive;
}

/** Prints what went wrong, unless commander already has. @returns the exit code */
export function reportError(error: unknown): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : EXIT.usage;
  const text = `swarm-drill: ${describeError(explainRefusal(explainSystemError(explainBreakdown(error))))}`;
  console.error(wrapWords(audienceOf(process.stderr).show(text), process.stderr.columns));
  return exitCodeOf(error);
}
