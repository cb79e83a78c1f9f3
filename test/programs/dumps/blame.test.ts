// Real servers load dumps as in a drill of a dump alone: a truncated dump is to blame, and one that needs another server is not.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { IN_PLACE_OF } from '../../../src/databases/alone.ts';
import { loadMariadbDump } from '../../../src/databases/mariadb/load-dump.ts';
import { loadPostgresDump } from '../../../src/databases/postgres/load-dump.ts';
import { kindOfImage } from '../../../src/databases/recognise.ts';
import { blameChosenServer } from '../../../src/pipeline/restore/chosen-server.ts';
import type { ServiceFacts } from '../../../src/project/compose/facts.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const TRUNCATED = {
  blame: 'finding',
  message: expect.stringMatching(/ends too early|end of file|truncated|cannot be read/) as string,
};

const truncate = (dump: Buffer): Buffer => dump.subarray(0, Math.floor((dump.length * 2) / 3));

/** Returns the error of the drill. Its server has a guessed version, which excuses each statement that it refuses. */
function judge(loading: Promise<unknown>, image: string): Promise<unknown> {
  const labels: ServiceFacts['labels'] = { [IN_PLACE_OF]: 'unknown' };
  const service = { image, labels, database: kindOfImage(image) } as ServiceFacts;
  return loading.then(
    () => 'loaded',
    (error: unknown) => blameChosenServer(error, service),
  );
}

describe('Postgres', { ...needs('Postgres', 'root'), timeout: 120_000 }, () => {
  const ADMINER = `-- Adminer 4.8.1 PostgreSQL 17.2 dump

CREATE TABLE "public"."tools" ("id" integer);
INSERT INTO "tools" VALUES (1);
`;
  let server: LocalDatabase;
  const dump = (...options: string[]): Buffer => server.byHand(['pg_dump', ...options, 'origin']).stdout;
  beforeAll(async () => {
    server = await LocalDatabase.start('postgres');
    const orders = 'CREATE TABLE orders AS SELECT md5(n::text) FROM generate_series(1, 5000) n';
    server.byHand(['psql', 'postgres'], `CREATE DATABASE origin;\n\\connect origin\n${orders}`);
  });
  afterAll(() => server[Symbol.asyncDispose]());

  function load(content: string | Buffer): Promise<unknown> {
    server.byHand(['psql', 'postgres'], 'DROP DATABASE shop; CREATE DATABASE shop');
    const options = { createsRoles: true, createsLocales: true };
    const loading = loadPostgresDump(server.service, Readable.from([Buffer.from(content)]), options);
    return judge(loading, 'postgres:17');
  }

  test.for([
    ['SQL', () => dump()],
    ['compressed SQL', () => gzipSync(dump())],
    ['the custom format', () => dump('--format=custom')],
    ['the tar format', () => dump('--format=tar')],
  ] as const)('blames %s only if it is truncated', async ([, make]) => {
    expect(await load(make())).toBe('loaded');
    expect(await load(truncate(make()))).toMatchObject(TRUNCATED);
  });

  test('blames an export of Adminer only if it lacks its last line', async () => {
    expect(await load(`${ADMINER}\n-- 2026-12-20 03:04:05.678+00\n`)).toBe('loaded');
    expect(await load(ADMINER)).toMatchObject(TRUNCATED);
  });

  test('doubts the version of the server if the dump has a type that is gone', async () => {
    expect(await load("SET client_encoding = 'UTF8';\nCREATE TABLE t (at abstime);\n")).toMatchObject({
      blame: 'lab',
      message: expect.stringMatching(/does not exist.*states no version/),
    });
  });

  test('names the extensions that the server lacks, and the image that has them', async () => {
    const extensions = 'CREATE EXTENSION pg_graphql;\nCREATE EXTENSION supabase_vault;\n';
    expect(await load(String(dump()).replace('CREATE TABLE', `${extensions}$&`))).toMatchObject({
      blame: 'lab',
      message: expect.stringContaining('pg_graphql, supabase_vault'),
      hint: expect.stringContaining('supabase/postgres'),
    });
  });

  test('names a locale of Windows, and the dump that does not need it', async () => {
    const ofWindows = String(dump('--create'))
      .replaceAll('origin', 'laden')
      .replace("LOCALE = 'C'", "LOCALE = 'German_Germany.1252'");
    expect(await load(ofWindows)).toMatchObject({
      blame: 'lab',
      message: expect.stringMatching(/postgres:17 .*"German_Germany.1252"/),
      hint: expect.stringContaining('without --create'),
    });
  });
});

test('blames a truncated dump of MariaDB', { ...needs('MariaDB', 'root'), timeout: 120_000 }, async () => {
  await using server = await LocalDatabase.start('mariadb');
  server.byHand(['mariadb', 'shop'], 'CREATE TABLE posts SELECT md5(seq) AS title FROM seq_1_to_700');
  const dump = truncate(server.byHand(['mariadb-dump', 'shop']).stdout);
  const loading = loadMariadbDump(server.service, Readable.from([dump]), { createsRoles: true });
  expect(await judge(loading, 'mariadb:11.8')).toMatchObject(TRUNCATED);
});

test('refuses a truncated file of SQLite', needs('sqlite3', 'python3'), () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-drill-sqlite-'));
  const [source, loaded] = [join(folder.path, 'notes.db'), join(folder.path, 'loaded.db')];
  const notes = 'CREATE TABLE notes AS SELECT hex(randomblob(80)) FROM generate_series(1, 900)';
  execFileSync('sqlite3', [source, notes]);
  const program = join(import.meta.dirname, '../../../src/databases/sqlite/load-sqlite.py');
  const load = (input: Buffer) =>
    spawnSync('python3', [program, loaded, 'sqlite', '0'], { input, encoding: 'utf8' });
  expect(load(readFileSync(source))).toMatchObject({ status: 0 });
  expect(load(truncate(readFileSync(source)))).toMatchObject({
    status: 3,
    stderr: expect.stringMatching(/malformed|truncated/),
  });
});
