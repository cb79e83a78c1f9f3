// Check of the addresses that a swarm gives to new networks. Networks that were restored keep theirs, and look right in any case.
import { randomBytes } from 'node:crypto';
import { seconds } from '../../../../support/clock.ts';
import { waitUntil } from '../../../../support/poll.ts';
import { withCleanup } from '../../../../support/with-cleanup.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { AddressPool } from '../../../../lab/swarm/membership.ts';
import { isInRange } from '../../../../lab/swarm/service/placement.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/**
 * Creates an overlay network, compares its subnet with the pool, and removes it; then stops the leader and does the same with the
 * next one, if there are several managers: each leader hands out addresses by the settings that it was started with.
 */
export const newNetworksFromPool = (swarm: Swarm, pool: AddressPool): Check => ({
  name: 'new networks from pool',
  ruleFiles: NAMED_RULES.addressPool,
  required: true,
  doesNotProve: DOES_NOT_PROVE.addressPool,
  covers: ['networks'],
  async observe() {
    const differences = [];
    let compared = 1;
    const leader = await swarm.leader();
    differences.push(...difference(pool, await probeSubnet(leader), leader.name));
    if (swarm.managers.length > 2) {
      compared++;
      const stopped = await leader.stop(seconds(3));
      await withCleanup(
        async () => {
          const next = await waitUntil('the next leader', async () => ({ done: await swarm.leader() }), {
            limit: seconds(45),
          });
          differences.push(...difference(pool, await probeSubnet(next), next.name));
        },
        async () => swarm.replace(await stopped.start()),
        { code: 'not-back', limit: seconds(60) },
      );
      await swarm.ready();
    }
    return observed({ compared, differences });
  },
});

/** Returns the subnet of a network that is created for this and removed again. */
async function probeSubnet({ engine }: Node): Promise<string> {
  const name = `swarm-drill-probe-${randomBytes(4).toString('hex')}`;
  await engine.networks.create({ Name: name, Driver: 'overlay', Attachable: true });
  return withCleanup(
    () =>
      waitUntil('the subnet of a new network', async () => {
        // The swarm allocates it after it has answered.
        const { IPAM } = await engine.networks.inspect(name);
        const subnet = IPAM?.Config?.[0]?.Subnet;
        return subnet === undefined ? { notYet: 'it has none yet' } : { done: subnet };
      }),
    () => engine.networks.remove(name),
    { code: 'probe-left', limit: seconds(30) },
  );
}

function difference({ pools, subnetSize }: AddressPool, subnet: string, leader: string): Finding[] {
  const [address = '', size] = subnet.split('/');
  return pools.some((pool) => isInRange(address, pool)) && Number(size) === subnetSize
    ? []
    : [found('subnet-outside-pool', { leader, subnet, subnetSize, pools })];
}
