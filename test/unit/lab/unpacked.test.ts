// The images that the embedded lab keeps: which of them go when the cache is full or they are old.
import { mkdir, mkdtemp, readdir, rm, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { makeRoom, readLimit } from '../../../src/lab/unpacked/limit.ts';
import {
  createDirectories,
  layersDirectory,
  readRecords,
  recordFile,
  writeRecord,
} from '../../../src/lab/unpacked/records.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-unpacked-'));
  vi.stubEnv('SWARM_DRILL_CACHE', home);
  await createDirectories();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(home, { recursive: true });
});

/** Each layer has 100 bytes. */
async function add(key: string, chains: readonly string[], daysAgo: number): Promise<void> {
  for (const chain of chains) await mkdir(join(layersDirectory(), chain), { recursive: true });
  const layers = chains.map((chain) => ({ chain, name: chain, bytes: 100 }));
  await writeRecord({ key, reference: key, id: key, config: '', driver: 'overlay2', layers });
  const used = new Date(Date.now() - daysAgo * 86_400_000);
  await utimes(recordFile(key), used, used);
}

const left = async () => ({
  images: (await readRecords()).map(({ key }) => key).sort(),
  layers: (await readdir(layersDirectory())).sort(),
});

test('counts a shared layer once, and removes the image that was not used for the longest time', async () => {
  await add('wiki@1', ['base', 'wiki'], 2);
  await add('shop@1', ['base', 'shop'], 1);
  await makeRoom(300, new Set());
  expect((await left()).images).toEqual(['shop@1', 'wiki@1']);
  await makeRoom(299, new Set());
  expect(await left()).toEqual({ images: ['shop@1'], layers: ['base', 'shop'] });
});

test('keeps an image that a lab uses, whatever the limit and its age are', async () => {
  await add('wiki@1', ['base', 'wiki'], 40);
  await add('shop@1', ['base', 'shop'], 0);
  await makeRoom(1, new Set(['wiki@1']));
  expect(await left()).toEqual({ images: ['wiki@1'], layers: ['base', 'wiki'] });
});

test('removes a replaced version after three days, and any other image after a month', async () => {
  await Promise.all([add('shop@1', ['a'], 4), add('shop@2', ['b'], 2), add('shop@3', ['c'], 0)]);
  await Promise.all([add('wiki@1', ['d'], 29), add('blog@1', ['e'], 31)]);
  await makeRoom(Infinity, new Set());
  expect((await left()).images).toEqual(['shop@2', 'shop@3', 'wiki@1']);
});

test('removes the layer that a killed run has left, and an image whose layer is gone', async () => {
  await add('shop@1', ['base', 'shop'], 0);
  await mkdir(join(layersDirectory(), 'half'));
  await rm(join(layersDirectory(), 'base'), { recursive: true });
  await makeRoom(Infinity, new Set());
  expect(await left()).toEqual({ images: [], layers: [] });
});

test('reads the limit as people write it, and refuses what is no size', () => {
  vi.stubEnv('SWARM_DRILL_CACHE_LIMIT', '1.5 GB');
  expect(readLimit()).toBe(1.5e9);
  vi.stubEnv('SWARM_DRILL_CACHE_LIMIT', '5');
  expect(readLimit).toThrow('SWARM_DRILL_CACHE_LIMIT: expected a size like 20GB, got "5"');
});
