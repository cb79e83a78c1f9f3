// Pauses the nodes in a copied swarm directory, by adding an entry to its raft log. Docker has no option for that, and a request to the
// started manager can come too late: it schedules the first tasks within a fraction of a second.
import { raftKeysIn } from '../autolock/opened.ts';
import { openRecord, sealLike } from '../autolock/raft-key.ts';
import type { SwarmFile } from '../file/entries.ts';
import { PAUSED } from '../running/paused-nodes.ts';
import { encodeMessage, NotWhole, parseMessage } from './message.ts';
import { LOG, readRaft, SNAPSHOTS } from './read-raft.ts';

// Fields and values of swarmkit's api/raft.proto, snapshot.proto, objects.proto, specs.proto and types.proto.
const REQUEST = { actions: 2 };
const ACTION = { kind: 1, node: 2, task: 4 };
const KIND = { update: 2, remove: 3 };
const SNAPSHOT = { store: 3 };
const STORE = { node: 1, task: 4 };
const ID = 1;
const NODE = { spec: 3 };
const NODE_SPEC = { annotations: 1, availability: 4 };
const AVAILABILITY = { active: 0, pause: 1 };
const ANNOTATIONS = { labels: 2 };
const LABEL = { name: 1 };
const TASK = { node: 6, status: 9 };
const STATUS = { state: 2 };
const STATE = { assigned: 192, ready: 384 };

/** Protobuf merges a message with what follows it, so no other field of a node has to be known. */
const AS_PAUSED = encodeMessage([
  NODE.spec,
  encodeMessage(
    [
      NODE_SPEC.annotations,
      encodeMessage([ANNOTATIONS.labels, encodeMessage([LABEL.name, Buffer.from(PAUSED)])]),
    ],
    [NODE_SPEC.availability, AVAILABILITY.pause],
  ),
]);

export const isRaftFile = (path: string): boolean => isSnapshot(path) || isLog(path);
const isSnapshot = (path: string): boolean => path.startsWith(SNAPSHOTS) && path.endsWith('.snap');
const isLog = (path: string): boolean => path.startsWith(LOG) && path.endsWith('.wal');

interface Restored {
  /** The id of the node that is restored. */
  readonly self: string;
  readonly nodeKey: string;
  /** Any text if the node key is not sealed. */
  readonly unlockKey: string;
}

/**
 * Returns the snapshots and the log with every active node paused. Tasks that the restored node was about to start are removed, because a
 * pause does not stop them. Swarm creates them again.
 * @throws if the files can't be read, or are encrypted for FIPS mode
 */
export async function withNodesPaused(
  files: readonly SwarmFile[],
  { self, nodeKey, unlockKey }: Restored,
): Promise<SwarmFile[]> {
  const paths = files.map(({ path }) => path).toSorted();
  const { snapshots, newest, logFiles, log } = await readRaft(
    { readFiles: async (name) => files.filter(({ path }) => path === name) },
    { snapshots: paths.filter(isSnapshot), log: paths.filter(isLog) },
  );
  log.end();
  const keys = raftKeysIn(nodeKey, unlockKey);
  const open = (sealed: Uint8Array): Uint8Array => {
    const opened = keys.map((key) => openRecord(sealed, key)).find(Boolean);
    if (!opened) throw new NotWhole('the raft key does not decrypt the raft log');
    return opened;
  };
  const { node, task } = replay(open(newest.data), log.changes().map(open));
  const actions = [
    ...[...node.values()]
      .filter(isActive)
      .map((one) =>
        encodeMessage([ACTION.kind, KIND.update], [ACTION.node, Buffer.concat([one, AS_PAUSED])]),
      ),
    ...[...task.values()]
      .filter((one) => isUnprepared(one, self))
      .map((one) => encodeMessage([ACTION.kind, KIND.remove], [ACTION.task, one])),
  ];
  const request = encodeMessage(...actions.map((one) => [REQUEST.actions, one] as const));
  const records = log.append(sealLike(log.newest.length > 0 ? log.newest : newest.data, request, keys));
  const last = logFiles.at(-1) as SwarmFile;
  return [...snapshots, ...logFiles.slice(0, -1), { ...last, bytes: Buffer.concat([last.bytes, records]) }];
}

const textOf = (message: Uint8Array, field: number): string =>
  Buffer.from(parseMessage(message).bytes(field)).toString();

/** Returns the nodes and tasks by their ids, each as it was last written. */
function replay(snapshot: Uint8Array, requests: readonly Uint8Array[]) {
  const store = parseMessage(parseMessage(snapshot).bytes(SNAPSHOT.store));
  const actions = requests.flatMap((one) => parseMessage(one).list(REQUEST.actions)).map(parseMessage);
  const objectsOf = (type: 'node' | 'task'): Map<string, Uint8Array> => {
    const objects = new Map(store.list(STORE[type]).map((one) => [textOf(one, ID), one]));
    for (const action of actions)
      for (const one of action.list(ACTION[type]))
        if (action.number(ACTION.kind) === KIND.remove) objects.delete(textOf(one, ID));
        else objects.set(textOf(one, ID), one);
    return objects;
  };
  return { node: objectsOf('node'), task: objectsOf('task') };
}

const isActive = (node: Uint8Array): boolean =>
  parseMessage(parseMessage(node).bytes(NODE.spec)).number(NODE_SPEC.availability) === AVAILABILITY.active;

/** A task that has its container fails on a machine without that container. */
function isUnprepared(task: Uint8Array, node: string): boolean {
  const state = parseMessage(parseMessage(task).bytes(TASK.status)).number(STATUS.state);
  return textOf(task, TASK.node) === node && state >= STATE.assigned && state < STATE.ready;
}
