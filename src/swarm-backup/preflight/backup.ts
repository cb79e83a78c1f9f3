// Checks that a manager can be backed up: a working swarm, the right directory, the right unlock key.
import { DrillError, finding } from '../../support/errors.ts';
import { type Locked, openPrivateKey, parseKeyFile } from '../autolock/key-file.ts';
import type { RunningManager } from '../engine/manager.ts';
import { type ManagerProbe, probeSwarm } from '../engine/probe.ts';
import { isKeyEncrypted, NODE_CERTIFICATE, NODE_KEY, parseNodeId } from '../file/node-key.ts';
import { adviseOnQuorum } from './lost-quorum.ts';

/**
 * @param unlockKey compared with the one that the manager is locked with, if it is
 * @throws DrillError, most often a finding, when this manager can't be backed up now
 */
export async function requireManager(
  { name, engine, root, startCommand }: RunningManager,
  unlockKey: string | undefined,
): Promise<ManagerProbe> {
  const probe = await probeSwarm(engine);
  if (probe.state === 'silent')
    throw new DrillError(`the engine of ${name} does not answer: ${probe.reason}`, {
      code: 'no-engine',
      hint: `Check that \`docker info\` works on ${name}, and check the address in --engine if you passed one. If Docker is stopped, start it (${startCommand}). If it is running, it may be overloaded: try again later.`,
    });
  if (probe.state === 'none')
    throw finding(`there is no swarm on ${name}`, { code: 'no-swarm', hint: 'Run this on a manager.' });
  if (probe.state === 'worker')
    throw finding(`${name} is a worker; only managers hold the swarm's state`, {
      code: 'not-a-manager',
      hint: `Run this command on one of the managers (${probe.managers.join(', ')}).`,
    });
  const requireKey = async (): Promise<void> => {
    if (unlockKey !== undefined) requireUnlockKey((await root.read(NODE_KEY)) ?? '', unlockKey, 'swarm');
  };
  // A wrong key is why it could not be unlocked after an interrupted restore was undone.
  if (probe.state === 'locked') await requireKey();
  if (probe.state !== 'manager')
    throw finding(`the swarm on ${name} is not active: Docker reports "${probe.reason}"`, {
      code: `swarm-${probe.state}`,
      hint:
        probe.state === 'locked'
          ? 'Unlock the swarm first: docker swarm unlock.'
          : ((probe.state === 'pending' ? await adviseOnQuorum({ root }) : undefined) ??
            `The swarm may still be starting: check with \`docker node ls\`. If the swarm does not become active, look for the cause in Docker's log. Make a copy of ${root.path}/swarm before you change anything.`),
    });
  await requireSameEngine({ root, engine }, probe.nodeId);
  await requireKey();
  return probe;
}

/** The data root must belong to the engine that answers, not to another engine or machine. @throws DrillError `data-root` */
async function requireSameEngine(
  { root, engine }: Pick<RunningManager, 'root' | 'engine'>,
  nodeId: string,
): Promise<void> {
  const certificate = await root.read(NODE_CERTIFICATE);
  const owner = certificate === undefined ? undefined : parseNodeId(certificate);
  if (owner !== nodeId) {
    const { DockerRootDir } = await engine.info();
    const evidence =
      owner === undefined
        ? 'it has no valid node certificate'
        : `it belongs to node ${owner}, but the engine is node ${nodeId}`;
    throw new DrillError(
      `${root.path}/swarm is not the swarm directory of the selected Docker engine: ${evidence}`,
      {
        code: 'data-root',
        hint: `Pass --data-root ${DockerRootDir}, which is where that engine keeps its data. To back up a different engine, select it with --engine.`,
      },
    );
  }
}

/** @throws DrillError `no-unlock-key`, `wrong-unlock-key`; nothing when the key is not locked */
export function requireUnlockKey(nodeKey: string, unlockKey: string | undefined, locked: Locked): void {
  if (!isKeyEncrypted(nodeKey)) return;
  if (unlockKey === undefined)
    throw finding('the swarm in the backup is autolocked, and no unlock key was given', {
      code: 'no-unlock-key',
      hint: 'To restore this backup, you need the unlock key that the swarm had when the backup was made. Save that key in a file, and pass the file with --unlock-key-file.',
    });
  openPrivateKey(parseKeyFile(nodeKey), unlockKey, locked);
}
