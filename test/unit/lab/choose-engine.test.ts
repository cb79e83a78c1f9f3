// Which engine a run takes, and whose consent it needs. test/docker/engine-in-use.test.ts tries it with real engines.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { release, tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { chooseEngine } from '../../../src/lab/choose-engine.ts';
import { runDoctor } from '../../../src/lab/doctor/doctor.ts';
import { findEmbeddedObstacle } from '../../../src/lab/embedded.ts';
import { CACHE_LABEL, RUN_LABEL, TOOL_LABEL } from '../../../src/lab/labels.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { changes, startMockEngine } from '../../support/mock-engine.ts';
import { needs } from '../../support/needs.ts';

const ID = '7c1f0a52-0000-4000-8000-5d2e9b7a41c3';
const RUNNING = { Id: 'a', Names: ['/immich_server'], State: 'running', Labels: {}, Mounts: [] };
const STOPPED = { ...RUNNING, State: 'exited' };
const IN_SWARM = { Swarm: { LocalNodeState: 'active' } };
const HOME = { kind: 'engine', address: 'home' };
const AS_ROOT = needs({ 'the embedded lab': (await findEmbeddedObstacle()) === undefined });

/** Makes an engine the current context of a user without root, who has not answered yet. */
async function machineWith(
  containers: object[],
  info: object = {},
  { isRoot = false, isSocket = false } = {},
) {
  const config = await mkdtemp(join(tmpdir(), 'swarm-drill-contexts-'));
  const settings = { containers, info: { ID, KernelVersion: release(), ...info } };
  const engine = await startMockEngine(settings, isSocket ? join(config, 'docker.sock') : undefined);
  onTestFinished(() => rm(config, { recursive: true }));
  onTestFinished(() => engine[Symbol.asyncDispose]());
  const host = isSocket ? `unix://${join(config, 'docker.sock')}` : engine.url.replace('http:', 'tcp:');
  const meta = join(config, 'contexts/meta', sha256('home'));
  await mkdir(meta, { recursive: true });
  await writeFile(
    join(meta, 'meta.json'),
    JSON.stringify({ Name: 'home', Endpoints: { docker: { Host: host } } }),
  );
  await writeFile(join(config, 'config.json'), '{ "currentContext": "home" }');
  for (const name of ['DOCKER_HOST', 'DOCKER_CONTEXT', 'GITHUB_ACTIONS', 'SWARM_DRILL_ALLOW_ENGINE'])
    vi.stubEnv(name, '');
  for (const name of ['DOCKER_CONFIG', 'XDG_CONFIG_HOME']) vi.stubEnv(name, config);
  if (!isRoot) vi.spyOn(process, 'getuid').mockReturnValue(1000);
  return { engine, host, config, settings };
}

const ownerWhoSays = (answer: boolean) => ({
  confirm: vi.fn(async () => answer),
  tell: vi.fn<(text: string) => void>(),
});
const REFUSED = { code: 'engine-in-use' };

describe.for([
  ['a running container', [RUNNING], {}],
  ['a stopped project', [{ ...STOPPED, Labels: { 'com.docker.compose.project': 'immich' } }], {}],
  ['a stopped container with a volume', [{ ...STOPPED, Mounts: [{ Name: 'photos' }] }], {}],
  ['a swarm', [], IN_SWARM],
  ['a locked swarm', [], { Swarm: { LocalNodeState: 'locked' } }],
] as const)('an engine with %s', ([, containers, info]) => {
  test('is replaced by the embedded lab if it was detected', AS_ROOT, async () => {
    await machineWith([...containers], info, { isRoot: true });
    expect(await chooseEngine()).toMatchObject({ kind: 'embedded', insteadOf: { address: 'home' } });
  });

  test.for(['DOCKER_HOST', 'DOCKER_CONTEXT'])('stops even root if %s names it', async (variable) => {
    const { host } = await machineWith([...containers], info, { isRoot: true });
    vi.stubEnv(variable, variable === 'DOCKER_HOST' ? host : 'home');
    await expect(chooseEngine()).rejects.toThrow(`from ${variable}, is in use`);
  });

  test('stops a user, who may consent with --engine or with its id', async () => {
    const { engine } = await machineWith([...containers], info);
    await expect(chooseEngine()).rejects.toMatchObject({
      ...REFUSED,
      hint: expect.stringContaining(`--engine home, or set SWARM_DRILL_ALLOW_ENGINE=${ID}`) as string,
    });
    expect(await chooseEngine('home')).toEqual(HOME);
    for (const other of ['1', 'true', '*', ID.slice(0, 8)]) {
      vi.stubEnv('SWARM_DRILL_ALLOW_ENGINE', other);
      await expect(chooseEngine()).rejects.toMatchObject(REFUSED);
    }
    vi.stubEnv('SWARM_DRILL_ALLOW_ENGINE', `another, ${ID}`);
    expect(await chooseEngine()).toEqual(HOME);
    expect(changes(engine)).toEqual([]);
  });
});

test('containers of swarm-drill, and one that has ended without data, leave an engine free', async () => {
  const ours = [RUN_LABEL, TOOL_LABEL, CACHE_LABEL].map((label) => ({ ...RUNNING, Labels: { [label]: '' } }));
  const { host } = await machineWith([...ours, STOPPED]);
  expect(await chooseEngine()).toEqual(HOME);
  vi.stubEnv('DOCKER_HOST', host);
  expect(await chooseEngine()).toEqual({ kind: 'engine', address: host });
});

describe('at a terminal', () => {
  test('yes counts for later runs, until the engine is another one or joins a swarm', async () => {
    const { settings } = await machineWith([RUNNING, RUNNING]);
    const owner = ownerWhoSays(true);
    expect(await chooseEngine(undefined, owner)).toEqual(HOME);
    expect(owner.tell).toHaveBeenCalledWith(expect.stringContaining('"immich_server" and 1 more'));
    expect(await chooseEngine(undefined, owner)).toEqual(HOME);
    expect(await chooseEngine()).toEqual(HOME);
    Object.assign(settings.info, { ID: 'reinstalled' });
    await expect(chooseEngine()).rejects.toMatchObject(REFUSED);
    Object.assign(settings.info, { ID }, IN_SWARM);
    await expect(chooseEngine(undefined, owner)).rejects.toThrow('it is part of a swarm');
    expect(owner.confirm).toHaveBeenCalledOnce();
  });

  test('no is remembered, in a file that the refusal names', async () => {
    const { config } = await machineWith([RUNNING]);
    const file = join(config, 'swarm-drill/engines', `${ID}.txt`);
    const refusal = { ...REFUSED, hint: expect.stringContaining(`delete ${file}`) as string };
    await expect(chooseEngine(undefined, ownerWhoSays(false))).rejects.toMatchObject(refusal);
    await expect(chooseEngine(undefined, ownerWhoSays(true))).rejects.toMatchObject(refusal);
    await rm(file);
    expect(await chooseEngine(undefined, ownerWhoSays(true))).toEqual(HOME);
  });

  test('an answer that cannot be saved counts once', async () => {
    const { config } = await machineWith([RUNNING]);
    vi.stubEnv('XDG_CONFIG_HOME', join(config, 'config.json'));
    const owner = ownerWhoSays(true);
    expect(await chooseEngine(undefined, owner)).toEqual(HOME);
    expect(owner.tell).toHaveBeenLastCalledWith(expect.stringContaining('only for this run'));
    await expect(chooseEngine()).rejects.toMatchObject(REFUSED);
  });
});

test.for([
  ['its own engine', 'github-hosted', true, {}, true],
  ['an engine on the network', 'github-hosted', false, {}, false],
  ['a tunnel to another machine', 'github-hosted', true, { KernelVersion: 'another' }, false],
  ['the engine of a self-hosted runner', 'self-hosted', true, {}, false],
] as const)('GitHub Actions and %s', async ([, runner, isSocket, info, isAllowed]) => {
  await machineWith([RUNNING], info, { isSocket });
  vi.stubEnv('CI', 'true');
  await expect(chooseEngine()).rejects.toMatchObject(REFUSED);
  vi.stubEnv('GITHUB_ACTIONS', 'true');
  vi.stubEnv('RUNNER_ENVIRONMENT', runner);
  expect(await chooseEngine().catch((error: unknown) => error)).toMatchObject(isAllowed ? HOME : REFUSED);
});

describe('doctor', () => {
  const engineRow = async (option?: string) => {
    const { observed, lab } = await runDoctor(option);
    return { lab, ...observed.find(({ subject }) => subject === 'Docker engine') };
  };

  test('says that a run would ask or stop, and starts nothing there', async () => {
    const { engine, host, settings } = await machineWith([RUNNING]);
    expect(await engineRow()).toMatchObject({
      lab: false,
      detail: expect.stringContaining('asks once') as string,
    });
    Object.assign(settings.info, IN_SWARM);
    vi.stubEnv('DOCKER_HOST', host);
    expect(await engineRow()).toMatchObject({
      lab: false,
      detail: expect.stringMatching(/swarm.*`run` stops$/) as string,
    });
    expect(changes(engine)).toEqual([]);
    expect(await engineRow('home')).toMatchObject({ lab: true, state: 'ok' });
  });

  test('marks a missing engine as failed only if no drill can run', AS_ROOT, async () => {
    const { config } = await machineWith([], {}, { isRoot: true });
    await rm(join(config, 'config.json'));
    const { lab, state } = await engineRow();
    expect(state).toBe(lab ? 'ok' : "can't");
  });

  test('says that root gets the embedded lab', AS_ROOT, async () => {
    await machineWith([RUNNING], {}, { isRoot: true });
    expect((await engineRow()).detail).toContain('uses the embedded lab');
  });
});
