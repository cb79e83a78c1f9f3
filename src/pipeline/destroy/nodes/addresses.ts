// Restarts nodes with other addresses, as after a move or a change of DHCP.
import type { Reversible } from '../../../model/disaster.ts';
import { seconds } from '../../../support/clock.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { causeFailure } from '../cause.ts';
import { namesOf, splitTargets, type Targets } from '../targets.ts';

const GRACE = seconds(10);

/**
 * Restarts nodes at other addresses of the site. Their engines remember the old ones, and managers still announce them. `undo` moves the
 * nodes back.
 */
export async function changeAddresses(swarm: Swarm, targets: Targets): Promise<Reversible<Swarm>> {
  const { nodes, others } = splitTargets(swarm, targets, 'changeAddresses');
  for (const node of nodes) others.replace(node);
  return causeFailure({
    name: `change the addresses of ${namesOf(nodes)}`,
    survivors: others,
    witnesses: nodes.map(({ name, id }) => ({
      what: `address of ${name}`,
      id,
      look: async () => ({ state: await addressesIn(others.node(name)) }),
    })),
    cause: () => Promise.all(nodes.map(({ name }) => move(swarm, others, name))),
    reverse: () => Promise.all(nodes.map(({ name, address }) => move(swarm, others, name, address))),
  });
}

async function move(swarm: Swarm, survivors: Swarm, name: string, address?: string): Promise<void> {
  const stopped = await survivors.node(name).stop(GRACE);
  await swarm.site.moveNode(stopped, address);
  const started = await stopped.start();
  swarm.replace(started);
  survivors.replace(started);
}

async function addressesIn(node: Node): Promise<string> {
  const argv = ['ip', '-oneline', '-family', 'inet', 'address', 'show', 'to', node.address];
  const found = await node.execInHelper({ argv, shares: 'network' });
  return found.includes(`${node.address}/`) ? node.address : `not ${node.address}`;
}
