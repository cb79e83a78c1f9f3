// Databases without a dump: pgBackRest, Barman and mariadb-backup have their files, and what changed since.
import { globSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { mariadbImage } from '../../../src/lab/image/recipes.ts';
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

const drills: Record<string, string> = {};
const proposed: Record<string, unknown> = {};
const lost: Record<string, string> = {};

/** @param harm changes the backup, and returns the name of what it has taken away */
async function addDrill(
  name: string,
  db: typeof postgres | typeof mariadb,
  from: string,
  harm?: (backup: string) => Promise<string>,
) {
  const backup = join(shop.path, name, basename(from));
  await shop.write(`${name}/.keep`, '');
  await execa('cp', ['--recursive', from, backup]);
  if (harm) lost[name] = await harm(backup);
  await writeStack(shop, name, { db });
  const { file, fields } = await initDrill(shop, name, name);
  drills[name] = file;
  proposed[name] = fields['restore'];
}

/** The third file from the end: later ones are there. */
function walIn(backup: string, pattern: string): { readonly path: string; readonly name: string } {
  const files = globSync(pattern, { cwd: backup }).filter((path) => /\/[\dA-F]{24}(?:-|$)/.test(path));
  const path = join(backup, files.sort().at(-3) ?? '');
  return { path, name: basename(path).slice(0, 24) };
}
const without = (pattern: string) => async (backup: string) => {
  const { path, name } = walIn(backup, pattern);
  await rm(path);
  return name;
};

let reports: Readonly<Record<string, Report>>;
beforeAll(async () => {
  await shop.write('deploy/password', 'unused');
  await shop.writeImages({ names: [mariadb.image], base: mariadbImage });
  const [plain, encrypted, ofMariadb] = await Promise.all([
    makeBackups(WITH_TOOLS, 'postgres', { ROWS: String(ROWS) }),
    makeBackups(WITH_TOOLS, 'postgres', { ROWS: String(ROWS), ...CIPHER }),
    makeBackups(mariadbImage, 'mariadb'),
  ]);
  await addDrill('pgbackrest-gap', postgres, join(plain, 'pgbackrest'), without('archive/*/*/*/*'));
  await shop.write('deploy/pgbackrest.conf', SETTINGS);
  const volumes = [...postgres.volumes, './pgbackrest.conf:/etc/pgbackrest/pgbackrest.conf:ro'];
  await addDrill('encrypted', { ...postgres, volumes }, join(encrypted, 'pgbackrest'));
  await addDrill('barman', postgres, join(plain, 'barman'));
  await addDrill('barman-zeros', postgres, join(plain, 'barman'), async (backup) => {
    const { path, name } = walIn(backup, 'db/wals/*/*');
    await writeFile(path, gzipSync(Buffer.alloc(2 ** 24)));
    return name;
  });
  await addDrill('folders', mariadb, join(ofMariadb, 'folders'));
  await addDrill('streams', mariadb, join(ofMariadb, 'streams'));
  await addDrill('folders-gap', mariadb, join(ofMariadb, 'folders'), async (backup) => {
    await rm(join(backup, 'inc-1'), { recursive: true });
    return 'inc-1';
  });
  reports = await runDrills(drills);
});

test.each([
  ['encrypted', { pgbackrest: '/pgbackrest' }, ROWS + 4],
  ['barman', { barman: '/barman/db' }, ROWS + 4],
  ['folders', { 'mariadb-backup': '/folders' }, 5003],
  ['streams', { 'mariadb-backup': '/streams' }, 5003],
])('%s: init finds it, and the drill recovers up to the newest change', (name, entry, rows) => {
  expect(proposed[name]).toMatchObject({ db: entry });
  expect(outcome(reports[name] as Report)).toMatch(/^recovered/);
  expect(saidOf(reports[name] as Report, 'db')).toContain(`${rows.toLocaleString('en')} rows`);
});

test.each(['pgbackrest-gap', 'barman-zeros', 'folders-gap'])(
  '%s: is not recovered, with the name',
  (name) => {
    expect(outcome(reports[name] as Report)).toMatch(/^not-recovered/);
    expect(reports[name]?.reason).toContain(lost[name]);
  },
);
