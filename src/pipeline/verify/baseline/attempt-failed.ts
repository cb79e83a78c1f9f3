// A procedure that is known not to work must fail for the known reason.
import { NAMED_RULES } from '../../../model/check-kinds.ts';
import type { Check } from '../../../model/check.ts';
import { observed } from '../../../model/observation.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/**
 * Returns the check that a procedure which is known not to work failed, and for the known reason.
 * @param attempt what `recoveries.attemptInVain` returned
 * @param expected what its reason has to match
 */
export const attemptFailed = (
  attempt: { readonly what: string; readonly reason: string },
  expected: RegExp,
): Check => ({
  name: `fails: ${attempt.what}`,
  ruleFiles: NAMED_RULES.attemptFailed,
  required: true,
  doesNotProve: DOES_NOT_PROVE.attemptFailed,
  covers: [],
  observe: () =>
    Promise.resolve(
      observed({
        compared: 1,
        differences: expected.test(attempt.reason)
          ? []
          : [found('attempt-failed-differently', { expected: String(expected), error: attempt.reason })],
        detail: attempt.reason,
      }),
    ),
});
