// Lists every kind of object with the checks that compared it, or the reason why none did.
import { z } from 'zod';
import type { Check, CheckResult } from '../model/check.ts';
import { count, type Fact } from '../model/fact.ts';
import { OBJECT_KINDS, type ObjectKind } from '../model/object-kind.ts';
import type { Inventory, Objects } from '../lab/swarm/inventory.ts';

export const CoverageRow = z.object({
  /** E.g. `services`, `registry logins`. */
  object: z.string(),
  count: count.nullable(),
  /** Names of the checks that compared it; may be empty. */
  checkedBy: z.array(z.string()),
  /** Why no check compared it; empty if one did. */
  reason: z.string(),
  excluded: z.array(z.string()).describe('what the checks left out'),
});
export type CoverageRow = Fact<typeof CoverageRow>;

/** Why a kind may stay unchecked. A kind that is not listed here and not checked is an omission of the drill. */
const REASONS: Partial<Record<ObjectKind, string>> = {
  images:
    'an image is pulled or built again, by the digest that the service names; here nodes are cloned from one template',
};

/** @param results of the checks, in the same order */
export function coverageOf(
  checks: readonly Check[],
  results: readonly CheckResult[],
  inventory: Inventory,
): CoverageRow[] {
  const objects: Partial<Record<ObjectKind, Objects>> = inventory.objects;
  // The exclusions of a check that covers several kinds are listed only in its first row.
  const firstKinds = checks.map(({ covers }) => OBJECT_KINDS.find((kind) => covers.includes(kind)));
  return OBJECT_KINDS.map((kind) => {
    const covering = results.filter((_, index) => checks[index]?.covers.includes(kind));
    // An unproven check has compared nothing.
    const compared = covering.filter(({ result }) => result !== 'unproven');
    const listed = objects[kind];
    return {
      object: kind,
      count: listed ? Object.keys(listed).length : null,
      checkedBy: compared.map(({ name }) => name),
      reason: compared.length > 0 ? '' : whyNot(kind, covering),
      excluded: results
        .filter((_, index) => firstKinds[index] === kind)
        .flatMap(({ name, excluded }) => excluded.map(({ what, count }) => `${name}: ${what} (${count})`)),
    };
  });
}

const whyNot = (kind: ObjectKind, unproven: readonly CheckResult[]): string =>
  unproven.length === 0
    ? (REASONS[kind] ?? 'no check of this drill compares it')
    : unproven
        .map(
          ({ name, notChecked, detail }) =>
            `${name} is ${notChecked ? 'not checked' : 'unproven'}: ${detail}`,
        )
        .join('; ');
