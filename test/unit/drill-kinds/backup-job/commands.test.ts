// The commands of a recovery, for the layouts that test/restore/more/plan.test.ts does not type on real machines.
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { readJobDrill } from '../../../../src/drill-kinds/backup-job/read-job.ts';
import { Commands } from '../../../../src/drill-kinds/backup-job/recovery/commands.ts';
import { startLine } from '../../../../src/drill-kinds/backup-job/recovery/start-lines.ts';
import type { StackFacts } from '../../../../src/project/compose/facts.ts';
import { PROJECT } from '../../../../src/support/project.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { home, write } = await createJobProject();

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
      commands.restoreOnly(['mail'], []),
    ];
    return steps.map(({ command }) => command?.line).join('\n');
  };
  expect(linesAfter('quorum-lost')).not.toMatch(/constraint-add|label-add|restore/);
  expect(linesAfter('data-node-lost')).toMatch(/constraint-add[^]*label-add mail=yes[^]*--only mail/);
});

test("the last step runs the drill's checks on every node but the one in use", () => {
  const commands = new Commands(read, 'manager-lost');
  commands.replacing(homeOf('shop_mail'));
  const { line, variables = {} } = commands.check().command ?? {};
  expect(line).toBe(
    'docker node ls\nnpx swarm-drill restore "$DRILL" --check-only --node "ssh://$MANAGER_1" --node "ssh://$MANAGER_2"',
  );
  expect(Object.keys(variables)).toEqual(['DRILL', 'MANAGER_1', 'MANAGER_2']);
});

test('only a restore on new machines says how to practise, and it names the shares that may have survived', () => {
  const commands = new Commands(read, 'volume-removed');
  expect(commands.restoreAll(false, ['shop_media']).command?.note).toMatch(
    /assumed that shop_media is lost.*`--trial` in place of `--replace-production`/,
  );
  expect(commands.restoreOnly(['mail'], []).command?.note).not.toContain('--trial');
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

/** Types the line with programs that only print their arguments. @param fails a pattern of the shell for the calls that fail */
async function type(line: string, fails = 'none'): Promise<string[]> {
  for (const program of ['docker', 'systemctl', 'timeout']) {
    const script = `#!/bin/sh\necho "${program} $*"\ncase "${program} $*" in ${fails}) exit 1;; esac\n`;
    await chmod(await write(`bin/${program}`, script), 0o755);
  }
  const env = { PATH: `${join(home, 'bin')}:${process.env['PATH']}`, ADDRESS: 'here', DRILL: '' };
  return (await execa('sh', ['-ec', line], { cwd: home, env, lines: true })).stdout;
}

test('after a lost quorum, Docker is restarted only if it does not lead, or refuses an overlay network', async () => {
  const { line = '' } = new Commands(read, 'quorum-lost').forceCluster().command ?? {};
  const changes = async (fails?: string): Promise<string[]> =>
    (await type(line, fails)).flatMap((call) => /swarm init|restart|network rm/.exec(call)?.[0] ?? []);
  expect(await changes()).toEqual(['swarm init', 'network rm']);
  expect(await changes('timeout*')).toEqual(['swarm init', 'restart', 'swarm init', 'network rm']);
  expect(await changes('*network?create*')).toEqual(['swarm init', 'restart']);
});

test('secrets whose names differ only in punctuation are created from different files', () => {
  const missing = ['db-password', 'db_password', 'db_password_2'].map((name) => ({
    kind: 'secret' as const,
    name,
  }));
  const { line = '', variables = {} } = new Commands(read, 'stack-removed').deploy([], missing).command ?? {};
  const used = [...line.matchAll(/secret create \S+ "\$(\w+)"/g)].map(([, name = '']) => variables[name]);
  expect(used).toEqual(missing.map(({ name }) => `file with the value of the secret ${name}`));
});

test('a stack is deployed from a directory whose name starts with a dash', async () => {
  await write('-deploy/stack.yml', '');
  const stack = { ...(read.stacks[0] as StackFacts), files: [join(PROJECT, '-deploy/stack.yml')] };
  expect(await type(startLine(stack))).toEqual([
    'docker stack deploy --compose-file stack.yml --with-registry-auth shop',
  ]);
});

test('data is moved off a share only if Docker knows the volume, and after its users are held', async () => {
  const { line = '' } =
    new Commands(read, 'volume-removed').vacate(['shop_files'], ['shop_web']).command ?? {};
  expect((await type(`ASIDE=/aside\n${line}`)).join('\n')).toMatch(
    /--constraint-add .* shop_web\ndocker stop .*\ndocker run .*shop_files:\/share --volume \/aside:\/aside/,
  );
  expect((await type(`ASIDE=/aside\n${line}\ntrue`, '*inspect*')).join('\n')).not.toContain('docker run');
});
