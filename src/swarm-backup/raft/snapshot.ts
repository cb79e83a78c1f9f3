// Checks a copied raft snapshot (go.etcd.io/etcd, snap/snapshotter.go): an engine writes it in place, so a copy may have a part of it.
import { checksum } from './checksum.ts';
import { NotWhole, parseMessage } from './message.ts';

export interface Snapshot {
  /** The last entry that is in it. */
  readonly index: number;
  readonly term: number;
  /** The swarm's state, encrypted. */
  readonly data: Uint8Array;
}

const FILE = { checksum: 1, snapshot: 2 };
const SNAPSHOT = { data: 1, metadata: 2 };
const METADATA = { index: 2, term: 3 };

/** @throws NotWhole when it is not whole */
export function readSnapshot(name: string, file: Uint8Array): Snapshot {
  const outer = parseMessage(file);
  const content = outer.bytes(FILE.snapshot);
  if (content.length === 0 || checksum(content) !== outer.number(FILE.checksum))
    throw new NotWhole(`the raft snapshot ${name} is incomplete`);
  const snapshot = parseMessage(content);
  const metadata = parseMessage(snapshot.bytes(SNAPSHOT.metadata));
  return {
    index: metadata.number(METADATA.index),
    term: metadata.number(METADATA.term),
    data: snapshot.bytes(SNAPSHOT.data),
  };
}
