// Restores the swarm itself from production's swarm file, with the code of `swarm-drill swarm restore`. Its services are removed at once:
// they would start, and write into empty volumes.
import { isIP } from 'node:net';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import type { ProofRow } from '../../../model/disaster.ts';
import { monotonic } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import { sha256 } from '../../../support/sha256.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import type { Manager } from '../../../swarm-backup/engine/manager.ts';
import { siteManager } from '../../../swarm-backup/engine/site-node.ts';
import type { Manifest } from '../../../swarm-backup/file/manifest.ts';
import { restore } from '../../../swarm-backup/restore.ts';
import { joinNodes } from '../../../lab/swarm/membership.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { hostOf } from '../../../lab/swarm/peers.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { OnArtifact } from '../../locate/find-stored.ts';
import type { Session } from '../../deploy/session.ts';
import { compareWithProduction } from './swarm-contents.ts';
import type { SwarmFile } from './file.ts';

/** Has every node leave the lab's swarm. @returns proof of it */
export async function dissolve({ nodes }: Swarm, { manifest }: SwarmFile): Promise<ProofRow> {
  await step('leave the swarm that the lab made', () =>
    Promise.all(nodes.map((node) => node.exec(['docker', 'swarm', 'leave', '--force']))),
  );
  const states = await Promise.all(
    nodes.map(async ({ engine }) => (await engine.info()).Swarm.LocalNodeState),
  );
  return { what: 'swarm', id: manifest.cluster.id, before: 'active', after: [...new Set(states)].join(', ') };
}

/**
 * 1. Restores the manager on the first node.
 * 2. Removes its services, which the compose files define again, what they wrote, and the members that are lost.
 * 3. Joins the other nodes, and labels all of them.
 * @param session on nodes that belong to no swarm
 * @returns how production differs from the drill, one sentence each
 */
export async function restoreSwarm(
  session: Session,
  file: SwarmFile,
  onArtifact: OnArtifact,
): Promise<string[]> {
  const began = monotonic();
  const { swarm, stacks, nodes } = session;
  const [first, ...others] = [...swarm.managers, ...swarm.workers] as [Node, ...Node[]];
  const { item, bytes, manifest } = file;
  const addresses = addressesOf(manifest);
  await step('restore the swarm', () =>
    restore(withAddresses(siteManager(swarm.site, first), first, addresses), {
      ...file,
      // Nobody unlocks a node of a drill later.
      keepUnlockKey: async () => {},
      yes: false,
      force: false,
      allowsOlderEngine: true,
    }),
  );
  onArtifact({
    method: 'swarm file',
    name: item.path,
    bytes: bytes.length,
    sha256: sha256(bytes),
    createdAt: manifest.createdAt,
    encrypted: true,
    seconds: monotonic() - began,
    stopped: [],
    limits: [],
    loses: [],
  });
  const manager = await first.reconnect();
  swarm.replace(manager);
  const services = await manager.engine.services.list();
  const members = await manager.engine.nodes.list();
  await endServices(manager);
  await swarm.removeLostMembers();
  if (others.length > 0) {
    await routeTo(manager, addresses, others);
    // It may listen at that address only.
    const { address } = manifest.node;
    await step('join the nodes', () => joinNodes({ engine: manager.engine, address }, others));
    await swarm.ready();
  }
  for (const { name, labels } of nodes.nodes) await swarm.label(name, labels);
  return compareWithProduction({ services, members }, stacks, nodes);
}

const STARTING = new Set(['assigned', 'accepted', 'preparing', 'ready', 'starting']);

/** Also removes all volumes: on a new node, only these services have made any. */
async function endServices(manager: Node): Promise<void> {
  const { services, tasks, containers, volumes } = manager.engine;
  await step(
    'hold the services back',
    async () => {
      for (const { ID } of await services.list()) await services.remove(ID);
      const { NodeID } = (await manager.engine.info()).Swarm;
      await waitUntil('the tasks of the restored services to end', async () => {
        const filters = { label: ['com.docker.swarm.task.id'] };
        const left = await containers.list({ all: true, filters });
        // Without a grace period: what they wrote is discarded.
        for (const { Id } of left) await ignoreNotFound(containers.remove(Id));
        // They have no container yet.
        const starting = (await tasks.list({ node: [NodeID] })).filter(
          ({ ServiceID, Status }) => ServiceID !== '' && STARTING.has(Status.State),
        );
        return left.length + starting.length === 0
          ? { done: undefined }
          : { notYet: `${left.length} containers and ${starting.length} tasks are left` };
      });
      for (const { Name } of await volumes.list()) await volumes.remove(Name);
    },
    operatorCommand(manager, 'docker service ls -q | xargs -r docker service rm'),
  );
}

/**
 * Returns production's addresses of the manager, without wildcards. Raft keeps them even after a restore elsewhere, so the node gets them in
 * its own network namespace, and the other nodes redirect to it. Nothing outside of the lab sees this.
 */
export const addressesOf = ({ init, node }: Pick<Manifest, 'init' | 'node'>): string[] =>
  [...new Set([node.address, hostOf(init.AdvertiseAddr), hostOf(init.ListenAddr), init.DataPathAddr])].filter(
    (address) => isIP(address) !== 0 && !['0.0.0.0', '::'].includes(address),
  );

/** Gives the manager these addresses, too, whenever its engine starts. */
const withAddresses = (manager: Manager, node: Node, addresses: readonly string[]): Manager => ({
  ...manager,
  addresses: async () => [...(await manager.addresses()), ...addresses],
  async start() {
    await manager.start();
    // They are gone with the container.
    for (const address of addresses)
      await node.execInHelper({
        argv: ['ip', 'address', 'replace', address, 'dev', 'lo'],
        shares: 'network',
      });
  },
});

const ROUTE = 'ip route replace "$1" via "$2"; iptables -t nat -A OUTPUT -d "$1" -j DNAT --to "$2"';

/** Lets the nodes find the manager at its old addresses. */
async function routeTo(manager: Node, addresses: readonly string[], nodes: readonly Node[]): Promise<void> {
  const family = isIP(manager.address);
  for (const address of addresses.filter((one) => isIP(one) === family && one !== manager.address))
    await Promise.all(
      nodes.map((node) =>
        // The engine wants a route before it connects, although the address is rewritten.
        node.execInHelper({
          argv: ['sh', '-euc', ROUTE, 'sh', address, manager.address],
          shares: 'network',
        }),
      ),
    );
}
