// Finds the nodes that a disaster is meant for.
import { usage } from '../../support/errors.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import { Swarm } from '../../lab/swarm/swarm.ts';

/** One node or several, or their names. */
export type Targets = Node | string | readonly (Node | string)[];

/** @throws DrillError `no-node` if the swarm has none of that name */
export const findTarget = (swarm: Swarm, target: Node | string): Node =>
  typeof target === 'string' ? swarm.node(target) : target;

/** @throws DrillError `no-node` for an unknown name; `usage` if none is given */
export function findTargets(swarm: Swarm, targets: Targets, disaster: string): readonly Node[] {
  const names = new Set([targets].flat().map((node) => (typeof node === 'string' ? node : node.name)));
  if (names.size === 0)
    throw usage(
      `${disaster}: expected at least one node, got none`,
      'Pass at least one node to this function.',
    );
  return [...names].map((name) => swarm.node(name));
}

/** Splits the swarm into the targets and all other nodes. @throws as `findTargets` */
export function splitTargets(swarm: Swarm, targets: Targets, disaster: string) {
  const nodes = findTargets(swarm, targets, disaster);
  const remaining = swarm.nodes.filter((node) => !nodes.includes(node));
  return { nodes, others: new Swarm(swarm.site, remaining) };
}

export const namesOf = (nodes: readonly Node[]): string => nodes.map(({ name }) => name).join(', ');
