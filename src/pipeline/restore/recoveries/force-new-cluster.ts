// Recovers from a lost quorum with one surviving manager (https://docs.docker.com/engine/swarm/admin_guide/#recover-from-losing-the-quorum).
import type { SwarmInit } from '../../../lab/engine/api.ts';
import { seconds } from '../../../support/clock.ts';
import { finding, usage } from '../../../support/errors.ts';
import { isWaitTimeout, waitUntil } from '../../../support/poll.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import { forceInitialisation, forceRequest, SWARM_PORT } from '../../../lab/swarm/membership.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { canCreateOverlay } from '../../../lab/swarm/overlay-probe.ts';
import { GREETING_LIMIT, probePeers, type Prober, readClusterId } from '../../../lab/swarm/peers.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { forceCommand } from '../../../lab/swarm/force-command.ts';

/** A forced start may wait for two elections of 10 to 20 s. */
const LEADER_LIMIT = seconds(60);
/** For an engine whose manager does not end. */
const STOP_GRACE = seconds(20);

/** Options of `forceNewCluster`. */
export interface ForceOptions {
  /** Default: the first manager that is left. */
  readonly on?: Node | string;
  /**
   * The settings from before the failure, as the engine reports them (`GET /swarm`, `Spec`). Keep them with each backup: a manager without
   * a quorum can't report them. Without them, as with the docker CLI, autolock is turned off, and the root certificate is rotated again if
   * it ever was (docs/reference/swarm-facts.md).
   */
  readonly settings?: SwarmInit['Spec'];
}

/**
 * Makes one manager the only one of its swarm. Services, secrets, tokens and workers stay. Lost managers stay listed until
 * `replaceLostNodes` replaces them; do that next, since one manager is not highly available.
 * The engine stops its manager first, and gives up after 15 s (`nodeRunner.Stop` in moby's daemon/cluster), which can happen right after
 * the quorum was lost. Nothing leads then, so the engine is restarted, with its tasks (https://github.com/moby/moby/issues/34384).
 * An engine that leads but refuses overlay networks is restarted, too.
 * @throws DrillError `others-alive`, before any change, if another manager still answers: both sides would go on as the same cluster;
 * `not-the-same` if the id of the node or cluster has changed
 */
export async function forceNewCluster(swarm: Swarm, { on, settings }: ForceOptions = {}): Promise<Swarm> {
  const node = (typeof on === 'string' ? swarm.node(on) : on) ?? swarm.managers[0];
  if (!node)
    throw usage(
      'forceNewCluster: needs a surviving manager, but the swarm has none left',
      'Make the drill back up the swarm state with `methods.swarmState()` before the disaster. After the disaster, call `restoreInto` on that backup instead of `forceNewCluster`.',
    );
  const info = (await node.engine.info()).Swarm;
  // From another machine, because a manager that is cut off reaches nobody.
  const prober: Prober = { dial: (address, port) => swarm.site.dial(address, port, GREETING_LIMIT) };
  // Without a quorum, only the manager's certificate tells its cluster.
  const before = await readClusterId(prober, `${node.address}:${SWARM_PORT}`);
  const others = (info.RemoteManagers ?? [])
    .map(({ Addr }) => Addr)
    .filter((address) => !address.startsWith(`${node.address}:`));
  await step('look for other managers', () => requireSilent(prober, others, before));
  const lead = (manager: Node) => forceAndLead(manager, info.NodeID, settings);
  const cluster = await lead(node).catch(async (error: unknown) => {
    if (!isWaitTimeout(error)) throw error;
    return lead(await restartEngine(swarm, node, 'whose manager does not lead'));
  });
  if (cluster !== before)
    throw finding(
      `the cluster id of ${node.name} changed from ${before} to ${cluster} during --force-new-cluster`,
      {
        code: 'not-the-same',
      },
    );
  const leader = swarm.node(node.name);
  if (!(await step('try an overlay network', () => canCreateOverlay(leader.engine)))) {
    const restarted = await restartEngine(swarm, leader, 'which refuses overlay networks');
    await step('wait for the manager', () => waitForLead(restarted, info.NodeID));
  }
  return swarm;
}

async function restartEngine(swarm: Swarm, node: Node, reason: string): Promise<Node> {
  const restarted = await step(
    `restart the engine of ${node.name}, ${reason}`,
    async () => (await node.stop(STOP_GRACE)).start(),
    operatorCommand(node, 'systemctl restart docker'),
  );
  swarm.replace(restarted);
  return restarted;
}

/** @returns the id of the cluster that it leads */
async function forceAndLead(node: Node, id: string, settings: SwarmInit['Spec']): Promise<string> {
  const request = forceRequest(node, settings);
  await step(
    'force a new cluster',
    () => forceInitialisation(node.engine, request),
    operatorCommand(node, forceCommand(request)),
  );
  return step('wait for the manager', () => waitForLead(node, id));
}

async function requireSilent(prober: Prober, addresses: readonly string[], cluster: string): Promise<void> {
  const peers = addresses.map((address) => ({ id: '', address }));
  const alive = (await probePeers(prober, peers, cluster)).filter((peer) => peer.alive);
  if (alive.length > 0)
    throw finding(
      `other managers of this swarm answer at ${alive.map(({ address }) => address).join(', ')}`,
      {
        code: 'others-alive',
        hint: 'Stop those managers first, e.g. with `recoveries.fenceNodes`. Or reconnect the managers to each other, so that the swarm regains its quorum without a new cluster. Forcing a new cluster while other managers run would create two swarms with the same identity.',
      },
    );
}

/** Waits until it leads and accepts a write. @returns the id of the cluster */
async function waitForLead(node: Node, id: string): Promise<string> {
  const { engine } = node;
  return waitUntil(
    `${node.name} to lead`,
    async () => {
      const self = (await engine.nodes.list()).find(({ ID }) => ID === id);
      if (!self) return { giveUp: `its node ${id} is not in the new cluster` };
      const { Leader, Reachability } = self.ManagerStatus ?? {};
      if (!Leader || Reachability !== 'reachable')
        return { notYet: `it is a manager that is ${Reachability ?? 'unknown'}` };
      // Reads may be answered from memory; this no-op change is a write to raft.
      await engine.nodes.update(self.ID, self.Version, self.Spec);
      return { done: (await engine.swarm.inspect()).ID };
    },
    { limit: LEADER_LIMIT, blame: 'finding' },
  );
}
