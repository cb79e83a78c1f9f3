// Inverts checks, for drills that show what a backup does not restore. They pass as long as it is not restored.
import type { Check } from '../../../model/check.ts';
import { MUST_DIFFER } from '../../../model/must-differ.ts';
import { usage } from '../../../support/errors.ts';
import { suggestNames } from '../../../support/nearest-name.ts';

/**
 * Returns the checks, of which the named ones now have to find differences: such a check passes if it finds some, and fails if all is
 * equal. One that can't compare anything stays unproven, and the drill is inconclusive.
 * @param names as the report has them, e.g. `['uploads: files match']`
 * @throws DrillError `usage` for a name that no check has
 */
export function mustDiffer(checks: readonly Check[], names: readonly string[]): Check[] {
  const known = checks.map(({ name }) => name);
  for (const name of names) if (!known.includes(name)) throw unknown(name, known);
  return checks.map((check) => (names.includes(check.name) ? invert(check) : check));
}

const invert = (check: Check): Check => ({
  ...check,
  name: check.name + MUST_DIFFER.suffix,
  kind: undefined,
  subject: undefined,
  required: true,
  doesNotProve: MUST_DIFFER.doesNotProve,
  mustDiffer: true,
});

function unknown(name: string, known: readonly string[]): Error {
  return usage(
    `the drill calls \`checks.mustDiffer()\` with the name "${name}", but no check has that name`,
    known.length === 0
      ? 'mustDiffer got an empty list of checks. Pass the checks as its first argument.'
      : suggestNames(name, known),
  );
}
