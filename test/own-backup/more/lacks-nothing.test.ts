// Backups in which each part loads without an error, and something is missing all the same, or can't be used.
import { chown, mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { runDrills } from '../support/drills.ts';
import { dumpOfShop } from '../support/dump.ts';
import { COMPOSE, daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { type ExpectedFinding, expectVerdict } from '../../support/expected-finding.ts';
import { REPLIES } from '../../../src/pipeline/verify/expect/wording/replies.ts';
import { wholeOf } from '../../../src/model/finding.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const idle = { image: IMAGE, command: ['sleep', 'infinity'] };

let shop: Shop;
beforeAll(async () => {
  shop = await Shop.open();
  await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
});
afterAll(() => shop[Symbol.asyncDispose]());

async function drillOf(name: string, services: object, fields: Partial<BackupDrillInput>): Promise<string> {
  await shop.write(`deploy/${name}.yml`, stringify({ ...COMPOSE, services }));
  return shop.writeDrill(name, {
    stack: { shop: `../deploy/${name}.yml` },
    from: { directory: `../srv/${name}` },
    ...fields,
  });
}

const outcome = ({ verdict, reason }: Report): string => `${verdict}: ${reason}`;

describe('a database', () => {
  const db = { ...COMPOSE.services.db, volumes: ['db:/var/lib/postgresql/data'] };
  const web = { ...idle, environment: { DATABASE_URL: 'postgres://web:x@db/wiki' } };
  const roles = (password: string): string =>
    ['web', 'tenant']
      .map((name) => `CREATE ROLE ${name};\nALTER ROLE ${name} WITH LOGIN${password};\n`)
      .join('');
  const both = { postgres: { shop: '/shop.sql', wiki: '/wiki.sql' }, roles: '/roles.sql' };
  let reports: Readonly<Record<string, Report>>;

  beforeAll(async () => {
    const drill = async (
      name: string,
      files: Record<string, string>,
      entry: object = both,
      more: object[] = [],
    ) => {
      const all = {
        'shop.sql': dumpOfShop(),
        'wiki.sql': dumpOfShop(),
        'roles.sql': roles(" PASSWORD 'x'"),
        ...files,
      };
      for (const [file, text] of Object.entries(all)) await shop.write(`srv/${name}/${file}`, text);
      const expected = [{ sql: 'select count(*) from orders', 'at-least': 500 }, ...more];
      return drillOf(name, { db, web }, { restore: { db: entry }, expect: expected } as BackupDrillInput);
    };
    const age = { sql: 'select max(at) from orders', database: 'wiki', 'not-older-than': '4d' };
    reports = await runDrills({
      whole: await drill('whole', {}, both, [age]),
      one: await drill('one', {}, { ...both, postgres: '/shop.sql' }),
      stale: await drill('stale', { 'wiki.sql': dumpOfShop({ until: daysAgo(21) }) }, both, [age]),
      passwords: await drill('passwords', { 'roles.sql': roles('') }),
      account: await drill('account', {}, { postgres: both.postgres }),
      rows: await drill('rows', { 'shop.sql': dumpOfShop().replaceAll(/^(?:CREATE|ALTER) .*/gm, '') }),
    });
  });

  test.for<[string, string, RegExp]>([
    ['comes back beside another one of its server', 'whole', /^recovered/],
    ['whose dump has only rows says so', 'rows', /^not-recovered: the dump has only rows/],
  ])('%s', ([, name, expected]) => {
    expect(outcome(reports[name] as Report)).toMatch(expected);
  });

  test('that no restore target covers is named', () => {
    const { params } = expectVerdict(reports['one'] as Report, 'inconclusive', {
      code: 'backup-data-unused',
    });
    expect(params['unused']).toContainEqual(expect.objectContaining({ isDump: true, database: 'wiki' }));
  });

  test('of a replica that has stopped is too old', () => {
    expectVerdict(reports['stale'] as Report, 'not-recovered', {
      code: 'expectation-not-met',
      params: { result: expect.stringContaining(REPLIES.time(21 * 24 * 3600)) },
    });
  });

  const lockedOut = (why: string): ExpectedFinding => ({
    code: 'database-has-flaw',
    params: {
      flaw: expect.stringMatching(`^the service web cannot sign in with the database account "web": ${why}`),
    },
  });

  test('lets nobody in whose password was left out', () => {
    expectVerdict(reports['passwords'] as Report, 'not-recovered', lockedOut('.*password'));
    expect(reports['passwords']?.reason).toContain('1 more');
  });

  test('lets nobody in whose role is not restored', () => {
    expectVerdict(reports['account'] as Report, 'not-recovered', lockedOut('no such account'));
  });
});

describe('files', needs('root'), () => {
  const web = { ...idle, user: '1000:1000', volumes: ['uploads:/data'] };
  const files = { files: '/data' };
  let reports: Readonly<Record<string, Report>>;

  beforeAll(async () => {
    const drill = async (
      name: string,
      change: (data: string) => Promise<unknown>,
      restore: object = { uploads: files },
    ) => {
      await shop.write(`srv/${name}/data/page.txt`, 'a page');
      await change(join(shop.path, `srv/${name}/data`));
      const expected = [{ command: 'cat /data/page.txt', in: 'web', contains: 'a page' }];
      return drillOf(name, { web }, { restore, expect: expected } as BackupDrillInput);
    };
    const own = (data: string) => execa('chown', ['-R', '1000:1000', data]);
    const asRoot = (data: string) => chown(data, 0, 0);
    reports = await runDrills({
      own: await drill('own', own),
      root: await drill('root', asRoot),
      inside: await drill('inside', (data) => chown(data, 1000, 1000)),
      read: await drill('read', asRoot, { uploads: { ...files, 'read-only': true } }),
      sqlite: await drill(
        'sqlite',
        (data) => execa('sqlite3', [join(data, 'db'), 'CREATE TABLE notes AS SELECT 1']),
        {
          uploads: files,
          web: { sqlite: '/data/db', at: '/data/db' },
        },
      ),
      empty: await drill('empty', (data) => mkdir(join(data, 'media')).then(() => own(data))),
      links: await drill('links', (data) =>
        symlink('/mnt/disk2/2026', join(data, '2026')).then(() => own(data)),
      ),
    });
  });

  test.for([
    ["of the service's user can be used", 'own'],
    ['of root are fine if the service only reads them', 'read'],
  ] as const)('%s', ([, name]) => {
    expect(outcome(reports[name] as Report)).toMatch(/^recovered/);
  });

  const unwritable = (mustWrite: boolean): ExpectedFinding => ({
    code: 'service-cannot-write-files',
    params: { service: 'web', user: '1000:1000', mustWrite },
  });

  test('of root are not proven', () => {
    const doubt = expectVerdict(reports['root'] as Report, 'inconclusive', unwritable(false));
    expect(doubt.advice).toBeDefined();
    expect(reports['root']?.reason).toContain(wholeOf(doubt));
  });

  test.for<[string, string, Report['verdict'], ExpectedFinding]>([
    [
      "of root in a directory of the service's user are named by their owner",
      'inside',
      'inconclusive',
      { code: 'service-cannot-write-files', params: { owner: '0:0' } },
    ],
    ['of root with a database among them are of no use', 'sqlite', 'not-recovered', unwritable(true)],
    [
      'with an empty directory are not proven',
      'empty',
      'inconclusive',
      { code: 'restored-volume-empty', subject: 'uploads/media' },
    ],
    [
      'that are links to another disk are not proven',
      'links',
      'inconclusive',
      { code: 'symlink-data-not-restored', subject: 'uploads', params: { symlinks: 1 } },
    ],
  ])('%s', ([, name, verdict, finding]) => {
    expectVerdict(reports[name] as Report, verdict, finding);
  });
});
