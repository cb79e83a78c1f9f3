// Repositories of restic that open at once. restic makes its key so that each command computes for half a second, which was most of the time of
// the tests that read one. The repository is restic's own: only its id and the cost of its password are others.
import { createCipheriv, createHash, randomBytes, scryptSync } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { poly1305 } from '@noble/ciphers/_poly1305.js';
import { execa } from 'execa';
import { cached, keyOf } from '../../src/lab/image/cache.mjs';
import { sha256 } from '../../src/support/sha256.ts';

const COST = { N: 16, r: 1, p: 1 };

/** As `restic init`, which takes two seconds: this copies its result, with another id. @param repository a path of this machine */
export async function initRestic(repository: string, password: string): Promise<void> {
  const { stdout: version } = await execa('restic', ['version']);
  const template = await cached(`test-stores/restic@${keyOf(version)}`, writeTemplate);
  const read = (name: string) => readFile(join(template, name), 'utf8');
  await mkdir(repository, { recursive: true, mode: 0o700 });
  await execa('cp', ['-R', `${template}/repository/.`, repository]);
  const masterKey = await read('masterkey');
  const config = { ...(JSON.parse(await read('config')) as object), id: randomBytes(32).toString('hex') };
  await writeFile(join(repository, 'config'), seal(JSON.stringify(config), bytesOf(masterKey)), {
    mode: 0o400,
    flag: 'wx',
  });
  const key = JSON.parse(await read('key')) as { salt: string };
  const data = seal(masterKey, scryptSync(password, Buffer.from(key.salt, 'base64'), 64, COST));
  const cheap = JSON.stringify({ ...key, ...COST, data: data.toString('base64') });
  await writeFile(join(repository, 'keys', sha256(cheap)), cheap);
}

/** Writes an empty repository without its key and configuration, and these beside it in plain text. */
async function writeTemplate(folder: string): Promise<void> {
  const repository = join(folder, 'repository');
  const restic = (...args: string[]) =>
    execa('restic', ['--no-cache', '--quiet', '--repo', repository, ...args], {
      env: { RESTIC_PASSWORD: 'template' },
    });
  await restic('init');
  for (const name of ['masterkey', 'config'])
    await writeFile(join(folder, name), (await restic('--no-lock', 'cat', name)).stdout);
  const [key = ''] = await readdir(join(repository, 'keys'));
  await rename(join(repository, 'keys', key), join(folder, 'key'));
  await rm(join(repository, 'config'));
}

/** @param masterKey as `restic cat masterkey` prints it */
function bytesOf(masterKey: string): Buffer {
  const { encrypt, mac } = JSON.parse(masterKey) as { encrypt: string; mac: { k: string; r: string } };
  return Buffer.concat([encrypt, mac.k, mac.r].map((part) => Buffer.from(part, 'base64')));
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
  const key = bytesOf(await restic('cat', 'masterkey'));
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
