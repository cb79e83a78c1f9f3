// Copies the swarm directory of a manager while its engine runs and writes to it. A copy counts only when its log was read to the end, and its
// keys open that log. It stays in memory, where the engine has the same.
import { isDeepStrictEqual } from 'node:util';
import type { ClusterInspection } from '../../lab/engine/api.ts';
import { statusOf } from '../../lab/engine/errors.ts';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { isWaitTimeout, retryWhile } from '../../support/poll.ts';
import { requireOpened } from '../autolock/opened.ts';
import type { ReadableRoot, RunningManager } from '../engine/manager.ts';
import { ENGINE_STATE, isKeyEncrypted, KNOWN_MANAGERS, NODE_KEY, SWARM } from '../file/node-key.ts';
import type { SwarmFile } from '../file/entries.ts';
import { NotWhole } from '../raft/message.ts';
import { listRaft, LOG, RAFT, readRaft, SNAPSHOTS } from '../raft/read-raft.ts';
import { adviseOnCopy } from './not-copied.ts';
import { requireStartable } from './startable.ts';
import { writeBack } from './write-back.ts';

const CERTIFICATES = `${SWARM}/certificates`;

export interface SwarmCopy {
  /** With their directories, each before what is in it. */
  readonly files: readonly SwarmFile[];
  /** A manager that has come to this raft index has every change that was acknowledged before the copy. */
  readonly raftIndex: number;
  /** The swarm that is in the copy, with its settings and its root certificate. */
  readonly cluster: ClusterInspection;
}

/**
 * Copies until a copy is whole and has every change that was acknowledged before.
 * @param isTrial writes nothing, so that the copy may lack the last change
 * @throws DrillError `not-copied` with the reason why the last copy was of no use; at once, any error that another copy would have, too
 */
export async function copyRunning(manager: RunningManager, isTrial = false): Promise<SwarmCopy> {
  const { engine, limit, name } = manager;
  const raftIndex = isTrial ? (await engine.swarm.inspect()).Version.Index : await writeBack(engine);
  const attempt = async (): Promise<SwarmCopy> => {
    // Each time: a follower may have a change without having written that it counts.
    if (!isTrial) await writeBack(engine);
    const cluster = await engine.swarm.inspect();
    const files = await copyOnce(manager, raftIndex);
    if (!isDeepStrictEqual(settingsOf(await engine.swarm.inspect()), settingsOf(cluster)))
      throw new NotWhole('the swarm settings or the root certificate changed during the copy');
    return { files, raftIndex, cluster };
  };
  try {
    return await retryWhile('a consistent copy', attempt, endsByItself, { limit });
  } catch (cause) {
    if (!isWaitTimeout(cause)) throw cause;
    throw new DrillError(`the swarm directory of ${name} could not be copied: ${reasonOf(cause)}`, {
      code: 'not-copied',
      cause,
      hint: await adviseOnCopy(engine),
    });
  }
}

/** A file was removed before it was read, or the swarm has no leader for a moment. */
const endsByItself = (error: Error): boolean =>
  error instanceof NotWhole ||
  statusOf(error) !== undefined ||
  (error as NodeJS.ErrnoException).code === 'ENOENT';

/** A restore gives the swarm these settings, and compares its root certificate. */
const settingsOf = ({ Spec, TLSInfo, RootRotationInProgress }: ClusterInspection): unknown => [
  Spec,
  TLSInfo.TrustRoot,
  RootRotationInProgress,
];

/** @throws NotWhole */
async function copyOnce({ root, engine }: RunningManager, raftIndex: number): Promise<SwarmFile[]> {
  const before = await readSurroundings(root);
  const { snapshots, newest, logFiles, log } = await readRaft(root, before);
  requireSame(before, await readSurroundings(root));
  log.end();
  if (log.committed < raftIndex)
    throw new NotWhole(
      `the raft log on disk lacks the latest changes to the swarm (it reaches entry ${log.committed} of ${raftIndex})`,
    );
  const nodeKey = String(before.certificates.find(({ path }) => path === NODE_KEY)?.bytes ?? '');
  const unlockKey = isKeyEncrypted(nodeKey) ? await engine.swarm.unlockKey() : '';
  requireOpened(nodeKey, unlockKey, [log.newest, newest.data]);
  requireStartable([...before.settings, ...before.certificates], unlockKey);
  return [
    ...[directory(SWARM), ...before.settings, directory(CERTIFICATES), ...before.certificates],
    ...[directory(RAFT), directory(SNAPSHOTS), ...snapshots, directory(LOG), ...logFiles],
  ];
}

const directory = (path: string): SwarmFile => ({
  path,
  type: 'directory',
  mode: 0o700,
  uid: 0,
  gid: 0,
  mtime: Math.floor(Date.now() / 1000),
  bytes: Buffer.alloc(0),
});

/** With a new raft key, an engine encrypts its log anew: the old key would not open the new log. */
function requireSame(before: Surroundings, after: Surroundings): void {
  const contents = ({ certificates }: Surroundings): Buffer[] => certificates.map(({ bytes }) => bytes);
  if (!isDeepStrictEqual(contents(before), contents(after)))
    throw new NotWhole('the engine changed its certificates during the copy');
  if (!isDeepStrictEqual([before.snapshots, before.log], [after.snapshots, after.log]))
    throw new NotWhole('the engine replaced raft files during the copy');
}

/** Everything but raft's files, and the names of these. */
type Surroundings = Awaited<ReturnType<typeof readSurroundings>>;

/** `worker/` is left out: it has only what this node ran. */
async function readSurroundings(root: ReadableRoot) {
  const known = (await root.has(KNOWN_MANAGERS)) ? [KNOWN_MANAGERS] : [];
  return {
    certificates: await root.readFiles(CERTIFICATES),
    settings: (await Promise.all([ENGINE_STATE, ...known].map((path) => root.readFiles(path)))).flat(),
    ...(await listRaft(root)),
  };
}
