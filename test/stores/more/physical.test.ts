// Databases without a dump: pgBackRest, Barman and mariadb-backup have their files, and what changed since.
import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { mariadbImage } from '../../../src/lab/image/recipes.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../../own-backup/support/drills.ts';
import { Shop } from '../../own-backup/support/shop.ts';
import { makeBackups, WITH_TOOLS } from '../support/production.ts';
import { initDrill, outcome, saidOf, writeStack } from '../support/project.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

/** Of a kilobyte each. */
const ROWS = 2000;

const CIPHER = { PGBACKREST_REPO1_CIPHER_TYPE: 'aes-256-cbc', PGBACKREST_REPO1_CIPHER_PASS: 'lily-secret-9' };
/** Production has its repository in a bucket. */
const SETTINGS = `[global]
repo1-type=s3
repo1-s3-bucket=shop
repo1-path=/repo
repo1-cipher-type=aes-256-cbc
repo1-cipher-pass=${CIPHER.PGBACKREST_REPO1_CIPHER_PASS}
`;

const postgres = {
  image: 'postgres:17',
  environment: { POSTGRES_PASSWORD: 'tulip-secret-5', POSTGRES_DB: 'shop' },
  volumes: ['db:/var/lib/postgresql/data'],
};
const mariadb = {
  image: 'mariadb:11.8',
  environment: { MARIADB_ROOT_PASSWORD: 'tulip-secret-5', MARIADB_DATABASE: 'shop' },
  volumes: ['db:/var/lib/mysql'],
};

const encrypted = {
  ...postgres,
  volumes: [...postgres.volumes, './pgbackrest.conf:/etc/pgbackrest/pgbackrest.conf:ro'],
};

/** By the name of the service: how it runs, the target that `init` has to propose, and its rows in `late` and in all. */
const GOOD = {
  encrypted: [encrypted, { pgbackrest: '/pgbackrest' }, 4, ROWS + 4],
  plain: [postgres, { barman: '/barman/db' }, 4, ROWS + 4],
  folders: [mariadb, { 'mariadb-backup': '/folders' }, 3, 5003],
  streams: [mariadb, { 'mariadb-backup': '/streams' }, 3, 5003],
} as const;

/** Copies the backup into a directory of that name. @returns the copy */
async function store(name: string, from: string): Promise<string> {
  const backup = join(shop.path, name, basename(from));
  await shop.write(`${name}/.keep`, '');
  await execa('cp', ['--recursive', from, backup]);
  return backup;
}

async function propose(name: string, db: typeof postgres | typeof mariadb) {
  await writeStack(shop, name, { db });
  return initDrill(shop, name, name);
}

/** Fills the third file from the end, so that later ones are there. @returns its name */
async function fillWalWithZeros(backup: string): Promise<string> {
  const files = globSync('db/wals/*/*', { cwd: backup }).filter((path) => /\/[\dA-F]{24}$/.test(path));
  const path = join(backup, files.sort().at(-3) ?? '');
  await writeFile(path, gzipSync(Buffer.alloc(2 ** 24)));
  return basename(path);
}

const proposed: Record<string, unknown> = {};
let damaged: string;
let reports: Readonly<Record<'good' | 'zeros', Report>>;
beforeAll(async () => {
  await shop.write('deploy/password', 'unused');
  await shop.write('deploy/pgbackrest.conf', SETTINGS);
  await shop.writeImages({ names: [mariadb.image], base: mariadbImage });
  const [ofPostgres, ofMariadb] = await Promise.all([
    makeBackups(WITH_TOOLS, 'postgres', { ROWS: String(ROWS), ...CIPHER }),
    makeBackups(mariadbImage, 'mariadb'),
  ]);
  await store('encrypted', join(ofPostgres, 'pgbackrest'));
  await store('plain', join(ofPostgres, 'barman'));
  await store('folders', join(ofMariadb, 'folders'));
  await store('streams', join(ofMariadb, 'streams'));
  damaged = await fillWalWithZeros(await store('zeros', join(ofPostgres, 'barman')));

  const services: Record<string, { volumes: string[] }> = {};
  const restore: Record<string, object> = { './pgbackrest.conf': { project: 'settings' } };
  for (const [name, [db, target]] of Object.entries(GOOD)) {
    proposed[name] = (await propose(name, db)).fields['restore'];
    services[name] = { ...db, volumes: db.volumes.map((one) => one.replace(/^db:/, `${name}-data:`)) };
    restore[name] = { ...target, from: { directory: `../${name}` } };
  }
  await writeStack(shop, 'shop', services);
  const good = await shop.writeDrill('good', {
    from: { directory: '../encrypted' },
    restore: restore as BackupDrillInput['restore'],
    expect: Object.entries(GOOD).map(([name, [, , late]]) => ({
      in: name,
      sql: 'select count(*) from late',
      equals: late,
    })),
  });
  reports = await runDrills({ good, zeros: (await propose('zeros', postgres)).file });
});

test.for(Object.entries(GOOD))(
  '%s: init finds it, and the drill recovers up to the newest change',
  ([name, [, target, , rows]]) => {
    expect(proposed[name]).toMatchObject({ db: target });
    expect(outcome(reports.good)).toMatch(/^recovered/);
    expect(saidOf(reports.good, name)).toContain(`${rows.toLocaleString('en')} rows`);
  },
);

test('a file of the WAL with only zeros is not recovered, with its name', () => {
  expect(outcome(reports.zeros)).toMatch(/^not-recovered/);
  expect(reports.zeros.reason).toContain(damaged);
});
