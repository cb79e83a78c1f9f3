// What an ordinary user reads when an engine can't run drills: from `doctor`, and from a run before it pulls or builds anything.
import { beforeEach, expect, test, vi } from 'vitest';
import { runDoctor } from '../../../src/lab/doctor/doctor.ts';
import { postgresImage } from '../../../src/lab/image/recipes.ts';
import { openLab } from '../../../src/lab/open.ts';
import { hintOf, reasonOf } from '../../../src/support/errors.ts';
import type { HttpServer } from '../../support/http-server.ts';
import { changes, startMockEngine } from '../../support/mock-engine.ts';

const UNREACHABLE =
  'Get "https://registry-1.docker.io/v2/": dial tcp: lookup registry-1.docker.io: no such host';
const LIMITED = 'toomanyrequests: You have reached your unauthenticated pull rate limit.';
const NODE = 'docker:28.5.2-dind';

beforeEach(() => void vi.spyOn(process, 'getuid').mockReturnValue(1000));

const refusalOf = ({ url }: HttpServer, ...names: string[]) =>
  openLab({ engine: url, images: [postgresImage, ...names.map((name) => ({ name }))] }).then(
    () => expect.fail('a lab opened'),
    (error: unknown) => ({ reason: reasonOf(error), hint: hintOf(error) }),
  );

test.for([
  ['userns-remap', { SecurityOptions: ['name=seccomp,profile=builtin', 'name=userns'] }, /userns-remap/],
  ['rootless without cgroups', { SecurityOptions: ['name=rootless'], CgroupDriver: 'none' }, /delegate/],
  ['Windows containers', { OSType: 'windows' }, /Switch Docker Desktop to Linux/],
] as const)('refuses an engine with %s, and says what to change', async ([, info, hint]) => {
  await using engine = await startMockEngine({ info });
  expect(await refusalOf(engine)).toMatchObject({ hint: expect.stringMatching(hint) as string });
  const { lab, observed } = await runDoctor(engine.url);
  expect(lab).toBe(false);
  expect(observed).toContainEqual(
    expect.objectContaining({ subject: 'Docker engine', fix: expect.stringMatching(hint) as string }),
  );
  expect(changes(engine)).toEqual([]);
});

test('names all images at once that neither the engine nor its registry has', async () => {
  await using engine = await startMockEngine({ refusal: UNREACHABLE });
  const { reason, hint } = await refusalOf(engine, 'registry.example/shop/web:1');
  for (const name of [NODE, 'debian:trixie-slim', 'postgres:17.6-trixie', 'registry.example/shop/web:1'])
    expect(reason).toContain(name);
  expect(hint).toMatch(/docker save .* swarm-drill\/tools-on-debian-trixie-slim:\w+ postgres:17\.6-trixie`/);
  expect(changes(engine)).toEqual([]);
  const { lab, observed } = await runDoctor(engine.url);
  expect(lab).toBe(false);
  expect(observed.find(({ subject }) => subject === 'images')).toMatchObject({
    state: "can't",
    detail: expect.stringContaining(`${NODE}, debian:trixie-slim (Get`) as string,
  });
});

test('leads to docker login where a registry lets nobody pull more', async () => {
  await using engine = await startMockEngine({ has: { [NODE]: 'amd64' }, refusal: LIMITED });
  expect(await refusalOf(engine)).toMatchObject({
    hint: expect.stringMatching(/^Log in with `docker login`/) as string,
  });
  const { observed } = await runDoctor(engine.url);
  expect(observed.find(({ subject }) => subject === 'images')).toMatchObject({
    fix: expect.stringMatching(/^Log in with `docker login`/) as string,
  });
});

test('refuses an image that the engine has for another processor', async () => {
  await using engine = await startMockEngine({ has: { [NODE]: 'arm64' } });
  expect(await refusalOf(engine)).toMatchObject({
    reason: expect.stringContaining(
      `${NODE} (the local image is for linux/arm64, but the engine runs on linux/amd64)`,
    ) as string,
    hint: expect.stringContaining('docker pull --platform') as string,
  });
});

test('doctor finds nothing wrong with an engine that has or can pull the images', async () => {
  await using engine = await startMockEngine({ has: { [NODE]: 'amd64' } });
  expect(await runDoctor(engine.url)).toMatchObject({ lab: true });
  expect(changes(engine)).toEqual([]);
});

test('lets a pull decide where an engine can not ask its registry', async () => {
  await using engine = await startMockEngine({ refusal: 'Path /distribution is not supported' });
  const { lab, observed } = await runDoctor(engine.url);
  expect(lab).toBe(true);
  expect(observed.find(({ subject }) => subject === 'images')).toMatchObject({ state: 'unproven' });
});

test('doctor warns that a rootless engine has no IPVS, whatever the kernel has', async () => {
  await using engine = await startMockEngine({
    info: { SecurityOptions: ['name=rootless'], CgroupDriver: 'systemd' },
  });
  const { lab, observed } = await runDoctor(engine.url);
  expect(lab).toBe(true);
  expect(observed.filter(({ subject }) => subject === 'kernel: ip_vs')).toMatchObject([
    { state: 'unproven', detail: expect.stringContaining('rootless') as string },
  ]);
});
