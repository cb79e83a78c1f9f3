// Repositories of restic that open at once. restic makes its key so that each command computes for half a second, which was most of the time of
// the tests that read one. The repository is restic's own: only the cost of its password is another.
import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { poly1305 } from '@noble/ciphers/_poly1305.js';
import { execa } from 'execa';
import { sha256 } from '../../src/support/sha256.ts';

const COST = { N: 16, r: 1, p: 1 };

/** As `restic init`. @param repository a path of this machine */
export async function initRestic(repository: string, password: string): Promise<void> {
  const restic = (...args: string[]) =>
    execa('restic', ['--no-cache', '--repo', repository, ...args], { env: { RESTIC_PASSWORD: password } });
  await restic('init');
  const { stdout: masterKey } = await restic('--quiet', '--no-lock', 'cat', 'masterkey');
  const keys = join(repository, 'keys');
  const [name = ''] = await readdir(keys);
  const key = JSON.parse(await readFile(join(keys, name), 'utf8')) as { salt: string };
  const data = seal(masterKey, scryptSync(password, Buffer.from(key.salt, 'base64'), 64, COST));
  const cheap = JSON.stringify({ ...key, ...COST, data: data.toString('base64') });
  await writeFile(join(keys, sha256(cheap)), cheap);
  await rm(join(keys, name));
}

/** Makes a snapshot one of rustic's: a folder at `/`, with this label. */
export async function labelAsRustic(
  repository: string,
  password: string,
  id: string,
  label: string,
): Promise<void> {
  const restic = async (...args: string[]) =>
    (
      await execa('restic', ['--no-cache', '--quiet', '--repo', repository, ...args], {
        env: { RESTIC_PASSWORD: password },
      })
    ).stdout;
  const { encrypt, mac } = JSON.parse(await restic('cat', 'masterkey')) as {
    encrypt: string;
    mac: { k: string; r: string };
  };
  const key = Buffer.concat([encrypt, mac.k, mac.r].map((part) => Buffer.from(part, 'base64')));
  const snapshot = JSON.parse(await restic('cat', 'snapshot', id)) as object;
  const sealed = seal(JSON.stringify({ ...snapshot, paths: ['/'], label }), key);
  await restic('forget', id);
  await writeFile(join(repository, 'snapshots', createHash('sha256').update(sealed).digest('hex')), sealed);
}

/** AES-256 in counter mode, then Poly1305-AES, as restic's design has it under "Keys, Encryption and MAC". */
function seal(text: string, key: Buffer): Buffer {
  const nonce = randomBytes(16);
  const sealed = createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(text);
  const mask = createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce);
  return Buffer.concat([nonce, sealed, poly1305(sealed, Buffer.concat([key.subarray(48), mask]))]);
}
