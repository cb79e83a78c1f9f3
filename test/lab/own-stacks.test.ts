// Stacks as people write them for their own machines: a drill deploys them unchanged, and says what is not as in production.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import type { BackupPlan } from '../../src/drill/stored-plan.ts';
import { imageReference } from '../../src/lab/image/images.ts';
import { declareBackupDrill } from '../../src/drill-kinds/backup-drill.ts';
import { servicesOf } from '../../src/pipeline/deploy/session.ts';
import { BackupDrill } from '../../src/project/drill-file/definition.ts';
import type { RestoredStacks } from '../../src/pipeline/verify/checks/restored.ts';
import { seconds } from '../../src/support/clock.ts';
import { Scope } from '../../src/support/scope.ts';
import { Site } from '../../src/lab/swarm/site.ts';
import { Swarm } from '../../src/lab/swarm/swarm.ts';

const FILES = resolve(import.meta.dirname, '../fixtures/own-backup');
const scope = new Scope();
let restored: RestoredStacks;

beforeAll(async () => {
  const directory = await mkdtemp(join(tmpdir(), 'own-stacks-'));
  scope.defer('remove the backup', () => rm(directory, { recursive: true }));
  for (const name of ['photos', 'films', 'cache']) {
    await mkdir(join(directory, name));
    await writeFile(join(directory, name, 'kept'), name);
  }
  const drill = await declareBackupDrill(
    join(directory, 'own.drill.yml'),
    BackupDrill.parse({
      stack: Object.fromEntries(['edge', 'shop', 'jobs'].map((name) => [name, join(FILES, `${name}.yml`)])),
      env: { TOOL: imageReference(inject('lab'), 'companion') },
      secrets: { token: { command: 'echo secret' } },
      configs: { settings: { command: 'echo setting' } },
      from: { directory },
      restore: {
        photos: { files: '/photos' },
        films: { files: '/films' },
        'cache:/data': { files: '/cache' },
      },
      expect: [
        { http: ':8080/', status: 200 },
        // From one node to another, through a network that is encrypted in production.
        { command: ['python3', '-c', 'from urllib.request import *; urlopen("http://proxy")'], in: 'web' },
      ],
      'leave-out': { backup: 'makes backups' },
      rto: '2m',
    }),
  );
  const plan = drill.plan as BackupPlan<unknown, RestoredStacks>;
  const site = await Site.open({ lab: inject('lab'), run: `own-stacks-${process.pid}`, drill: 'own', scope });
  const found = await plan.find({ at: undefined });
  const swarm = await Swarm.start(site, plan.topology);
  await plan.prepare({ swarm, found });
  restored = await plan.restore({ swarm, found, onArtifact() {} });
  await plan.answers({ restored });
});
afterAll(() => scope[Symbol.asyncDispose]());

test('every service has its tasks, or needs none', async () => {
  const { session } = restored;
  const names = servicesOf(session).map(({ fullName }) => fullName);
  expect(names).toHaveLength(6);
  await session.swarm.converged(seconds(60), names);
});

test('jobs run once their secrets are there: as often as they should, or on every node', async () => {
  const { engine } = await restored.session.swarm.manager();
  for (const service of ['jobs_once', 'jobs_everywhere']) {
    const states = async () =>
      (await engine.tasks.list({ service: [service] })).map((task) => task.Status.State);
    await expect.poll(states, { timeout: 60_000 }).toEqual(['complete', 'complete']);
  }
});

test('a service that is left out has no task', async () => {
  const { engine } = await restored.session.swarm.manager();
  expect(await engine.tasks.list({ service: ['jobs_backup'] })).toEqual([]);
});

test('services reach each other, and their ports answer', () => {
  expect(restored.answers.map(({ reply }) => reply)).toEqual([
    { holds: true, found: 'status 200' },
    { holds: true, found: 'it succeeded' },
  ]);
});

test('data is where the services look for it, also where no volume has a name', async () => {
  const { swarm } = restored.session;
  const read = (service: string, path: string) => swarm.execInTask(service, ['cat', path]);
  expect(await read('shop_web', '/srv/photos/kept')).toBe('photos');
  expect(await read('shop_web', '/srv/films/kept')).toBe('films');
  expect(await read('shop_cache', '/data/kept')).toBe('cache');
});

test('says what is not as in production', () => {
  const ofTheKernel = /this kernel|publish the same port/;
  expect(restored.data.differences.filter((one) => !ofTheKernel.test(one))).toEqual([
    'web: runs without the placement constraint node.hostname == prod-web-1, which refers to a production node',
    'web: reserves no CPUs and no memory',
    'web: logs locally instead of to gelf',
    'cache: more than 1 of its tasks may run on one node',
    'photos: a local volume instead of one of the driver rexray/ebs',
    'films: a local volume instead of a share (nfs)',
    'backup: not started, because the drill leaves it out',
  ]);
});
