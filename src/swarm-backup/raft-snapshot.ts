// Makes every manager take a raft snapshot, so that a restore has hardly any log to replay. After a forced start raft hands its log
// over in batches of 64 KB, and with more than one batch swarmkit's own call for an election comes too early ("cannot campaign at term
// N since there are still 2 pending configuration changes to apply"): the new leader then has to wait for raft's election time-out
// of 10 to 20 s. Managers take snapshots only every 10,000 entries, so nearly every cluster is in that state.
import type { Engine } from '../lab/engine/engine.ts';
import { monotonic, type Seconds, seconds } from '../support/clock.ts';
import { DrillError, reasonOf } from '../support/errors.ts';
import { waitUntil } from '../support/poll.ts';
import { withCleanup } from '../support/with-cleanup.ts';
import { SNAPSHOTS } from './raft/read-raft.ts';
import { type Manager, undoLimit } from './engine/manager.ts';

const WRITE_LIMIT = seconds(30);

/** `<term>-<index>.snap`, both hexadecimal. */
const SNAPSHOT = /^[0-9a-f]{16}-(?<index>[0-9a-f]{16})\.snap$/;

/**
 * Sets the snapshot interval to 1, waits until this manager has written a snapshot that holds this change, and sets the interval back.
 * Every entry that was acknowledged before is in the snapshot: a follower that lags behind the leader has caught up.
 * @param remember called with the interval before it is changed, for the next command in case this one is killed
 * @param patience how long to wait while the interval is 1 already: a backup on another manager sets it back within that time
 * @returns the raft index of the snapshot
 * @throws DrillError `no-raft-snapshot`, `snapshot-interval`
 */
export async function takeRaftSnapshot(
  manager: Manager,
  remember: (interval: number) => Promise<void>,
  patience: Seconds = seconds(20),
): Promise<number> {
  const { engine } = manager;
  const interval = await readOwnInterval(engine, patience);
  await remember(interval);
  return withCleanup(
    async () => {
      await setSnapshotInterval(engine, 1);
      return waitForSnapshot(manager);
    },
    () => restoreSnapshotInterval(engine, interval),
    { code: 'snapshot-interval', blame: 'harness', limit: undoLimit(manager) },
  );
}

/** Raft entries between two snapshots; Docker's default is 10,000. */
export const readSnapshotInterval = async (engine: Engine): Promise<number> =>
  (await engine.swarm.inspect()).Spec.Raft.SnapshotInterval;

/** The interval that the swarm has when no backup is changing it. */
function readOwnInterval(engine: Engine, patience: Seconds): Promise<number> {
  const deadline = monotonic() + patience;
  return waitUntil('another backup to finish its raft snapshot', async () => {
    const interval = await readSnapshotInterval(engine);
    return interval === 1 && monotonic() < deadline
      ? { notYet: 'the snapshot interval of the swarm is 1' }
      : { done: interval };
  });
}

/** Sets the interval back after a backup has changed it. @throws DrillError `snapshot-interval` */
export async function restoreSnapshotInterval(engine: Engine, interval: number): Promise<void> {
  try {
    await setSnapshotInterval(engine, interval);
  } catch (cause) {
    throw new DrillError(
      `the raft snapshot interval could not be set back to ${interval}: ${reasonOf(cause)}`,
      {
        code: 'snapshot-interval',
        cause,
        hint: `A backup sets the interval to 1 for a moment, to force a raft snapshot. To reset the interval, run this on a manager: docker swarm update --snapshot-interval ${interval}. The next backup or restore on this machine also tries to set the interval back.`,
      },
    );
  }
}

/** Milliseconds between two entries that are written while the manager has not taken its snapshot. */
const NUDGE_MS = 500;

async function waitForSnapshot({ engine, root, name, limit }: Manager): Promise<number> {
  // The version of an object is the raft index that its change was based on.
  const needed = (await engine.swarm.inspect()).Version.Index;
  let nextNudge = 0;
  try {
    return await waitUntil(
      `a raft snapshot on ${name}`,
      async () => {
        const newest = newestIndex(await root.list(SNAPSHOTS));
        if (newest >= needed) return { done: newest };
        if (Date.now() >= nextNudge) {
          // A new interval counts from the entry after it, and an idle swarm writes none: the same update again is one.
          await writeSnapshotInterval(engine, 1);
          nextNudge = Date.now() + NUDGE_MS;
        }
        return { notYet: 'no snapshot contains the latest changes to the swarm' };
      },
      { limit },
    );
  } catch (cause) {
    throw new DrillError(`${name} did not write a new raft snapshot (${reasonOf(cause)})`, {
      code: 'no-raft-snapshot',
      cause,
      hint: "Look for raft errors in the log of this manager's Docker engine. Or back up without --raft-snapshot: a restore then takes up to 20 s longer.",
    });
  }
}

const newestIndex = (files: readonly string[]): number =>
  Math.max(0, ...files.map((file) => Number.parseInt(SNAPSHOT.exec(file)?.groups?.['index'] ?? '0', 16)));

/** Does nothing when it has that value already. */
async function setSnapshotInterval(engine: Engine, interval: number): Promise<void> {
  if ((await readSnapshotInterval(engine)) !== interval) await writeSnapshotInterval(engine, interval);
}

/** Changes only the interval. Writes a raft entry in any case. */
const writeSnapshotInterval = (engine: Engine, SnapshotInterval: number): Promise<unknown> =>
  waitUntil(
    'the swarm to accept the snapshot interval',
    async () => {
      const { Spec, Version } = await engine.swarm.inspect();
      // Refused when somebody has changed the settings in between.
      await engine.swarm.update(Version, { ...Spec, Raft: { ...Spec.Raft, SnapshotInterval } });
      return { done: undefined };
    },
    { limit: WRITE_LIMIT },
  );
