// The images of a user's stack: a node has them under the names of the compose file, and starts services of them without a registry.
import { createReadStream } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, test, vi } from 'vitest';
import { connect } from '../../src/lab/engine/connect.ts';
import { debianImage } from '../../src/lab/image/debian.ts';
import { postgresImage } from '../../src/lab/image/recipes.ts';
import type { Lab } from '../../src/lab/lab.ts';
import { requireImages } from '../../src/lab/named/missing.ts';
import { openLab } from '../../src/lab/open.ts';
import { seconds } from '../../src/support/clock.ts';
import { waitUntil } from '../../src/support/poll.ts';
import { Scope } from '../../src/support/scope.ts';
import { Site } from '../../src/lab/swarm/site.ts';
import { Swarm } from '../../src/lab/swarm/swarm.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { ImageRegistry } from '../support/image-registry.ts';
import { needs } from '../support/needs.ts';

const DB = 'registry.example:5000/shop/db:1.4';
const DIGEST = `sha256:${'0'.repeat(64)}`;
const scope = new Scope();
let lab: Lab;
let swarm: Swarm;
/** A registry that does not answer. */
let gone: string;

beforeAll(async () => {
  // Only the registry of this test is asked.
  vi.stubEnv('SWARM_DRILL_OFFLINE', '');
  const directory = await mkdtemp(join(tmpdir(), 'lab-images-'));
  scope.defer('remove the archive', () => rm(directory, { recursive: true }));
  const archive = join(directory, 'shop.tar');
  await writeImageArchive(
    [
      { names: [DB], base: postgresImage, volumes: ['/var/lib/postgresql/data'], exposedPorts: ['5432/tcp'] },
      { names: ['clock:latest'], base: postgresImage, entrypoint: ['sleep', 'infinity'], user: 'postgres' },
    ],
    archive,
  );
  // Always the same port: names are part of the key of the lab, which is kept.
  const registry = await ImageRegistry.start(undefined, 47_123);
  gone = registry.address;
  await registry[Symbol.asyncDispose]();
  const { kind, host } = inject('lab');
  lab = await openLab({
    engine: kind === 'engine' ? host : undefined,
    images: [
      { name: `${DB}@${DIGEST}`, archives: [archive] },
      { name: 'clock', archives: [archive] },
      { name: `${gone}/library/postgres:17-alpine` },
      { name: `${gone}/shop/web:1` },
    ],
  });
  scope.defer('close the lab', async () => lab[Symbol.asyncDispose]());
  const site = await Site.open({ lab, run: `images-test-${process.pid}`, drill: 'images', scope });
  swarm = await Swarm.start(site, { managers: 1, workers: 0 });
});
afterAll(() => scope[Symbol.asyncDispose]());

test('starts services by the names of the compose file', async () => {
  const node = swarm.node('manager-1');
  const stack = {
    version: '3.8',
    services: {
      db: { image: DB, environment: { POSTGRES_PASSWORD: 'test' } },
      clock: { image: 'clock' },
      'stand-in': {
        image: `${gone}/library/postgres:17-alpine`,
        environment: { POSTGRES_PASSWORD: 'test' },
      },
    },
  };
  const deploy = ['docker', 'stack', 'deploy', '--resolve-image', 'never', '--compose-file', '-', 'shop'];
  await node.exec(deploy, { input: JSON.stringify(stack) });
  await waitUntil(
    'the services',
    async () => {
      const list = await node.exec(['docker', 'service', 'ls', '--format', '{{.Name}} {{.Replicas}}']);
      const running = list.match(/ 1\/1$/gm) ?? [];
      return running.length === 3 ? { done: true } : { notYet: list };
    },
    { limit: seconds(60) },
  );
});

test('gives nodes the images with what these declare', async () => {
  const { engine } = swarm.node('manager-1');
  expect((await engine.images.inspect(DB)).Config).toMatchObject({
    Volumes: { '/var/lib/postgresql/data': {} },
    ExposedPorts: { '5432/tcp': {} },
    Entrypoint: ['docker-entrypoint.sh'],
    Cmd: ['postgres'],
  });
  expect((await engine.images.inspect('clock')).Config).toMatchObject({ User: 'postgres' });
});

test('says where each image is from, and which one is not the one of the user', () => {
  const sources = Object.fromEntries(lab.images.map(({ role, source }) => [role, source]));
  expect(sources[DB]).toMatch(/^archive .*shop\.tar, which keeps no digests: not compared with sha256:0+$/);
  expect(sources[`${gone}/library/postgres:17-alpine`]).toMatch(
    /^substitute image, because no registry answers: PostgreSQL 17 in place of the tag 17-alpine, Debian/,
  );
});

test('stops only the drill that names an image that could not be had', () => {
  const missing = `${gone}/shop/web:1`;
  expect(() => requireImages(lab, [{ name: 'clock' }, postgresImage])).not.toThrow();
  expect(() => requireImages(lab, [{ name: 'clock' }, { name: missing }])).toThrow(`no image "${missing}": `);
});

// The engine of an embedded lab plays the one that a user has.
test(
  'gives nodes what only the engine of the user has',
  needs({ 'the embedded lab': inject('lab').kind === 'embedded' }),
  async () => {
    const name = 'shop/built-here:1';
    const tar = createReadStream(await debianImage(postgresImage));
    await connect(lab.host).images.import(name, tar, ['USER postgres', 'CMD ["sleep", "infinity"]']);
    await using scopeOfUser = new Scope();
    await using labOfUser = await openLab({ engine: lab.host, images: [{ name }] });
    expect(labOfUser.missingImages).toEqual([]);
    const run = `images-of-engine-${process.pid}`;
    const site = await Site.open({ lab: labOfUser, run, drill: 'images', scope: scopeOfUser });
    const node = await site.startNode({ name: 'worker-1', role: 'worker' });
    expect((await node.engine.images.inspect(name)).Config).toMatchObject({
      User: 'postgres',
      Cmd: ['sleep', 'infinity'],
    });
  },
);
