// Where the nodes look for their managers.
import type { Check } from '../../../../model/check.ts';
import { findLostNodes, hostOf } from '../../../../lab/swarm/peers.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';

/**
 * Compares the addresses that raft and every node know with those that the managers have. `docker swarm init --force-new-cluster
 * --advertise-addr` reports success and changes neither (https://github.com/docker/for-linux/issues/523).
 */
export const managersAtTheirAddresses = (swarm: Swarm): Check => ({
  name: 'managers at their addresses',
  required: true,
  doesNotProve: 'that clients outside of the swarm use these addresses',
  covers: [],
  async observe() {
    const expected = new Map(swarm.managers.map(({ name, address }) => [name, address]));
    const members = (await swarm.members()).filter(({ ManagerStatus }) => ManagerStatus);
    const inRaft = members.flatMap(({ Description, ManagerStatus }) => {
      const address = hostOf(ManagerStatus?.Addr ?? '');
      const own = expected.get(Description.Hostname);
      return address === own
        ? []
        : [
            `raft: expected ${Description.Hostname} at ${own ?? 'no address, it is gone'}, got ${address || 'none'}`,
          ];
    });
    return {
      compared: members.length + swarm.nodes.length,
      differences: [...inRaft, ...(await findLostNodes(swarm.nodes, [...expected.values()]))],
    };
  },
});
