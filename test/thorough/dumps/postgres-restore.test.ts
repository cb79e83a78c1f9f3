// The dump method for Postgres with a server of this machine: what is restored, and what is reported when that fails.
import { rm, truncate } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { ArtifactReader } from '../../../src/model/method.ts';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import type { PostgresService } from '../../../src/databases/postgres/server.ts';
import { brokenAfter, failureOf, finding } from '../../support/method-lab.ts';
import { needs } from '../../support/needs.ts';
import { useLocalPostgres } from './local-postgres.ts';
import { openArtifactStore, type ArtifactStore } from '../../support/artifact-store.ts';

const SHOP = `
  CREATE TABLE receipts AS SELECT i, repeat(md5(i::text), 1024) AS paper FROM generate_series(1, 32) AS i;
  CREATE INDEX ON receipts (i);`;
const DIGEST = 'SELECT count(*), sum(length(paper)), md5(string_agg(paper, $$$$ ORDER BY i)) FROM receipts';
const DATABASE = 'database.dump.zst';

const method = postgresDump();
describe('the dump method for Postgres', needs('Postgres', 'root'), () => {
  const server = useLocalPostgres();
  let shop: PostgresService;
  let fresh: PostgresService;
  let store: ArtifactStore;

  beforeAll(async () => {
    await server.sql('CREATE ROLE reader LOGIN');
    shop = await server.createDatabase('shop', SHOP);
    store = await openArtifactStore();
  });
  beforeEach(async () => {
    fresh = await server.createDatabase('fresh');
  });
  afterAll(() => store[Symbol.asyncDispose]());

  const backUp = async (from = shop): Promise<ArtifactReader> =>
    store.reader(await method.backup(from, store.writer));

  test('restores into another database', async () => {
    await method.restore(await backUp(), fresh);
    expect(await server.sql(DIGEST, 'fresh')).toBe(await server.sql(DIGEST, 'shop'));
  });

  test('ends a restore when the stream of the roles breaks', async () => {
    const broken = brokenAfter(await backUp(), 'globals.sql.zst', 10);
    expect(await failureOf(method.restore(broken, fresh))).toMatchObject(finding('artifact-unreadable'));
  });

  test('reports a truncated dump with the message of pg_restore', async () => {
    const artifact = await backUp();
    await truncate(store.path(DATABASE), 2 ** 19);
    expect(await failureOf(method.restore(artifact, fresh))).toMatchObject({
      ...finding('postgres-failed'),
      output: expect.stringContaining('could not read from input file: end of file'),
    });
  });

  test('reports a missing permission with the message of the server', async () => {
    expect(await failureOf(backUp({ ...shop, user: 'reader' }))).toMatchObject({
      ...finding('postgres-failed'),
      output: expect.stringContaining('permission denied for table pg_authid'),
    });
  });

  test('reports a missing database with the message of the server', async () => {
    expect(await failureOf(backUp(server.source('nowhere')))).toMatchObject({
      ...finding('postgres-failed'),
      output: expect.stringContaining('database "nowhere" does not exist'),
    });
  });

  test('refuses an empty database', async () => {
    expect(await failureOf(backUp(fresh))).toMatchObject(finding('empty-database'));
  });

  test.for([
    ['more rows', { tables: { 'public.receipts': 33 } }, 'public.receipts: expected 33 rows, got 32'],
    ['another table', { tables: { 'public.lost': 0 } }, 'public.lost: expected 0 rows, got no table'],
    ['large objects', { largeObjects: 1 }, 'large objects: expected 1 rows, got 0'],
  ] as const)('refuses a dump whose metadata claims %s than it has', async ([, claims, output]) => {
    const artifact = await backUp();
    const claimed = { ...artifact, metadata: { ...artifact.metadata, ...claims } };
    expect(await failureOf(method.restore(claimed, fresh))).toMatchObject({
      ...finding('rows-missing'),
      output,
    });
  });

  test('records the rows of the snapshot that the dump has, not those of its end', async () => {
    const writer = {
      ...store.writer,
      put: async (file: string, content: Readable) => {
        if (file === DATABASE) await server.sql("INSERT INTO receipts VALUES (1000, 'later')", 'shop');
        await store.writer.put(file, content);
      },
    };
    try {
      const { tables } = await method.backup(shop, writer);
      expect(tables).toEqual({ 'public.receipts': 32 });
    } finally {
      await server.sql('DELETE FROM receipts WHERE i = 1000', 'shop');
    }
  });

  test('replaces what the image and a newer version of the application have set up', async () => {
    const artifact = await backUp();
    await server.sql(
      `CREATE EXTENSION hstore; CREATE TABLE receipts (i int PRIMARY KEY, tags hstore); CREATE TABLE pages (receipt int REFERENCES receipts)`,
      'fresh',
    );
    await method.restore(artifact, fresh);
    expect(await server.sql(DIGEST, 'fresh')).toBe(await server.sql(DIGEST, 'shop'));
    expect(await server.sql(`SELECT count(*) FROM pg_class WHERE relname = 'pages'`, 'fresh')).toBe('0');
  });

  test('restores what is in another tablespace into the default one', async () => {
    const location = String(server.shell('mktemp -d')).trim();
    await server.sql(`CREATE TABLESPACE fast LOCATION '${location}'`);
    const far = await server.createDatabase('far', 'CREATE TABLE rows TABLESPACE fast AS SELECT 1 AS id');
    try {
      const artifact = await backUp(far);
      expect(await text(artifact.open('globals.sql.zst'))).not.toContain('TABLESPACE');
      await method.restore(artifact, fresh);
      expect(
        await server.sql(
          `SELECT id, spcname FROM rows, pg_class LEFT JOIN pg_tablespace t ON t.oid = reltablespace WHERE relname = 'rows'`,
          'fresh',
        ),
      ).toBe('1|');
    } finally {
      await server.sql('DROP DATABASE far WITH (FORCE)');
      await server.sql('DROP TABLESPACE fast');
      await rm(location, { recursive: true });
    }
  });
});
