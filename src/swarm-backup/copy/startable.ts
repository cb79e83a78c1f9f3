// Whether an engine can start with a copied swarm directory: one that runs has its settings and certificates in memory, and does not notice
// that the files are damaged.
import { X509Certificate } from 'node:crypto';
import { reasonOf } from '../../support/errors.ts';
import { openPrivateKey, parseKeyFile } from '../autolock/key-file.ts';
import type { SwarmFile } from '../file/entries.ts';
import { ENGINE_STATE, NODE_CERTIFICATE, NODE_KEY, ROOT_CERTIFICATE } from '../file/node-key.ts';
import { NotWhole } from '../raft/message.ts';

/** @throws NotWhole: the engine may be replacing them */
export function requireStartable(files: readonly SwarmFile[], unlockKey: string): void {
  const textOf = (path: string): string => String(files.find((file) => file.path === path)?.bytes ?? '');
  try {
    JSON.parse(textOf(ENGINE_STATE));
  } catch (error) {
    throw new NotWhole(`${ENGINE_STATE} is damaged: ${reasonOf(error)}`);
  }
  const roots = readCertificates(ROOT_CERTIFICATE, textOf(ROOT_CERTIFICATE));
  // While the root certificate is replaced, the old one has signed the new one.
  const [own, ...between] = readCertificates(NODE_CERTIFICATE, textOf(NODE_CERTIFICATE));
  const issuers = [...between.filter((one) => isIssued(one, roots)), ...roots];
  if (!own || !isIssued(own, issuers))
    throw new NotWhole(`${ROOT_CERTIFICATE} belongs to a different swarm than ${NODE_CERTIFICATE}`);
  if (!own.checkPrivateKey(openPrivateKey(parseKeyFile(textOf(NODE_KEY)), unlockKey, 'swarm')))
    throw new NotWhole(`${NODE_KEY} does not belong to ${NODE_CERTIFICATE}`);
}

function readCertificates(path: string, text: string): X509Certificate[] {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g) ?? [''];
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch (error) {
    throw new NotWhole(`${path} is damaged: ${reasonOf(error)}`);
  }
}

const isIssued = (one: X509Certificate, issuers: readonly X509Certificate[]): boolean =>
  issuers.some((by) => one.checkIssued(by) && one.verify(by.publicKey));
