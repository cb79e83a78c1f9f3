// Follows the certificate of a time-stamp authority to a pinned one.
import { X509Certificate } from 'node:crypto';
import { usage } from '../../../support/errors.ts';
import { readTextSync } from '../../../support/read-text.ts';
import { Unreadable } from './json.ts';

type Certificates = readonly X509Certificate[];

const TIME_STAMPING = '1.3.6.1.5.5.7.3.8';

interface Link {
  /** DER of the certificate that signed the token. */
  readonly certificate: Buffer;
  /** DER of those that the token brings along. */
  readonly embedded: readonly Buffer[];
  readonly pinned: readonly Buffer[];
  /** At which each must have been valid. */
  readonly at: Date;
}

/**
 * Requires that a pinned certificate has issued the one of the token, or others in between have, that each was valid at the time, and that the
 * one of the token may sign time-stamps. Revocation is not looked up: the verifier works offline.
 * @throws Unreadable
 */
export function followChain({ certificate, embedded, pinned, at }: Link): void {
  const signer = new X509Certificate(certificate);
  // Node.js calls the extended key usages keyUsage.
  const usages: readonly string[] = signer.keyUsage ?? [];
  if (usages.length !== 1 || usages[0] !== TIME_STAMPING)
    throw new Unreadable('token: its certificate is not for time-stamps', TIME_STAMPING, usages.join(', '));
  const trusted = pinned.map((der) => new X509Certificate(der));
  const known = [signer, ...embedded.map((der) => new X509Certificate(der))];
  const isValid = ({ validFrom, validTo }: X509Certificate): boolean =>
    new Date(validFrom) <= at && at <= new Date(validTo);
  if (has(addIssued(trusted.filter(isValid), known.filter(isValid)), signer)) return;
  const all = addIssued(trusted, known);
  if (!has(all, signer))
    throw new Unreadable(
      'token: its certificates do not lead to the pinned chain',
      'an issuer in the pinned chain',
      signer.issuer.replaceAll('\n', ', '),
    );
  const { subject, validFrom, validTo } = [signer, ...all].find((one) => !isValid(one)) ?? signer;
  throw new Unreadable(
    `token: the certificate of ${subject.replaceAll('\n', ', ')} was not valid at its time`,
    `${new Date(validFrom).toISOString()} to ${new Date(validTo).toISOString()}`,
    at.toISOString(),
  );
}

/**
 * Returns the trusted certificates with those that they have issued, those that these have issued, and so on. There may be several ways to
 * one: authorities add their root as an older one signed it, and certificates that no one needs.
 */
function addIssued(trusted: Certificates, known: Certificates): Certificates {
  const isIssued = (one: X509Certificate): boolean =>
    trusted.some((by) => by.ca && one.checkIssued(by) && one.verify(by.publicKey));
  const issued = known.filter((one) => !has(trusted, one) && isIssued(one));
  return issued.length === 0 ? trusted : addIssued([...trusted, ...issued], known);
}

const has = (those: Certificates, { fingerprint256 }: X509Certificate): boolean =>
  those.some((one) => one.fingerprint256 === fingerprint256);

/** Returns the DER of each certificate in a PEM file. @throws DrillError `usage` if there is none */
export function readChain(file: string): Buffer[] {
  try {
    const pem = readTextSync(file);
    const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
    if (blocks.length === 0) throw new Error('it has no CERTIFICATE block');
    return blocks.map((block) => new X509Certificate(block).raw);
  } catch (error) {
    throw usage(
      `the certificate chain in ${file} can't be read: ${error instanceof Error ? error.message : ''}`,
      "Set --tsa-chain to a PEM file with the time-stamp authority's whole certificate chain, including the root certificate.",
    );
  }
}
