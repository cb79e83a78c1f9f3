// The files of the swarm directory that decide whether and how it can be restored: the node's certificate and key, and what it knew.
import { X509Certificate } from 'node:crypto';

/** The directory of the data root that holds the swarm state. */
export const SWARM = 'swarm';
export const NODE_KEY = `${SWARM}/certificates/swarm-node.key`;
export const NODE_CERTIFICATE = `${SWARM}/certificates/swarm-node.crt`;
export const ROOT_CERTIFICATE = `${SWARM}/certificates/swarm-root-ca.crt`;
/** The managers that the node last knew. */
export const KNOWN_MANAGERS = `${SWARM}/state.json`;
export const ENGINE_STATE = `${SWARM}/docker-state.json`;

/** Returns the node's id, the certificate's common name. @throws when it is not a certificate */
export const parseNodeId = (certificate: string): string | undefined =>
  /^CN=(.+)$/m.exec(new X509Certificate(certificate).subject)?.[1];

/** Returns the id of the node's cluster, the certificate's organisation. @throws when it is not a certificate */
export const parseClusterId = (certificate: string): string | undefined =>
  /^O=(.+)$/m.exec(new X509Certificate(certificate).subject)?.[1];

/**
 * Whether the certificate has expired: an engine starts with such a one only to force a new cluster (swarmkit, node/node.go). One that is
 * damaged has not.
 */
export function isExpired(certificate = ''): boolean {
  try {
    return Date.parse(new X509Certificate(certificate).validTo) <= Date.now();
  } catch {
    return false;
  }
}

/**
 * Whether the swarm is autolocked: an engine that starts with an encrypted key needs the unlock key. The second form (PKCS#1) is what
 * engines before 18.06 wrote, until the key was replaced with the node's certificate.
 */
export const isKeyEncrypted = (key: string): boolean =>
  /^-----BEGIN ENCRYPTED PRIVATE KEY-----|^Proc-Type: 4,ENCRYPTED/m.test(key);
