// What restic and borg keep of a repository never outlives the run that read it.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { endStoreCache, storeCache, sweepStoreCaches } from '../../../src/sources/cache.ts';
import { WITH_SOURCES } from '../../support/program.ts';

let cache = '';
beforeEach(async () => {
  cache = await mkdtemp(join(tmpdir(), 'swarm-drill-cache-'));
  vi.stubEnv('SWARM_DRILL_CACHE', cache);
  vi.stubEnv('SWARM_DRILL_STORE_CACHE', undefined);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(cache, { recursive: true });
});

const create = async (path: string): Promise<string> => {
  const directory = join(cache, path);
  await mkdir(directory, { recursive: true });
  await writeFile(join(directory, 'index'), 'of last night');
  return directory;
};

test('a run has one for all its stores, and the next run another one', async () => {
  const [first, same] = await Promise.all([storeCache(), storeCache()]);
  expect(same).toBe(first);
  expect(existsSync(first)).toBe(true);
  endStoreCache();
  expect(existsSync(first)).toBe(false);
  expect(await storeCache()).not.toBe(first);
  endStoreCache();
});

test('the processes of drills share that of their run, and it ends with the run', () => {
  const module = JSON.stringify(new URL('../../../src/sources/cache.ts', import.meta.url).href);
  const drill = `const { storeCache } = await import(${module}); console.log(await storeCache());`;
  const run = `${drill}
    const { spawnSync } = await import('node:child_process');
    const { existsSync } = await import('node:fs');
    spawnSync(process.execPath, [...${JSON.stringify(WITH_SOURCES)}, '--input-type=module', '-e', ${JSON.stringify(drill)}], { stdio: 'inherit' });
    console.log(existsSync(await storeCache()));
    process.exit();`;
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [...WITH_SOURCES, '--input-type=module', '-e', run],
    {
      encoding: 'utf8',
    },
  );
  const [own = '', ofDrill, isThere] = stdout.split('\n');
  expect({ ofDrill, isThere, stderr }).toEqual({ ofDrill: own, isThere: 'true', stderr: '' });
  expect(own.startsWith(cache)).toBe(true);
  expect(existsSync(own)).toBe(false);
});

test('removes what killed runs left, and leaves what a run still uses', async () => {
  const dead = await create(`stores/${hostname()}:999999999:1:abc`);
  const elsewhere = await create('stores/other:1:1:abc');
  const old = await create('stores/other:2:1:abc');
  const before = new Date(Date.now() - 25 * 3_600_000);
  await utimes(old, before, before);
  const images = await create('images');
  const own = await storeCache();
  expect([dead, old].filter((path) => existsSync(path))).toEqual([]);
  expect([own, elsewhere, images].every((path) => existsSync(path))).toBe(true);
  expect(await sweepStoreCaches()).toBe(0);
  endStoreCache();
  expect(await readdir(join(cache, 'stores'))).toEqual(['other:1:1:abc']);
});
