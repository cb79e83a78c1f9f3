// What can be missing from a backup without an error of any tool: all of it is noticed in the night when it happens, by name, by a drill that
// expects almost nothing.
import { mkdir, readdir, readFile, rename, rm, truncate, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { DrillRun } from '../../support/drill-run.ts';
import { type ExpectedFinding, expectFinding, faultsOf } from '../../support/expected-finding.ts';
import { needs } from '../../support/needs.ts';
import { objectionsOf, runDrills } from '../support/drills.ts';
import { dumpOfFullShop, ROLES } from '../support/full-shop.ts';
import { COMPOSE, daysAgo, Shop } from '../support/shop.ts';

const IMAGE = 'registry.example.com/shop/web:1';
const idle = { image: IMAGE, init: true, command: ['sleep', 'infinity'] };
/** All have the same pictures, and each but the last has its own damage. */
const IN_RESTIC = ['uploads', 'moved', 'scans', 'themes'];
const PICTURES = 120;

const withAccounts = (names: readonly string[], password: string): string =>
  ROLES + names.map((name) => `CREATE ROLE ${name};\nALTER ROLE ${name} WITH LOGIN${password};\n`).join('');

async function writeSnapshots(shop: Shop): Promise<void> {
  const at = (path: string): string => join(shop.data, path);
  for (const volume of IN_RESTIC)
    for (const year of ['2025', '2026'])
      for (let index = 0; index < PICTURES; index++)
        await shop.write(`srv/${volume}/${year}/picture-${index}.dng`, 'picture'.repeat(100), daysAgo(20));
  await execa('chown', ['-R', '33:33', ...IN_RESTIC.map(at)]);
  await shop.write('srv/dumps/roles.sql', withAccounts(['web', 'worker'], " PASSWORD 'x'"), daysAgo(20));
  for (let day = 9; day >= 1; day--) {
    await shop.write('srv/dumps/shop.sql', dumpOfFullShop({ orders: 2000 - day }), daysAgo(day + 0.3));
    await shop.backUp({ at: daysAgo(day + 0.3) });
  }

  const without = ['grant', 'view', 'trigger', 'foreign key', 'unique'] as const;
  await shop.write(
    'srv/dumps/shop.sql',
    dumpOfFullShop({ items: 0, without, lacksSetval: true }),
    daysAgo(0.3),
  );
  await shop.write('srv/dumps/roles.sql', withAccounts(['web'], ''), daysAgo(0.3));
  for (let index = 10; index < PICTURES; index++) await rm(at(`uploads/2026/picture-${index}.dng`));
  await mkdir(at('moved/_data'));
  for (const year of ['2025', '2026']) await rename(at(`moved/${year}`), at(`moved/_data/${year}`));
  await truncate(at('scans/2026/picture-7.dng'), 0);
  await truncate(at('scans/2026/picture-8.dng'), 100);
  // With a newer time, it would have been edited.
  await utimes(at('scans/2026/picture-8.dng'), daysAgo(21), daysAgo(21));
  await execa('chown', ['-R', '0:0', at('scans')]);
  await shop.backUp();
}

/** In the last night, the -wal file was left behind, and with it a third of the rows. */
async function writeSqliteCopies(shop: Shop): Promise<void> {
  for (let day = 9; day >= 0; day--) {
    const file = `copies/notes-${day}.sqlite`;
    await shop.write(file, '');
    const last = day === 0 ? 100 : 150 - day;
    const rows = `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${last}) SELECT i FROM n`;
    await execa('sqlite3', [
      join(shop.path, file),
      `CREATE TABLE notes (id INTEGER); INSERT INTO notes ${rows};`,
    ]);
    await utimes(join(shop.path, file), daysAgo(day + 0.3), daysAgo(day + 0.3));
  }
}

/** Each night has a folder with a tar. */
async function writeTars(shop: Shop): Promise<void> {
  for (const [days, pictures] of [
    [2.1, 30],
    [1.1, 30],
    [0.1, 2],
  ] as const) {
    const time = daysAgo(days);
    await rm(join(shop.path, 'albums'), { recursive: true, force: true });
    for (let number = 1; number <= pictures; number++) await shop.write(`albums/2026/${number}.dng`, 'photo');
    const tar = join(shop.path, `tars/shop-${time.toISOString().slice(0, 10)}/albums.tar.gz`);
    await mkdir(join(tar, '..'), { recursive: true });
    await execa('tar', ['-czf', tar, '-C', 'albums', '.'], { cwd: shop.path });
    await utimes(tar, time, time);
  }
}

async function writeDrill(shop: Shop): Promise<string> {
  const names = [...IN_RESTIC, 'albums'];
  const signingIn = (user: string) => ({
    ...idle,
    environment: { DATABASE_URL: `postgres://${user}:x@db/shop` },
  });
  const services = {
    db: { ...COMPOSE.services.db, volumes: ['db:/var/lib/postgresql/data'] },
    web: { ...signingIn('web'), volumes: names.map((name) => `${name}:/${name}`) },
    worker: signingIn('worker'),
    notes: { ...idle, volumes: ['data:/data'] },
  };
  const volumes = Object.fromEntries([...names, 'db', 'data'].map((name) => [name, {}]));
  await shop.write('deploy/shop.yml', stringify({ ...COMPOSE, services, volumes }));
  return shop.writeDrill('shop', {
    restore: {
      db: { postgres: `${shop.data}/dumps/shop.sql`, roles: `${shop.data}/dumps/roles.sql` },
      ...Object.fromEntries(IN_RESTIC.map((name) => [name, { files: join(shop.data, name) }])),
      albums: { files: '/shop-*/albums.tar.gz', from: { directory: '../tars' } },
      notes: { sqlite: '/notes-*.sqlite', at: '/data/notes.sqlite', from: { directory: '../copies' } },
      data: { empty: 'the database is all that it has' },
    },
  });
}

const lockedOut = (user: string, why: string): ExpectedFinding => ({
  code: 'database-has-flaw',
  params: {
    flaw: expect.stringMatching(
      `^the service ${user} cannot sign in with the database account "${user}": ${why}`,
    ),
  },
});

describe(
  'the first drill of a backup that has less than those before',
  needs('root', 'restic', 'sqlite3'),
  () => {
    const undo = new AsyncDisposableStack();
    let report: Report;
    let remembered: string;

    beforeAll(async () => {
      const shop = undo.use(await Shop.open());
      await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
      await writeSnapshots(shop);
      await writeSqliteCopies(shop);
      await writeTars(shop);
      ({ shop: report } = await runDrills({ shop: await writeDrill(shop) }, async (directory) => {
        const folder = join(directory, 'contents');
        const texts = (await readdir(folder)).map((name) => readFile(join(folder, name), 'utf8'));
        remembered = (await Promise.all(texts)).join('\n');
      }));
    });
    afterAll(() => undo.disposeAsync());

    test.for<[string, ExpectedFinding]>([
      [
        'an emptied table',
        { code: 'table-lost-rows', subject: 'db', params: { table: 'order_items', now: 0, before: 5997 } },
      ],
      ['a view', { code: 'definition-gone', subject: 'db', params: { definition: 'view monthly' } }],
      [
        'a trigger',
        { code: 'definition-gone', subject: 'db', params: { definition: 'trigger audit of orders' } },
      ],
      ['a password that was left out', lockedOut('web', '.*password')],
      ['an account that is not restored', lockedOut('worker', 'no such account')],
      [
        'rows of SQLite',
        { code: 'table-lost-rows', subject: 'notes', params: { table: 'notes', now: 100, before: 149 } },
      ],
      [
        'most pictures of a snapshot',
        {
          code: 'folder-lost-files',
          subject: 'uploads',
          params: { folder: '2026', now: 10, before: PICTURES },
        },
      ],
      [
        'most pictures of a tar',
        { code: 'folder-lost-files', subject: 'albums', params: { folder: '2026', now: 2, before: 30 } },
      ],
      [
        'pictures that are one level off',
        { code: 'folder-gone', subject: 'moved', params: { folder: '2026' } },
      ],
      [
        'an emptied file',
        { code: 'more-flawed-files', subject: 'scans', params: { flaw: 'empty files', now: 1, before: 0 } },
      ],
      ['truncated files', { code: 'files-became-smaller', subject: 'scans', params: { now: 2, before: 0 } }],
      ['lost owners', { code: 'fewer-files-of-owner', subject: 'scans', params: { owner: '33:33' } }],
    ])('names %s', ([, finding]) => {
      expect(report.verdict).toBe('not-recovered');
      expectFinding(objectionsOf(report), { ...finding, is: 'fault' }, report.reason);
    });

    const comparisonOf = (name: string) =>
      report.checks.find(({ kind, subject }) => kind === 'has-all' && subject === name);

    test.for(['reporting', 'order_items_order_id_fkey', 'customers_email_key', 'orders_id_seq'])(
      'names the database object %s',
      (name) => {
        expect(JSON.stringify(faultsOf(comparisonOf('db')).map(({ params }) => params))).toContain(name);
      },
    );

    test('finds nothing in the volume that is whole', () => {
      expect(comparisonOf('themes')).toMatchObject({ result: 'pass' });
    });

    test('remembers no value, row, secret or path below the top of a volume', () => {
      expect(remembered).toContain('order_items');
      expect(remembered).not.toMatch(/shop\.example|customer-|picture-|db-secret|backup-secret/);
    });
  },
);

test(
  '`--last-good` goes back past every loss, and skips no backup of the same day',
  needs('restic'),
  async () => {
    await using shop = await Shop.open();
    await shop.writeImages();
    const uploads = 'srv/volumes/shop_uploads/_data';
    for (let index = 0; index < 300; index++)
      await shop.write(`${uploads}/2026/picture-${index}.dng`, 'picture', daysAgo(20));
    await shop.write(`${uploads}/index.html`, 'shop', daysAgo(20));
    await shop.write('srv/dumps/roles.sql', ROLES, daysAgo(20));
    const now = Date.now();
    const hoursAgo = (hours: number): Date => new Date(now - hours * 3_600_000);
    // The rows of a table have been gone for four hours, and the pictures for two.
    for (const hours of [96, 72, 48, 24, 8, 6, 4, 2]) {
      if (hours === 2) await rm(join(shop.path, uploads, '2026'), { recursive: true });
      const damage = { orders: 2000 - hours, ...(hours <= 4 && { items: 0 }) };
      await shop.write('srv/dumps/shop.sql', dumpOfFullShop(damage), hoursAgo(hours));
      await shop.backUp({ at: hoursAgo(hours) });
    }
    const db = { postgres: `${shop.data}/dumps/shop.sql`, roles: `${shop.data}/dumps/roles.sql` };
    const drill = await shop.writeDrill('shop', { restore: { ...shop.restoreAll, db } });
    await using run = await DrillRun.start({}, drill, '--last-good');
    const { stdout, exitCode } = await run.program;
    const time = hoursAgo(6).toISOString().slice(0, 16).replace('T', ' ');
    expect(stdout).toContain('The last good backup of shop:');
    for (const target of ['db', 'uploads'])
      expect(stdout).toMatch(new RegExp(`^  ${target}: snapshot \\w+, ${time}`, 'm'));
    expect(exitCode).toBe(0);
  },
);
