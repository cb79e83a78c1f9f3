// The checkers of Postgres and MariaDB, on real servers with good and damaged files.
import { open, rm, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkMariadb } from '../../src/databases/mariadb/check-integrity.ts';
import { checkPostgres } from '../../src/databases/postgres/integrity/check-integrity.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import { judgeIntegrity } from '../../src/pipeline/verify/checks/database-integrity.ts';
import { monotonic, seconds } from '../../src/support/clock.ts';
import { OTHER_INDEXES, TABLES_WITHOUT_FILES } from '../../src/databases/common/wording/integrity.ts';
import type { CheckResult } from '../../src/model/check.ts';
import { LocalDatabase } from '../support/local-database.ts';
import { needs } from '../support/needs.ts';
import { findingOf, reasonsOf } from '../support/findings.ts';

let server: LocalDatabase;

function sql(input: string): string {
  const client = server.kind === 'postgres' ? ['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1'] : ['mariadb', '-N'];
  const { status, stdout, stderr } = server.byHand([...client, 'shop'], input);
  expect(status, stderr).toBe(0);
  return String(stdout).trim();
}

async function check({
  budget = 100,
  ...login
}: { budget?: number; user?: string; passwordFile?: string } = {}) {
  const checker = server.kind === 'postgres' ? checkPostgres : checkMariadb;
  const integrity = await checker({ ...server.service, ...login }, monotonic() + budget);
  const observe = async () => judgeIntegrity('db', integrity, seconds(budget));
  const result = await runCheck({ name: '', required: false, doesNotProve: '', covers: [], observe });
  return { ...result, said: `${result.result}: ${result.detail}` };
}

/** Returns what an unproven check has left open, and how far it came. */
async function checkInPart(options?: Parameters<typeof check>[0]) {
  const seen = await check(options);
  expect(seen.result).toBe('unproven');
  const doubts = reasonsOf(seen).filter(({ is }) => is === 'doubt');
  return { doubts, progress: findingOf(seen, 'integrity-check-incomplete').params };
}

const gap = (code: string, table?: string): unknown =>
  expect.objectContaining({
    code,
    ...(table !== undefined && {
      params: expect.objectContaining({ tables: expect.arrayContaining([table]) }),
    }),
  });

/** Returns the faults, by the names of their tables. */
const damagesOf = (seen: CheckResult) =>
  reasonsOf(seen)
    .filter(({ is }) => is === 'fault')
    .toSorted((a, b) => (a.params['table'] as string).localeCompare(b.params['table'] as string));

async function overwrite(path: string, offset: number, bytes: Buffer): Promise<void> {
  const file = await open(path, 'r+');
  await file.write(bytes, 0, bytes.length, offset).finally(() => file.close());
}

describe('Postgres', needs('Postgres', 'root'), () => {
  const PAGE = 8192;
  const EXTENSION = "SELECT extversion FROM pg_extension WHERE extname = 'amcheck'";
  beforeAll(async () => void (server = await LocalDatabase.start('postgres')), 120_000);
  afterAll(() => server[Symbol.asyncDispose]());

  test('does not pass a database without tables', async () => {
    const seen = await check();
    expect(seen).toMatchObject({ notChecked: true, reasons: [{ code: 'integrity-no-tables' }] });
    expect(findingOf(seen, 'integrity-no-tables').params).toEqual({});
  });

  test('passes all kinds of good tables, and leaves no extension', async () => {
    sql(`CREATE TABLE orders AS SELECT n AS id, md5(n::text) AS mail FROM generate_series(1, 2000) n;
      CREATE TABLE pages AS TABLE orders; CREATE TABLE gone AS TABLE orders; CREATE INDEX by_mail ON orders (mail);
      CREATE TABLE letters AS SELECT n, string_agg(md5(n || '.' || m), '') FROM generate_series(1, 50) n, generate_series(1, 150) m GROUP BY n;
      CREATE UNLOGGED TABLE "corrupt "" :x" (t text PRIMARY KEY, tags jsonb); CREATE INDEX ON "corrupt "" :x" USING gin (tags);
      CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE part PARTITION OF parts DEFAULT;
      CREATE MATERIALIZED VIEW later AS TABLE orders WITH NO DATA; CREATE INDEX ON orders (upper(mail)) WHERE id > 5;`);
    const { said, excluded } = await check();
    expect(said).toMatch(/^pass: amcheck checked 6 of 6 tables within a budget of /);
    expect(excluded).toEqual([{ what: OTHER_INDEXES, count: 1 }]);
    expect(sql(EXTENSION)).toBe('');
  });

  test('uses an old amcheck in another schema, and leaves it as it is', async () => {
    sql(`CREATE SCHEMA "Tools"; CREATE EXTENSION amcheck SCHEMA "Tools" VERSION '1.0'`);
    expect((await check()).said).toMatch(/^pass/);
    expect(sql(`${EXTENSION}; DROP EXTENSION amcheck`)).toBe('1.0');
  });

  test('says what an account without privileges left unchecked', async () => {
    sql('CREATE ROLE app LOGIN; GRANT SELECT ON orders TO app');
    const { doubts, progress } = await checkInPart({ user: 'app' });
    expect(progress).toMatchObject({ checker: 'amcheck', checkedTables: 0, tables: 6 });
    expect(doubts).toContainEqual(gap('integrity-privilege-missing'));
    expect(doubts).toContainEqual(gap('integrity-amcheck-unavailable', 'orders'));
  });

  test('does not blame the backup for another sort order', async () => {
    sql(`CREATE COLLATION moving (provider = icu, locale = 'en'); CREATE TABLE words (word text COLLATE moving PRIMARY KEY);
      INSERT INTO words SELECT generate_series(1, 200); CREATE COLLATION moved (provider = icu, locale = 'en-u-kn');
      UPDATE pg_index SET indcollation = 'moved'::regcollation::oid::text::oidvector WHERE indrelid = 'words'::regclass`);
    expect((await checkInPart()).doubts).toContainEqual(gap('integrity-index-out-of-order', 'words'));
    sql('DROP TABLE words');
  });

  test('ends a running statement when the budget runs out', async () => {
    const compare = (body: string): string =>
      `CREATE OR REPLACE FUNCTION compare(int, int) RETURNS int LANGUAGE sql AS '${body}';`;
    sql(`${compare('SELECT $1 - $2')} CREATE OPERATOR CLASS slowly FOR TYPE int USING btree AS OPERATOR 1 <, FUNCTION 1 compare(int, int);
      CREATE TABLE slow (id int); CREATE INDEX ON slow (id slowly); INSERT INTO slow VALUES (1), (2);
      ${compare('SELECT $1 - $2 FROM pg_sleep(600)')}`);
    expect((await checkInPart({ budget: 5 })).doubts.at(-1)).toEqual(gap('integrity-out-of-time'));
    expect(sql(`SET lock_timeout = '20s'; DROP TABLE slow; ${EXTENSION}`)).toBe('');
  });

  test('names each damaged table, and reads the rows of a standby without amcheck', async () => {
    const [index = '', toast = '', heap = '', gone = ''] = sql(
      `SELECT pg_relation_filepath(unnest(ARRAY['by_mail', reltoastrelid::regclass, 'pages', 'gone'])) FROM pg_class WHERE relname = 'letters'`,
    ).split('\n');
    await server.restart(async (data) => {
      for (const file of [index, toast]) await overwrite(join(data, file), 5 * PAGE, Buffer.alloc(2 * PAGE));
      await overwrite(join(data, heap), PAGE, Buffer.alloc(PAGE, 'garbage'));
      await rm(join(data, gone));
    });
    const unreadable = ['gone', 'letters', 'pages'].map((table) => ({
      code: 'table-rows-unreadable',
      subject: 'db',
      params: { table },
    }));
    const corrupt = {
      code: 'table-index-corrupt',
      subject: 'db',
      params: { table: 'orders', index: 'by_mail' },
    };
    expect(damagesOf(await check())).toMatchObject(unreadable.toSpliced(2, 0, corrupt));
    await server.restart((data) => writeFile(join(data, 'standby.signal'), ''));
    expect(damagesOf(await check())).toMatchObject(unreadable);
  });
});

describe('MariaDB', needs('MariaDB', 'root'), () => {
  const PAGE = 16_384;
  beforeAll(async () => void (server = await LocalDatabase.start('mariadb')), 120_000);
  afterAll(() => server[Symbol.asyncDispose]());

  test('passes good tables of each engine, also one that was copied while open', async () => {
    const engines = {
      orders: 'InnoDB',
      gone: 'InnoDB',
      old: 'MyISAM',
      '`corrupt ``;`': 'Aria',
      sessions: 'MEMORY',
    };
    for (const [name, engine] of Object.entries(engines))
      sql(
        `CREATE TABLE ${name} (id int PRIMARY KEY, mail char(32) UNIQUE) ENGINE = ${engine} SELECT seq AS id, md5(seq) AS mail FROM seq_1_to_3000`,
      );
    sql(`CREATE TABLE letters (body longtext) SELECT repeat(md5(seq), 5000) AS body FROM seq_1_to_3;
      CREATE TABLE versions (id int) WITH SYSTEM VERSIONING PARTITION BY HASH (id) PARTITIONS 2;
      CREATE TABLE t (id int); CREATE VIEW stale AS SELECT * FROM t; DROP TABLE t; CREATE SEQUENCE numbers;`);
    // The header's count of clients that have the table open.
    await server.restart((data) => overwrite(join(data, 'shop/old.MYI'), 24, Buffer.from([0, 1])));
    const { said, excluded } = await check();
    expect(said).toMatch(/^pass: CHECK TABLE checked 6 of 6 tables/);
    expect(excluded).toEqual([{ what: TABLES_WITHOUT_FILES, count: 1 }]);
  });

  test('says what the budget or missing privileges left unchecked', async () => {
    const late = await checkInPart({ budget: 0.001 });
    expect(late.progress).toMatchObject({ checkedTables: 0, tables: 6 });
    expect(late.doubts).toContainEqual(gap('integrity-out-of-time'));
    sql('CREATE USER app@localhost; GRANT INSERT ON orders TO app@localhost');
    const { doubts, progress } = await checkInPart({ user: 'app', passwordFile: '/dev/null' });
    expect(progress).toMatchObject({ account: 'app' });
    expect(doubts).toContainEqual(gap('integrity-privilege-missing', 'orders'));
  });

  test('names each damaged table', async () => {
    await server.restart(async (data) => {
      for (const name of ['orders', 'letters'])
        await overwrite(join(data, `shop/${name}.ibd`), 8 * PAGE + 1000, Buffer.alloc(1000, 'garbage'));
      await truncate(join(data, 'shop/old.MYD'), 5000);
      for (const file of ['shop/gone.ibd', 'ib_buffer_pool']) await rm(join(data, file));
    });
    const seen = await check();
    expect(damagesOf(seen), JSON.stringify(seen.excluded)).toMatchObject(
      ['gone', 'letters', 'old', 'orders'].map((table) => ({ subject: 'db', params: { table } })),
    );
  });
});
