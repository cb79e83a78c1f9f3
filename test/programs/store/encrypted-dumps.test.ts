// Dumps that are encrypted themselves, as `pg_dump | gpg --encrypt` and `| age` write them, in every kind of store.
import { readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { openDump } from '../../../src/databases/common/dump-format.ts';
import { openDecrypted, requireKey } from '../../../src/sources/archives/decrypt.ts';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import type { StoredItem } from '../../../src/sources/store.ts';
import { processesWith } from '../../support/processes.ts';
import { toolOrUnproven } from '../../support/tools.ts';
import { createKey, type GpgKey } from '../../support/gpg-key.ts';
import { initRestic } from '../../support/restic.ts';
import { WITH_SOURCES } from '../../support/program.ts';
import { createStage, type Stage } from './tools.ts';
import { needs, skipWithout } from '../../support/needs.ts';

/** More than fits into a pipe, so that a program that nobody reads from would wait for ever. */
const DUMP = `-- MariaDB dump\n${Array.from({ length: 200_000 }, (_, id) => id).join('\n')}\n-- Dump completed on 2026-12-20  3:00:00\n`;
let stage: Stage;

const pick = async (source: StoreSource, path = '/dumps/shop.sql.age') =>
  pickItem(await openStore(source, { base: stage.path }), path, { now: new Date() });

const read = async (item: StoredItem): Promise<string> =>
  text((await openDump(await openDecrypted(item))).stream);

beforeAll(async () => {
  stage = await createStage();
  vi.stubEnv('SWARM_DRILL_CACHE', join(stage.path, 'cache'));
  await mkdir(join(stage.path, 'files/dumps'), { recursive: true });
  for (const name of ['own', 'other']) await writeFile(join(stage.path, name), await generateIdentity());
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(await readFile(join(stage.path, 'own'), 'utf8')));
  await writeFile(join(stage.path, 'files/dumps/shop.sql.age'), await encrypter.encrypt(gzipSync(DUMP)));
});
afterAll(() => stage[Symbol.asyncDispose]());

const STORES: Readonly<Record<string, () => Promise<StoreSource>>> = {
  directory: async () => ({ directory: 'files' }),
  async archives() {
    await mkdir(join(stage.path, 'tars'));
    await stage.run({}, 'tar', '-czf', 'tars/shop-2026-12-20.tgz', '-C', 'files', 'dumps');
    return { archives: 'tars' };
  },
  async restic() {
    await writeFile(join(stage.path, 'restic.env'), 'RESTIC_PASSWORD=x\n');
    await initRestic(join(stage.path, 'restic'), 'x');
    const script = 'cd files && restic --no-cache -r ../restic backup dumps';
    await stage.run({ RESTIC_PASSWORD: 'x' }, 'sh', '-c', script);
    return { restic: 'restic', env: 'restic.env' };
  },
};

test.for(Object.entries(STORES))(
  'reads one with the key of the drill: %s',
  needs('GNU tar', 'restic', 'borg', 'gpg'),
  async ([, make]) => {
    const source = await make();
    const item = await pick({ ...source, key: 'own' });
    expect(item).toMatchObject({ changedAt: new Date('2026-12-20T03:00:00Z'), datedBy: 'the dump itself' });
    await requireKey(item);
    expect(await read(item)).toBe(DUMP);
    await expect(requireKey(await pick(source))).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(
        /^\/dumps\/shop\.sql\.age: is encrypted with age, but the drill file names no key to decrypt it \(/,
      ) as string,
      hint: expect.stringContaining('`key`') as string,
    });
    await expect(requireKey(await pick({ ...source, key: 'other' }))).rejects.toThrow('no identity matched');
  },
);

test(
  'reads one of GPG with a passphrase, and says when it was cut off',
  needs('restic', 'borg', 'gpg'),
  async () => {
    await stage.run({}, 'mkdir', '-m', '700', 'gnupg');
    await writeFile(join(stage.path, 'passphrase'), 'tulip\n');
    await writeFile(join(stage.path, 'shop.sql'), DUMP);
    await stage.run(
      {},
      ...['gpg', '--homedir', 'gnupg', '--batch', '--pinentry-mode', 'loopback', '--passphrase-file'],
      ...['passphrase', '--output', 'files/shop.sql.gpg', '--s2k-count', '65536', '--symmetric', 'shop.sql'],
    );
    await stage.run({}, 'gpgconf', '--homedir', 'gnupg', '--kill', 'all');
    const source = { directory: 'files', 'passphrase-file': 'passphrase' };
    expect(await read(await pick(source, '/shop.sql.gpg'))).toBe(DUMP);
    const whole = await readFile(join(stage.path, 'files/shop.sql.gpg'));
    await writeFile(join(stage.path, 'files/cut.sql.gpg'), whole.subarray(0, whole.length / 2));
    await expect(read(await pick(source, '/cut.sql.gpg'))).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(/^\/cut\.sql\.gpg: .*gpg/) as string,
    });
  },
);

describe('with a private key of GPG', needs('restic', 'borg', 'gpg', 'Linux'), () => {
  let key: GpgKey;
  let source: StoreSource;
  beforeAll(async () => {
    vi.stubEnv('TMPDIR', stage.path);
    const home = join(stage.path, 'keys');
    await mkdir(home);
    key = await createKey(home);
    await mkdir(join(stage.path, 'for-key'));
    await writeFile(join(stage.path, 'for-key/shop.sql.gpg'), await key.encrypt(DUMP));
    source = { directory: 'for-key', key: key.file, 'passphrase-file': key.passphraseFile };
  }, 60_000);

  /** Where programs keep what is temporary, and the agents that have the key. */
  async function findTraces(): Promise<string[]> {
    const places = [stage.path, '/dev/shm'];
    const names = key.parts.flatMap((part) => ['-o', '-name', part]).slice(1);
    const args = [...places, '-path', join(stage.path, 'keys'), '-prune', '-o', '(', ...names, ')', '-print'];
    const { stdout } = await execa('find', args, { reject: false });
    const agents = (await processesWith('gpg-agent')).map((pid) =>
      readFileSync(`/proc/${pid}/cmdline`, 'utf8'),
    );
    return [
      ...stdout.split('\n').filter(Boolean),
      ...agents.filter((line) => line.includes(`-${process.pid}-`)),
    ];
  }

  test('reads the dump, and leaves neither the key nor an agent, also if nobody reads to the end', async () => {
    const item = await pick(source, '/shop.sql.gpg');
    const opened = await openDecrypted(item);
    expect((await findTraces()).length).toBeGreaterThan(0);
    opened.destroy();
    await vi.waitUntil(async () => (await findTraces()).length === 0, { timeout: 10_000 });
    expect(await read(item)).toBe(DUMP);
    await vi.waitUntil(async () => (await findTraces()).length === 0, { timeout: 10_000 });
  });

  test('names the folder that is full, and does not blame the backup', async (context) => {
    const module = (path: string) =>
      JSON.stringify(new URL(`../../../src/sources/${path}`, import.meta.url).href);
    const code = `
      import { openStore } from ${module('open.ts')};
      import { pickItem } from ${module('pick.ts')};
      import { requireKey } from ${module('archives/decrypt.ts')};
      const store = await openStore(${JSON.stringify(source)}, { base: ${JSON.stringify(stage.path)} });
      await requireKey(await pickItem(store, '/shop.sql.gpg', { now: new Date() })).catch(({ blame, message }) =>
        console.log(JSON.stringify({ blame, message })));
      process.exit();`;
    const cache = join(stage.path, 'full');
    await mkdir(cache);
    // In its own mounts: no other program sees the full disks.
    const script = `
      for place in /dev/shm "$0"; do
        mount -t tmpfs -o size=32k tmpfs "$place"
        head -c 1M /dev/zero >"$place/ballast" 2>/dev/null || true
      done
      exec "$@"`;
    const node = [process.execPath, ...WITH_SOURCES, '--input-type=module', '-e', code];
    const env = { SWARM_DRILL_CACHE: cache, XDG_RUNTIME_DIR: '' };
    const result = toolOrUnproven(context, 'unshare', ['--mount', 'sh', '-euc', script, cache, ...node], {
      env,
    });
    skipWithout(context, { 'the right to mount': !/unshare|permission denied/i.test(result.output) });
    expect(JSON.parse(result.output)).toEqual({
      blame: 'lab',
      message: expect.stringMatching(new RegExp(`${cache}.*: No space left on device`)) as string,
    });
  });
});
