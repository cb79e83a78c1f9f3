// Workers that outlived their managers reconnect by themselves if a manager has an address that they remember.
import type { Member } from '../../../lab/engine/api.ts';
import { seconds, type Seconds } from '../../../support/clock.ts';
import { waitUntil, writtenOr } from '../../../support/poll.ts';
import { operatorCommand, step } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { parsePeers } from '../../../lab/swarm/peers.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';

/**
 * Waits until the nodes are ready in the restored swarm with their old ids, and adds them to it. A node that also remembers managers that
 * are gone is told to forget them, which restarts its engine.
 * @param limit default 60 s; agents pause up to 8 s between attempts
 * @throws DrillError `not-reconnected`, a finding, with the state of each
 */
export async function reconnectNodes(
  swarm: Swarm,
  survivors: readonly Node[],
  { limit }: { readonly limit?: Seconds } = {},
): Promise<Swarm> {
  const members = await swarm.members();
  const nodes = await Promise.all(survivors.map((node) => forgetLostManagers(node, members)));
  await step(`${nodes.map(({ name }) => name).join(', ')} reconnect`, () =>
    waitUntil(
      'the surviving nodes to reconnect',
      async () => {
        const now = await swarm.members();
        const missing = [];
        for (const { name, engine } of nodes) {
          const { NodeID, Error } = (await engine.info()).Swarm;
          const state = now.find(({ ID }) => ID === NodeID)?.Status.State ?? 'not a member';
          if (state !== 'ready') missing.push(`${name} is ${state}${Error && ` (${Error})`}`);
        }
        return missing.length === 0 ? { done: true } : { notYet: missing.join('; ') };
      },
      {
        ...writtenOr(limit, seconds(60)),
        code: 'not-reconnected',
        blame: 'finding',
        hint: "These nodes probably know only the addresses of lost managers. In the drill's code, call `recoveries.rejoinNode` for each of these nodes instead of `recoveries.reconnectNodes`. In production, the equivalent is `docker swarm leave --force` and then `docker swarm join`.",
      },
    ),
  );
  for (const node of nodes) swarm.replace(node);
  return swarm;
}

const STATE = '/var/lib/docker/swarm/state.json';

/** An agent picks one of the managers in its `state.json` at random for each attempt, and may pick dead ones for minutes. */
async function forgetLostManagers(node: Node, members: readonly Member[]): Promise<Node> {
  const { NodeID } = (await node.engine.info()).Swarm;
  const addresses = members.flatMap(({ ManagerStatus }) => ManagerStatus?.Addr ?? []);
  const known = parsePeers(await node.exec(['cat', STATE]).catch(() => undefined));
  const alive = known.filter(({ address }) => addresses.includes(address));
  const isReady = members.some(({ ID, Status }) => ID === NodeID && Status.State === 'ready');
  if (isReady || alive.length === 0 || alive.length === known.length) return node;
  const input = JSON.stringify(alive.map(({ id, address }) => ({ node_id: id, addr: address })));
  return step(
    `${node.name} forgets the lost managers`,
    async () => {
      await node.exec(['sh', '-c', `cat >${STATE}`], { input });
      return (await node.stop()).start();
    },
    operatorCommand(node, `echo '${input}' >${STATE} && systemctl restart docker`),
  );
}
