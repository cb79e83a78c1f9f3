// What a drill gets from tars with dates in their names, as offen/docker-volume-backup writes them.
import { randomBytes } from 'node:crypto';
import { readdir, readFile, truncate, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { armor, Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { execa } from 'execa';
import { afterAll, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { pickItem } from '../../../src/sources/pick.ts';
import { everyPlace } from '../../../src/support/private-places.ts';
import { openStore } from '../../../src/sources/open.ts';
import { WITH_SOURCES } from '../../support/program.ts';
import { createStage, listRestored, readText, type Stage } from './tools.ts';
import { hashQuickly } from '../../support/gpg-key.ts';
import { needs, skipWithout } from '../../support/needs.ts';

beforeEach((context) => skipWithout(context, 'GNU tar'));

const now = new Date('2024-12-20T12:00:00Z');
const PASSPHRASE = 'Ring #7 "Träger"';
let stage: Stage;

const pick = async (
  archives: string,
  pattern: string,
  { at, ...more }: { at?: string; [key: string]: unknown } = {},
) => pickItem(await openStore({ archives, ...more }, { base: stage.path }), pattern, { now, at });

beforeAll(async () => {
  stage = await createStage();
  await stage.run({}, 'mkdir', '-p', 'backup/shop_uploads/ü b', 'backup/empty', 'gz', 'same');
  await writeFile(join(stage.path, 'backup/shop_uploads/ü b/-a\n'), 'aaa');
  await writeFile(join(stage.path, 'backup/shop.dump'), 'dump');
  await utimes(join(stage.path, 'backup/shop.dump'), now, new Date('2024-11-20T03:00:00Z'));
  await stage.run({}, 'chown', '-R', '999:998', 'backup/shop_uploads');
  await stage.run({}, 'chmod', '2750', 'backup/shop_uploads');
  await stage.run({}, 'tar', '-czf', 'gz/backup-2024-12-20T03-00-00.tar.gz', 'backup');
  await stage.run({}, 'tar', '-czf', 'gz/backup-2024-12-19T03-00-00.tar.gz', 'backup/shop.dump');
  await stage.run({}, 'ln', '-s', 'backup-2024-12-19T03-00-00.tar.gz', 'gz/backup.latest.tar.gz');
});
afterAll(() => stage[Symbol.asyncDispose]());

test('picks from the newest archive, and shows that the dump in it is a month old', async () => {
  const item = await pick('gz', '/backup/*.dump');
  expect(item).toMatchObject({
    pointName: 'archive backup-2024-12-20T03-00-00.tar.gz',
    changedAt: new Date('2024-11-20T03:00:00Z'),
    bytes: 4,
  });
  expect(await readText(item)).toBe('dump');
});

test('restores a volume with owners and modes', async () => {
  const item = await pick('gz/backup-*.tar.gz', '/backup/shop_uploads');
  expect(item).toMatchObject({ kind: 'directory', bytes: 3 });
  expect([...item.entries]).toEqual([
    { path: 'ü b', type: 'directory', bytes: 0, uid: 999, gid: 998, mode: 0o755 },
    { path: 'ü b/-a\n', type: 'file', bytes: 3, uid: 999, gid: 998, mode: 0o644 },
  ]);
  expect(await listRestored(item)).toEqual([
    'drwxr-s--- 999/998 0 ./',
    'drwxr-xr-x 999/998 0 ./ü b',
    '-rw-r--r-- 999/998 3 ./ü b/-a\n',
  ]);
});

test('does not look in older archives for what the newest one lacks', async () => {
  await stage.run({}, 'mkdir', 'lacks');
  await stage.run({}, 'cp', 'gz/backup-2024-12-20T03-00-00.tar.gz', 'lacks/backup-2024-12-18.tar.gz');
  await stage.run({}, 'cp', 'gz/backup-2024-12-19T03-00-00.tar.gz', 'lacks/backup-2024-12-19.tar.gz');
  await expect(pick('lacks', '/backup/shop_uploads')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(
      /^no \/backup\/shop_uploads in .*; the newest backup, archive backup-2024-12-19\.tar\.gz of 2024-12-19/,
    ) as string,
  });
});

test('does not look in older archives when their job begins to encrypt them', async () => {
  await stage.run({}, 'mkdir', 'sealed');
  await stage.run({}, 'cp', 'gz/backup-2024-12-20T03-00-00.tar.gz', 'sealed/backup-2024-12-18.tar.gz');
  await stage.run({}, 'cp', 'gz/backup-2024-12-19T03-00-00.tar.gz', 'sealed/backup-2024-12-19.tar.gz.gpg');
  await expect(pick('sealed', '/backup/shop_uploads')).rejects.toMatchObject({
    message: expect.stringMatching(/the newest backup, archive backup-2024-12-19\.tar\.gz\.gpg /) as string,
  });
});

test('follows a link that is named', async () => {
  expect(await pick('gz/backup.latest.tar.gz', '/backup/*.dump')).toMatchObject({
    pointName: 'archive backup-2024-12-19T03-00-00.tar.gz',
  });
});

test('does not take an archive of changes for a backup', async () => {
  await stage.run({}, 'mkdir', 'changes');
  for (const level of ['19', '20']) {
    await writeFile(join(stage.path, `backup/new-${level}`), level);
    await stage.run(
      {},
      'tar',
      '--listed-incremental=snar',
      '-czf',
      `changes/shop-2024-12-${level}.tar.gz`,
      'backup',
    );
  }
  await stage.run({}, 'rm', 'backup/new-19', 'backup/new-20');
  await expect(pick('changes', '/backup')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(
      /^shop-2024-12-20\.tar\.gz: is incremental and lacks unchanged files such as \S+/,
    ) as string,
  });
  expect(await pick('changes', '/backup', { at: '2024-12-19' })).toMatchObject({ kind: 'directory' });
});

test('takes a day for its end', async () => {
  await stage.run({}, 'mkdir', 'days');
  for (const name of ['shop-20241218T120000', 'shop-20241219T120000', 'shop-20241220T120000'])
    await stage.run({}, 'cp', 'gz/backup-2024-12-20T03-00-00.tar.gz', `days/${name}.tar.gz`);
  expect((await pick('days', '/backup', { at: '2024-12-19' })).pointName).toContain('20241219T');
});

test('keeps archives of several machines apart, and takes the rest of a name for a date', async () => {
  await stage.run({}, 'mkdir', 'two');
  for (const name of ['web1-20241219T030000', 'web1-20241220T030000', 'web2-20241220T030100'])
    await stage.run({}, 'cp', 'gz/backup-2024-12-20T03-00-00.tar.gz', `two/${name}.tar.gz`);
  const store = await openStore({ archives: 'two' }, { base: stage.path });
  expect((await store.points()).map(({ id, series }) => [id, series]).sort()).toEqual([
    ['web1-20241219T030000.tar.gz', 'web1-*'],
    ['web1-20241220T030000.tar.gz', 'web1-*'],
    ['web2-20241220T030100.tar.gz', 'web2-*'],
  ]);
});

test.for([{ 'passphrase-file': 'missing.txt' }, { key: 'missing.txt' }])(
  'takes a wrong path for a mistake in the drill, not for a damaged backup: %o',
  async (keys) => {
    await expect(pick('gz', '/backup/shop.dump', keys)).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(/missing\.txt: no such file or directory$/) as string,
    });
  },
);

test.for([
  [
    'nothing',
    (file: string) => truncate(file),
    /^new-2024-12-20\.tar\.gz: is empty \(backup source: archives in /,
  ],
  [
    'half of it',
    (file: string) => truncate(file, 150),
    /^new-2024-12-20\.tar\.gz: unexpected end of file \(backup source: archives in /,
  ],
  [
    'a tar without files',
    (file: string) => stage.run({}, 'tar', '-czf', file, 'backup/empty'),
    /^new-2024-12-20\.tar\.gz: contains no files \(backup source: archives in /,
  ],
  [
    'a web page',
    (file: string) => writeFile(file, '<html>'),
    /^new-2024-12-20\.tar\.gz: tar: This does not look like a tar archive \(backup source: archives in /,
  ],
] as const)('does not take an older archive when the newest has %s', async ([, damage, message]) => {
  await stage.run({}, 'rm', '-rf', 'damaged');
  await stage.run({}, 'mkdir', 'damaged');
  await stage.run({}, 'cp', 'gz/backup-2024-12-20T03-00-00.tar.gz', 'damaged/new-2024-12-19.tar.gz');
  await stage.run({}, 'cp', 'gz/backup-2024-12-20T03-00-00.tar.gz', 'damaged/new-2024-12-20.tar.gz');
  await damage(join(stage.path, 'damaged/new-2024-12-20.tar.gz'));
  await expect(pick('damaged', '/backup/shop.dump')).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(message) as string,
  });
});

const COMPRESSIONS = { zstd: 'tar.zst', xz: 'tar.xz', bzip2: 'tar.bz2' };
describe('compressed', needs('zstd', 'xz', 'bzip2'), () => {
  test.for(Object.entries(COMPRESSIONS))('reads what %s compressed', async ([program, suffix]) => {
    const archive = `same/${program}-2024-12-20.${suffix}`;
    await stage.run({}, 'tar', `--use-compress-program=${program}`, '-cf', archive, 'backup');
    expect(await readText(await pick(archive, '/backup/shop.dump'))).toBe('dump');
  });
});

describe('encrypted with age', () => {
  const archive = 'age/backup-2024-12-20T03-00-00.tar.gz.age';
  const seal = async (encrypter: Encrypter): Promise<void> => {
    await stage.run({}, 'mkdir', '-p', 'age');
    const plain = await readFile(join(stage.path, 'gz/backup-2024-12-20T03-00-00.tar.gz'));
    await writeFile(join(stage.path, archive), await encrypter.encrypt(plain));
  };

  test('reads it with a key, and says what is missing without one', async () => {
    const identity = await generateIdentity();
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(identity));
    await seal(encrypter);
    await writeFile(join(stage.path, 'key.txt'), `# created: today\n${identity}\n`);
    expect(await readText(await pick('age', '/backup/shop.dump', { key: 'key.txt' }))).toBe('dump');
    await expect(pick('age', '/backup/shop.dump')).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(
        /\.age: is encrypted with age, but the drill file names no key to decrypt it \(backup source: archives in /,
      ) as string,
    });
  });

  test.for([
    ['cut off', 200, 'own', /\.age: age: invalid tag \(backup source: archives in /],
    [
      'for another key',
      undefined,
      'other',
      /\.age: age: no identity matched .* \(backup source: archives in /,
    ],
  ] as const)('takes an archive that is %s for one that is lost', async ([, end, key, message]) => {
    const [own, other] = await Promise.all([generateIdentity(), generateIdentity()]);
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(own));
    await seal(encrypter);
    const file = join(stage.path, archive);
    await writeFile(file, (await readFile(file)).subarray(0, end && -end));
    await writeFile(join(stage.path, 'lost.key'), { own, other }[key]);
    await expect(pick('age', '/backup/shop.dump', { key: 'lost.key' })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(message) as string,
    });
  });

  test('reads it as text, too', async () => {
    const identity = await generateIdentity();
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(identity));
    const plain = await readFile(join(stage.path, 'gz/backup-2024-12-20T03-00-00.tar.gz'));
    await stage.run({}, 'mkdir', '-p', 'armor');
    await writeFile(
      join(stage.path, 'armor/n-2024-12-20.tar.gz.age'),
      armor.encode(await encrypter.encrypt(plain)),
    );
    await writeFile(join(stage.path, 'armor.key'), identity);
    expect(await readText(await pick('armor', '/backup/shop.dump', { key: 'armor.key' }))).toBe('dump');
  });

  test('reads it with the passphrase of the companion', async () => {
    const encrypter = new Encrypter();
    encrypter.setPassphrase(PASSPHRASE);
    encrypter.setScryptWorkFactor(10);
    await seal(encrypter);
    await writeFile(join(stage.path, 'companion.env'), `AGE_PASSPHRASE='${PASSPHRASE}'\n`);
    expect(await readText(await pick('age', '/backup/shop.dump', { env: 'companion.env' }))).toBe('dump');
  });
});

describe('encrypted with age for an SSH key', needs('age', 'ssh'), () => {
  test('does not ask for a key where one is named that opens other archives', async () => {
    await stage.run({}, 'ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', 'ssh-other');
    const encrypter = new Encrypter();
    encrypter.addRecipient(await identityToRecipient(await generateIdentity()));
    await stage.run({}, 'mkdir', '-p', 'no-ssh');
    const plain = await readFile(join(stage.path, 'gz/backup-2024-12-20T03-00-00.tar.gz'));
    await writeFile(join(stage.path, 'no-ssh/n-2024-12-20.tar.gz.age'), await encrypter.encrypt(plain));
    await expect(pick('no-ssh', '/backup/shop.dump', { key: 'ssh-other' })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringContaining('no identity matched') as string,
    });
  });

  test.for(['ed25519', 'rsa'])('reads it with the private key: %s', async (type) => {
    await stage.run({}, 'ssh-keygen', '-q', '-t', type, '-N', '', '-f', `ssh-${type}`);
    await stage.run({}, 'mkdir', '-p', 'ssh');
    const archive = `ssh/${type}-2024-12-20.tar.gz.age`;
    const plain = 'gz/backup-2024-12-20T03-00-00.tar.gz';
    await stage.run({}, 'age', '--encrypt', '-R', `ssh-${type}.pub`, '-o', archive, plain);
    const archives = `ssh/${type}-*`;
    expect(await readText(await pick(archives, '/backup/shop.dump', { key: `ssh-${type}` }))).toBe('dump');
    await expect(pick(archives, '/backup/shop.dump')).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringMatching(
        /\.age: is encrypted with age for an SSH key, but the drill file does not name the private key \(backup source: archives in /,
      ) as string,
    });
  });
});

describe('encrypted with GPG', needs('gpg'), () => {
  const plain = 'gz/backup-2024-12-20T03-00-00.tar.gz';
  const gpg = (...args: string[]) => {
    const batch = ['--homedir', 'gnupg', '--batch', '--yes', '--pinentry-mode', 'loopback'];
    return stage.run({}, 'gpg', ...batch, '--passphrase-file', 'passphrase', ...args);
  };
  beforeAll(async () => {
    await stage.run({}, 'mkdir', '-m', '700', 'gnupg', 'gpg');
    await hashQuickly(join(stage.path, 'gnupg'));
    await writeFile(join(stage.path, 'passphrase'), `${PASSPHRASE}\n`);
  });
  afterAll(() => stage.run({}, 'gpgconf', '--homedir', 'gnupg', '--kill', 'all'));

  test('reads it with a passphrase', async () => {
    await gpg('--symmetric', '--output', 'gpg/symmetric-2024-12-20.tar.gz.gpg', plain);
    const archives = 'gpg/symmetric-*';
    expect(
      await readText(await pick(archives, '/backup/shop.dump', { 'passphrase-file': 'passphrase' })),
    ).toBe('dump');
    await writeFile(join(stage.path, 'wrong'), 'Geheimnis');
    await expect(pick(archives, '/backup/shop.dump', { 'passphrase-file': 'wrong' })).rejects.toMatchObject({
      message: expect.stringMatching(/\.gpg: .*Bad session key \(backup source: archives in /) as string,
    });
    await expect(pick(archives, '/backup/shop.dump')).rejects.toMatchObject({
      message: expect.stringMatching(/\.gpg: gpg: .* \(backup source: archives in /) as string,
      hint: expect.stringContaining('GPG_PASSPHRASE') as string,
    });
  });

  test('leaves no passphrase and no key when it is killed', async () => {
    await writeFile(join(stage.path, 'long'), randomBytes(10_000));
    await gpg('--symmetric', '--output', 'killed.gpg', 'long');
    // It is killed while gpg waits for the rest of the archive.
    const script = `
      const { unseal } = await import(${JSON.stringify(join(process.cwd(), 'src/sources/archives/unseal.ts'))});
      const { createReadStream } = await import('node:fs');
      const { PassThrough } = await import('node:stream');
      const input = new PassThrough();
      input.write((await import('node:fs')).readFileSync('killed.gpg').subarray(0, 9000));
      unseal(input, { passphrase: ${JSON.stringify(PASSPHRASE)} });
      setInterval(() => console.log('waits'), 500);`;
    await writeFile(join(stage.path, 'killed.ts'), script);
    const running = execa(process.execPath, [...WITH_SOURCES, 'killed.ts'], {
      cwd: stage.path,
      reject: false,
    });
    const findFolders = async (): Promise<string[]> => {
      const names = [...everyPlace()].map(async (place) =>
        (await readdir(place).catch(() => [])).map((name) => join(place, name)),
      );
      return (await Promise.all(names)).flat().filter((path) => path.includes(`-${running.pid}-`));
    };
    await vi.waitUntil(async () => (await findFolders()).length > 0, { timeout: 30_000 });
    const [folder = ''] = await findFolders();
    expect(await stage.run({}, 'sh', '-c', 'grep -rlF "$0" "$1" || true', PASSPHRASE, folder)).toBe('');
    running.kill('SIGKILL');
    await vi.waitUntil(async () => (await findFolders()).length === 0, { timeout: 30_000 });
  });

  test('reads it with a key that has a passphrase', async () => {
    await gpg('--quick-generate-key', 'shop', 'future-default', 'default', 'never');
    await gpg(
      '--trust-model',
      'always',
      '--recipient',
      'shop',
      '--output',
      'gpg/key-2024-12-20.tar.gz.gpg',
      '--encrypt',
      plain,
    );
    await gpg('--armor', '--output', 'key.asc', '--export-secret-keys', 'shop');
    const keys = { key: 'key.asc', 'passphrase-file': 'passphrase' };
    expect(await readText(await pick('gpg/key-*', '/backup/shop.dump', keys))).toBe('dump');
  });
});
