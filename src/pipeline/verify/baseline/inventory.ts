// Compares the restored swarm with the baseline, object by object.
import type { Aspect } from '../../../model/aspect.ts';
import { differencesBetween } from '../../../lab/swarm/differences.ts';
import {
  type Inventory,
  INVENTORY_KINDS,
  type InventoryKind,
  type Objects,
} from '../../../lab/swarm/inventory.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { AspectSeen, Check, Observation } from '../../../model/check.ts';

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
  required: true,
  doesNotProve: 'the bytes in volumes, the values of secrets, or that tasks run',
  covers: withoutLost(kinds, loses),
  observe: async () => compareInventories(baseline, await swarm.inventory(), { kinds, loses }),
});

export const withoutLost = (kinds: readonly InventoryKind[], loses: readonly Aspect[]): InventoryKind[] =>
  kinds.filter((kind) => !loses.includes(ASPECT_OF[kind] as Aspect));

type Listed = Pick<Inventory, 'objects'>;

export function compareInventories(
  baseline: Listed,
  now: Listed,
  { kinds, loses }: Required<InventoryOptions>,
): Extract<Observation, { readonly compared: number }> {
  let compared = 0;
  const differences: string[] = [];
  const aspects: AspectSeen[] = [replicaCounts(baseline, now)];
  for (const kind of kinds) {
    const before = baseline.objects[kind] ?? {};
    const after = now.objects[kind] ?? {};
    const names = new Set([...Object.keys(before), ...Object.keys(after)]).size;
    const found = differencesBetween(kind, before, after);
    const aspect = ASPECT_OF[kind];
    if (aspect) aspects.push({ aspect, compared: names, mismatched: found.length });
    if (aspect && loses.includes(aspect)) continue;
    compared += names;
    differences.push(...found);
  }
  return { compared, differences, aspects };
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
    mismatched: differencesBetween('mode', was, modes(after)).length,
  };
}
