// Describes a copied swarm for the manifest of its backup, and compares the restored swarm with it.
import { randomBytes } from 'node:crypto';
import type { Engine } from '../lab/engine/engine.ts';
import { utcNow } from '../support/clock.ts';
import { finding } from '../support/errors.ts';
import { sha256 } from '../support/sha256.ts';
import { hostOf } from '../lab/swarm/peers.ts';
import { steadyTasks } from '../lab/swarm/service/convergence.ts';
import { readProgress } from '../lab/swarm/service/task-progress.ts';
import type { SwarmCopy } from './copy/copy-running.ts';
import { writeBack } from './copy/write-back.ts';
import { listConfigNetworks } from './file/config-networks.ts';
import { factOf } from './file/entries.ts';
import { type ManagerProbe, listObjects, managersOf, waitUntilManaging } from './engine/probe.ts';
import type { RunningManager } from './engine/manager.ts';
import { FORMAT, inBoth, type Manifest, missingObjects, type Objects, VERSION } from './file/manifest.ts';
import { ENGINE_STATE, isKeyEncrypted, NODE_KEY } from './file/node-key.ts';

interface Described {
  readonly copy: SwarmCopy;
  /** What the swarm had before the copy. */
  readonly objects: Objects;
  /** Name and version of this program. */
  readonly tool: string;
}

export async function describeSwarm(
  manager: RunningManager,
  { nodeId, members, ...probe }: ManagerProbe,
  { copy: { files, cluster, raftIndex }, objects, tool }: Described,
): Promise<Manifest> {
  const { engine } = manager;
  const self = members.find(({ ID }) => ID === nodeId);
  // Not from docker-state.json: it is empty on a manager that joined without an address option.
  const memberAddress = self?.ManagerStatus?.Addr ?? '';
  const address = hostOf(memberAddress);
  const text = (name: string): string => String(files.find(({ path }) => path === name)?.bytes ?? '');
  const { ListenAddr = '', DataPathAddr = '' } = JSON.parse(text(ENGINE_STATE)) as Partial<Manifest['init']>;
  return {
    format: FORMAT,
    version: VERSION,
    id: randomBytes(16).toString('hex'),
    createdAt: utcNow(),
    tool,
    engine: probe.engine,
    cluster: {
      id: probe.clusterId,
      caDigest: sha256(cluster.TLSInfo.TrustRoot),
      ...(cluster.RootRotationInProgress && { isReplacingCa: true }),
      autolock: isKeyEncrypted(text(NODE_KEY)),
      managers: managersOf(members).length,
    },
    raftIndex,
    node: {
      id: nodeId,
      name: self?.Description.Hostname ?? '',
      address,
      addressIsOwn: (await manager.addresses()).includes(address),
    },
    init: {
      ListenAddr,
      AdvertiseAddr: memberAddress,
      DataPathAddr,
      DataPathPort: cluster.DataPathPort,
      DefaultAddrPool: [...(cluster.DefaultAddrPool ?? [])],
      SubnetSize: cluster.SubnetSize,
      Spec: cluster.Spec,
    },
    running: await countRunning(engine, nodeId),
    // What was removed meanwhile may be missing in the copy.
    objects: inBoth(objects, await listObjects(engine)),
    configNetworks: await listConfigNetworks(engine),
    files: files.map(factOf),
  };
}

/** Says of every service how many of its tasks run, and which of them on this node. */
async function countRunning(engine: Engine, nodeId: string): Promise<NonNullable<Manifest['running']>> {
  return (await readProgress(engine)).map((progress) => {
    const tasks = steadyTasks(progress, () => true);
    const here = tasks.filter(({ NodeID }) => NodeID === nodeId);
    return { id: progress.service.ID, running: tasks.length, tasks: here.map(({ ID }) => ID) };
  });
}

/** @throws DrillError `not-the-same` with every difference */
export async function compareWithManifest(
  manager: RunningManager,
  { cluster, node, objects, raftIndex = 0 }: Manifest,
): Promise<ManagerProbe> {
  const now = await waitUntilManaging(manager, node.id);
  const restored = await listObjects(manager.engine);
  const reached = await writeBack(manager.engine);
  const differences = [
    ...(now.clusterId === cluster.id ? [] : [`expected the cluster ${cluster.id}, got ${now.clusterId}`]),
    ...(now.caDigest === cluster.caDigest || cluster.isReplacingCa
      ? []
      : ['it has another root certificate']),
    // Additional objects were created between listing and copying.
    ...missingObjects(objects, restored).map(({ kind, name, id }) => `${kind}: ${name} (${id}) is missing`),
    ...(reached >= raftIndex
      ? []
      : [`expected every raft entry up to ${raftIndex}, but the swarm has only reached entry ${reached}`]),
  ];
  if (differences.length > 0)
    throw finding(`the restored swarm differs from the backup: ${differences.join('; ')}`, {
      code: 'not-the-same',
    });
  return now;
}
