// What can be missing from a backup without an error of any tool: all of it is noticed in the night when it happens, by name, by a drill that
// expects almost nothing.
import { chown, cp, mkdir, readdir, readFile, rename, rm, truncate, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { type Damage, dumpOfFullShop, ROLES } from '../support/full-shop.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { needs } from '../../support/needs.ts';
import { type ExpectedFinding, faultsOf, like } from '../../support/expected-finding.ts';

const PICTURES = 451;
const uploads = 'srv/volumes/shop_uploads/_data';

interface Case {
  readonly dump?: Damage;
  readonly files?: (folder: string) => Promise<void>;
  /** What the drill says is missing. */
  readonly finds: readonly ExpectedFinding[];
  /** Further objects of the database that it names as lost. */
  readonly objects?: readonly string[];
}

const names = (folder: string): Promise<string[]> => readdir(join(folder, '2026'));

/** A drill each, with one damage of the database and one of the pictures. */
const CASES: Readonly<Record<string, Case>> = {
  'a table was emptied, and most pictures are missing': {
    dump: { items: 0 },
    async files(folder) {
      for (const name of (await names(folder)).slice(51)) await rm(join(folder, '2026', name));
    },
    finds: [
      { code: 'table-lost-rows', subject: 'db', params: { table: 'order_items', now: 0, before: 5997 } },
      { code: 'folder-lost-files', subject: 'uploads', params: { folder: '2026', now: 51, before: 451 } },
    ],
  },
  'it is the dump of staging, and the pictures are one level off': {
    dump: { orders: 150 },
    async files(folder) {
      await mkdir(join(folder, '_data'));
      for (const name of ['2025', '2026']) await rename(join(folder, name), join(folder, '_data', name));
    },
    finds: [
      { code: 'table-lost-rows', subject: 'db', params: { table: 'orders', now: 150, before: 1999 } },
      { code: 'folder-gone', subject: 'uploads', params: { folder: '2026' } },
    ],
  },
  'definitions are missing, and a few pictures are damaged': {
    dump: { without: ['grant', 'view', 'trigger', 'foreign key', 'unique'], lacksSetval: true },
    async files(folder) {
      await truncate(join(folder, '2026/picture-7.dng'), 0);
      await truncate(join(folder, '2026/picture-8.dng'), 100);
      // With a newer time, it would have been edited.
      await utimes(join(folder, '2026/picture-8.dng'), daysAgo(21), daysAgo(21));
      for (const name of await names(folder)) await chown(join(folder, '2026', name), 0, 0);
    },
    finds: [
      { code: 'definition-gone', subject: 'db', params: { definition: 'view monthly' } },
      { code: 'definition-gone', subject: 'db', params: { definition: 'trigger audit of orders' } },
      { code: 'more-flawed-files', subject: 'uploads', params: { flaw: 'empty files', now: 1, before: 0 } },
      { code: 'files-became-smaller', subject: 'uploads', params: { now: 2, before: 0 } },
      { code: 'fewer-files-of-owner', subject: 'uploads', params: { owner: '33:33' } },
    ],
    objects: ['reporting', 'order_items_order_id_fkey', 'customers_email_key', 'orders_id_seq'],
  },
  // The control.
  'nothing is wrong': { finds: [] },
};

const undo = new AsyncDisposableStack();
let reports: Readonly<Record<string, Report>>;
/** What the drills remember of the backups. */
const kept: string[] = [];

beforeAll(async () => {
  const shop = undo.use(await Shop.open());
  await shop.writeImages();
  const folder = join(shop.path, uploads);
  for (const [year, count] of [
    ['2025', 60],
    ['2026', PICTURES],
  ] as const)
    for (let index = 0; index < count; index++) {
      const file = `${uploads}/${year}/picture-${index}.dng`;
      await shop.write(file, 'picture'.repeat(100), daysAgo(20));
      await chown(join(shop.path, file), 33, 33);
    }
  await shop.write('srv/dumps/roles.sql', ROLES, daysAgo(20));
  const writeDump = async (name: string, at: Date, damage: Damage = {}): Promise<void> =>
    shop.write(`srv/dumps/${name}`, dumpOfFullShop(damage), at);
  for (let day = 9; day >= 1; day--) {
    const at = daysAgo(day + 0.3);
    await writeDump('shop.sql', at, { orders: 2000 - day });
    await shop.backUp({ at });
  }
  const files: Record<string, string> = {};
  for (const [index, { dump, files: damageFiles }] of Object.values(CASES).entries()) {
    const name = `night-${index}`;
    const saved = join(shop.path, 'saved');
    await rm(saved, { recursive: true, force: true });
    await cp(folder, saved, { recursive: true, preserveTimestamps: true });
    await cp(join(shop.path, 'backup'), join(shop.path, name), { recursive: true });
    await writeDump('shop.sql', daysAgo(0.3), dump);
    await damageFiles?.(folder);
    await shop.backUp({ to: name });
    await rm(folder, { recursive: true });
    await rename(saved, folder);
    for (const year of ['2025', '2026'])
      for (const file of await readdir(join(folder, year))) await chown(join(folder, year, file), 33, 33);
    files[name] = await shop.writeDrill(name, {
      from: { restic: `../${name}`, env: '../ops/backup.env' },
      restore: {
        db: { postgres: `${shop.data}/dumps/shop.sql`, roles: `${shop.data}/dumps/roles.sql` },
        uploads: { files: `${shop.data}/volumes/shop_uploads/_data` },
      },
    });
  }
  reports = await runDrills(files, async (directory) => {
    const folder = join(directory, 'contents');
    for (const name of await readdir(folder)) kept.push(await readFile(join(folder, name), 'utf8'));
  });
});
afterAll(() => undo.disposeAsync());

test.for(Object.entries(CASES).map(([title, one], index) => [title, one, index] as const))(
  '%s',
  needs('restic'),
  ([, { finds, objects = [] }, index]) => {
    const { checks, verdict } = reports[`night-${index}`] as Report;
    expect(verdict).toBe(finds.length === 0 ? 'recovered' : 'not-recovered');
    const found = checks.filter(({ comparison }) => comparison).flatMap(faultsOf);
    for (const one of finds) expect(found).toContainEqual(like(one));
    for (const name of objects) expect(JSON.stringify(found.map(({ params }) => params))).toContain(name);
    if (finds.length === 0) expect(found).toEqual([]);
  },
);

test('no value, row, secret or path below the top of a volume is remembered', needs('restic'), () => {
  expect(kept).toHaveLength(Object.keys(CASES).length);
  for (const text of kept) {
    expect(text).toContain('order_items');
    expect(text).not.toMatch(/shop\.example|customer-|picture-|db-secret|backup-secret|2026-12-01 12:00/);
  }
});
