// Which engine a drill of a project takes on a machine that has one.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { chooseEngine } from '../../../src/lab/choose-engine.ts';
import { checkProjects } from '../../../src/lab/doctor/project-rows.ts';
import { RUN_LABEL } from '../../../src/lab/labels.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { HttpServer } from '../../support/http-server.ts';

const OF_PROJECT = { images: [{ name: 'postgres:17', isOfProject: true }] };
const RUNNING = { Names: ['/immich_server'], State: 'running', Labels: {} };

/** Makes an engine with these containers the current context, for this user. */
async function machineWith(uid: number, ...containers: object[]): Promise<void> {
  const engine = await HttpServer.start(({ path }) => ({
    status: 200,
    body: path.includes('/containers') ? containers : {},
  }));
  const config = await mkdtemp(join(tmpdir(), 'swarm-drill-contexts-'));
  onTestFinished(() => engine[Symbol.asyncDispose]());
  onTestFinished(() => rm(config, { recursive: true }));
  const meta = join(config, 'contexts/meta', sha256('home'));
  await mkdir(meta, { recursive: true });
  await writeFile(
    join(meta, 'meta.json'),
    JSON.stringify({ Name: 'home', Endpoints: { docker: { Host: engine.url.replace('http:', 'tcp:') } } }),
  );
  await writeFile(join(config, 'config.json'), '{ "currentContext": "home" }');
  for (const [name, value] of Object.entries({ DOCKER_CONFIG: config, DOCKER_HOST: '', DOCKER_CONTEXT: '' }))
    vi.stubEnv(name, value);
  vi.spyOn(process, 'getuid').mockReturnValue(uid);
}

test.each([
  ['a running container', RUNNING],
  [
    'a project that a backup job has stopped',
    { ...RUNNING, State: 'exited', Labels: { 'com.docker.compose.project': 'immich' } },
  ],
])('root gets the embedded lab beside %s', async (_, container) => {
  await machineWith(0, container);
  expect(await chooseEngine(OF_PROJECT)).toEqual({ kind: 'embedded' });
});

test('another user is told what to do, and may name the engine', async () => {
  await machineWith(1000, RUNNING, RUNNING);
  await expect(chooseEngine(OF_PROJECT)).rejects.toMatchObject({
    message: expect.stringContaining(
      'may be a production engine: it has the container "immich_server" and 1 more',
    ) as string,
    hint: expect.stringContaining('--engine home') as string,
  });
  expect(await chooseEngine({ ...OF_PROJECT, engine: 'home' })).toEqual({ kind: 'named', address: 'home' });
  await expect(chooseEngine({ ...OF_PROJECT, engine: 'embedded' })).rejects.toThrow('it needs root');
});

test('doctor reports that refusal with the same remedy, and only if a run would refuse', async () => {
  await machineWith(1000, RUNNING);
  expect(await checkProjects(undefined)).toContainEqual({
    subject: 'Compose projects',
    state: 'unproven',
    detail: expect.stringContaining('it has the container "immich_server"') as string,
    fix: expect.stringContaining('--engine home') as string,
  });
  expect((await checkProjects('home')).map(({ subject }) => subject)).not.toContain('Compose projects');
});

test('containers of other drills, and ones that have ended, are no production', async () => {
  await machineWith(1000, { ...RUNNING, Labels: { [RUN_LABEL]: 'a' } }, { ...RUNNING, State: 'exited' });
  expect(await chooseEngine(OF_PROJECT)).toEqual({ kind: 'found', address: 'home' });
});

test('a drill of a stack takes the engine as before, unless the embedded lab is named', async () => {
  await machineWith(0, RUNNING);
  expect(await chooseEngine({ images: [{ name: 'postgres:17' }] })).toEqual({
    kind: 'found',
    address: 'home',
  });
  expect(await chooseEngine({ images: [], engine: 'embedded' })).toEqual({ kind: 'embedded' });
});
