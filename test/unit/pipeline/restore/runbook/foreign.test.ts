// What a runbook names, and a new swarm may not have.
import { expect, test } from 'vitest';
import type { StackFacts } from '../../../../../src/project/compose/facts.ts';
import { checkRunbook, findForeign } from '../../../../../src/pipeline/restore/runbook/foreign.ts';
import type { PlannedRunbook } from '../../../../../src/pipeline/restore/runbook/plan.ts';

const secret = { fullName: 'db_password', isExternal: true, position: { file: '/opt/shop.yml', line: 9 } };
const stacks = [{ secrets: [secret] }] as unknown as StackFacts[];

function list(script: string, place = {}): string[] {
  const runbook = { lines: script.split('\n'), script } as unknown as PlannedRunbook;
  const fields = { run: '', place, pulls: [], answers: [], 'may-fail': [] };
  const drill = { restore: { '/srv/backup': { files: '/' } }, runbook: fields, secrets: {} };
  return findForeign(runbook, drill, stacks).map(({ line, what }) => `${line}: ${what}`);
}

test.for([
  ['psql -h 10.0.0.5', '1: 10.0.0.5, an address'],
  ['docker node update --label-add db=yes r7x2m0qk3v9ab1c5d8e6f4ghj', '1: r7x2…, the id'],
  ['scp root@backup1:/dumps/x.sql .', '1: backup1, another host'],
  ['ssh -i /root/.ssh/id shop1 true', '1: shop1, another host'],
  ['rsync -a backup1:/dumps/ /srv/backup', '1: backup1, another host'],
  ['docker node update --label-add db=yes shop1', '1: shop1, a node of the old swarm'],
  ['docker service create --secret crm_key web', '1: secret crm_key, which the runbook does not create'],
  ['curl https://s3.example.com/x', '1: s3.example.com, another host'],
  ['. /root/restic.env', '1: /root/restic.env, which the drill does not copy to the manager node'],
  ['true', '0: secret db_password (shop.yml, line 9), which the runbook does not create'],
] as const)('lists it with the line: %s', ([script, what]) => {
  expect(list(script).join('\n')).toContain(what);
});

test('lists nothing that is placed, restored, made before, or on each host', () => {
  const script = [
    'docker secret create db_password /root/shop/db_password # not 10.0.0.5',
    'docker node update --label-add db=yes "$(hostname)"',
    'docker node inspect self',
    'psql </srv/backup/shop.sql',
    'restic restore latest --target /srv/new',
    'cat /srv/new/shop.sql',
    'cat /etc/hostname',
    'curl http://127.0.0.1:8080/',
    'docker run --rm registry.example/shop/app:1.4.2 true',
  ].join('\n');
  expect(list(script, { '/root/shop': '../ops' })).toEqual([]);
});

test('a run says it before it starts', async () => {
  const fields = { run: 'restore.sh', place: {}, pulls: [], answers: [], 'may-fail': [] };
  const lines = ['true', 'ssh shop1 true'];
  const runbook = {
    name: 'restore.sh',
    lines,
    script: lines.join('\n'),
    fields,
  } as unknown as PlannedRunbook;
  const needs = await checkRunbook(runbook, { restore: {}, runbook: fields }, { base: '/', stacks: [] });
  expect(needs).toMatchObject([
    { subject: 'restore.sh, line 2', detail: 'depends on shop1, another host', isNotice: true },
  ]);
});
