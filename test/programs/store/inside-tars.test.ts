// What a drill gets from inside of the tars that a store has as files, such as `tar czf uploads.tar.gz uploads` writes them.
import { readFile, truncate, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { openStore } from '../../../src/sources/open.ts';
import { pickItem } from '../../../src/sources/pick.ts';
import type { StoreSource } from '../../../src/sources/kinds.ts';
import { initRestic } from '../../support/restic.ts';
import { createStage, listRestored, readText, type Stage } from './tools.ts';
import { needs, skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const now = new Date();
const ago = (days: number): Date => new Date(Number(now) - days * 24 * 3_600_000);
let stage: Stage;
let nights: string;

const pick = async (pattern: string, source: StoreSource = { directory: 'nights' }) =>
  pickItem(await openStore(source, { base: stage.path }), pattern, { now });

beforeAll(async () => {
  stage = await createStage();
  nights = join(stage.path, 'nights');
  vi.stubEnv('SWARM_DRILL_CACHE', join(stage.path, 'cache'));
  await stage.run({}, 'mkdir', '-p', 'Bilder/2026 ä', 'dumps');
  await writeFile(join(stage.path, 'dumps/shop.sql'), 'select 1;');
  for (const days of [2, 1]) {
    await writeFile(join(stage.path, 'Bilder/2026 ä/1.jpg'), 'x'.repeat(days));
    await stage.run({}, 'chown', '-R', '999:998', 'Bilder');
    const folder = `nights/shop-${ago(days).toISOString().slice(0, 10)}`;
    await stage.run({}, 'mkdir', '-p', folder);
    await stage.run({}, 'tar', '-czf', `${folder}/Bilder.tar.gz`, 'Bilder');
    await stage.run({}, 'tar', '-cf', `${folder}/all.TAR`, './Bilder', './dumps');
    for (const name of ['Bilder.tar.gz', 'all.TAR'])
      await utimes(join(stage.path, folder, name), ago(days), ago(days));
  }
});
afterAll(() => stage[Symbol.asyncDispose]());

const CONTENTS = [
  'drwxr-xr-x 999/998 0 ./',
  'drwxr-xr-x 999/998 0 ./2026 ä',
  '-rw-r--r-- 999/998 1 ./2026 ä/1.jpg',
];

test.for(['Bilder.tar.gz', 'all.TAR', '*.TAR'])('restores the contents of a folder in %s', async (tar) => {
  const item = await pick(`/shop-*/${tar}/Bilder`);
  expect(item).toMatchObject({ kind: 'directory', bytes: 1, changedAt: ago(1) });
  expect(item.path).toMatch(/^\/shop-[\d-]+\/\w+\.(?:tar\.gz|TAR)\/Bilder$/);
  expect(await listRestored(item)).toEqual(CONTENTS);
});

test('restores all that a tar has, if the drill says so with a slash', async () => {
  const item = await pick('/shop-*/Bilder.tar.gz/');
  expect([...item.entries].map(({ path }) => path)).toEqual([
    'Bilder',
    'Bilder/2026 ä',
    'Bilder/2026 ä/1.jpg',
  ]);
  expect(await listRestored(item)).toContain('-rw-r--r-- 999/998 1 ./Bilder/2026 ä/1.jpg');
});

test('has the same folder of the night before, with and without a name', async () => {
  const named = await pick('/shop-*/Bilder.tar.gz/Bilder');
  const top = await (await pick('/shop-*/Bilder.tar.gz')).asFolder?.();
  for (const item of [named, top]) {
    const earlier = [];
    for await (const one of item?.earlier() ?? []) earlier.push(one);
    expect(earlier).toMatchObject([{ changedAt: ago(2), bytes: 2 }]);
  }
});

test('reads a dump in a tar', async () => {
  expect(await readText(await pick('/shop-*/all.TAR/dumps/*.sql'))).toBe('select 1;');
});

test('names what the tar has instead', async () => {
  await expect(pick('/shop-*/all.TAR/Bidler')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(/has the similar path \/shop-[\d-]+\/all\.TAR\/Bilder$/) as string,
  });
});

test('says which tar is damaged', async () => {
  await stage.run({}, 'cp', '-a', 'nights', 'damaged');
  const folder = `damaged/shop-${ago(1).toISOString().slice(0, 10)}`;
  await truncate(join(stage.path, folder, 'Bilder.tar.gz'), 100);
  await expect(pick('/shop-*/Bilder.tar.gz/Bilder', { directory: 'damaged' })).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(
      /^\/shop-[\d-]+\/Bilder\.tar\.gz: unexpected end of file \(backup source: directory /,
    ) as string,
  });
});

test('finds a folder that is called like a tar', async () => {
  await stage.run({}, 'mkdir', '-p', 'unpacked/uploads.tar');
  await writeFile(join(stage.path, 'unpacked/uploads.tar/1.jpg'), 'x');
  expect((await pick('/uploads.tar/', { directory: 'unpacked' })).kind).toBe('directory');
  expect((await pick('/uploads.tar/1.jpg', { directory: 'unpacked' })).kind).toBe('file');
});

describe('encrypted', () => {
  const night = `nights/shop-${ago(1).toISOString().slice(0, 10)}`;

  test('reads it with the key of the drill, and says what is missing without one', async () => {
    const identity = await generateIdentity();
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(identity));
    const plain = await readFile(join(stage.path, night, 'Bilder.tar.gz'));
    await stage.run({}, 'mkdir', '-p', 'age');
    await writeFile(join(stage.path, 'age/Bilder.tar.gz.age'), await encrypter.encrypt(plain));
    await writeFile(join(stage.path, 'age.key'), identity);
    const path = '/Bilder.tar.gz.age/Bilder';
    expect((await pick(path, { directory: 'age', key: 'age.key' })).kind).toBe('directory');
    await expect(pick(path, { directory: 'age' })).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(/^\/Bilder\.tar\.gz\.age: is encrypted with age, /) as string,
      hint: expect.stringContaining('`key`') as string,
    });
  });

  test('reads it with the passphrase of the drill', needs('gpg'), async () => {
    await stage.run({}, 'mkdir', '-p', '-m', '700', 'gnupg', 'gpg');
    await writeFile(join(stage.path, 'passphrase'), 'tulip\n');
    await stage.run(
      {},
      ...['gpg', '--homedir', 'gnupg', '--batch', '--pinentry-mode', 'loopback', '--passphrase-file'],
      ...[
        'passphrase',
        '--output',
        'gpg/all.tar.gpg',
        '--s2k-count',
        '65536',
        '--symmetric',
        `${night}/all.TAR`,
      ],
    );
    await stage.run({}, 'gpgconf', '--homedir', 'gnupg', '--kill', 'all');
    const source = { directory: 'gpg', 'passphrase-file': 'passphrase' };
    expect(await readText(await pick('/all.tar.gpg/dumps/*.sql', source))).toBe('select 1;');
  });
});

describe('the tar is', () => {
  test('in an archive', async () => {
    await stage.run({}, 'mkdir', 'archives');
    await stage.run({}, 'tar', '-czf', 'archives/nights-2026-12-20.tgz', 'nights');
    const item = await pick('/nights/*/Bilder.tar.gz/Bilder', { archives: 'archives' });
    expect(await listRestored(item)).toEqual(CONTENTS);
  });

  test('in a restic repository', needs('restic', 'borg'), async () => {
    await writeFile(join(stage.path, 'restic.env'), 'RESTIC_PASSWORD=x\n');
    const restic = (...args: string[]) =>
      stage.run({ RESTIC_PASSWORD: 'x' }, 'restic', '--no-cache', '-r', 'restic', ...args);
    await initRestic(join(stage.path, 'restic'), 'x');
    await restic('backup', nights);
    const item = await pick(`${nights}/*/Bilder.tar.gz/Bilder`, { restic: 'restic', env: 'restic.env' });
    expect(await listRestored(item)).toEqual(CONTENTS);
  });

  test('in a borg repository', needs('restic', 'borg'), async () => {
    const env = {
      BORG_BASE_DIR: join(stage.path, 'home'),
      BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes',
    };
    await stage.run(env, 'borg', 'init', '--encryption=none', 'borg');
    await stage.run(env, 'borg', 'create', 'borg::one', nights);
    const item = await pick(`${nights}/*/Bilder.tar.gz/Bilder`, { borg: 'borg' });
    expect(await listRestored(item)).toEqual(CONTENTS);
  });
});
