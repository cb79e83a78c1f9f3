// Destroys nodes with their disks.
import { connect } from '../../../lab/engine/connect.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import type { Aftermath } from '../../../model/disaster.ts';
import { usage } from '../../../support/errors.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure } from '../cause.ts';
import { namesOf, splitTargets, type Targets } from '../targets.ts';
import { witnessContainer } from './stop.ts';

/** Destroys all nodes and their disks. */
export const destroyAllNodes = (swarm: Swarm): Promise<Aftermath<void>> =>
  destroy(swarm, swarm.nodes, undefined);

/**
 * Destroys some nodes and their disks. The rest survives, with or without a quorum.
 * @throws DrillError `usage` unless some nodes are named and some remain; `no-node` for an unknown name
 */
export async function destroyNodes(swarm: Swarm, targets: Targets): Promise<Aftermath<Swarm>> {
  const { nodes, others } = splitTargets(swarm, targets, 'destroyNodes');
  if (others.nodes.length === 0)
    throw usage(
      `destroyNodes: you passed every node of the swarm (${namesOf(nodes)}), so no node would be left`,
      'Leave at least one node running, or use destroyAllNodes to destroy all nodes.',
    );
  return destroy(swarm, nodes, others);
}

function destroy<S>(swarm: Swarm, nodes: readonly Node[], survivors: S): Promise<Aftermath<S>> {
  const { volumes } = connect(swarm.site.lab.host);
  return causeFailure({
    name: `destroy ${namesOf(nodes)}`,
    survivors,
    witnesses: nodes.flatMap((node) => [
      witnessContainer(node),
      {
        what: `disk of ${node.name}`,
        id: node.volume,
        look: async () => ({
          state: (await ignoreNotFound(volumes.inspect(node.volume))) ? 'present' : 'gone',
        }),
      },
    ]),
    cause: () => Promise.all(nodes.map((node) => node.destroy())),
  });
}
