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
    [
      'that no restore target covers is named',
      'one',
      /^inconclusive: .*no restore target covers the dump of the database wiki/,
    ],
    [
      'of a replica that has stopped is too old',
      'stale',
      /^not-recovered: .*got a time 21 d older than the backup/,
    ],
    [
      'lets nobody in whose password was left out',
      'passwords',
      /^not-recovered: the service web cannot sign in with the database account "web": .*password.*1 more/,
    ],
    [
      'lets nobody in whose role is not restored',
      'account',
      /^not-recovered: the service web cannot sign in with the database account "web": no such account/,
    ],
    ['whose dump has only rows says so', 'rows', /^not-recovered: the dump has only rows/],
  ])('%s', ([, name, expected]) => {
    expect(outcome(reports[name] as Report)).toMatch(expected);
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
      service: object = web,
    ) => {
      await shop.write(`srv/${name}/data/page.txt`, 'a page');
      await change(join(shop.path, `srv/${name}/data`));
      const expected = [{ command: 'cat /data/page.txt', in: 'web', contains: 'a page' }];
      return drillOf(name, { web: service }, { restore, expect: expected } as BackupDrillInput);
    };
    const own = (data: string) => execa('chown', ['-R', '1000:1000', data]);
    const asRoot = (data: string) => chown(data, 0, 0);
    reports = await runDrills({
      own: await drill('own', own),
      root: await drill('root', asRoot),
      read: await drill(
        'read',
        asRoot,
        { uploads: { ...files, 'read-only': true } },
        { ...web, deploy: { mode: 'global' } },
      ),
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

  test.for<[string, string, RegExp]>([
    ["of the service's user can be used", 'own', /^recovered/],
    [
      'of root are not proven',
      'root',
      /^inconclusive: .*web runs as 1000:1000, and cannot write to any file.*read-only: true/,
    ],
    ['of root are fine if the service only reads them', 'read', /^recovered/],
    [
      'of root with a database among them are of no use',
      'sqlite',
      /^not-recovered: service web runs as 1000:1000/,
    ],
    [
      'with an empty directory are not proven',
      'empty',
      /^inconclusive: .*uploads\/media is empty after the restore/,
    ],
    [
      'that are links to another disk are not proven',
      'links',
      /^inconclusive: .*uploads has 1 symlink to data outside the restored directory/,
    ],
  ])('%s', ([, name, expected]) => {
    expect(outcome(reports[name] as Report)).toMatch(expected);
  });

  test('of a global service are proven for one node', () => {
    const check = reports['read']?.checks.find(({ name }) => name === 'uploads: each replica has its data');
    expect(check).toMatchObject({ result: 'unproven', required: false });
  });
});
