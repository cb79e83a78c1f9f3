// Compares the restored swarm with the baseline, object by object.
import type { Aspect } from '../../../model/aspect.ts';
import { changesBetween, type ObjectChange } from '../../../lab/swarm/differences.ts';
import {
  type Inventory,
  INVENTORY_KINDS,
  type InventoryKind,
  type Objects,
} from '../../../lab/swarm/inventory.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../model/check-kinds.ts';
import type { AspectSeen, Check } from '../../../model/check.ts';
import type { Finding } from '../../../model/finding.ts';
import { observed } from '../../../model/observation.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/** Kinds whose objects must be equal after a restore. Tasks have a separate check, and images are not data. */
export const COMPARED_KINDS = INVENTORY_KINDS.filter((kind) => kind !== 'tasks' && kind !== 'images');

/** Kinds that are an aspect of a method, or a part of one. */
const ASPECT_OF: Partial<Record<InventoryKind, Aspect>> = {
  'cluster identity': 'cluster identity',
  'join tokens': 'cluster identity',
  'node labels': 'node labels',
  services: 'services',
  networks: 'networks',
  'published ports': 'published ports',
};

interface InventoryOptions {
  readonly kinds?: readonly InventoryKind[];
  /** Aspects that the method declares as lost: compared, and never a failure. */
  readonly loses?: readonly Aspect[];
}

/**
 * Compares the objects that the swarm and its engines list with those of `baseline`; not the bytes in volumes, nor the values of secrets.
 * @param baseline the inventory that the drill took before the backup: `baseline.inventory`
 */
export const inventoryMatches = (
  swarm: Swarm,
  baseline: Inventory,
  { kinds = COMPARED_KINDS, loses = [] }: InventoryOptions = {},
): Check => ({
  name: 'inventory matches',
  ruleFiles: NAMED_RULES.inventory,
  required: true,
  doesNotProve: DOES_NOT_PROVE.inventory,
  covers: withoutLost(kinds, loses),
  observe: async () => observed(compareInventories(baseline, await swarm.inventory(), { kinds, loses })),
});

export const withoutLost = (kinds: readonly InventoryKind[], loses: readonly Aspect[]): InventoryKind[] =>
  kinds.filter((kind) => !loses.includes(ASPECT_OF[kind] as Aspect));

type Listed = Pick<Inventory, 'objects'>;

interface ComparedInventories {
  readonly compared: number;
  readonly differences: readonly Finding[];
  readonly aspects: readonly AspectSeen[];
}

export function compareInventories(
  baseline: Listed,
  now: Listed,
  { kinds, loses }: Required<InventoryOptions>,
): ComparedInventories {
  let compared = 0;
  const differences: Finding[] = [];
  const aspects: AspectSeen[] = [replicaCounts(baseline, now)];
  for (const kind of kinds) {
    const before = baseline.objects[kind] ?? {};
    const after = now.objects[kind] ?? {};
    const names = new Set([...Object.keys(before), ...Object.keys(after)]).size;
    const changes = changesBetween(before, after);
    const aspect = ASPECT_OF[kind];
    if (aspect) aspects.push({ aspect, compared: names, mismatched: changes.length });
    if (aspect && loses.includes(aspect)) continue;
    compared += names;
    differences.push(...changes.map((change) => toFinding(kind, change)));
  }
  return { compared, differences, aspects };
}

function toFinding(kind: InventoryKind, change: ObjectChange): Finding {
  const object = { kind, subject: change.name };
  if (change.is === 'changed')
    return found('inventory-object-changed', {
      ...object,
      field: change.field,
      difference: change.difference,
    });
  return found(change.is === 'missing' ? 'inventory-object-missing' : 'inventory-object-unexpected', object);
}

/** Compared apart from the rest of a service: no replicas, no number of replicas and a task on every node are three things. */
function replicaCounts(before: Listed, after: Listed): AspectSeen {
  const modes = ({ objects }: Listed): Objects =>
    Object.fromEntries(
      Object.entries(objects.services ?? {}).map(([name, spec]) => [name, (spec as { Mode?: unknown }).Mode]),
    );
  const was = modes(before);
  return {
    aspect: 'replica counts',
    compared: Object.keys(was).length,
    mismatched: changesBetween(was, modes(after)).length,
  };
}
