// Digests of texts that may contain a password, for reports. Their key is in no report, so a reader can't test a guess against them.
import { createHmac, randomBytes } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory } from './cache-directory.mjs';

/** Drills run in processes of their own, which inherit it. */
const KEY = 'SWARM_DRILL_DIGEST_KEY';

export const KEY_ID_DIGITS = 6;

/** In bytes. A file of this size may be nothing but a password. */
export const LONGEST_PASSWORD_FILE = 256;

/** Sets the key for this process and those that it starts. @param secret the same on each machine that continues the history */
export function chooseDigestKey(secret?: string): string {
  return (process.env[KEY] = secret ?? process.env[KEY] ?? readKeyOfMachine());
}

/** Returns an HMAC-SHA-256, as 64 hexadecimal digits. */
export const keyedDigest = (text: string): string =>
  createHmac('sha256', chooseDigestKey()).update(text).digest('hex');

/** Two digests can be compared only if their keys have the same id. */
export const digestKeyId = (): string => keyedDigest('\0id').slice(0, KEY_ID_DIGITS);

/** Without a writable cache, each run has a key of its own. */
function readKeyOfMachine(): string {
  const file = join(cacheDirectory(), 'digest-key');
  const fresh = randomBytes(32).toString('hex');
  try {
    if (!existsSync(file)) create(file, fresh);
    return readFileSync(file, 'utf8') || fresh;
  } catch {
    return fresh;
  }
}

/** With a link, two runs that start together get the same whole key. */
function create(file: string, key: string): void {
  const temporary = `${file}.${process.pid}.tmp`;
  mkdirSync(cacheDirectory(), { recursive: true });
  try {
    writeFileSync(temporary, key, { mode: 0o600 });
    linkSync(temporary, file);
  } catch (error) {
    if (!existsSync(file)) throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}
