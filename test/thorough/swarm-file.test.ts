// A swarm file that is damaged, foreign or encrypted for another key is refused, with the reason.
import { createZstdCompress } from 'node:zlib';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { pack, type Header } from 'tar-stream';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ownerOf } from '../../src/support/owner.ts';
import { factOf, type SwarmFile } from '../../src/swarm-backup/file/entries.ts';
import type { FileFact, Manifest } from '../../src/swarm-backup/file/manifest.ts';
import { readSwarmFile } from '../../src/swarm-backup/file/read.ts';
import { type OpeningKey, type SealingKey, sealStream } from '../../src/swarm-backup/file/seal.ts';
import { sampleManifest, swarmFile, writeFiles } from '../support/swarm-manifest.ts';
import { fileSource, fileTarget, memoryTarget } from '../../src/swarm-backup/file/target.ts';
import { writeSwarmFile } from '../../src/swarm-backup/file/write.ts';

const identity = await generateX25519Identity();
const lock: SealingKey = { recipients: [await identityToRecipient(identity)] };
const key: OpeningKey = { identities: [identity] };
/** With the smallest work factor: deriving a key from a passphrase is slow by design. */
const byPassphrase = { passphrase: 'seven-words-that-are-hard-to-guess', workFactor: 16 };

let home: string;
let path: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-file-'));
  path = join(home, 'backup.age');
});
afterEach(() => rm(home, { recursive: true }));

type Entry = Pick<Header, 'name'> & Partial<Header> & { readonly text?: string };

const LARGE = 'x'.repeat(300_000);
const entries: readonly Entry[] = [
  { name: 'swarm/', type: 'directory' },
  { name: 'swarm/docker-state.json', text: '{}' },
  { name: 'swarm/certificates', type: 'directory' },
  { name: 'swarm/certificates/swarm-node.crt', text: 'certificate' },
  { name: 'swarm/certificates/swarm-node.key', text: 'a secret key' },
  { name: 'swarm/certificates/swarm-root-ca.crt', text: 'root' },
  { name: 'swarm/raft/wal-v3-encrypted/0.wal', text: LARGE },
  { name: 'swarm/raft/snap-v3-encrypted/empty', text: '' },
];

function tarOf(list: readonly Entry[]): Readable {
  const tar = pack();
  for (const { text = '', ...header } of list) tar.entry({ mode: 0o600, ...header }, text);
  tar.finalize();
  return Readable.from(tar);
}

const filesOf = (list: readonly Entry[]): SwarmFile[] =>
  list.map(({ name, type, text = '', mode = 0o600, uid = 0, gid = 0, mtime = new Date(1e12) }) => {
    const seconds = Math.floor(mtime.getTime() / 1000);
    const about = { type: type === 'directory' ? type : 'file', mode, uid, gid, mtime: seconds } as const;
    return swarmFile(name.replace(/\/$/, ''), text, about);
  });

const manifestOf = (list: readonly Entry[]): Manifest => ({
  ...sampleManifest,
  files: filesOf(list).map(factOf),
});

async function written(list: readonly Entry[] = entries, by: SealingKey = lock): Promise<Manifest> {
  const target = fileTarget(path);
  const manifest = await writeFiles(target, by, filesOf(list));
  await target.publish();
  return manifest;
}

let byPassphraseOnce: { manifest: Manifest; bytes: Buffer } | undefined;

/** Writes a file that is encrypted with `byPassphrase`. Only the first call derives the key. */
async function writtenByPassphrase(): Promise<Manifest> {
  if (byPassphraseOnce) await writeFile(path, byPassphraseOnce.bytes);
  else byPassphraseOnce = { manifest: await written(entries, byPassphrase), bytes: await readFile(path) };
  return byPassphraseOnce.manifest;
}

/** What an attacker who knows the recipient could write. */
async function forged(list: readonly Entry[], manifest: unknown): Promise<void> {
  const tar = tarOf([{ name: 'manifest.json', text: JSON.stringify(manifest) }, ...list]);
  const { sealed } = await sealStream(tar.pipe(createZstdCompress()), lock);
  await pipeline(sealed, createWriteStream(path));
}

const refusal = (error: unknown): { code: string; blame: string } => error as { code: string; blame: string };
const refused = (code: string): unknown => expect.objectContaining({ code, blame: 'finding' });

test('reads what was written: manifest, and content, owner, mode and time of every file', async () => {
  const list = [
    ...entries,
    { name: 'swarm/worker/tasks.db', text: 'db', mode: 0o644, uid: 7, gid: 8, mtime: new Date(1e12) },
  ];
  const manifest = await written(list);
  const contents: [FileFact, string][] = [];
  const read = await readSwarmFile(fileSource(path), key, async (fact, content) => {
    contents.push([fact, (await buffer(content)).toString()]);
  });
  expect(read).toEqual(manifest);
  expect(contents.map(([, text]) => text)).toEqual(list.map(({ text = '' }) => text));
  expect(contents.at(-1)?.[0]).toEqual({
    path: 'swarm/worker/tasks.db',
    type: 'file',
    mode: 0o644,
    uid: 7,
    gid: 8,
    mtime: 1e9,
    size: 2,
    sha256: createHash('sha256').update('db').digest('hex'),
  });
});

test('returns a key that decrypts the file, without storing it there', async () => {
  const target = fileTarget(path);
  const manifest = manifestOf(entries);
  const bytesOf = new Map(filesOf(entries).map((one) => [one.path, [one.bytes]]));
  const result = await writeSwarmFile(target, lock, manifest, (one) => bytesOf.get(one.path) ?? []);
  await target.publish();
  expect(await readSwarmFile(fileSource(path), result.key)).toEqual(manifest);
  const bytes = await readFile(path);
  expect(bytes.toString('latin1').match(/^-> .*/gm)).toEqual([expect.stringMatching(/^-> X25519 /)]);
  expect(result).toMatchObject({
    bytes: bytes.length,
    sha256: createHash('sha256').update(bytes).digest('hex'),
  });
});

test('hides everything it contains', async () => {
  await written();
  const bytes = (await readFile(path)).toString('latin1');
  for (const text of ['a secret key', 'swarm-node', 'manifest', sampleManifest.cluster.id])
    expect(bytes).not.toContain(text);
});

test('decrypts with the passphrase', async () => {
  const manifest = await writtenByPassphrase();
  expect(await readSwarmFile(fileSource(path), byPassphrase)).toEqual(manifest);
});

test.for([
  { title: 'by default', write: () => written(entries, { passphrase: 'any' }), logN: '18' },
  { title: 'with a work factor', write: writtenByPassphrase, logN: '16' },
])('records the cost of guessing the passphrase $title: 2^$logN', async ({ write, logN }) => {
  await write();
  const [, factor] = /^-> scrypt \S+ (\d+)$/m.exec((await readFile(path)).toString('latin1')) ?? [];
  expect(factor).toBe(logN);
});

test('refuses a work factor that is too small', async () => {
  await expect(written(entries, { passphrase: 'any', workFactor: 15 })).rejects.toMatchObject({
    blame: 'usage',
    message: '`workFactor` of the passphrase must be at least 16, got 15',
  });
});

test.each<[string, () => Promise<Manifest>, OpeningKey | (() => Promise<OpeningKey>), string]>([
  [
    'another identity',
    written,
    async () => ({ identities: [await generateX25519Identity()] }),
    'does not decrypt',
  ],
  ['another passphrase', writtenByPassphrase, { passphrase: 'another' }, 'does not decrypt'],
  ['a passphrase for recipients', written, byPassphrase, 'is encrypted for recipients'],
  ['an identity for a passphrase', writtenByPassphrase, key, 'is encrypted with a passphrase'],
])('refuses %s as the wrong key', async (_, write, other, reason) => {
  await write();
  const wrong = typeof other === 'function' ? await other() : other;
  const error = await readSwarmFile(fileSource(path), wrong).catch(refusal);
  expect(error).toMatchObject({
    code: 'wrong-key',
    blame: 'finding',
    message: expect.stringContaining(reason),
  });
});

test('detects a flipped bit after the header', async () => {
  await written();
  const whole = await readFile(path);
  const head = whole.indexOf('\n---') + 50;
  for (let turn = 0; turn < 40; turn++) {
    const at = head + Math.floor(((whole.length - head - 1) * turn) / 39);
    const bytes = Buffer.from(whole);
    bytes[at] = (bytes[at] as number) ^ (1 << (turn % 8));
    await writeFile(path, bytes);
    await expect(readSwarmFile(fileSource(path), key), `byte ${at}`).rejects.toEqual(refused('file-damaged'));
  }
});

test('detects a flipped bit in the header', async () => {
  await written();
  const whole = await readFile(path);
  const head = whole.indexOf('\n---') + 40;
  for (let at = 0; at < head; at += 3) {
    const bytes = Buffer.from(whole);
    bytes[at] = (bytes[at] as number) ^ 1;
    await writeFile(path, bytes);
    await expect(readSwarmFile(fileSource(path), key), `byte ${at}`).rejects.toMatchObject({
      blame: 'finding',
    });
  }
});

test('detects a missing end, wherever the file was cut', async () => {
  await written();
  const { length } = await readFile(path);
  for (const left of [length - 1, length - 17, Math.floor(length / 2), 300, 150, 10, 0]) {
    await truncate(path, left);
    await expect(readSwarmFile(fileSource(path), key), `${left} bytes`).rejects.toMatchObject({
      blame: 'finding',
      code: expect.stringMatching(/^(file-damaged|not-a-swarm-file)$/),
    });
  }
});

test('detects data after the end', async () => {
  await written();
  await writeFile(path, 'more', { flag: 'a' });
  await expect(readSwarmFile(fileSource(path), key)).rejects.toEqual(refused('file-damaged'));
});

test.each<[string, Buffer | string]>([
  ['a text', 'not a backup\n'],
  ['an empty file', ''],
  ['an armoured file', '-----BEGIN AGE ENCRYPTED FILE-----\nYWdl\n-----END AGE ENCRYPTED FILE-----\n'],
  ['a file of zeros', Buffer.alloc(100_000)],
])('refuses %s as not a swarm file', async (_, content) => {
  await writeFile(path, content);
  await expect(readSwarmFile(fileSource(path), key)).rejects.toEqual(refused('not-a-swarm-file'));
});

const without = (name: string) => entries.filter((entry) => entry.name !== name);

test.each<[string, readonly Entry[], string]>([
  ['a missing file', without('swarm/raft/wal-v3-encrypted/0.wal'), 'file-damaged'],
  ['a missing last file', entries.slice(0, -1), 'file-damaged'],
  ['a file that the manifest does not list', [...entries, { name: 'swarm/more', text: 'x' }], 'file-damaged'],
  ['a file that occurs twice', [...entries, { name: 'swarm/docker-state.json', text: '{}' }], 'file-damaged'],
  [
    'other content of the same size',
    entries.map((entry) => (entry.text === 'root' ? { ...entry, text: 'toor' } : entry)),
    'file-damaged',
  ],
  [
    'another size',
    entries.map((entry) => (entry.text === 'root' ? { ...entry, text: 'roo' } : entry)),
    'file-damaged',
  ],
  [
    'a link instead of a file',
    entries.map(({ text, ...entry }) =>
      text === 'root'
        ? { ...entry, type: 'symlink' as const, linkname: '/etc/shadow' }
        : { ...entry, ...(text === undefined ? {} : { text }) },
    ),
    'file-damaged',
  ],
])('detects %s', async (_, list, code) => {
  await forged(list, manifestOf(entries));
  await expect(readSwarmFile(fileSource(path), key)).rejects.toEqual(refused(code));
});

test.each([
  '../escaped',
  'swarm/../../escaped',
  '/etc/cron.d/escaped',
  'swarm//x',
  'swarm/./x',
  'other/x',
  'swarm/x\0y',
])('refuses the path %s in the manifest and in the tar', async (name) => {
  const manifest = manifestOf(entries);
  const fact = { ...(manifest.files[1] as FileFact), path: name };
  await forged([...entries, { name, text: '{}' }], { ...manifest, files: [...manifest.files, fact] });
  await expect(readSwarmFile(fileSource(path), key)).rejects.toEqual(refused('not-a-swarm-file'));
  await forged([...entries, { name, text: '{}' }], manifest);
  await expect(readSwarmFile(fileSource(path), key)).rejects.toEqual(refused('file-damaged'));
});

test.each([
  'swarm/certificates/swarm-node.crt',
  'swarm/certificates/swarm-node.key',
  'swarm/docker-state.json',
  'swarm/raft/wal-v3-encrypted/0.wal',
])('refuses a copy without %s as incomplete', async (name) => {
  await written(without(name));
  const error = await readSwarmFile(fileSource(path), key).catch(refusal);
  expect(error).toMatchObject({
    code: 'incomplete',
    blame: 'finding',
    message: expect.stringContaining(`it lacks ${name.replace('/0.wal', '/*.wal')},`),
    hint: expect.stringContaining('another backup'),
  });
});

test.each<[string, object, string]>([
  ['of a newer version', { version: 2 }, 'reads file format version 1'],
  ['of something else', { format: 'another' }, 'start.mjs swarm backup'],
  ['without the cluster', { cluster: undefined }, 'start.mjs swarm backup'],
  ['without files', { files: [] }, 'start.mjs swarm backup'],
])('refuses a manifest %s with a hint', async (_, change, hint) => {
  await forged(entries, { ...manifestOf(entries), ...change });
  const error = await readSwarmFile(fileSource(path), key).catch(refusal);
  expect(error).toMatchObject({ code: 'not-a-swarm-file', hint: expect.stringContaining(hint) });
});

test.for<[string, (chunks: AsyncIterable<Buffer>) => Promise<void>]>([
  ['at once', () => Promise.reject(new TypeError('no disk'))],
  [
    'later',
    async (chunks) => {
      for await (const _chunk of chunks) throw new TypeError('no disk');
    },
  ],
])('ends with the reason when the disk refuses it %s', async ([, write]) => {
  const files = [swarmFile('swarm/a', randomBytes(3_000_000)), swarmFile('swarm/b', randomBytes(3_000_000))];
  const manifest = { ...sampleManifest, tool: randomBytes(1_000_000).toString('hex') };
  const writing = writeFiles({ ...memoryTarget('backup.age'), write }, lock, files, manifest);
  await expect(writing).rejects.toThrow('no disk');
});

test('removes what a killed program was writing there, and nothing of one that runs or of another host', async () => {
  const ended = execFileSync(process.execPath, ['-p', 'process.pid'], { encoding: 'utf8' }).trim();
  const left = (owner: string): string => `${path}.part-${owner}`;
  const running = ownerOf(process.ppid).replaceAll(':', '~');
  const kept = [left(running), left(`elsewhere~${ended}~1`), left('notes')];
  for (const file of [left(`${hostname()}~${ended}~1`), ...kept]) await writeFile(file, '');
  await fileTarget(join(home, 'other.age')).write(Readable.from([]));
  const now = (await readdir(home))
    .filter((name) => name.startsWith('backup.age'))
    .map((name) => join(home, name));
  expect(now.toSorted()).toEqual(kept.toSorted());
});

test('needs little memory for a large file', async () => {
  const block = Buffer.alloc(1024 * 1024);
  const size = 128 * block.length;
  const hash = createHash('sha256');
  for (let at = 0; at < size; at += block.length) hash.update(block);
  const manifest = manifestOf(entries);
  const log = { ...(manifest.files.at(-1) as FileFact), path: 'swarm/raft/wal-v3-encrypted/1.wal', size };
  const bytesOf = new Map(filesOf(entries).map((one) => [one.path, [one.bytes]]));
  function* blocks(): Generator<Buffer> {
    for (let at = 0; at < size; at += block.length) yield block;
  }
  // Not the process's resident memory: another thread runs other tests.
  const used = (): number => {
    const { arrayBuffers, heapUsed } = process.memoryUsage();
    return arrayBuffers + heapUsed;
  };
  const before = used();
  let most = 0;
  const timer = setInterval(() => (most = Math.max(most, used())), 20);
  const target = fileTarget(path);
  await writeSwarmFile(
    target,
    lock,
    { ...manifest, files: [...manifest.files, { ...log, sha256: hash.digest('hex') }] },
    (one) => bytesOf.get(one.path) ?? blocks(),
  );
  await target.publish();
  await readSwarmFile(fileSource(path), key);
  clearInterval(timer);
  expect(most).toBeGreaterThan(0);
  expect(most - before).toBeLessThan(size / 2);
});
