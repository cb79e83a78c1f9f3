// One dump for each table, as the real dump programs write them, loaded into a real server.
import { appendFile, mkdir, mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadIntoMariadb } from '../../../src/databases/mariadb/load-dump.ts';
import { loadPostgresDump } from '../../../src/databases/postgres/load-dump.ts';
import { findItem, storesOf } from '../../../src/pipeline/locate/find-stored.ts';
import {
  dateByOldestDump,
  findTableDumps,
  openTableDumps,
} from '../../../src/pipeline/locate/table-dumps.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const LIMIT = 300_000;
const base = await mkdtemp(join(tmpdir(), 'swarm-drill-table-dumps-'));
afterAll(() => rm(base, { recursive: true }));

type Files = Readonly<Record<string, string | Buffer>>;

/** Returns the path of a new directory in the backup. */
async function store(files: Files): Promise<string> {
  const directory = await mkdtemp(join(base, 'tables-'));
  for (const [name, content] of Object.entries(files)) {
    await mkdir(join(directory, name, '..'), { recursive: true });
    await writeFile(join(directory, name), content);
  }
  return directory.slice(base.length);
}

async function pack(directory: string, extension = 'tar.gz'): Promise<string> {
  await execa('tar', ['--sort=name', '-caf', `.${directory}.${extension}`, `.${directory}`], { cwd: base });
  return `${directory}.${extension}`;
}

const find = (path: string) =>
  findItem({ directory: base }, path, { base, open: storesOf(base), rpo: undefined });

async function open(path: string) {
  const item = await find(path);
  return { files: openTableDumps(item, (await findTableDumps(item)) ?? expect.fail('not found')) };
}

const upTo = (dump: Buffer | undefined, text: string): Buffer =>
  dump?.subarray(0, dump.indexOf(text)) ?? expect.fail('no dump');

describe('Postgres', needs('Postgres', 'root'), () => {
  /** By the alphabet, each comes before what it needs. */
  const SCHEMA = `
    CREATE TABLE rooms (id serial PRIMARY KEY, best int, note text);
    CREATE TABLE boxes (id int PRIMARY KEY DEFAULT nextval('rooms_id_seq'), room int REFERENCES rooms);
    CREATE TABLE keys (id int PRIMARY KEY, next int);
    CREATE TABLE "Locks" (id int PRIMARY KEY, key int REFERENCES keys);
    ALTER TABLE keys ADD FOREIGN KEY (next) REFERENCES "Locks";
    CREATE POLICY own ON keys USING (id IN (SELECT id FROM rooms));
    CREATE TABLE attics () INHERITS (rooms);
    CREATE TABLE visits (id int PRIMARY KEY, room int REFERENCES rooms) PARTITION BY RANGE (id);
    CREATE TABLE early PARTITION OF visits FOR VALUES FROM (0) TO (10);
    CREATE VIEW counted AS SELECT count(*) AS n FROM boxes;
    CREATE VIEW above AS SELECT n FROM counted;
    INSERT INTO rooms (note) SELECT E'größe\\n-- Name: x; Type: none' FROM generate_series(1, 9000);
    INSERT INTO boxes (room) VALUES (1), (2); INSERT INTO keys VALUES (1, NULL); INSERT INTO "Locks" VALUES (1, 1);
    INSERT INTO attics (id) VALUES (-1); INSERT INTO visits VALUES (1, 1)`;
  const TABLES = ['Locks', 'above', 'attics', 'boxes', 'counted', 'early', 'keys', 'rooms', 'visits'];
  let server: LocalDatabase;
  const psql = (sql: string, database = 'postgres'): void =>
    expect(server.byHand(['psql', '-Xqv', 'ON_ERROR_STOP=1', database], sql).status).toBe(0);
  const dumpAll = (database: string): string =>
    String(server.byHand(['pg_dump', database]).stdout).replaceAll(/^\\(?:un)?restrict .*/gm, '');
  const dumpEach = (extension: string, ...options: string[]): Record<string, Buffer> =>
    Object.fromEntries(
      TABLES.map((table) => [
        `${table}.${extension}`,
        server.byHand(['pg_dump', '-t', `"${table}"`, ...options, 'origin']).stdout,
      ]),
    );
  let plain: Record<string, Buffer>;
  beforeAll(async () => {
    server = await LocalDatabase.start('postgres');
    psql('CREATE DATABASE origin');
    psql(SCHEMA, 'origin');
    plain = dumpEach('sql');
  }, LIMIT);
  afterAll(() => server[Symbol.asyncDispose]());

  async function load(path: string) {
    psql('DROP DATABASE shop; CREATE DATABASE shop');
    return loadPostgresDump(server.service, await open(path));
  }

  test.for([
    ['SQL in a directory', () => store(plain)],
    [
      'compressed SQL in an archive',
      async () => pack(await store(dumpEach('sql.gz', '--compress=1', '--clean', '--if-exists'))),
    ],
    ['the custom format', () => store({ ...dumpEach('dump', '-Fc'), SHA256SUMS: 'x' })],
  ] as const)('%s gives the database that was dumped', { timeout: LIMIT }, async ([, write]) => {
    expect(await load(await write())).toMatchObject({ rows: 9006, warnings: [], isKnownComplete: true });
    expect(dumpAll('shop')).toBe(dumpAll('origin'));
  });

  test.for([
    ['in its rows', 'rooms.sql', (): Buffer => upTo(plain['rooms.sql'], '\n500\t')],
    [
      'before its foreign key',
      'boxes.sql',
      (): Buffer => upTo(plain['boxes.sql'], '-- Name: boxes boxes_room_fkey'),
    ],
    [
      'after its foreign key',
      'boxes.sql',
      (): Buffer => upTo(plain['boxes.sql'], '-- PostgreSQL database dump complete'),
    ],
    ['in its first line', 'above.sql', (): string => '--\n'],
    ['to nothing', 'above.sql', (): string => ''],
  ] as const)('a file that is truncated %s is named', { timeout: LIMIT }, async ([, name, content]) => {
    await expect(load(await store({ ...plain, [name]: content() }))).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(new RegExp(`${name}.*(?:too early|truncated|empty)`)),
    });
  });

  test('a foreign key fails if the files are not of one moment', { timeout: LIMIT }, async () => {
    const boxes = String(plain['boxes.sql']).replace('\t2\n', '\t9999\n');
    await expect(load(await store({ ...plain, 'boxes.sql': boxes }))).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(/boxes\.sql: .*violates foreign key/),
    });
  });
});

describe('MariaDB', needs('MariaDB', 'root'), () => {
  const SCHEMA = `CREATE DATABASE origin; USE origin;
    CREATE TABLE rooms (id int PRIMARY KEY) SELECT seq AS id FROM seq_1_to_9000;
    CREATE TABLE boxes (id int PRIMARY KEY, rooms int, FOREIGN KEY (rooms) REFERENCES rooms (id));
    INSERT INTO boxes VALUES (1, 1), (2, 2);
    CREATE VIEW counted AS SELECT count(*) AS n FROM boxes JOIN rooms ON rooms.id = boxes.rooms;
    CREATE VIEW above AS SELECT n FROM counted;`;
  let server: LocalDatabase;
  const dumpEach = (...options: string[]): Record<string, Buffer> =>
    Object.fromEntries(
      ['above', 'boxes', 'counted', 'rooms'].map((table) => [
        `${table}.sql`,
        server.byHand(['mariadb-dump', ...options, 'origin', table]).stdout,
      ]),
    );
  let plain: Record<string, Buffer>;
  beforeAll(async () => {
    server = await LocalDatabase.start('mariadb');
    expect(server.byHand(['mariadb'], SCHEMA).stderr).toBe('');
    plain = dumpEach();
  }, LIMIT);
  afterAll(() => server[Symbol.asyncDispose]());

  async function load(path: string) {
    server.byHand(['mariadb'], 'DROP DATABASE shop; CREATE DATABASE shop');
    return loadIntoMariadb(server.service, await open(path));
  }

  test.for([
    ['an archive', async () => pack(await store(plain)), true],
    ['compact dumps', () => store(dumpEach('--compact')), false],
  ] as const)('%s gives the tables and views', { timeout: LIMIT }, async ([, write, isKnownComplete]) => {
    expect(await load(await write())).toMatchObject({ tables: 2, rows: 9002, isKnownComplete });
    expect(String(server.byHand(['mariadb', '-N', 'shop'], 'SELECT n FROM above').stdout)).toBe('2\n');
  });

  test.for([
    ['is truncated', 'boxes.sql', () => upTo(plain['boxes.sql'], 'LOCK TABLES'), 'truncated'],
    [
      'has a failing statement',
      'boxes.sql',
      () => String(plain['boxes.sql']).replace('(2,2)', '(1,2)'),
      'ERROR 1',
    ],
    [
      'is a truncated gzip file',
      'boxes.sql',
      () => gzipSync(plain['boxes.sql'] ?? '').subarray(0, -9),
      'truncated',
    ],
  ] as const)(
    'a file that %s is named, and the others are loaded',
    { timeout: LIMIT },
    async ([, name, content, reason]) => {
      await expect(load(await store({ ...plain, [name]: content() }))).rejects.toMatchObject({
        blame: 'finding',
        message: expect.stringMatching(new RegExp(`${name}.*${reason}`)),
      });
      expect(String(server.byHand(['mariadb', '-N', 'shop'], 'SELECT count(*) FROM rooms').stdout)).toBe(
        '9000\n',
      );
    },
  );
});

describe('which files are one database', () => {
  const dumpOf = (table: string, database = 'shop'): string =>
    `-- MariaDB dump 10.19\n-- Host: db    Database: ${database}\nCREATE TABLE \`${table}\` (id int);\n-- Dump completed\n`;
  const TWO = { 'a.sql': dumpOf('a'), 'b.sql': dumpOf('b') };

  test.for([
    [{ 'c.sql': dumpOf('c', 'blog') }, /several databases, such as shop and blog/],
    [
      { 'c.sql': `${dumpOf('c')}${'-- more\n'.repeat(3e5)}${dumpOf('a')}` },
      /a.sql and c.sql both have the table a/,
    ],
    [{ 'c-2026-12-19.sql': dumpOf('c'), 'c-2026-12-20.sql': dumpOf('d') }, /backups of different dates/],
    [{ 'c.sql': '-- PostgreSQL database dump\nCREATE TABLE public.c ();\n' }, /not all from one SQL server/],
    [{ 'c.sql': `/*!40000 DROP DATABASE IF EXISTS \`shop\`*/;\n${dumpOf('c')}` }, /c.sql drops the database/],
    [{ 'c.sql.tmp': dumpOf('c') }, /c.sql.tmp is not a dump file/],
    [{ 'old/c.sql': dumpOf('c') }, /several directories/],
  ] as const)('refuses case %#: $1', async ([more, reason]) => {
    const directory = await store({ ...TWO, ...more });
    for (const path of [directory, await pack(directory)])
      await expect(find(path).then(findTableDumps)).rejects.toMatchObject({
        blame: 'usage',
        message: expect.stringMatching(reason),
      });
  });

  test('accepts partitions that are named after their dates', async () => {
    const files = { 'log_20261219.sql': dumpOf('log_20261219'), 'log_20261220.sql': dumpOf('log_20261220') };
    expect(await find(await store(files)).then(findTableDumps)).toHaveLength(2);
  });

  test('reads a directory inside an archive, and nothing beside it', async () => {
    const directory = await store({
      'db/a.sql': dumpOf('a'),
      'db/b.sql': dumpOf('b'),
      'db2/a.sql': dumpOf('a'),
    });
    expect(await find(`${await pack(directory)}${directory}/db`).then(findTableDumps)).toHaveLength(2);
  });

  test('notices a tar that is truncated between two files', async () => {
    const path = await pack(await store({ ...TWO, 'c.sql': dumpOf('c') }), 'tar');
    const whole = await readFile(base + path);
    await writeFile(base + path, whole.subarray(0, 5 * 512));
    await expect(find(path).then(findTableDumps)).rejects.toMatchObject({ blame: 'finding' });
    await appendFile(base + path, whole.subarray(5 * 512));
    expect(await find(path).then(findTableDumps)).toHaveLength(3);
  });

  test('a directory is as old as its oldest dump', async () => {
    const directory = await store(TWO);
    const changedAt = new Date('2026-01-02');
    await utimes(join(base, directory, 'b.sql'), changedAt, changedAt);
    expect(dateByOldestDump(await find(directory))).toMatchObject({
      changedAt,
      datedBy: 'its oldest dump, b.sql',
    });
  });
});
