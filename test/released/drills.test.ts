// Drills of their own backups that users wrote for a released version are accepted by today's, with the stores that they name.
import { rm, writeFile, readFile } from 'node:fs/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readPlan } from '../../src/records/evidence/format/plan.ts';
import { findCompose } from '../../src/lab/compose-program.ts';
import { projectsWithoutDrill } from '../support/accounting.ts';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import { BackupDrill } from '../../src/project/drill-file/definition.ts';
import { scopeOf } from '../../src/pipeline/plan/scope.ts';
import { openReleasedProject, type ReleasedProject } from '../support/released.ts';
import { needs } from '../support/needs.ts';

interface Validated {
  readonly name: string;
  readonly needs: readonly { readonly subject: string; readonly state: string }[];
}

describe('validate', needs('restic'), () => {
  let project: ReleasedProject;
  beforeEach(async () => {
    project = await openReleasedProject('31c85e4', { WIKI_PASSWORD: 'of the sample' });
  });
  afterEach(() => project[Symbol.asyncDispose]());

  test('has nothing to say against any released drill', async () => {
    const { exitCode, stdout, stderr } = await project.run('validate', '--json');
    expect({ exitCode, stderr }, stdout).toEqual({ exitCode: 0, stderr: '' });
    const drills = JSON.parse(stdout) as Validated[];
    expect(drills.map(({ name }) => name)).toEqual(['orders', 'shop', 'state', 'state-in-store', 'wiki']);
    expect(drills.flatMap(({ needs }) => needs).filter(({ state }) => state === 'missing')).toEqual([]);
    // Also the backups were looked at.
    expect(drills[1]?.needs.map(({ subject }) => subject)).toEqual(
      expect.arrayContaining(['restore.db', 'restore.uploads', 'restore.web']),
    );
  });

  test('has nothing to say against the drill of 3849aa63, whose backup has counts of production', async () => {
    await using shop = await openReleasedProject('3849aa63');
    const { exitCode, stdout, stderr } = await shop.run('validate', '--json');
    expect({ exitCode, stderr }, stdout).toEqual({ exitCode: 0, stderr: '' });
    const [{ needs } = { needs: [] }] = JSON.parse(stdout) as Validated[];
    expect(needs.map(({ subject }) => subject)).toContain('counts of db');
  });

  test('names a field that is unknown, and a backup that is gone', async () => {
    await rm(project.path('backup/archives/shop-2026-12-21.tar.gz'));
    const gone = await project.run('validate', 'orders');
    expect(gone.exitCode).toBe(1);
    expect(gone.stdout).toMatch(/missing +restore\.db: /);
    expect(gone.stdout).toMatch(/\n {2}result: the drill would fail\. .*$/);
    expect(gone.stdout.match(/what to do: .*`sessions: /g)).toHaveLength(1);
    await project.damage('drills/shop.drill.yml', 'leave-out:', 'leave-off:');
    expect(await project.run('validate', 'shop')).toMatchObject({
      exitCode: 64,
      stderr: expect.stringContaining('leave-off') as string,
    });
  });
});

test(
  'validate has nothing to say against a runbook, an encrypted dump and an old name of 3110a09c',
  needs('gpg'),
  async () => {
    await using shop = await openReleasedProject('3110a09c');
    const validate = () => shop.run('validate', 'shop', 'by-hand', 'crm', 'newsletter', '--json');
    const { exitCode, stdout, stderr } = await validate();
    expect({ exitCode, stderr }, stdout).toEqual({ exitCode: 0, stderr: '' });
    const drills = JSON.parse(stdout) as Validated[];
    expect(drills.map(({ name }) => name)).toEqual(['shop', 'by-hand', 'crm', 'newsletter']);
    expect(drills.flatMap(({ needs }) => needs).filter(({ state }) => state === 'missing')).toEqual([]);

    await writeFile(shop.path('ops/passphrase'), 'another');
    expect((await validate()).exitCode).toBe(1);
  },
);

test(
  'the project of 1b8b5ce4 is read, and its backup is found in parts',
  needs({ 'Docker Compose': (await findCompose().catch(() => undefined)) !== undefined }),
  async () => {
    await using photos = await openReleasedProject('1b8b5ce4');
    // Not with `validate`, which would ask a registry for its images.
    const { plan } = await loadDrillFile(photos.path('drills/photos.drill.yml'));
    const needs = (await plan.check?.()) ?? [];
    expect(needs.filter(({ state }) => state === 'missing')).toEqual([]);
    expect(Object.fromEntries(needs.map(({ subject, detail }) => [subject, detail]))).toMatchObject({
      'project photos': '3 services',
      'restore.library': expect.stringContaining('a drill restores') as string,
    });
    expect(plan.scope?.stores).toBe((await readPlan(photos.path('reports/latest')))?.drills[0]?.stores);
  },
);

test(
  'the drill of ad511642 finds its compose file and its data in the backup',
  needs({ 'Docker Compose': (await findCompose().catch(() => undefined)) !== undefined }),
  async () => {
    await using shop = await openReleasedProject('ad511642');
    const { plan } = await loadDrillFile(shop.path('drills/shop.drill.yml'));
    const needs = (await plan.check?.()) ?? [];
    expect(needs.filter(({ state }) => state === 'missing')).toEqual([]);
    expect(needs.map(({ subject }) => subject)).toEqual(
      expect.arrayContaining(['project shop', 'restore.db']),
    );
  },
);

test.for(['e35e4509', '5554c7c5', '1405a5f3'] as const)(
  'the drills of %s find their manifest, and the fixtures of their backup job',
  needs({ 'Docker Compose': (await findCompose().catch(() => undefined)) !== undefined }),
  async (commit) => {
    await using shop = await openReleasedProject(commit);
    const { exitCode, stdout } = await shop.run('validate', 'shop');
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toContain('manifest: /manifest.json.gz (new, ');

    const check = async () => (await loadDrillFile(shop.path('drills/example.drill.yml'))).plan.check?.();
    expect((await check())?.filter(({ state }) => state === 'missing')).toEqual([]);
    await rm(shop.path('example/fixtures/shop.sql'));
    await expect(check()).rejects.toThrow(/shop\.sql/);
  },
);

test('without-drill.yml of ad511642 still exempts its project', async () => {
  await using shop = await openReleasedProject('ad511642');
  const find = () => projectsWithoutDrill(shop.path('drills'));
  expect(await find()).toEqual([]);
  await shop.damage('drills/without-drill.yml', 'whoami', 'another');
  expect(await find()).toEqual(['/opt/stacks/whoami/compose.yaml']);
});

test('the store of a drill has the digest that 3110a09c gave it, so that an upgrade names no other one', async () => {
  await using shop = await openReleasedProject('3110a09c');
  const planned = (await readPlan(shop.path('reports/2026-12-23T09-47-43Z')))?.drills[0];
  const fields = BackupDrill.parse(parse(await readFile(shop.path('drills/shop.drill.yml'), 'utf8')));
  expect(scopeOf(fields).stores).toBe(planned?.stores ?? 'none');
});
