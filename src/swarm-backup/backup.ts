// Backs one manager up while it works, as one sealed file that is read back before it gets its name. Nothing that this module reaches can
// stop an engine or change a service; test/unit/swarm-backup/backup.test.ts follows its imports.
import { DrillError } from '../support/errors.ts';
import { step } from '../support/trace.ts';
import { copyRunning } from './copy/copy-running.ts';
import { describeSwarm } from './describe-swarm.ts';
import type { RunningManager } from './engine/manager.ts';
import { listObjects } from './engine/probe.ts';
import { createConfigNetwork } from './file/config-networks.ts';
import type { Manifest } from './file/manifest.ts';
import { readSwarmFile } from './file/read.ts';
import type { SealingKey } from './file/seal.ts';
import type { BackupTarget } from './file/target.ts';
import { writeSwarmFile, type Written } from './file/write.ts';
import { requireManager } from './preflight/backup.ts';

export interface BackupRequest {
  readonly target: BackupTarget;
  readonly sealWith: SealingKey;
  /** `SWMKEY-1-…` of an autolocked swarm. Only compared: the engine knows it. */
  readonly unlockKey?: string | undefined;
  /** Name and version of this program, for the manifest. */
  readonly tool: string;
}

export interface BackupResult extends Omit<Written, 'key'> {
  /** Name of the file. */
  readonly file: string;
  readonly manifest: Manifest;
  /** What the operator should know about this backup. */
  readonly warnings: readonly string[];
}

/**
 * 1. Lists what the swarm has.
 * 2. Copies the swarm directory, until a copy is whole and has all of that.
 * 3. Writes the file, reads it back, and gives it its name.
 * @throws DrillError; then there is no file
 */
export async function backup(manager: RunningManager, request: BackupRequest): Promise<BackupResult> {
  const { target, sealWith, tool, unlockKey } = request;
  const probe = await step('probe the swarm', () => requireManager(manager, unlockKey));
  try {
    const objects = await listObjects(manager.engine);
    const copy = await step('copy the swarm directory', () => copyRunning(manager));
    const contents = new Map(copy.files.map(({ path, bytes }) => [path, bytes]));
    const manifest = await describeSwarm(manager, probe, { copy, objects, tool });
    const { key, ...written } = await step('write the file', () =>
      writeSwarmFile(target, sealWith, manifest, ({ path }) => [contents.get(path) ?? Buffer.alloc(0)]),
    );
    await step('read the file back', async () => {
      const { id } = await readSwarmFile(target, key);
      if (id !== manifest.id)
        throw new DrillError(`${target.name}: expected the backup just written (${manifest.id}), got ${id}`, {
          code: 'read-back',
        });
    });
    await target.publish();
    return { file: target.name, ...written, manifest, warnings: warningsOf(manifest) };
  } catch (error) {
    // A second error would hide the first.
    await target.discard().catch(() => undefined);
    throw error;
  }
}

const warningsOf = ({ cluster, init, configNetworks = [] }: Manifest): string[] => [
  ...(init.Spec.Raft?.SnapshotInterval === 1
    ? [
        "the swarm's raft snapshot interval is 1: if an interrupted command on another manager left this value, reset it (Docker's default: docker swarm update --snapshot-interval 10000)",
      ]
    : []),
  ...(cluster.autolock
    ? ['a restore needs the current unlock key: keep it, but not in the same place as this file']
    : []),
  ...configNetworks.map((one) => {
    const what = `each node has its own configuration network ${one.name}, which ${one.usedBy.join(' and ')} needs`;
    return one.settings === undefined
      ? `${what}. This node does not have that network: save its settings from the other nodes`
      : `${what}. The file has this node's settings (${createConfigNetwork(one)}): save the settings of the other nodes separately`;
  }),
];
