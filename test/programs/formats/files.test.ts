// What the reader of formats says about plain files.
import { createHash, randomBytes } from 'node:crypto';
import { readdir, readFile, rename, symlink, truncate, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, test, type TestContext } from 'vitest';
import { asZeros, brokenPaths, createFolder, firstHalf, total } from './folder.ts';

async function withSamples(context: TestContext) {
  const folder = await createFolder(context);
  await folder.python(join(import.meta.dirname, 'samples.py'), folder.path);
  const content = (name: string): Promise<Buffer> => readFile(join(folder.path, name));
  return { ...folder, content, names: (await readdir(folder.path)).sort() };
}

const whole = (all: number) => ({ all, read: all, broken: 0, zeros: 0, folders: {} });

test('reads a good file of each format, and knows its kind without its ending', async (context) => {
  const { read, names, path } = await withSamples(context);
  const kinds = {
    pictures: whole(10),
    documents: whole(4),
    archives: whole(7),
    databases: whole(1),
    'other files': whole(1),
  };
  const named = await read();
  expect(named.kinds).toEqual(kinds);
  expect(named.bytes.read).toBe(named.bytes.all);
  for (const [index, name] of names.entries()) await rename(join(path, name), join(path, `file${index}`));
  expect((await read()).kinds).toEqual(kinds);
});

test.for([
  ['is cut in half', firstHalf],
  ['is cut within its header', (content: Buffer) => content.subarray(0, 300)],
] as const)('finds each file that %s', async ([, damage], context) => {
  const { read, names, change } = await withSamples(context);
  for (const name of names) await change(name, damage);
  const found = await read();
  expect(brokenPaths(found)).toEqual(names);
  expect(total(found, 'zeros')).toBe(0);
});

test('finds a file whose second half was never written', async (context) => {
  const { read, change } = await withSamples(context);
  const names = ['a.db', 'a.docx', 'a.jpg', 'a.pdf', 'a.png', 'a.xz', 'a.zip', 'a.zst', 'progressive.jpg'];
  for (const name of names) await change(name, (content) => content.fill(0, content.length >> 1));
  expect(brokenPaths(await read())).toEqual(names);
});

test('finds a tar that is cut between two entries', async (context) => {
  const { read, change } = await withSamples(context);
  await change('a.tar', (content) => content.subarray(0, 512 + 59 * 512));
  expect((await read()).examples).toEqual([{ kind: 'archives', path: 'a.tar', reason: 'is a cut tar' }]);
});

test('finds zeros instead of each format', async (context) => {
  const { read, names, change } = await withSamples(context);
  for (const name of names) await change(name, asZeros);
  const found = await read();
  expect(brokenPaths(found)).toEqual(names);
  expect(found.kinds.pictures).toEqual({ ...whole(10), broken: 10, zeros: 10, folders: { '.': 10 } });
});

test('finds zeros without a name, in a sparse file and at the start, by top folder', async (context) => {
  const { read, write, path } = await createFolder(context);
  const late = Buffer.concat([Buffer.alloc(4096), randomBytes(100)]);
  await write({ 'files/a/0a1b': Buffer.alloc(700), 'files/sparse': '', 'journal/day.jpg': late, disk: late });
  await truncate(join(path, 'files/sparse'), 2 ** 36);
  expect((await read()).kinds).toEqual({
    'other files': { all: 3, read: 3, broken: 2, zeros: 2, folders: { files: 2 } },
    pictures: { all: 1, read: 1, broken: 1, zeros: 1, folders: { journal: 1 } },
  });
});

test('lets text begin with zeros, but not be all zeros', async (context) => {
  const { read, write } = await createFolder(context);
  await write({ 'output.txt': `${'\0'.repeat(1000)}written on`, 'journal/page.txt': Buffer.alloc(20) });
  expect(brokenPaths(await read())).toEqual(['journal/page.txt']);
});

test('lets files be zeros that programs make so', async (context) => {
  const { read, write } = await createFolder(context);
  const names = ['a.db-shm', 'a.db-wal', 'a.db-journal', 'LOCK', 'wal/00001', 'journal/WiredTigerPreplog.01'];
  await write(Object.fromEntries(names.map((name) => [name, Buffer.alloc(32_768)])));
  await write({ counter: Buffer.alloc(8), 'empty.jpg': '', 'nothing.tar': Buffer.alloc(10_240) });
  expect((await read()).kinds).toEqual({ 'other files': whole(9) });
});

test('takes no file for broken whose name misleads, or that is a piece', async (context) => {
  const { read, write, content } = await withSamples(context);
  await write({
    'page.jpg': '<!doctype html><title>Not found</title>',
    'pointer.png': 'version 1\noid sha256:00\nsize 12\n',
    '._a.pdf': Buffer.concat([Buffer.from([0, 5, 22, 7]), Buffer.alloc(4092)]),
    'encrypted.zip': Buffer.concat([Buffer.from('HBEGIN:'), randomBytes(9000)]),
    'Thumbs.db': 'no database',
    'png.jpg': await content('a.png'),
    'upload.jpg.part': firstHalf(await content('a.jpg')),
    'split.7z.001': firstHalf(await content('a.7z')),
  });
  const found = await read();
  expect(found.examples).toEqual([]);
  expect(found.kinds).toMatchObject({ pictures: whole(11), databases: whole(1), 'other files': whole(8) });
});

test.for([
  ['other data', Buffer.from('appended by a camera. '.repeat(300))],
  ['padding', Buffer.alloc(8192)],
] as const)('takes no file for broken that %s follows', async ([, more], context) => {
  const { read, names, change } = await withSamples(context);
  for (const name of names) await change(name, (content) => Buffer.concat([content, more]));
  expect((await read()).examples).toEqual([]);
});

test('counts a truncated file of any format as a block if its path has its hash', async (context) => {
  const { read, write, content, names } = await withSamples(context);
  for (const [index, name] of names.entries()) {
    const block = firstHalf(await content(name));
    const hash = createHash(index % 2 === 0 ? 'sha1' : 'sha256')
      .update(block)
      .digest('hex');
    await write({ [`blocks/${hash.slice(0, 2)}/${hash.slice(2)}`]: block });
  }
  expect(await read()).toMatchObject({ blocks: names.length, examples: [] });
});

test('counts whole mebibytes as a block, unless an extension or a hash contradicts it', async (context) => {
  const { read, write } = await createFolder(context);
  const archive = gzipSync(randomBytes(2 ** 21));
  const block = archive.subarray(0, 2 ** 20);
  const hash = createHash('sha1').update(archive).digest('hex');
  const damaged = { [hash]: block, 'named.gz': block, upload: block.subarray(0, 2 ** 16) };
  await write({ ...damaged, 'chunks/7_0': block });
  const found = await read();
  expect(found.blocks).toBe(1);
  expect(brokenPaths(found)).toEqual(Object.keys(damaged).sort());
});

test('takes an encrypted zip for whole', async (context) => {
  const { read, change } = await withSamples(context);
  await change('a.zip', (content) => {
    content.writeUInt16LE(1, content.lastIndexOf('PK\x01\x02') + 8);
    return content.fill('secret', 100, 200);
  });
  expect((await read()).kinds.archives).toEqual(whole(7));
});

test('leaves a file unread whose tool fails', async (context) => {
  const { read, change, write, path } = await withSamples(context);
  for (const name of ['a.pdf', 'a.zst', 'a.jpg']) await change(name, firstHalf);
  await write({ 'tools/PIL.py': 'import os; os.abort()' });
  const { kinds, examples } = await read({ except: ['tools'] }, { PYTHONPATH: join(path, 'tools') });
  expect(examples.map((example) => example.path).sort()).toEqual(['a.pdf', 'a.zst']);
  expect(kinds.pictures).toMatchObject({ all: 10, read: 6, broken: 0 });
});

test('leaves out links, pipes, the given folders and what the application has written', async (context) => {
  const { read, write, path } = await createFolder(context);
  const zeros = Buffer.alloc(1000);
  await write({ 'a/cache/b.jpg': zeros, 'new.jpg': zeros, 'new.db': zeros, 'a/cached.jpg': zeros });
  for (const name of ['a/cache/b.jpg', 'a/cached.jpg']) await utimes(join(path, name), 1000, 1000);
  await symlink('a/cached.jpg', join(path, 'link.jpg'));
  await symlink('a', join(path, 'folder'));
  await execa('mkfifo', [join(path, 'pipe.jpg')]);
  const found = await read({ except: ['a/cache/'], writtenSince: 2_000_000 });
  expect(brokenPaths(found)).toEqual(['a/cached.jpg', 'new.db']);
  expect(total(found, 'all')).toBe(2);
});

test('gives 200 examples, of each kind that is broken, whatever the names', async (context) => {
  const { read, python } = await createFolder(context);
  const names = "[b'%d\\xff\\n.jpg' % n for n in range(300)] + ['a.zip']";
  await python('-c', `for name in ${names}: open(name, 'wb').write(bytes(100))`);
  const { examples, kinds } = await read();
  expect(kinds.pictures?.broken).toBe(300);
  expect(examples).toHaveLength(200);
  expect(examples).toContainEqual({ kind: 'archives', path: 'a.zip', reason: 'begins with zeros' });
});

test('reads an empty volume', async (context) => {
  const { read } = await createFolder(context);
  expect(await read({ turn: 7 })).toEqual({
    kinds: {},
    unrecognised: 0,
    blocks: 0,
    staleIndexes: 0,
    sample: { weight: 1, recognised: 0, random: 0, ids: [], named: {} },
    tracked: {},
    bytes: { all: 0, read: 0 },
    turn: 7,
    examples: [],
  });
});
