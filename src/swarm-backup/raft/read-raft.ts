// Reads the snapshots and the log of a swarm directory, as an engine would at its start.
import type { ReadableRoot } from '../engine/manager.ts';
import type { SwarmFile } from '../file/entries.ts';
import { SWARM } from '../file/node-key.ts';
import { RaftLog } from './log.ts';
import { readSnapshot, type Snapshot } from './snapshot.ts';

export const RAFT = `${SWARM}/raft`;
export const SNAPSHOTS = `${RAFT}/snap-v3-encrypted`;
export const LOG = `${RAFT}/wal-v3-encrypted`;

/** Paths in the data root, the oldest first. */
export interface RaftPaths {
  readonly snapshots: readonly string[];
  readonly log: readonly string[];
}

interface ReadRaft {
  readonly snapshots: readonly SwarmFile[];
  readonly newest: Snapshot;
  readonly logFiles: readonly SwarmFile[];
  /** Has taken all its files, and is not ended. */
  readonly log: RaftLog;
}

/** In a swarm that has not taken any. */
const NO_SNAPSHOT: Snapshot = { index: 0, term: 0, data: new Uint8Array() };

export async function listRaft(root: ReadableRoot): Promise<RaftPaths> {
  const namesIn = async (directory: string, type: RegExp): Promise<string[]> =>
    (await root.list(directory))
      .filter((name) => type.test(name))
      .toSorted()
      .map((name) => `${directory}/${name}`);
  return { snapshots: await namesIn(SNAPSHOTS, /\.snap$/), log: await namesIn(LOG, /\.wal$/) };
}

/** @throws NotWhole */
export async function readRaft(root: Pick<ReadableRoot, 'readFiles'>, paths: RaftPaths): Promise<ReadRaft> {
  // Before the log: an engine records a snapshot there, then writes its file, and then removes what is older.
  const snapshots = (await Promise.all(paths.snapshots.map((path) => root.readFiles(path)))).flat();
  const newest = snapshots
    .map(({ path, bytes }) => readSnapshot(path, bytes))
    .reduce((one, other) => (other.index > one.index ? other : one), NO_SNAPSHOT);
  const log = new RaftLog(newest);
  const logFiles: SwarmFile[] = [];
  for (const path of paths.log)
    for (const file of await root.readFiles(path)) {
      // An engine refuses a log that ends within a record. What it has reserved behind that is not kept in memory.
      const bytes = Buffer.from(file.bytes.subarray(0, log.read(path, file.bytes)));
      logFiles.push({ ...file, bytes });
    }
  return { snapshots, newest, logFiles, log };
}
