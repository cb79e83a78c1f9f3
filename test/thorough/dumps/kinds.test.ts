// Dumps that people have and that are unlike those of a usual mariadb-dump or pg_dump: each is judged as the server's own client judges it, and
// no message has anything of a row.
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadMariadbDump } from '../../../src/databases/mariadb/load-dump.ts';
import { loadPostgresDump } from '../../../src/databases/postgres/load-dump.ts';
import { describeError } from '../../../src/support/errors.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { failureOf, finding } from '../../support/method-lab.ts';
import { needs } from '../../support/needs.ts';

const LIMIT = 300_000;
const stream = (sql: string | Buffer): Readable => Readable.from([Buffer.from(sql)]);

describe('mariadb', needs('MariaDB', 'root'), () => {
  const TABLE = 'CREATE TABLE books (id INT PRIMARY KEY, title VARCHAR(90));\n';
  let server: LocalDatabase;
  beforeAll(async () => {
    server = await LocalDatabase.start('mariadb');
  }, LIMIT);
  afterAll(() => server[Symbol.asyncDispose]());

  const load = (sql: string | Buffer) => {
    server.byHand(['mariadb'], 'DROP DATABASE IF EXISTS shop; CREATE DATABASE shop');
    return loadMariadbDump(server.service, stream(sql));
  };

  test.for([
    [
      'names without quotes, and rows that may be there',
      `${TABLE}INSERT  IGNORE INTO books (id, title) VALUES (1,'a;('),(1,'b');`,
      1,
    ],
    [
      'what another program writes',
      `SET NAMES utf8mb4;\nDELIMITER ;;\nCREATE FUNCTION one() RETURNS int DETERMINISTIC\nRETURN 1;;\nDELIMITER ;\n${TABLE}INSERT INTO \`books\` (\`id\`, \`title\`) VALUES\n(1,\t'it''s\n-- MariaDB dump 10.19\n'),\n(2,\tNULL);\n`,
      2,
    ],
    [
      'a view with the rights of who uses it, whose author is gone',
      `${TABLE}INSERT INTO books VALUES (1, 'a');\nCREATE DEFINER=\`gone\`@\`%\` SQL SECURITY INVOKER VIEW titles AS SELECT title FROM books;\n`,
      1,
    ],
  ] as const)('loads %s', async ([, sql, rows]) => {
    expect(await load(sql)).toMatchObject({ tables: 1, rows, warnings: [] });
  });

  test('keeps the passwords of the image, and says that the plain client stops at its accounts', async () => {
    const accounts =
      "CREATE USER root@localhost;\nALTER USER root@localhost IDENTIFIED BY 'of-production';\nCREATE USER clerk;\n";
    const { warnings, codedWarnings } = await load(`${TABLE}${accounts}`);
    expect(warnings).toHaveLength(1);
    expect(codedWarnings).toMatchObject([
      { code: 'dump-needs-force-option', params: { error: expect.stringContaining('CREATE USER failed') } },
    ]);
    expect(
      String(server.byHand(['mariadb', '-N'], "SELECT count(*) FROM mysql.user WHERE user = 'clerk'").stdout),
    ).toBe('1\n');
  });

  const BEGIN = '-- MariaDB dump 10.19  Distrib 11.8.3-MariaDB, for debian-linux-gnu (x86_64)\n--\n';
  test.for([
    [
      'a dump that ends in a value',
      `${BEGIN}${TABLE}INSERT INTO books VALUES (1,'private\nprivate`,
      'dump-cut-off',
    ],
    [
      'a dump that ends after a row',
      `${BEGIN}${TABLE}INSERT INTO books VALUES (1,'private');\n`,
      'dump-cut-off',
    ],
    [
      'values that don’t fit',
      `${TABLE}INSERT INTO books VALUES ('private\nprivate','');\n`,
      'mariadb-failed',
    ],
    [
      'a rule of the application',
      `${TABLE}SIGNAL SQLSTATE '45000' SET message_text = 'private';\n`,
      'mariadb-failed',
    ],
    [
      'a view whose author is gone',
      `${TABLE}CREATE DEFINER=gone VIEW titles AS SELECT title FROM books;\n`,
      'no-definer',
    ],
  ] as const)('refuses %s', async ([, sql, code]) => {
    const failure = await failureOf(load(sql));
    expect(failure).toMatchObject(finding(code));
    expect(describeError(failure)).not.toMatch(/private|only-here/);
  });

  test('names what can’t be loaded', async () => {
    const folder = execFileSync('tar', ['-c', 'package.json']);
    expect(await failureOf(load(folder))).toMatchObject({
      blame: 'usage',
      message: 'expected an SQL dump, got a tar file or a directory (service shop_db)',
      hint: expect.stringContaining('mydumper'),
    });
    const { database: _, ...service } = server.service;
    expect(await failureOf(loadMariadbDump({ ...service, database: 'shop' }, stream('')))).toMatchObject(
      finding('empty-dump'),
    );
  });
});

describe('postgres', needs('Postgres', 'root'), () => {
  const DUMP = '--\n-- PostgreSQL database dump\n--\n';
  const END = '--\n-- PostgreSQL database dump complete\n--\n';
  const TABLE = 'CREATE TABLE public.books (id int, title text);\n';
  let server: LocalDatabase;
  beforeAll(async () => {
    server = await LocalDatabase.start('postgres');
  }, LIMIT);
  afterAll(() => server[Symbol.asyncDispose]());

  const load = (sql: string) => {
    server.byHand(['psql', 'postgres'], 'DROP DATABASE IF EXISTS shop;\nCREATE DATABASE shop;');
    return loadPostgresDump(server.service, stream(sql));
  };

  test('loads what another program writes, also where a value quotes a dump', async () => {
    const quoted = `How?\n${DUMP}-- Data for Name: books; Type: TABLE DATA\n\nCOPY public.books (id) FROM stdin;\n\\connect gone\n`;
    expect(
      await load(`${TABLE}INSERT INTO books VALUES (1, '${quoted}');\nINSERT INTO books VALUES (2, 'b');\n`),
    ).toMatchObject({
      tables: 1,
      rows: 2,
      warnings: [],
    });
  });

  const ROWS =
    '-- Data for Name: books; Type: TABLE DATA\n\nCOPY public.books (id, title) FROM stdin;\n1\ta\n2\tb\n\\.\n';
  const SETTINGS = `SET statement_timeout = 0;\nSET client_encoding = 'UTF8';\n`;
  test.for([
    [
      'messages of the server before it and line ends of a terminal, as `docker exec -t` writes them',
      `WARNING:  database "shop" has a collation version mismatch
DETAIL:  The database was created using collation version 2.36, but the operating system provides version 2.41.
HINT:  Rebuild all objects in this database, and run ALTER DATABASE shop REFRESH COLLATION VERSION.
${DUMP}${SETTINGS}${TABLE}${ROWS}${END}`.replaceAll('\n', '\r\n'),
      /^dump-has-log-messages$/,
    ],
    [
      'a warning of pg_dump before it',
      `pg_dump: warning: there are circular foreign-key constraints on this table:
pg_dump: detail: books
${DUMP}${SETTINGS}${TABLE}${ROWS}${END}`,
      /^dump-has-log-messages$/,
    ],
    [
      'statistics of a newer version after its rows',
      `${DUMP}${SETTINGS}${TABLE}${ROWS}SELECT * FROM pg_catalog.pg_restore_relation_stats(
\t'version', '180000'::integer,
\t'relname', 'books'
);
${END}`,
      /pg_restore_relation_stats/,
    ],
  ] as const)('loads all rows of a dump with %s', async ([, sql, warning]) => {
    const loaded = await load(sql);
    expect(loaded).toMatchObject({ tables: 1, rows: 2 });
    const shown = loaded.warnings.map(
      (one) => loaded.codedWarnings?.find(({ text }) => text === one)?.code ?? one,
    );
    expect(shown).toEqual([expect.stringMatching(warning)]);
  });

  test('creates a database that the service has not', async () => {
    const service = { ...server.service, database: 'elsewhere' };
    const loaded = loadPostgresDump(service, stream(`${TABLE}INSERT INTO books VALUES (1, 'a');\n`), {
      createDatabase: true,
    });
    expect(await loaded).toMatchObject({ tables: 1, rows: 1 });
  });

  test.for([
    [
      'a dump that ends in a value',
      `${DUMP}${TABLE}INSERT INTO public.books VALUES (1, 'private\nprivate`,
      /ends too early/,
    ],
    ['the same of another program', `${TABLE}INSERT INTO public.books VALUES (1, 'private`, /ends too early/],
    [
      'a dump that ends after a row',
      `${DUMP}${TABLE}INSERT INTO public.books VALUES (1, 'private');\n`,
      /ends too early/,
    ],
    [
      'values that don’t fit',
      `${TABLE}INSERT INTO books VALUES ('private\nprivate', '');\n`,
      /syntax for type integer: "…"$/,
    ],
    [
      'a function that finds nothing in the empty search path of a dump',
      `${DUMP}SELECT pg_catalog.set_config('search_path', '', false);
CREATE FUNCTION public.clean(a text) RETURNS text LANGUAGE sql AS 'SELECT lower(a)';
CREATE FUNCTION public.slug(a text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN clean(a); END';
CREATE TABLE public.articles (title text, slug text GENERATED ALWAYS AS (public.slug(title)) STORED);
-- Data for Name: articles; Type: TABLE DATA

COPY public.articles (title) FROM stdin;
private
\\.
${END}`,
      /: function clean\(text\) does not exist$/,
    ],
  ] as const)('refuses %s', async ([, sql, message]) => {
    const failure = await failureOf(load(sql));
    expect(failure).toMatchObject({ ...finding('dump-failed'), message: expect.stringMatching(message) });
    expect(describeError(failure)).not.toMatch(/private/);
  });
});

describe('sqlite', needs('sqlite3'), () => {
  const program = join(import.meta.dirname, '../../../src/databases/sqlite/load-sqlite.py');
  const folder = mkdtempSync(join(tmpdir(), 'swarm-drill-sqlite-'));
  const loaded = join(folder, 'loaded.db');
  afterAll(() => rmSync(folder, { recursive: true }));
  const load = (input: string | Buffer, kind = 'sql', log = 0) =>
    spawnSync('python3', [program, loaded, kind, String(log)], { input, encoding: 'utf8' });
  const titles = (): string =>
    execFileSync('sqlite3', [loaded, 'SELECT hex(title) FROM books'], { encoding: 'utf8' });

  test(
    'gives the file the access of the one that it replaces, or else of its directory',
    needs('root'),
    () => {
      const accessAfter = (script: string): string => {
        const cwd = mkdtempSync(join(folder, 'volume-'));
        const all = `umask 022; ${script}; python3 "$0" "$PWD/app.db" sql 0 >&2; stat -c '%u:%g %a' app.db`;
        const input = 'CREATE TABLE books (title);';
        return execFileSync('sh', ['-ec', all, program], {
          cwd,
          input,
          encoding: 'utf8',
          stdio: 'pipe',
        }).trim();
      };
      expect(accessAfter(': >app.db; chown 33:34 app.db; chmod 660 app.db')).toBe('33:34 660');
      expect(accessAfter('chown 35:36 .; chmod 755 .')).toBe('35:36 644');
      expect(accessAfter('chown 0:36 .; chmod 775 .')).toBe('0:36 664');
      expect(accessAfter('chmod 1777 .')).toBe('0:0 644');
    },
  );

  test.for([
    [
      'several statements in a line',
      "BEGIN; CREATE TABLE books (title); INSERT INTO books VALUES ('a;b'); COMMIT;",
      'a;b',
    ],
    [
      'a comment at the end',
      "BEGIN;\nCREATE TABLE books (title);\nINSERT INTO books VALUES ('a');\nCOMMIT;\n-- done\n",
      'a',
    ],
    [
      'control characters as newer programs write them',
      "BEGIN;\nCREATE TABLE books (title);\nINSERT INTO books VALUES (unistr('a\\u000ab\\\\'));\nCOMMIT;\n",
      'a\nb\\',
    ],
  ] as const)('loads %s', ([, dump, title]) => {
    expect(load(dump)).toMatchObject({ status: 0 });
    expect(titles()).toBe(`${Buffer.from(title).toString('hex').toUpperCase()}\n`);
  });

  test('loads a file of a running application with its log, which has the last rows', () => {
    const [source, copy] = [join(folder, 'app.db'), join(folder, 'copy.db')];
    const copied = `.shell cp ${source} ${copy} && cp ${source}-wal ${copy}-wal`;
    const rows = 'PRAGMA journal_mode = wal; CREATE TABLE books (title); PRAGMA wal_checkpoint;';
    execFileSync('sqlite3', [source, rows, "INSERT INTO books VALUES ('last');", copied]);
    copyFileSync(copy, loaded);
    const log = readFileSync(`${copy}-wal`);
    const file = readFileSync(copy);
    expect(JSON.parse(load(file, 'sqlite').stdout)).toMatchObject({ tables: { books: 0 } });
    const both = load(Buffer.concat([log, file]), 'sqlite', log.length);
    expect(JSON.parse(both.stdout)).toMatchObject({ tables: { books: 1 } });
  });

  test.for([
    [
      'a dump that ends in a value',
      "BEGIN;\nCREATE TABLE books (title);\nINSERT INTO books VALUES ('private\nprivate",
      'ends too early',
    ],
    [
      'a dump that ends after a row',
      "BEGIN;\nCREATE TABLE books (title);\nINSERT INTO books VALUES ('private');\n",
      'ends too early',
    ],
    [
      'a mistake',
      "BEGIN;\nCREATE TABLE books (title);\nINSERT INTO books VALUES ('a' 'private\n');\nCOMMIT;\n",
      'syntax error',
    ],
  ] as const)('refuses %s', ([, dump, reason]) => {
    const { status, stderr } = load(dump);
    expect({ status, stderr }).toEqual({ status: 3, stderr: expect.stringContaining(reason) });
    expect(stderr).not.toContain('private');
  });
});
