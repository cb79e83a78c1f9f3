// Images for the embedded lab: skopeo pulls them from a registry, and they stay in the cache.
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { listArchive } from '../../src/lab/named/archive.ts';
import { checkImage } from '../../src/lab/named/check.ts';
import { findImages } from '../../src/lab/named/find.ts';
import { parseImageName } from '../../src/lab/named/name.ts';
import { pullImage, tarOf } from '../../src/lab/named/skopeo.ts';
import { hostSource } from '../../src/lab/named/sources.ts';
import { seconds } from '../../src/support/clock.ts';
import { ImageRegistry } from '../support/image-registry.ts';
import { ownerOf } from '../../src/support/owner.ts';
import { ownerIn, placeInMemory } from '../../src/support/private-places.ts';
import { needs } from '../support/needs.ts';

const PASSWORD = 'correct horse';
let home: string;
let open: ImageRegistry;
let locked: ImageRegistry;
let wrong: ImageRegistry;
beforeAll(async () => {
  // Only the registry of this test is asked.
  vi.stubEnv('SWARM_DRILL_OFFLINE', '');
  home = await mkdtemp(join(tmpdir(), 'pull-images-'));
  [open, locked, wrong] = await Promise.all([
    ImageRegistry.start(),
    ImageRegistry.start(`me:${PASSWORD}`),
    ImageRegistry.start('me:another'),
  ]);
  const auth = Buffer.from(`me:${PASSWORD}`).toString('base64');
  const auths = { [locked.address]: { auth }, [wrong.address]: { auth } };
  await writeFile(join(home, 'config.json'), JSON.stringify({ auths }));
  vi.stubEnv('DOCKER_CONFIG', home);
  vi.stubEnv('SWARM_DRILL_CACHE', join(home, 'cache'));
});
afterAll(async () => {
  for (const registry of [open, locked, wrong]) await registry[Symbol.asyncDispose]();
  await rm(home, { recursive: true });
});

const pull = (name: string) => pullImage(parseImageName(name));
const find = (...names: string[]) => {
  return findImages(
    names.map((name) => ({ name })),
    hostSource,
  );
};
const layers = ({ served }: ImageRegistry): number =>
  served.filter((path) => path.includes('/blobs/')).length;

test('pulls an image once, and again when its tag has moved', async () => {
  const name = `${open.address}/shop/web:1.4`;
  const first = await open.push('shop/web', '1.4', 'first');
  const pulled = await pull(name);
  expect(pulled.digest).toBe(first);
  expect(await listArchive(await tarOf(parseImageName(name), first))).toMatchObject([{ names: [name] }]);
  const before = layers(open);
  expect(await pull(name)).toEqual(pulled);
  expect(layers(open) - before).toBeLessThanOrEqual(1); // its configuration
  const second = await open.push('shop/web', '1.4', 'second');
  expect((await pull(name)).digest).toBe(second);
});

test('gives a pull up when nothing arrives any more, and leaves nothing of it', async () => {
  await open.push('shop/slow', '1', 'slow');
  open.stalls = true;
  const name = parseImageName(`${open.address}/shop/slow:1`);
  await expect(pullImage(name, { quiet: seconds(2) })).rejects.toMatchObject({
    code: 'stalled',
    blame: 'lab',
  });
  open.stalls = false;
  expect((await readdir(join(home, 'cache/pulled'))).filter((one) => one.startsWith('arriving-'))).toEqual(
    [],
  );
  expect(await pullImage(name)).toMatchObject({ unasked: undefined });
});

const emulators = await readdir('/proc/sys/fs/binfmt_misc').catch(() => []);
test(
  'refuses an image for a processor that this machine neither has nor emulates',
  needs({ 'a kernel without emulators': !emulators.some((name) => name.includes('qemu')) }),
  async () => {
    await open.push('shop/foreign', '1', 'foreign', 's390x');
    const { missing } = await find(`${open.address}/shop/foreign:1`);
    expect(missing).toMatchObject([
      {
        blame: 'lab',
        reason: "the image is for linux/s390x, and this machine can't run images for that architecture",
      },
    ]);
  },
);

test('takes an image with a digest in its name from the cache while its registry has it', async () => {
  const digest = await open.push('shop/pinned', '1', 'pinned');
  const name = `${open.address}/shop/pinned:1@${digest}`;
  const pulled = await pull(name);
  const before = layers(open);
  expect(await pull(name)).toEqual(pulled);
  expect(layers(open) - before).toBeLessThanOrEqual(1); // its configuration
  open.remove('shop/pinned', digest);
  expect((await find(name)).missing).toMatchObject([
    { name, reason: expect.stringContaining('manifest unknown') as string },
  ]);
});

test('reports a tag that has moved where the digest of the name is gone, also if the cache has it', async () => {
  const gone = await open.push('shop/moved', '1', 'old');
  const now = await open.push('shop/moved', '1', 'new');
  expect((await pull(`${open.address}/shop/moved:1@${gone}`)).digest).toBe(gone);
  open.remove('shop/moved', gone);
  const { missing } = await find(`${open.address}/shop/moved:1@${gone}`);
  expect(missing).toMatchObject([
    { blame: 'finding', reason: expect.stringContaining(`the tag 1 has moved to ${now}`) as string },
  ]);
});

test('is checked without a lab as a run looks for it', async () => {
  const gone = await open.push('shop/checked', '1', 'old');
  const now = await open.push('shop/checked', '1', 'new');
  const name = `${open.address}/shop/checked:1`;
  const path = await tarOf(parseImageName(`${name}@${now}`), now);
  expect(await checkImage({ name: `${name}@${now}` })).toMatchObject({ isThere: true });
  expect(await checkImage({ name, archives: [path] })).toEqual({
    isThere: true,
    detail: `will be loaded from the archive ${path}`,
  });
  open.remove('shop/checked', gone);
  expect(await checkImage({ name: `${name}@${gone}`, archives: [join(home, 'none.tar')] })).toMatchObject({
    isThere: false,
    detail: expect.stringMatching(
      /none\.tar: there is no such file; the tag 1 has moved to sha256:/,
    ) as string,
    fix: expect.stringContaining('`images` in the drill file') as string,
  });
});

test('logs in as the Docker CLI does, and leaves no login behind', async () => {
  await locked.push('shop/secret', '1', 'secret');
  const { loads, missing } = await find(`${locked.address}/shop/secret:1`);
  expect(missing).toEqual([]);
  expect(loads).toMatchObject([{ images: [{ source: 'registry', origin: 'registry' }] }]);
  const folders = await readdir(await placeInMemory());
  expect(folders.filter((name) => ownerIn(name) === ownerOf(process.pid))).toEqual([]);
});

test('lists everything that is missing at once, each in the words of its registry', async () => {
  await open.push('shop/web', '2', 'there');
  const refused = `${wrong.address}/shop/web:1`;
  const unknown = `${open.address}/shop/none:1`;
  const { loads, missing } = await find(refused, unknown, 'web:', `${open.address}/shop/web:2`);
  expect(loads).toHaveLength(1);
  expect(Object.fromEntries(missing.map(({ name, blame }) => [name, blame]))).toEqual({
    [refused]: 'finding',
    [unknown]: 'finding',
    'web:': 'usage',
  });
  const reasons = Object.fromEntries(missing.map(({ name, reason }) => [name, reason]));
  expect(reasons[refused]).toContain('unauthorized');
  expect(reasons[unknown]).toContain('manifest unknown');
  expect(JSON.stringify(missing)).not.toContain(PASSWORD);
});

test('takes the image that was pulled last while its registry does not answer, and says so', async () => {
  const closed = await ImageRegistry.start();
  const { address } = closed;
  const name = `${address}/shop/web:1`;
  const digest = await closed.push('shop/web', '1', 'last');
  await pull(name);
  await closed[Symbol.asyncDispose]();
  for (const one of [name, `${name}@${digest}`]) {
    const { loads } = await find(one);
    expect(loads[0]?.images).toMatchObject([
      { digest, source: 'registry, as it was pulled last: its registry does not answer' },
    ]);
  }
  const other = await find(`${address}/shop/other:1`);
  expect(other.missing).toMatchObject([
    { blame: 'lab', reason: expect.stringContaining('connection refused') as string },
  ]);
});
