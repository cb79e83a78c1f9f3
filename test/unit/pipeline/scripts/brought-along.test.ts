// What a drill puts on the manager before somebody follows the runbook there.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { readBroughtAlong, storesOf } from '../../../../src/pipeline/scripts/brought-along.ts';
import { readBroughtStacks } from '../../../../src/pipeline/restore/runbook/brought-stacks.ts';
import { planRunbook, type RunbookFields } from '../../../../src/pipeline/restore/runbook/plan.ts';
import { findRunbookTargets, intoFolder } from '../../../../src/pipeline/restore/runbook/runbook-targets.ts';
import type { StoredTarget } from '../../../../src/pipeline/locate/find-stored.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-place-'));
  const services = { web: { image: 'web:1', volumes: ['./data:/data', './conf:/etc/web:ro'] } };
  const files = {
    'deploy/shop.yml': stringify({ services }),
    'deploy/data/live': 'live',
    'deploy/conf/web.conf': 'port = 80',
    'deploy/restore.sh': 'true\r\n',
    'ops/key': 'tulip\n',
  };
  for (const [name, text] of Object.entries(files)) {
    await mkdir(join(home, name, '..'), { recursive: true });
    await writeFile(join(home, name), text);
  }
});
afterEach(() => rm(home, { recursive: true }));

const fieldsOf = (changes: Partial<RunbookFields>): RunbookFields => ({
  run: 'deploy/restore.sh',
  place: {},
  pulls: [],
  answers: [],
  'may-fail': [],
  ...changes,
});

test('a folder comes without what services write to, and values as they are', async () => {
  const place = { '/root/key': { file: 'ops/key' }, '/opt/shop': 'deploy' };
  const stacks = [await readStack('shop', [join(home, 'deploy/shop.yml')], {})];
  const { files, values } = await readBroughtAlong(fieldsOf({ place }), { base: home, stacks });
  expect(files.map(({ path }) => path).sort()).toEqual([
    '/opt/shop/conf/web.conf',
    '/opt/shop/restore.sh',
    '/opt/shop/shop.yml',
  ]);
  expect(String(values['/root/key'])).toBe('tulip\n');
  const missing = readBroughtAlong(fieldsOf({ place: { '/opt/shop': 'nowhere' } }), { base: home, stacks });
  await expect(missing).rejects.toThrow('runbook.place["/opt/shop"]: nowhere: no such file or directory');
});

test('a script runs where its folder is placed, with the line ends that it has', async () => {
  const placed = await planRunbook(fieldsOf({ place: { '/opt/shop': 'deploy' } }), home);
  expect(placed).toMatchObject({ path: '/opt/shop/restore.sh', script: 'true\r\n' });
  expect(await planRunbook(fieldsOf({}), home)).toMatchObject({ path: '/root/restore.sh' });
  await expect(planRunbook(fieldsOf({ run: 'none.sh' }), home)).rejects.toThrow('runbook.run: none.sh');
});

test('below `restore` are paths of the manager, and nothing that the runbook does itself', () => {
  const from = { directory: '/backup' };
  const restore = { '/srv/backup/': { files: '/shop-*.dump' }, cache: { empty: 'rebuilt' } };
  const [target, ...others] = findRunbookTargets({ restore, from }, []);
  expect(others).toEqual([]);
  const one = { target, item: { kind: 'file', path: '/shop-1.dump' } } as unknown as StoredTarget;
  expect(intoFolder(one).target).toMatchObject({ source: '/srv/backup/shop-1.dump', services: [] });
  expect(() => findRunbookTargets({ restore: { db: { postgres: '/shop.dump' } }, from }, [])).toThrow(
    'restore.db: this drill has a `runbook`, so only the runbook may restore databases and volumes',
  );
});

test('a whole project comes without its store, its reports and its node_modules', async () => {
  for (const name of ['drills/a', 'reports/a', 'node_modules/a', 'dumps/old.sql']) {
    await mkdir(join(home, 'deploy', name, '..'));
    await writeFile(join(home, 'deploy', name), '');
  }
  const stores = storesOf({ from: { directory: '../dumps' }, restore: {} });
  const options = { base: join(home, 'deploy/drills'), stacks: [], stores };
  const { files } = await readBroughtAlong(fieldsOf({ place: { '/opt': '..' } }), options);
  expect(files.map(({ path }) => path).filter((path) => /reports|node_modules|dumps/.test(path))).toEqual([]);
  expect(files.map(({ path }) => path)).toContain('/opt/shop.yml');
});

test.for([
  ['deploy/tools/a.sh', 'source tools/lib.sh', '/opt/shop'],
  ['deploy/tools/a.sh', 'docker stack deploy -c shop.yml shop', '/opt/shop'],
  ['deploy/tools/a.sh', 'source ./lib.sh # shop.yml', '/opt/shop/tools'],
  ['deploy/tools/a.sh', 'cd ..\ncat shop.yml', '/opt/shop/tools'],
  ['deploy/tools/a.sh', 'true', '/opt/shop/tools'],
  ['deploy/tools/a.md', '```sh\ndocker compose up\n```', '/opt/shop'],
  ['ops/a.md', '```sh\ndocker compose up\n```', '/opt/shop'],
  ['ops/a.md', '```sh\ncd /opt/shop\n```', undefined],
  ['ops/a.sh', 'docker compose up', undefined],
] as const)('%s with %j runs where its relative paths begin', async ([run, text, folder]) => {
  await mkdir(join(home, 'deploy/tools'));
  for (const name of ['deploy/compose.yml', 'deploy/tools/lib.sh', run])
    await writeFile(join(home, name), text);
  const planned = await planRunbook(fieldsOf({ run, place: { '/opt/shop': 'deploy' } }), home);
  expect(planned.folder).toBe(folder);
});

test('the images of a compose file are known if only a script that the runbook calls starts it', async () => {
  await writeFile(join(home, 'deploy/restore.sh'), './start.sh\n');
  await writeFile(join(home, 'deploy/start.sh'), 'docker stack deploy -c shop.yml shop\n');
  const runbook = await planRunbook(fieldsOf({ place: { '/opt/shop': 'deploy' } }), home);
  const stacks = await readBroughtStacks(runbook, home, {});
  expect(stacks.flatMap(({ services }) => services.map(({ image }) => image))).toEqual(['web:1']);
});

test('a called script that is not valid UTF-8 does not stop the drill: the shell can run it', async () => {
  await writeFile(join(home, 'deploy/restore.sh'), './greet.sh\ndocker stack deploy -c shop.yml shop\n');
  await writeFile(join(home, 'deploy/greet.sh'), Buffer.from('echo caf\xe9\n', 'latin1'));
  const runbook = await planRunbook(fieldsOf({ place: { '/opt/shop': 'deploy' } }), home);
  expect(await readBroughtStacks(runbook, home, {})).toHaveLength(1);
});
