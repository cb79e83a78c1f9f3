// The inventory check for stacks and Compose projects that were deployed again instead of restored from swarm state.
import { COMPARED_KINDS, compareInventories, withoutLost } from '../inventory.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import { observed } from '../../../../model/observation.ts';
import type { InventoryKind } from '../../../../lab/swarm/inventory.ts';
import type { ObjectsByKind } from './rebuilt-objects.ts';
import { describeAdditional, DOES_NOT_PROVE, EXPECTED_TO_DIFFER } from './wording/deployment.ts';

/** Requires every object of the baseline to exist with the same definition. Additional objects, such as a runbook's helpers, are only listed. */
export function rebuiltInventoryMatches(
  before: ObjectsByKind,
  read: () => Promise<ObjectsByKind>,
  loses: readonly Aspect[],
): Check {
  const namesIn = (objects: ObjectsByKind, kind: InventoryKind): string[] => Object.keys(objects[kind] ?? {});
  const kinds = COMPARED_KINDS.filter((kind) => namesIn(before, kind).length > 0);
  return {
    name: 'inventory matches',
    ruleFiles: NAMED_RULES.inventory,
    required: true,
    doesNotProve: DOES_NOT_PROVE.rebuiltInventory,
    covers: withoutLost(kinds, loses),
    async observe() {
      const all = await read();
      const known = kinds.map((kind) => {
        const entries = Object.entries(all[kind] ?? {}).filter(([name]) => name in (before[kind] ?? {}));
        return [kind, Object.fromEntries(entries)] as const;
      });
      const now: ObjectsByKind = Object.fromEntries(known);
      const added = COMPARED_KINDS.map((kind) => ({
        what: describeAdditional(kind),
        count: namesIn(all, kind).length - namesIn(now, kind).length,
      }));
      return observed({
        ...compareInventories({ objects: before }, { objects: now }, { kinds, loses }),
        excluded: [{ what: EXPECTED_TO_DIFFER, count: 1 }, ...added],
      });
    },
  };
}
