// Turns a test function into a check.
import type { Check, Observation } from '../model/check.ts';
import { blameFor } from './verdict/blame.ts';
import { reasonWithPlace } from './verdict/own-code.ts';

/**
 * Returns a required check that passes if `body` completes. It fails on a failed `expect` or `assert`, a command that fails, or a query that
 * the database rejects. Any other error leaves it unproven.
 */
export const check = (name: string, body: () => void | Promise<void>): Check => ({
  name,
  required: true,
  covers: [],
  doesNotProve: 'anything beyond its own assertions',
  source: String(body),
  observe: () => observeBody(name, body),
});

/** The difference includes the name of the check, because a verdict may quote nothing else. */
export const failedWith = (name: string, detail: string): Observation => ({
  compared: 1,
  differences: [`${name}: ${detail}`],
  detail,
});

async function observeBody(name: string, body: () => unknown): Promise<Observation> {
  try {
    if ((await body()) === false) return failedWith(name, 'the function returned false');
    return { compared: 1, differences: [], detail: 'no assertion failed' };
  } catch (error) {
    // Errors are classified like those of the first request to the restored application.
    if (blameFor(error, 'first-response') !== 'finding') throw error;
    return failedWith(name, reasonWithPlace(error));
  }
}
