// Where the nodes look for their managers.
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import { observed } from '../../../../model/observation.ts';
import { hostOf, listLostNodes } from '../../../../lab/swarm/peers.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/**
 * Compares the addresses that raft and every node know with those that the managers have. `docker swarm init --force-new-cluster
 * --advertise-addr` reports success and changes neither (https://github.com/docker/for-linux/issues/523).
 */
export const managersAtTheirAddresses = (swarm: Swarm): Check => ({
  name: 'managers at their addresses',
  ruleFiles: NAMED_RULES.managers,
  required: true,
  doesNotProve: DOES_NOT_PROVE.managerAddresses,
  covers: [],
  async observe() {
    const expected = new Map(swarm.managers.map(({ name, address }) => [name, address]));
    const members = (await swarm.members()).filter(({ ManagerStatus }) => ManagerStatus);
    const inRaft = members.flatMap(({ Description, ManagerStatus }) => {
      const address = hostOf(ManagerStatus?.Addr ?? '');
      const subject = Description.Hostname;
      const own = expected.get(subject);
      if (address === own) return [];
      return own === undefined
        ? found('raft-lists-lost-manager', { subject, address })
        : found('raft-has-wrong-address', { subject, expected: own, address });
    });
    const lost = (await listLostNodes(swarm.nodes, [...expected.values()])).map(
      ({ name: subject, address }) =>
        address === undefined
          ? found('node-knows-no-manager', { subject })
          : found('node-has-wrong-manager-address', { subject, address }),
    );
    return observed({ compared: members.length + swarm.nodes.length, differences: [...inRaft, ...lost] });
  },
});
