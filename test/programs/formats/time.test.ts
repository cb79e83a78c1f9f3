// How the reader of formats spends its time.
import { chmod, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { brokenPaths, createFolder, firstHalf, total } from './folder.ts';

test('reads a small volume whole, although its time is over at once', async (context) => {
  const { read, write } = await createFolder(context);
  await write(Object.fromEntries(Array.from({ length: 200 }, (_, n) => [`${n}.gz`, gzipSync(`${n}`)])));
  expect((await read({ seconds: 0 })).kinds.archives).toMatchObject({ all: 200, read: 200 });
});

test('gives a file up that unpacks to 100 GB, and reads the others', async (context) => {
  const { read, write } = await createFolder(context);
  const member = gzipSync(Buffer.alloc(10_000_000));
  await write({ 'cut.gz': firstHalf(member) });
  await write({ 'huge.gz': Buffer.concat(Array.from({ length: 10_000 }, () => member)) });
  const found = await read({ seconds: 1 });
  expect(found.kinds.archives).toMatchObject({ all: 2, read: 1 });
  expect(brokenPaths(found)).toEqual(['cut.gz']);
  expect(found.bytes.read).toBe(firstHalf(member).length);
});

test('reads the newest files on each night, and all others over the nights', async (context) => {
  const { read, write, path } = await createFolder(context);
  // Each file takes 0.08 s of processor time, on any machine.
  const slow = 'import time\nwhile time.process_time() < 0.08: pass\nexit("premature end")';
  await write({ 'tools/zstd': `#!/usr/bin/env python3\n${slow}\n` });
  await chmod(join(path, 'tools/zstd'), 0o755);
  const names = Array.from({ length: 24 }, (_, n) => `${n}.zst`);
  for (const [age, name] of names.entries()) {
    await write({ [name]: Buffer.from('28b52ffd00', 'hex') });
    await utimes(join(path, name), 1000 - age, 1000 - age);
  }
  const seen = new Set<string>();
  for (let [night, turn] = [0, 0]; night < 12 && seen.size < names.length; night++) {
    const found = await read({ seconds: 0, turn }, { PATH: `${path}/tools:${process.env['PATH']}` });
    expect(total(found, 'broken')).toBeLessThan(names.length);
    expect(brokenPaths(found)).toEqual(expect.arrayContaining(names.slice(0, 2)));
    for (const name of brokenPaths(found)) seen.add(name);
    turn = found.turn;
  }
  expect(seen).toEqual(new Set(names));
});
