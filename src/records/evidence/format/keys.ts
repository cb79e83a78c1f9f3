// Ed25519 keys that sign evidence. A key is known by its id, the SHA-256 of its public part.
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { usage } from '../../../support/errors.ts';
import { readTextSync } from '../../../support/read-text.ts';
import { sha256 } from '../../../support/sha256.ts';

export type PublicKey = ReturnType<typeof parsePublicKey>;
/** A private key that is loaded. It can sign, and shows only its public part. */
export type SigningKey = ReturnType<typeof parseSigningKey>;
export type KeyPair = ReturnType<typeof createKeyPair>;

/** Returns a new pair as PEM: the private part is PKCS#8, the public one SPKI. */
export function createKeyPair() {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  return {
    id: keyIdOf(publicKey),
    privatePem: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    publicPem: toPem(publicKey),
  };
}

/** @param from where the text comes from, for messages @throws DrillError `usage` unless `pem` is an Ed25519 private key without a passphrase */
export function parseSigningKey(pem: string, from: string) {
  const key = readKey(
    () => createPrivateKey(pem),
    from,
    'an Ed25519 private key (PKCS#8, PEM, without a passphrase)',
    pem.includes('PUBLIC KEY') ? 'You passed a public key. Pass the private key file instead.' : undefined,
  );
  const publicKey = createPublicKey(key);
  return {
    id: keyIdOf(publicKey),
    publicPem: toPem(publicKey),
    sign: (data: Uint8Array): Buffer => sign(null, data, key),
  };
}

/** @throws DrillError `usage` unless `pem` is an Ed25519 public key; a private one is refused */
export function parsePublicKey(pem: string, from: string) {
  const expected = 'an Ed25519 public key (SPKI, PEM)';
  // Node.js takes the public part of a private key, too, but a private key is not in its place where a public one belongs.
  if (pem.includes('PRIVATE KEY'))
    throw usage(
      `${from}: expected ${expected}, got a private key`,
      'Use the public key file instead. If you have none, create it with `swarm-drill keys show <private key file> > key.pub.pem`.',
    );
  const key = readKey(() => createPublicKey(pem), from, expected);
  return { id: keyIdOf(key), key };
}

/** @throws DrillError `usage` unless `file` has an Ed25519 public key */
export const readPublicKey = (file: string): PublicKey => parsePublicKey(readTextSync(file), file);

/** Returns the SHA-256 of SPKI in DER, hexadecimal. */
const keyIdOf = (key: KeyObject): string => sha256(key.export({ type: 'spki', format: 'der' }));
const toPem = (key: KeyObject): string => key.export({ type: 'spki', format: 'pem' });

function readKey(
  read: () => KeyObject,
  from: string,
  expected: string,
  hint = 'Create a key pair with `swarm-drill keys init`, or specify another key file.',
): KeyObject {
  let key: KeyObject;
  try {
    key = read();
  } catch {
    // The reason of the parser is left out: it is about bytes of the key.
    throw usage(`${from} does not contain ${expected}`, hint);
  }
  if (key.asymmetricKeyType !== 'ed25519')
    throw usage(`${from}: expected ${expected}, got a key of the type ${key.asymmetricKeyType}`, hint);
  return key;
}

/** Returns the first digits of an id, as people compare them. */
export const shortId = (id: string): string => id.slice(0, 16);
