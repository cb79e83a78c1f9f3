// A raft key in a header of the node key: base64 of a protobuf message, swarmkit's MaybeEncryptedRecord (api/types.proto).
import { randomBytes } from 'node:crypto';
import { secretbox } from '@noble/ciphers/salsa.js';
import { finding } from '../../support/errors.ts';
import { encodeMessage, parseMessage } from '../raft/message.ts';
import { openFernet } from './fernet.ts';

/** Numbers of the message's fields, and of the algorithms in the first one. */
const FIELD = { algorithm: 1, data: 2, nonce: 3 };
const ALGORITHM = { none: 0, naclSecretbox: 1, fernet: 2 };

/** The headers with a raft key: the one that the raft log is encrypted with, and the next one while it is replaced. */
export const RAFT_KEYS: readonly string[] = ['raft-dek', 'raft-dek-pending'];

const RAFT_KEY_BYTES = 32;

type SealedRecord = ReturnType<typeof parseRecord>;

/** Returns the raft key in the header `name`. @param key the 32 bytes of the unlock key @throws DrillError `raft-key-damaged`, `raft-key-unknown` */
export function openRaftKey(name: string, value: string, key: Uint8Array): Uint8Array {
  let record: SealedRecord | undefined;
  let raftKey: Uint8Array | undefined;
  try {
    record = parseRecord(Buffer.from(value, 'base64'));
    raftKey = OPENERS.get(record.algorithm)?.(record, key);
  } catch {
    // The cause is left out: it may quote what it could not read.
  }
  if (record && !OPENERS.has(record.algorithm))
    throw finding(
      `the header ${name} in swarm-node.key is encrypted with the algorithm ${record.algorithm}, but swarm-drill supports only the algorithms 1 (NaCl secretbox) and 2 (Fernet)`,
      { code: 'raft-key-unknown', hint: 'Use a newer swarm-drill.' },
    );
  if (raftKey?.length !== RAFT_KEY_BYTES)
    throw finding(`the encryption key of the raft log is damaged (the header ${name} in swarm-node.key)`, {
      code: 'raft-key-damaged',
      hint: 'Use another backup. Your unlock key is correct, but the file swarm/certificates/swarm-node.key in this backup is damaged.',
    });
  return raftKey;
}

/** What opens a record, by its algorithm. @throws when the key is another one */
const OPENERS = new Map<number, (record: SealedRecord, key: Uint8Array) => Uint8Array>([
  [ALGORITHM.none, ({ data }) => data],
  [ALGORITHM.naclSecretbox, ({ data, nonce }, key) => secretbox(key, nonce).open(data)],
  [ALGORITHM.fernet, ({ data }, key) => openFernet(data, key)],
]);

/** Opens what raft has encrypted: the data of an entry, or of a snapshot. Undefined when `key` does not open it. */
export function openRecord(bytes: Uint8Array, key: Uint8Array): Uint8Array | undefined {
  try {
    const record = parseRecord(bytes);
    return OPENERS.get(record.algorithm)?.(record, key);
  } catch {
    return undefined;
  }
}

/** Encrypts `data` with the one of `keys` that opens `other`. @throws Error if none does, or that is encrypted for FIPS mode */
export function sealLike(other: Uint8Array, data: Uint8Array, keys: readonly Uint8Array[]): Uint8Array {
  const { algorithm, nonce: usual } = parseRecord(other);
  const key = keys.find((one) => openRecord(other, one));
  if (!key || algorithm !== ALGORITHM.naclSecretbox)
    throw new Error('swarm-drill cannot add to this raft log');
  const nonce = randomBytes(usual.length);
  return encodeMessage(
    [FIELD.algorithm, algorithm],
    [FIELD.data, secretbox(key, nonce).seal(data)],
    [FIELD.nonce, nonce],
  );
}

/** Returns the header's value for a raft key that is not encrypted: what an engine without autolock writes. */
export const plainRaftKey = (raftKey: Uint8Array): string =>
  Buffer.from(encodeMessage([FIELD.data, raftKey])).toString('base64');

/** Whether the raft key in a header is encrypted. @throws Error when it is not a record */
export const isSealedRaftKey = (value: string): boolean =>
  parseRecord(Buffer.from(value, 'base64')).algorithm !== ALGORITHM.none;

function parseRecord(bytes: Uint8Array) {
  const record = parseMessage(bytes);
  return {
    algorithm: record.number(FIELD.algorithm),
    data: record.bytes(FIELD.data),
    nonce: record.bytes(FIELD.nonce),
  };
}
