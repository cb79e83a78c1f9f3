// What runs leave in a user's engine from night to night: images that they pulled, and the templates made of them.
import { afterEach, expect, test, vi } from 'vitest';
import { nodeRecipe } from '../../../src/lab/image/engine-versions.ts';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import { findImages } from '../../../src/lab/named/find.ts';
import { engineSource } from '../../../src/lab/named/sources.ts';
import { prepare } from '../../../src/lab/prepare.ts';
import { sweep } from '../../../src/lab/sweep.ts';
import { InMemoryCluster, InMemoryEngine } from '../../support/in-memory-engine.ts';
import { missingImageNotices } from '../../../src/lab/named/missing.ts';

afterEach(() => void vi.useRealTimers());

const APPLICATION = 'registry.example/shop/web';
/** Of the user. */
const OWN = ['postgres:12', `${APPLICATION}:1.0`];

function startEngine(): InMemoryEngine {
  const engine = new InMemoryEngine(new InMemoryCluster(), { docker: () => ({}) }, [
    ...OWN,
    nodeRecipe.registry,
    toolsRecipe.role,
  ]);
  engine.images.inspectInRegistry = async () => ({});
  engine.images.build = async (name) => void engine.imageNames.add(name);
  engine.fill('shop_uploads', { 'photo.jpg': 'a photo' });
  return engine;
}

/** What a run does before its drills start. @param day of the run, counted from the first */
async function prepareRun(engine: InMemoryEngine, day: number, release: string): Promise<void> {
  vi.useFakeTimers({ now: Date.UTC(2026, 0, 1 + day, 2), toFake: ['Date'] });
  await sweep(engine, { all: false });
  const info = await engine.info();
  const named = await findImages([{ name: `${APPLICATION}:${release}` }], engineSource(engine, info));
  expect(named.missing).toEqual([]);
  await prepare(engine, { workloads: [], engineVersions: [], named: named.loads });
}

async function contentsOf(engine: InMemoryEngine) {
  const volumes = (await engine.volumes.list()).map(({ Name }) => Name);
  return {
    templates: volumes.filter((name) => /^swarm-drill-template-\w+$/.test(name)).length,
    releases: [...engine.imageNames].filter((name) => name.startsWith(`${APPLICATION}:`)).length,
    volumes: volumes.length,
  };
}

test('keeps at most three sets of images more than on the first of a hundred nights with a new release each', async () => {
  const engine = startEngine();
  await prepareRun(engine, 0, '1.1');
  const first = await contentsOf(engine);
  const most = { templates: 0, releases: 0, volumes: 0 };
  for (let night = 1; night < 100; night++) {
    await prepareRun(engine, night, `1.${night + 1}`);
    const now = await contentsOf(engine);
    for (const kind of ['templates', 'releases', 'volumes'] as const)
      most[kind] = Math.max(most[kind], now[kind]);
  }
  expect(most).toEqual({
    templates: first.templates + 3,
    releases: first.releases + 3,
    // Each set has the day of its image and of its template, the template and its marker.
    volumes: first.volumes + 3 * 4,
  });
  expect([...engine.imageNames]).toEqual(expect.arrayContaining(OWN));
  expect([...(engine.files.get('shop_uploads')?.keys() ?? [])]).toEqual(['photo.jpg']);
});

test('pulls nothing again for weekly runs of the same release, and forgets it a month after the last', async () => {
  const engine = startEngine();
  const pull = vi.spyOn(engine.images, 'pull');
  for (const week of [0, 1, 2, 3]) await prepareRun(engine, 7 * week, '1.1');
  expect(pull.mock.calls.filter(([name]) => name.startsWith(APPLICATION))).toHaveLength(1);
  vi.setSystemTime(Date.UTC(2026, 0, 1 + 21 + 32));
  await sweep(engine, { all: false });
  expect(await contentsOf(engine)).toEqual({ templates: 0, releases: 1, volumes: 1 });
});

test('an image whose pull failed belongs to whoever loads it later', async () => {
  const engine = startEngine();
  vi.spyOn(engine.images, 'pull').mockRejectedValue(new Error('toomanyrequests'));
  const source = engineSource(engine, await engine.info());
  const { missing } = await findImages([{ name: 'web:1' }], source);
  expect(missing).toHaveLength(1);
  engine.imageNames.add('web:1');
  await sweep(engine, { all: true });
  expect([...engine.imageNames]).toContain('web:1');
});

test('names an image that the engine has and its registry no longer does', async () => {
  const engine = startEngine();
  const notices = async () => {
    const { loads } = await findImages(
      [{ name: `${APPLICATION}:1.0` }],
      engineSource(engine, await engine.info()),
    );
    return missingImageNotices({ images: loads.flatMap(({ images }) => images) });
  };
  expect(await notices()).toEqual([]);
  engine.images.inspectInRegistry = () => Promise.reject(new Error('manifest unknown'));
  expect(await notices()).toEqual([
    expect.stringMatching(/only this engine has the image .*web:1\.0.*manifest unknown/),
  ]);
  engine.images.inspectInRegistry = () => Promise.reject(new Error('dial tcp: i/o timeout'));
  expect(await notices()).toEqual([]);
});
