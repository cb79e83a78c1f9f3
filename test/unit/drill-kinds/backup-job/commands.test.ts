// The commands of a recovery, for the layouts that test/restore/more/plan.test.ts does not type on real machines.
import { expect, test } from 'vitest';
import { readJobDrill } from '../../../../src/drill-kinds/backup-job/read-job.ts';
import { Commands } from '../../../../src/drill-kinds/backup-job/recovery/commands.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { write } = await createJobProject();

const on = (constraint: string, volume: string) => ({
  image: 'python:3.13-slim',
  volumes: [`${volume}:/data`],
  deploy: { placement: { constraints: [constraint] } },
});

await write('shop.yml', {
  services: { web: on('node.hostname == files1', 'files'), mail: on('node.labels.mail == yes', 'mail') },
  volumes: { files: {}, mail: {} },
});
const { read } = await readJobDrill(await write('drills/job.drill.yml', ''), {
  stack: { shop: '../shop.yml' },
  nodes: { managers: 3, workers: 0 },
  backup: { in: 'web', command: 'true' },
  from: { directory: '/mnt/backups' },
  restore: { files: { files: '/files.tar' }, mail: { files: '/mail.tar' } },
  expect: [],
  'leave-out': {},
});

const homeOf = (service: string) =>
  read.nodes.nodes.filter(({ name }) => name === read.nodes.homes.get(service));

test('a lost quorum holds, labels and restores nothing, since production may have lost other managers', () => {
  const linesAfter = (failure: string): string => {
    const commands = new Commands(read, failure);
    commands.replacing(homeOf('shop_mail'));
    const steps = [
      commands.removeLost(['shop_mail'], false),
      commands.join(),
      commands.restoreOnly(['mail']),
    ];
    return steps.map(({ command }) => command?.line).join('\n');
  };
  expect(linesAfter('quorum-lost')).not.toMatch(/constraint-add|label-add|restore/);
  expect(linesAfter('data-node-lost')).toMatch(/constraint-add[^]*label-add mail=yes[^]*--only mail/);
});

test('a replacement has to have the host name of a constraint', () => {
  const commands = new Commands(read, 'data-node-lost');
  commands.replacing(homeOf('shop_web'));
  expect(commands.join().command?.note).toContain('`node.hostname == files1`');
});

test('a stack that is deployed before a restore holds back the services without data', () => {
  const { line = '' } = new Commands(read, 'stack-removed').deploy(['shop_mail']).command ?? {};
  expect(JSON.parse(/echo '(.*)' \| docker stack deploy .* --compose-file - /.exec(line)?.[1] ?? '')).toEqual(
    {
      version: read.stacks[0]?.version,
      services: {
        mail: { deploy: { placement: { constraints: ['node.labels.drill.start.shop_mail == yes'] } } },
      },
    },
  );
});
