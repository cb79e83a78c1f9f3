// The search for plain text on the vault's disk, run on a folder of this machine.
import { execa } from 'execa';
import { mkdir, mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';

const SEARCH = join(import.meta.dirname, '../../../../../../src/pipeline/verify/baseline/vault/search.sh');

const search = async (folder: string): Promise<string> =>
  (await execa('bash', [SEARCH, folder], { input: 'canary-1\ncanary-2\n' })).stdout;

let folder: string;
beforeEach(async () => (folder = await mkdtemp(join(tmpdir(), 'swarm-drill-search-'))));
afterEach(() => rm(folder, { recursive: true }));

test('finds text as stored, and in what is compressed', async () => {
  await mkdir(join(folder, 'a'));
  await writeFile(join(folder, 'a/plain'), 'before canary-1 after');
  await writeFile(join(folder, 'a/b.gz'), gzipSync('before canary-2 after'));
  await writeFile(join(folder, 'sealed'), 'nothing');
  expect((await search(folder)).split('\0')).toEqual(['./a/plain', 'canary-1', './a/b.gz', 'canary-2', '']);
});

test('searches a large file of zeros, such as a WAL segment, in a moment', async () => {
  const file = await open(join(folder, 'segment'), 'w');
  await file.truncate(256 * 1024 * 1024);
  await file.close();
  expect(await search(folder)).toBe('');
});
