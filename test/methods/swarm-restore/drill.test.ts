// A drill that restores production's swarm from a file, at another address: its secrets arrive in the tasks of every node, and its services,
// which start at once, leave nothing in the volumes that the drill fills.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { expect, inject, test } from 'vitest';
import { stringify } from 'yaml';
import { createRuntime } from '../../../src/runner/jobs/runtime.ts';
import { runDrill } from '../../../src/drill/run.ts';
import { writeDrillReport } from '../../../src/pipeline/report/write.ts';
import { loadDrillFile } from '../../../src/drill-kinds/backup-drill.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { containerOf, openStage } from '../../support/swarm-backup-stage.ts';

test('a drill restores the swarm, then the stack into it', async () => {
  await using stage = await openStage('state-drill');
  await using shop = await Shop.open();
  const { swarm } = stage;
  const node = swarm.node('manager-1');
  const image = swarm.imageOf('tools');
  const value = randomBytes(12).toString('hex');
  await node.exec(['docker', 'secret', 'create', 'crm_password', '-'], { input: value });
  await node.exec(['docker', 'node', 'update', '--label-add', 'place=here', 'manager-1']);
  await node.exec([
    ...['docker', 'service', 'create', '--detach', '--no-resolve-image', '--name', 'shop_web'],
    ...['--mount', 'source=shop_data,target=/data', image, 'sh', '-c', 'date >/data/early; sleep infinity'],
  ]);
  await containerOf(node, 'shop_web');
  expect(await stage.backup(node.volume, 'swarm.age')).toMatchObject({ exitCode: 0 });

  const idle = { image, command: ['sleep', 'infinity'], secrets: ['crm_password'] };
  const on = (...constraints: string[]) => ({ deploy: { placement: { constraints } } });
  await shop.write(
    'deploy/shop.yml',
    stringify({
      version: '3.8',
      services: {
        web: { ...idle, volumes: ['data:/data'], ...on('node.labels.place == here') },
        job: { ...idle, ...on('node.role == worker') },
      },
      volumes: { data: {} },
      secrets: { crm_password: { external: true } },
    }),
  );
  await shop.write('srv/data/photo.jpg', 'photo');
  const secretIn = (service: string) => ({
    command: 'cat /run/secrets/crm_password',
    in: service,
    contains: value,
  });
  const drill = await shop.writeDrill('state', {
    from: { directory: '../srv' },
    swarm: { from: { directory: stage.path('') }, state: '/swarm.age', identity: stage.path('identity') },
    restore: { data: { files: '/data' } },
    expect: [secretIn('web'), secretIn('job'), { files: 'data/*', equals: 1 }],
  });
  const dir = join(shop.path, 'report');
  const run = `c${randomBytes(4).toString('hex')}`;
  await runDrill(await loadDrillFile(drill), createRuntime({ lab: inject('lab'), run }), {
    dir,
    seed: 'seed',
    size: 'small',
    keep: false,
    objectives: {},
    signal: new AbortController().signal,
    rerunCommand: 'npm test',
  });
  const report = await writeDrillReport(dir);
  expect(report, `${report.reason}\n${JSON.stringify(report.checks, undefined, 1)}`).toMatchObject({
    verdict: 'recovered',
  });
  expect(report.checks).toContainEqual(
    expect.objectContaining({ name: 'the swarm state matches its backup', result: 'pass' }),
  );
});
