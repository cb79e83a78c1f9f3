// Networks of the target that stop a deployment half-way: the engine refuses a taken name only when it comes to it. It accepts a taken
// subnet: the network then never gets an address if another network of the swarm has it, and if a local one of a node has it, the node
// rejects every task.
import type { NetworkSpec } from '../../../../lab/engine/api.ts';
import { mayBeAssigned, subnetsOf, tunnelIdsOf } from '../../../../lab/swarm/network-spec.ts';
import { isInRange } from '../../../../lab/swarm/service/placement.ts';
import type { NodeObjects } from './swarm-objects.ts';

/**
 * Returns why networks can't be created, one sentence each.
 * @param created specs of the networks that will be created
 * @param swarmNetworks networks that the swarm has
 */
export function findTakenNetworks(
  created: readonly NetworkSpec[],
  swarmNetworks: readonly NetworkSpec[],
  nodes: readonly NodeObjects[],
): string[] {
  const local = nodes.flatMap(({ node, networks }) => networks.map((network) => ({ node, network })));
  return created.flatMap((network) => [
    ...local
      .filter(({ network: { Name } }) => Name === network.Name)
      .map(({ node }) => `network ${network.Name} exists on ${node} as a local network`),
    ...subnetsOf(network).flatMap((subnet) => {
      const takes = (other: NetworkSpec): boolean =>
        subnetsOf(other).some((existing) => overlap(subnet, existing));
      return [
        ...swarmNetworks.filter(takes).map(({ Name }) => `network ${Name}`),
        ...local
          .filter((one) => takes(one.network))
          .map(({ node, network: { Name } }) => `the local network ${Name} of ${node}`),
      ].map((by) => `subnet ${subnet} of network ${network.Name} is taken by ${by}`);
    }),
  ]);
}

/**
 * Returns one sentence for each network that has a requested id of a tunnel already. Ids that the engine may have assigned don't count: it
 * assigns others instead.
 */
export function findTakenTunnels(network: NetworkSpec, swarmNetworks: readonly NetworkSpec[]): string[] {
  if (mayBeAssigned(network)) return [];
  const requested = `vxlan id ${tunnelIdsOf(network).join(',')} of network ${network.Name}`;
  const holders = swarmNetworks.filter((other) => shareTunnels(network, other));
  return holders.map(({ Name }) => `${requested} is taken by network ${Name}`);
}

export const shareTunnels = (one: NetworkSpec, other: NetworkSpec): boolean =>
  tunnelIdsOf(one).some((id) => tunnelIdsOf(other).includes(id));

const overlap = (one: string, other: string): boolean => {
  const [first = ''] = one.split('/');
  const [second = ''] = other.split('/');
  return isInRange(first, other) || isInRange(second, one);
};
