// Mistakes in names that a drill finds before anything starts.
import { mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { BackupDrill, type BackupDrillInput } from '../../../../src/project/drill-file/definition.ts';
import { checkNeeds } from '../../../../src/drill-kinds/stored-backup/needs.ts';
import { findTargets } from '../../../../src/project/drill-file/targets.ts';
import { storesOf } from '../../../../src/pipeline/locate/find-stored.ts';
import { describeTarget } from '../../../../src/pipeline/locate/origins/wording.ts';
import { withFiles } from '../../project/compose/files.ts';
import { needs } from '../../../support/needs.ts';

const home = await mkdtemp(join(tmpdir(), 'swarm-drill-needs-'));
afterAll(() => rm(home, { recursive: true }));
const readShop = async (name: string, text: string) => {
  await writeFile(join(home, name), text);
  return readStack('shop', [join(home, name)], {});
};
const shop = await readShop(
  'shop.yml',
  `
services: { db: { image: "postgres:17", secrets: [crm_pw] }, crm: { image: "mariadb:11" } }
secrets: { crm_pw: { external: true, name: crm_pw_v2 } }`,
);
const check = (fields: Partial<BackupDrillInput>, base = '/', stack = shop) => {
  const drill = BackupDrill.parse({ stack: { shop: 'shop.yml' }, ...fields });
  return checkNeeds({
    drill,
    images: [],
    stacks: [stack],
    targets: findTargets(drill, [stack]),
    env: {},
    leftOut: new Set(Object.keys(drill['leave-out'] ?? {}).map((name) => `shop_${name}`)),
    options: { base, rpo: drill.rpo, open: storesOf(base) },
    readExternals: async () => [],
    room: { free: 1e12, isStaged: false },
  });
};

test.for<[Partial<BackupDrillInput>, string]>([
  [{ expect: [{ sql: 'select 1', in: 'bd' }] }, 'expectation "select 1": no stack has a service named "bd"'],
  [{ secrets: { crm_pw: { env: 'X' } } }, 'secrets.crm_pw: no stack has an external secret named "crm_pw"'],
  [{ configs: { site: { file: 'x' } } }, 'configs.site: no stack has an external config named "site"'],
])('%o', async ([fields, reason]) => {
  await expect(check(fields)).rejects.toMatchObject({
    blame: 'usage',
    message: expect.stringContaining(reason) as string,
  });
});

test('right names are no mistake, also where only one of two databases runs', async () => {
  const fields = { secrets: { crm_pw_v2: { env: 'X' } }, 'leave-out': { crm: 'not needed' } };
  expect(await check({ ...fields, expect: [{ sql: 'select 1' }] })).toContainEqual(
    expect.objectContaining({ subject: 'stack shop', state: 'ok' }),
  );
});

test('says nothing of external values where there are none', async () => {
  const subjects = (await check({ expect: [{ tcp: 'db:5432' }] })).map(({ subject }) => subject);
  expect(subjects).toEqual(['stack shop', 'restore', 'disk', 'time']);
});

test('what leaves a drill inconclusive is said before it runs', async () => {
  const stack = await readShop(
    'data.yml',
    'services: { web: { image: web, volumes: ["uploads:/srv"] } }\nvolumes: { uploads: {} }',
  );
  const open = async (fields: Partial<BackupDrillInput>) =>
    (await check(fields, '/', stack)).flatMap(({ subject, state, detail }) =>
      state === 'ok' ? [] : `${subject}: ${detail}`,
    );
  const uploads = describeTarget({ name: 'uploads', services: ['web'] });
  expect(await open({})).toEqual([
    `restore: there is no restore target for ${uploads}, so the drill would be inconclusive`,
    'expect: no expectations and no usable manifest, so the drill would be inconclusive',
  ]);
  expect(await open({ restore: { uploads: { empty: 'a cache' } }, expect: [{ tcp: 'web:80' }] })).toEqual([
    'restore: no restore target reads from a backup',
  ]);
});

const hasDocker = await execa('docker', ['stack', 'config', '--help']).then(
  () => true,
  () => false,
);
test(
  'Docker itself says what its schema refuses',
  needs({ '`docker stack config`': hasDocker }),
  async () => {
    const stack = await readShop('wrong.yml', 'services: { web: { image: web, deploy: { replica: 2 } } }');
    expect((await check({}, '/', stack))[0]).toMatchObject({
      subject: 'stack shop',
      state: 'missing',
      detail: expect.stringContaining('replica') as string,
    });
  },
);

test('a backup that is older than the RPO is found before a drill fails because of it', async () => {
  const fields = {
    from: { directory: '.' },
    restore: { db: { postgres: '/shop.dump' } },
    secrets: { crm_pw_v2: { env: 'X' } },
    rpo: '26h',
  };
  await withFiles({ 'shop.dump': 'SELECT 1;' }, async (directory) => {
    const ofDump = expect.objectContaining({ subject: 'restore.db', state: 'ok' }) as object;
    expect(await check(fields, directory)).toContainEqual(ofDump);
    const old = Date.now() / 1000 - 31 * 86_400;
    await utimes(join(directory, 'shop.dump'), old, old);
    expect(await check(fields, directory)).toContainEqual({
      subject: 'restore.db',
      state: 'missing',
      detail:
        'there is no backup from the last 26 h (the RPO). The newest one is too old: /shop.dump (1 kB) is 31 d old, judging by its modification time',
      fix: 'Check that the backup job still runs, and look for errors in its log.',
    });
  });
});

test.for([
  ['12 orders\n', 'ok', '/shop.dump.counts: 1 table and 0 folders will be compared'],
  ['', 'missing', '/shop.dump.counts is empty: the backup job failed to write the row counts to it'],
  [
    'orders: 12',
    'missing',
    '/shop.dump.counts, line 1: expected a number of rows or files, followed by the name of a table or directory',
  ],
] as const)('looks at the counts beside a dump: %j', async ([counts, state, detail]) => {
  const fields = {
    from: { directory: '.' },
    restore: { db: { postgres: '/shop.dump' } },
    secrets: { crm_pw_v2: { env: 'X' } },
  };
  await withFiles({ 'shop.dump': 'SELECT 1;', 'shop.dump.counts': counts }, async (directory) => {
    const needs = await check(fields, directory);
    expect(needs.find(({ subject }) => subject === 'counts of db')).toMatchObject({ state, detail });
  });
});
