// The hash of everything that is compared, named or signed by its content.
import { createHash, createHmac, randomBytes } from 'node:crypto';

/** Returns the SHA-256 of bytes, or of text in UTF-8, as 64 lower-case hexadecimal digits. */
export const sha256 = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex');

/** Random and in no file, so that nobody can test guesses against a report. */
let key = randomBytes(32).toString('hex');

/** For processes that compare each other's digests. Call it before the first `secretDigest`. */
export function shareSecretKey(random: string): void {
  key = random;
}

/** Returns a digest to compare the secret with others that this process has seen. A report may show it. */
export const secretDigest = (secret: string | Buffer): string =>
  createHmac('sha256', key).update(secret).digest('hex');
