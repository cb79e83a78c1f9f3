// Turns checks round, for drills that show what does not come back: they are green as long as it doesn't.
import type { Check, CheckResult } from '../model/check.ts';
import { usage } from '../support/errors.ts';
import { nearestName } from '../support/nearest-name.ts';

/**
 * Returns the checks, of which the named ones now have to find differences: such a check passes if it finds some, and fails if all is
 * equal. One that can't compare anything stays unproven, and the drill is inconclusive.
 * @param names as the report has them, e.g. `['uploads: files match']`
 * @throws DrillError `usage` for a name that no check has
 */
export function mustDiffer(checks: readonly Check[], names: readonly string[]): Check[] {
  const known = checks.map(({ name }) => name);
  for (const name of names) if (!known.includes(name)) throw unknown(name, known);
  return checks.map((check) => (names.includes(check.name) ? turnRound(check) : check));
}

// Stored results are recognised by these two texts, so they must not change.
const SUFFIX = ' (must differ)';
const DOES_NOT_PROVE = 'why it differs';

export const isMustDiffer = ({ name, doesNotProve }: CheckResult): boolean =>
  name.endsWith(SUFFIX) && doesNotProve === DOES_NOT_PROVE;

const turnRound = (check: Check): Check => ({
  ...check,
  name: check.name + SUFFIX,
  kind: undefined,
  subject: undefined,
  required: true,
  doesNotProve: DOES_NOT_PROVE,
  mustDiffer: true,
});

function unknown(name: string, known: readonly string[]): Error {
  const meant = nearestName(name, known);
  return usage(
    `mustDiffer: no check is called "${name}"`,
    `${meant === undefined ? '' : `Did you mean "${meant}"? `}There are: ${known.join(', ') || 'none'}.`,
  );
}
