// Starting a swarm, joining nodes to it, and changing them as its members.
import type { MemberSpec, SwarmInit } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { EngineError, ignoreNotFound } from '../engine/errors.ts';
import { monotonic, type Seconds, seconds } from '../../support/clock.ts';
import { retryWhile, waitUntil, writtenOr } from '../../support/poll.ts';
import { step, operatorCommand } from '../../support/trace.ts';
import type { Node } from './node/node.ts';
import { scaled } from '../../support/timeout-scale.ts';

/** Port of the managers for all other nodes. */
export const SWARM_PORT = 2377;
const LISTEN_ADDRESS = `0.0.0.0:${SWARM_PORT}`;

/** The subnets for overlay networks. */
export interface AddressPool {
  /** E.g. `10.77.0.0/16`. */
  readonly pools: readonly string[];
  /** Prefix length of each subnet, e.g. 24. */
  readonly subnetSize: number;
}

/** Makes `node` the first manager of a new swarm. @param pool default: 10.0.0.0/8 in /24 subnets, as in Docker */
export const initialiseSwarm = ({ engine, address }: Node, pool?: AddressPool): Promise<void> =>
  engine.swarm.init({
    ListenAddr: LISTEN_ADDRESS,
    AdvertiseAddr: address,
    ...(pool && { DefaultAddrPool: pool.pools, SubnetSize: pool.subnetSize }),
  });

/**
 * Request that makes a manager the only one of its swarm.
 * @param settings of the swarm as they are in raft. Default: none, which turns autolock off; see `forceCommand`
 */
export const forceRequest = ({ address }: Node, settings?: SwarmInit['Spec']): SwarmInit => ({
  ListenAddr: LISTEN_ADDRESS,
  AdvertiseAddr: address,
  ...(settings && { Spec: settings }),
});

/**
 * The engine gives the leader 5 s to accept the settings in the request (`initClusterSpec` in moby's daemon/cluster/swarm.go). If the
 * election takes longer, it reports one of these errors, and the manager keeps the settings in raft.
 */
const NO_LEADER_YET = /context deadline exceeded|The swarm does not have a leader/;

/** The engine stops its manager first, whose port may stay taken for a moment. Repeating the request then works (`Init`, same file). */
export const PORT_STILL_TAKEN = /address already in use/;
const PORT_LIMIT = seconds(30);

/**
 * Forces a new cluster. Its manager may not lead yet on return.
 * @param request its settings may be ignored, so they must be those in raft
 * @throws EngineError if the engine refuses; nothing of the new cluster runs then
 */
export async function forceInitialisation(engine: Engine, request: SwarmInit): Promise<void> {
  try {
    await retryWhile(
      'the port of the manager that ended',
      () => engine.swarm.init({ ...request, ForceNewCluster: true }),
      (error) => error instanceof EngineError && PORT_STILL_TAKEN.test(error.message),
      { limit: PORT_LIMIT },
    );
  } catch (error) {
    if (!(error instanceof EngineError && NO_LEADER_YET.test(error.message))) throw error;
  }
}

/** A new leader may need this long to sign certificates. */
const SIGNER_LIMIT = seconds(30);

/** Joins the node. While the leader changes, nobody answers in time or signs certificates; an engine that reports a time-out keeps trying to join. */
async function joinAndWait(node: Node, request: Parameters<Engine['swarm']['join']>[0]): Promise<void> {
  try {
    return await retryWhile(
      `the swarm to accept ${node.name}`,
      () => node.engine.swarm.join(request),
      ({ message }) => NO_LEADER_YET.test(message) || message.includes('CA signer is still starting'),
      { limit: SIGNER_LIMIT },
    );
  } catch (error) {
    if (!(error as Error).message.startsWith('Timeout was reached')) throw error;
  }
  await waitUntil(`${node.name} to join`, async () => {
    const { LocalNodeState, Error: reason } = (await node.engine.info()).Swarm;
    return LocalNodeState === 'active' ? { done: true } : { notYet: reason || `it is ${LocalNodeState}` };
  });
}

/** Joins running nodes in their roles. @param availability with `drain`, they get no tasks until `activateNodes` */
export async function joinNodes(
  manager: Pick<Node, 'engine' | 'address'>,
  nodes: readonly Node[],
  availability: 'active' | 'drain' = 'active',
): Promise<void> {
  const { JoinTokens } = await manager.engine.swarm.inspect();
  const join = (node: Node, token: string): Promise<void> =>
    step(
      `${node.name} joins`,
      () =>
        joinAndWait(node, {
          ListenAddr: LISTEN_ADDRESS,
          AdvertiseAddr: node.address,
          RemoteAddrs: [`${manager.address}:${SWARM_PORT}`],
          JoinToken: token,
          Availability: availability,
        }),
      operatorCommand(
        node,
        `docker swarm join --token <${node.role} token>${availability === 'drain' ? ' --availability drain' : ''} ${manager.address}:${SWARM_PORT}`,
      ),
    );
  // In sequence: raft changes one member at a time, and concurrent joins can fail.
  const joinManagers = async (): Promise<void> => {
    for (const node of nodes.filter(({ role }) => role === 'manager')) await join(node, JoinTokens.Manager);
  };
  const workers = nodes.filter(({ role }) => role === 'worker');
  await Promise.all([joinManagers(), ...workers.map((node) => join(node, JoinTokens.Worker))]);
}

/** After this time a node is activated regardless; its tasks just start later. */
const PEERS_LIMIT = seconds(10);

/**
 * Activates drained nodes once their ingress network knows all nodes of the swarm. If a task arrives earlier, its own network and the
 * ingress network sync with the same peer at once, one answer is lost, and the task waits 20 to 30 s ("Bulk sync to node … timed out",
 * https://github.com/moby/moby/issues/47396).
 * @param addresses of all running nodes of the swarm
 */
export async function activateNodes(
  manager: Node,
  nodes: readonly Node[],
  addresses: readonly string[],
  limit = PEERS_LIMIT,
): Promise<void> {
  await Promise.all(
    nodes.map(async (node) => {
      await waitForPeers(node, addresses, limit);
      const id = (await node.engine.info()).Swarm.NodeID;
      await step(
        `activate ${node.name}`,
        () =>
          editMember({ manager: async () => manager }, id, (spec) => ({ ...spec, Availability: 'active' })),
        operatorCommand(manager, `docker node update --availability active ${id}`),
      );
    }),
  );
}

/** Edits the spec of a node; repeats that if the node was changed in between, by its engine or by another edit. */
export const editMember = (
  swarm: { manager(): Promise<Pick<Node, 'engine'>> },
  id: string,
  edit: (spec: MemberSpec) => MemberSpec,
  limit?: Seconds,
): Promise<true> =>
  waitUntil(
    `node ${id} to take its update`,
    async () => {
      const { nodes } = (await swarm.manager()).engine;
      const { Version, Spec } = await nodes.inspect(id);
      await nodes.update(id, Version, edit(Spec));
      return { done: true };
    },
    writtenOr(limit, seconds(60)),
  );

async function waitForPeers(node: Node, addresses: readonly string[], limit: Seconds): Promise<void> {
  const deadline = monotonic() + scaled(limit);
  await waitUntil(`the ingress network of ${node.name}`, async () => {
    const ingress = await ignoreNotFound(node.engine.networks.inspect('ingress'));
    const known = (ingress?.Peers ?? []).map(({ IP }) => IP);
    const unknown = addresses.filter((address) => !known.includes(address));
    return unknown.length === 0 || monotonic() > deadline
      ? { done: true }
      : { notYet: `it does not know ${unknown.join(', ')} yet` };
  });
}

/** Names of the nodes that are not ready, or are managers that the others can't reach. */
export async function findUnreadyNodes(manager: Engine, nodes: readonly Node[]): Promise<string[]> {
  const ready = new Set(
    (await manager.nodes.list())
      .filter(
        ({ Status, ManagerStatus }) =>
          Status.State === 'ready' && (ManagerStatus?.Reachability ?? 'reachable') === 'reachable',
      )
      .map(({ Description }) => Description.Hostname),
  );
  return nodes.map(({ name }) => name).filter((name) => !ready.has(name));
}

/** Ids of these nodes in the swarm. A replacement has the name of the old node, but a new id. */
export async function memberIds(nodes: readonly Node[]): Promise<Set<string>> {
  const infos = await Promise.all(nodes.map(({ engine }) => engine.info()));
  return new Set(infos.map(({ Swarm }) => Swarm.NodeID));
}
