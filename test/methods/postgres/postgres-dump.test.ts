// Dumps of a Postgres server in a container: those that are interrupted, those that need the image's version, and the counts that a
// user's job writes beside its dump. The other cases run without a lab, in test/thorough/dumps/.
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { ArtifactReader } from '../../../src/model/method.ts';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import type { PostgresService } from '../../../src/databases/postgres/server.ts';
import { seconds } from '../../../src/support/clock.ts';
import { brokenAfter, failureOf, finding, fullDuring } from '../../support/method-lab.ts';
import { PostgresServer } from '../../support/postgres-server.ts';
import { runCountLines } from '../count-lines.ts';
import { openArtifactStore, type ArtifactStore } from '../../support/artifact-store.ts';

/** A database whose dump is larger than all buffers between the server and its reader. */
const SHOP = `
  CREATE TABLE receipts AS SELECT i, repeat(md5(i::text), 32768) AS paper FROM generate_series(1, 32) AS i;
  CREATE INDEX ON receipts (i);`;
const DIGEST = 'SELECT count(*), sum(length(paper)), md5(string_agg(paper, $$$$ ORDER BY i)) FROM receipts';
const DATABASE = 'database.dump.zst';

const method = postgresDump();
let server: PostgresServer;
let shop: PostgresService;
let fresh: PostgresService;
let store: ArtifactStore;

beforeAll(async () => {
  server = await PostgresServer.start('dump');
  shop = await server.createDatabase('shop', SHOP);
  store = await openArtifactStore();
});
beforeEach(async () => {
  fresh = await server.createDatabase('fresh');
});
afterAll(async () => {
  await store[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const backUp = async (from = shop): Promise<ArtifactReader> =>
  store.reader(await method.backup(from, store.writer));

test('ends a restore whose stream breaks, and can repeat it', async () => {
  const artifact = await backUp();
  const broken = brokenAfter(artifact, DATABASE, 4 * 2 ** 20);
  expect(await failureOf(method.restore(broken, fresh))).toMatchObject(finding('artifact-unreadable'));
  await server.clientsEnded();
  await method.restore(artifact, fresh);
  expect(await server.sql(DIGEST, 'fresh')).toBe(await server.sql(DIGEST, 'shop'));
});

test('ends a backup in time when another session has locked a table', async () => {
  const impatient = { ...shop, lockLimit: seconds(1) };
  const blocked = await server.whileLocked('shop', 'receipts', () => failureOf(backUp(impatient)));
  expect(blocked).toMatchObject({
    ...finding('locked'),
    output: expect.stringContaining('due to lock timeout'),
  });
  await server.clientsEnded();
  expect(await server.sql('SELECT count(*) FROM receipts', 'shop')).toBe('32');
});

test("counts production's rows with the line that `init` prints", async () => {
  await server.sql(
    'CREATE TABLE "order items" AS SELECT generate_series(1, 70000); CREATE SCHEMA sales; CREATE TABLE sales.empty ();',
    'owner',
  );
  expect(await runCountLines(server.swarm, 'pg', 'postgres')).toEqual({
    db: { amounts: { tables: { 'order items': 70_000, 'sales.empty': 0 } }, flaws: {} },
  });
});

test('leaves no dump running when the vault refuses half-way', async () => {
  const full = fullDuring(DATABASE, store);
  expect(await failureOf(method.backup(shop, full))).toMatchObject(finding('vault-refused'));
  await server.clientsEnded();
});

test('reports a server that is killed during a dump, and the server runs again', async () => {
  const put = async (file: string, content: Readable): Promise<void> => {
    if (file === DATABASE) await server.kill();
    for await (const _chunk of content);
  };
  expect(await failureOf(method.backup(shop, { ...store.writer, put }))).toMatchObject(
    finding('interrupted'),
  );
  await server.swarm.converged();
  expect(await server.sql('SELECT count(*) FROM receipts', 'shop')).toBe('32');
});

test('reports a server that is killed during a restore, and the server runs again', async () => {
  const artifact = await backUp();
  const open = (file: string): Readable =>
    file === DATABASE
      ? artifact.open(file).compose(async function* (chunks: AsyncIterable<Buffer>) {
          let count = 0;
          for await (const chunk of chunks) {
            if (++count === 2) await server.kill();
            yield chunk;
          }
        })
      : artifact.open(file);
  expect(await failureOf(method.restore({ ...artifact, open }, fresh))).toMatchObject(finding('interrupted'));
  await server.swarm.converged();
  expect(await server.sql('SELECT count(*) FROM receipts', 'shop')).toBe('32');
});

test('restores memberships that the superuser of another set-up granted', async () => {
  const artifact = await backUp();
  const globals = `CREATE ROLE postgres;\nALTER ROLE postgres WITH SUPERUSER;\nCREATE ROLE clerks;
--\n-- Role memberships\n--\n\nGRANT clerks TO reader WITH INHERIT TRUE GRANTED BY postgres;\n`;
  const open = (file: string): Readable =>
    file === 'globals.sql.zst' ? Readable.from([Buffer.from(globals)]) : artifact.open(file);
  await method.restore({ ...artifact, open }, fresh);
  expect(await server.sql(`SELECT pg_has_role('reader', 'clerks', 'USAGE')`)).toBe('t');
  await server.sql('DROP ROLE clerks; DROP ROLE postgres');
});

test('creates a database with its locale, whether there is one or not', async () => {
  await server.sql(`DROP DATABASE IF EXISTS german; DROP DATABASE IF EXISTS "a=b 'c'"`);
  await server.sql(
    `CREATE DATABASE german TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de' LOCALE 'C.UTF-8'`,
  );
  await server.sql('CREATE TABLE words AS SELECT 1 AS id', 'german');
  const artifact = await backUp(server.source('german'));
  await method.restore(artifact, server.source("a=b 'c'"));
  expect(
    await server.sql(`SELECT datlocprovider, datlocale FROM pg_database WHERE datname = 'a=b ''c'''`),
  ).toBe('i|de');
  await method.restore(artifact, fresh);
  expect(await server.sql(`SELECT datlocale FROM pg_database WHERE datname = 'fresh'`)).toBe('de');
});

test('restores the rows when the server lacks the locale of the dump', async () => {
  const artifact = await backUp();
  const definition = await text(artifact.open('definition.sql.zst'));
  const elsewhere = definition.replace(/LOCALE = '[^']+'/, `LOCALE = 'xx_XX.utf8'`);
  const open = (file: string): Readable =>
    file === 'definition.sql.zst' ? Readable.from([Buffer.from(elsewhere)]) : artifact.open(file);
  expect(await failureOf(method.restore({ ...artifact, open }, fresh))).toMatchObject({
    ...finding('postgres-failed'),
    message: expect.stringContaining('invalid LC_COLLATE locale name: "xx_XX.utf8"'),
  });
  expect(await server.sql(DIGEST, 'fresh')).toBe(await server.sql(DIGEST, 'shop'));
});
