// What `init` finds in a store: the dump of each database, the folder of each volume, and what to expect of them.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { MAIN } from '../support/program.ts';
import { needs } from '../support/needs.ts';
import { initRestic } from '../support/restic.ts';

const SHOP = `services:
  db: { image: "postgres:17", environment: { POSTGRES_DB: shop }, volumes: ["db:/var/lib/postgresql/data"] }
  web: { image: "shop/web:1", ports: ["8080:80"], volumes: ["uploads:/srv/uploads"] }
volumes: { db: {}, uploads: {} }
`;
const ROWS = Array.from({ length: 250 }, (_, id) => `${id}\t9.99`).join('\n');
const DUMP = `--
-- PostgreSQL database dump
--
COPY public.sessions (id) FROM stdin;
${ROWS}
${ROWS}
\\.
COPY public.orders (id, total) FROM stdin;
${ROWS}
\\.
`;
const ROLES = '--\n-- PostgreSQL database cluster dump\n--\nCREATE ROLE shop;\n';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-from-'));
  await write('shop.yml', SHOP);
  await write('srv/dumps/shop-2026-12-19.sql', DUMP.replaceAll(ROWS, '1'));
  await write('srv/dumps/shop-2026-12-20.sql', DUMP);
  await write('srv/dumps/globals.sql', ROLES);
  const pictures = Array.from({ length: 40 }, (_, id) => `srv/volumes/shop_uploads/_data/2026/${id}.jpg`);
  for (const path of [...pictures, 'srv/volumes/shop_uploads/_data/index.html']) await write(path, 'x');
});
afterEach(() => rm(project, { recursive: true }));

async function write(path: string, text: string): Promise<void> {
  await mkdir(dirname(join(project, path)), { recursive: true });
  await writeFile(join(project, path), text);
}

async function init(...args: string[]) {
  const { exitCode, stderr } = await execa(process.execPath, [MAIN, 'init', 'shop.yml', ...args], {
    cwd: project,
    reject: false,
  });
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
  return readFile(join(project, 'drills/shop.drill.yml'), 'utf8');
}

const EXPECTED = (root: string) => ({
  restore: {
    db: { postgres: `${root}/dumps/shop-*.sql`, roles: `${root}/dumps/globals.sql` },
    uploads: { files: `${root}/volumes/shop_uploads/_data` },
  },
  expect: [
    { sql: 'select count(*) from orders', 'at-least': 25 },
    { tcp: ':8080' },
    { files: 'uploads/**/*.jpg', 'at-least': 4 },
  ],
});

async function initFromRestic(): Promise<string> {
  const env = { RESTIC_PASSWORD: 'backup-secret', RESTIC_REPOSITORY: join(project, 'repository') };
  await write('backup.env', `RESTIC_PASSWORD=${env.RESTIC_PASSWORD}\n`);
  await initRestic(env.RESTIC_REPOSITORY, env.RESTIC_PASSWORD);
  await execa('restic', ['--no-cache', 'backup', join(project, 'srv')], { env });
  return init('--from', 'repository', '--env', 'backup.env');
}

test.for(['nightly/shop.zip', 'nightly/last.sql.zip', 'shop/db/last.zip', 'nightly/shop-2026-12-20.zip'])(
  'finds the dump in %s in a repository, and not the one that a user has uploaded',
  needs('zip', '7-Zip'),
  async (zip) => {
    await mkdir(dirname(join(project, 'srv', zip)), { recursive: true });
    await write('shop.sql', DUMP);
    for (const path of [zip, 'volumes/shop_uploads/_data/shop.zip'])
      await execa('zip', [join('srv', path), 'shop.sql'], { cwd: project });
    await rm(join(project, 'srv/dumps'), { recursive: true });
    const drill = await initFromRestic();
    expect(drill).not.toContain('TODO');
    expect(parse(drill)).toMatchObject({
      restore: { db: { postgres: join(project, 'srv', zip.replace('2026-12-20', '*'), 'shop.sql') } },
    });
  },
);

test('says why it could not look into an archive that may have the dump', async () => {
  await rm(join(project, 'srv/dumps'), { recursive: true });
  await write('srv/nightly/shop-2026-12-20.zip', 'PK\x03\x04 and nothing else');
  // Which of the two depends on whether 7-Zip is installed.
  expect(await initFromRestic()).toMatch(/TODO-dump.*shop-2026-12-20\.zip.*(?:7-Zip is needed|damaged)/);
});

test('leaves nothing to fill in where the repository shows everything', async () => {
  const drill = await initFromRestic();
  expect(drill).not.toContain('TODO');
  expect(drill).not.toContain('backup-secret');
  expect(parse(drill)).toMatchObject({
    from: { restic: '../repository', env: '../backup.env' },
    ...EXPECTED(join(project, 'srv')),
  });
});

test('reads a directory, too, and says what it did not find', async () => {
  expect(parse(await init('--from', 'srv'))).toMatchObject({
    from: { directory: '../srv' },
    ...EXPECTED(''),
  });
  await rm(join(project, 'srv/volumes'), { recursive: true });
  await rm(join(project, 'srv/dumps'), { recursive: true });
  for (const name of ['crm', 'wiki'])
    await write(`srv/dumps/${name}-2026-12-20.sql`, DUMP.replaceAll('orders', 'customers'));
  await write('shop.yml', SHOP.replace('POSTGRES_DB: shop', 'POSTGRES_DB: main'));
  const drill = await init('--from', 'directory:srv', '--force');
  expect(drill).toMatch(
    /db: .*TODO-dump.*# TODO: .*Candidates: \/dumps\/(wiki|crm)-\*\.sql \(7 kB, .*\/dumps\/(wiki|crm)-\*\.sql/,
  );
  expect(drill).toMatch(
    /uploads: .*TODO-path.*# TODO: its path in the backup: .* has no folder of that name/,
  );
});

const dumpOfTable = (table: string): string =>
  `--\n-- PostgreSQL database dump\n--\nCREATE TABLE public.${table} (id int);\nCOPY public.${table} (id) FROM stdin;\n${'1\n'.repeat(table.length * 50)}\\.\n`;

test('takes a directory with one dump for each table as the dump, and dumps of several databases as several', async () => {
  await rm(join(project, 'srv/dumps'), { recursive: true });
  for (const day of ['2026-12-19', '2026-12-20'])
    for (const table of ['orders', 'customers'])
      await write(`srv/tables/${day}/${table}.sql`, dumpOfTable(table));
  const drill = await init('--from', 'srv');
  expect(drill).not.toContain('TODO');
  expect(parse(drill)).toMatchObject({ restore: { db: { postgres: '/tables/*' } } });
  expect(drill).toContain('select count(*) from customers');

  await write('srv/dumps/crm.sql', dumpOfTable('people'));
  await write('srv/dumps/wiki.sql', dumpOfTable('pages'));
  await rm(join(project, 'drills/shop.drill.yml'));
  await execa(process.execPath, [MAIN, 'init', '--from', 'srv'], { cwd: project, reject: false });
  const names = await readdir(join(project, 'drills'));
  const drills = await Promise.all(names.map((name) => readFile(join(project, 'drills', name), 'utf8')));
  expect(drills.flatMap((text) => /postgres: "?([^\s"]+)/.exec(text)?.[1] ?? []).sort()).toEqual([
    '/dumps/crm.sql',
    '/dumps/wiki.sql',
    '/tables/*',
  ]);
});
