// What the swarm directory of this machine says of itself. An engine that is stopped, locked or without a quorum says nothing.
import { type Peer, parsePeers } from '../../lab/swarm/peers.ts';
import type { ReadableRoot } from '../engine/manager.ts';
import { KNOWN_MANAGERS, NODE_CERTIFICATE, parseClusterId, parseNodeId } from '../file/node-key.ts';
import { listRaft, readRaft } from '../raft/read-raft.ts';

export interface Owner {
  readonly nodeId: string | undefined;
  readonly clusterId: string | undefined;
  /** The managers that the node last knew, itself among them. */
  readonly managers: readonly Peer[];
}

/** The ids are undefined where the certificate is missing or damaged. */
export async function readOwner(root: ReadableRoot): Promise<Owner> {
  const managers = parsePeers(await root.read(KNOWN_MANAGERS));
  const certificate = (await root.read(NODE_CERTIFICATE)) ?? '';
  try {
    return { nodeId: parseNodeId(certificate), clusterId: parseClusterId(certificate), managers };
  } catch {
    return { nodeId: undefined, clusterId: undefined, managers };
  }
}

/** Returns up to which raft entry the directory has the changes of its swarm; undefined for a worker, and for a damaged log. */
export async function readRaftIndex(root: ReadableRoot): Promise<number | undefined> {
  try {
    const { log } = await readRaft(root, await listRaft(root));
    log.end();
    return log.committed;
  } catch {
    return undefined;
  }
}
