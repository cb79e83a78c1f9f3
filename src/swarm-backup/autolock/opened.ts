// Whether the keys in a copied swarm directory open its raft log: an engine replaces its raft key while it runs, and seals it anew when the
// unlock key changes.
import { isKeyEncrypted } from '../file/node-key.ts';
import { NotWhole } from '../raft/message.ts';
import { engineHeaders, openPrivateKey, parseKeyFile, unlockKeyBytes } from './key-file.ts';
import { openRaftKey, openRecord, RAFT_KEYS } from './raft-key.ts';

/**
 * Returns the raft keys in a node key: one, or two while it is replaced.
 * @param unlockKey the swarm's, with which a restore opens the node key; any text when that is not sealed
 * @throws DrillError `wrong-unlock-key`, `raft-key-damaged`
 */
export function raftKeysIn(nodeKey: string, unlockKey: string): Uint8Array[] {
  const file = parseKeyFile(nodeKey);
  if (isKeyEncrypted(nodeKey)) openPrivateKey(file, unlockKey, 'swarm');
  const headers = engineHeaders(file);
  return RAFT_KEYS.flatMap((name) => {
    const value = headers.get(name);
    return value === undefined ? [] : [openRaftKey(name, value, unlockKeyBytes(unlockKey))];
  });
}

/** @param sealed data of raft's log and snapshot @throws NotWhole when the copy can't be used with its own keys and the unlock key */
export function requireOpened(nodeKey: string, unlockKey: string, sealed: readonly Uint8Array[]): void {
  let keys: Uint8Array[];
  try {
    keys = raftKeysIn(nodeKey, unlockKey);
  } catch {
    // The cause is left out: it is about a key that was given to a command.
    throw new NotWhole("the manager has not encrypted its node key with the swarm's unlock key yet");
  }
  const isOpened = (record: Uint8Array): boolean =>
    record.length === 0 || keys.some((key) => openRecord(record, key) !== undefined);
  if (!sealed.every(isOpened)) throw new NotWhole('the raft key in the copy does not decrypt the raft log');
}
