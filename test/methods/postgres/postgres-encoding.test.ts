// A server whose databases are not in UTF-8, with names and texts that are not ASCII.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { readDatabase } from '../../support/database-contents.ts';
import { PostgresServer } from '../../support/postgres-server.ts';

const SHOP = `
  SET client_encoding = 'UTF8';
  CREATE ROLE "müller" LOGIN;
  ALTER DATABASE shop OWNER TO "müller";
  GRANT CONNECT ON DATABASE shop TO "müller" WITH GRANT OPTION;
  COMMENT ON DATABASE shop IS 'Geschäft';
  ALTER DATABASE shop SET shop.greeting = 'Grüße';
  CREATE TABLE "é" AS SELECT 'Käse' AS name;
  CREATE TABLE "è" AS SELECT i FROM generate_series(1, 3) AS i;
  ALTER TABLE "é" OWNER TO "müller";`;

let server: PostgresServer;

beforeAll(async () => {
  server = await PostgresServer.start('encoding', {
    change: (stack) => stack.replace('--data-checksums', '--data-checksums --encoding=LATIN1 --locale=C'),
  });
});
afterAll(() => server[Symbol.asyncDispose]());

test('restores names and texts of a database in LATIN1 from its dump', async () => {
  await using store = await openArtifactStore();
  const shop = await server.createDatabase('shop', SHOP);
  const before = await readDatabase(server, 'shop');
  expect(Object.keys(before.rows)).toEqual(['public."è"', 'public."é"']);
  const metadata = await postgresDump().backup(shop, store.writer);
  expect(metadata).toMatchObject({
    encoding: 'LATIN1',
    tables: { 'public."é"': 1, 'public."è"': 3 },
  });
  await server.sql(`SET client_encoding = 'UTF8'; DROP DATABASE shop; DROP ROLE "müller"`);
  await postgresDump().restore(store.reader(metadata), shop);
  expect(await readDatabase(server, 'shop')).toEqual(before);
});

test('keeps every byte of a database without an encoding', async () => {
  await using store = await openArtifactStore();
  await server.sql(`CREATE DATABASE raw TEMPLATE template0 ENCODING 'SQL_ASCII'`);
  const bytes = `SELECT encode(convert_to(word, 'SQL_ASCII'), 'hex') FROM words`;
  await server.sql(
    `SET client_encoding = 'SQL_ASCII'; CREATE TABLE words AS SELECT E'\\xe9\\xff' AS word`,
    'raw',
  );
  expect(await server.sql(bytes, 'raw')).toBe('e9ff');
  const raw = server.source('raw');
  const metadata = await postgresDump().backup(raw, store.writer);
  await server.sql('DROP DATABASE raw');
  await postgresDump().restore(store.reader(metadata), raw);
  expect(await server.sql(bytes, 'raw')).toBe('e9ff');
});
