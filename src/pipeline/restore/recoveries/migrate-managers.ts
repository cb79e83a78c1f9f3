// Moves managers to other addresses by replacing them: raft keeps the address with which a manager joined, even after `swarm init
// --force-new-cluster --advertise-addr`.
import { seconds } from '../../../support/clock.ts';
import { usage } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { step } from '../../../support/trace.ts';
import { findLostNodes } from '../../../lab/swarm/peers.ts';
import { Swarm } from '../../../lab/swarm/swarm.ts';
import { removeMember } from './remove-member.ts';

/** Nodes get the list of managers with their next session. */
const NEWS_LIMIT = seconds(60);

/**
 * Starts and joins new managers, and removes all old ones.
 * @returns the swarm with the new managers
 * @throws DrillError `old-addresses` if a node still knows a manager that is gone
 */
export async function migrateManagers(swarm: Swarm, names: readonly string[]): Promise<Swarm> {
  const old = swarm.managers;
  if (names.length === 0)
    throw usage(
      'migrateManagers: expected names of new managers, got none',
      'Pass a name for at least one new manager.',
    );
  const started = await step('start the new managers', () =>
    swarm.site.startNodes(names.map((name) => ({ name, role: 'manager' as const }))),
  );
  await step('join the new managers', () => swarm.joinNodes(started));
  const staying = new Swarm(swarm.site, [...started, ...swarm.workers]);
  // In sequence: raft changes one member at a time.
  for (const node of old)
    await step(`retire ${node.name}`, async () => {
      await removeMember(staying, { ID: (await node.engine.info()).Swarm.NodeID });
      await node.destroy();
    });
  const addresses = started.map(({ address }) => address);
  await step('wait until all nodes only know the new managers', () =>
    waitUntil(
      'all nodes to know only managers that exist',
      async () => {
        const wrong = await findLostNodes(staying.nodes, addresses);
        return wrong.length === 0 ? { done: true } : { notYet: wrong.join('; ') };
      },
      { limit: NEWS_LIMIT, code: 'old-addresses', blame: 'finding' },
    ),
  );
  return staying;
}
