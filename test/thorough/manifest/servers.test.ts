// Production's servers are counted like restored ones, and a locked table delays neither the manifest nor a writer.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sqlServerOf } from '../../../src/databases/recognise.ts';
import { pairServer } from '../../../src/pipeline/verify/production/pair-server.ts';
import { utcNow } from '../../../src/support/clock.ts';
import { LiveDatabase, onSecond, tablesOf } from '../../support/live-database.ts';
import { needs } from '../../support/needs.ts';

const COMMON = `CREATE TABLE first (id serial, n int); INSERT INTO first (n) VALUES (1);
  CREATE TABLE orders (id serial, n int); INSERT INTO orders (n) VALUES (1), (2), (3), (4), (5); DELETE FROM orders WHERE n < 3;
  CREATE TABLE paid AS SELECT * FROM orders; CREATE TABLE sent AS SELECT * FROM orders;
  CREATE VIEW recent AS SELECT * FROM orders; CREATE DATABASE wiki;
  CREATE USER reader; GRANT SELECT ON orders TO reader;`;
const PAGES = 'CREATE TABLE pages AS SELECT 1 AS n; CREATE INDEX by_n ON pages (n);';

describe.for([
  {
    kind: 'postgres',
    product: 'Postgres',
    schema: `CREATE TABLE "odd ""\n\\q :ü;" AS SELECT 1 AS n; CREATE MATERIALIZED VIEW totals AS SELECT 1; CREATE UNLOGGED TABLE cache AS SELECT 1 AS n;
      CREATE TABLE parts (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (7);
      CREATE SCHEMA wiki; CREATE TABLE wiki.pages (n int); ALTER TABLE orders ENABLE ROW LEVEL SECURITY; ANALYZE;\n\\c wiki\n${PAGES}`,
    lock: 'BEGIN; LOCK orders, paid, sent;',
    kill: "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'swarm-drill'",
    cache: { rows: 1, isVolatile: true },
  },
  {
    kind: 'mariadb',
    product: 'MariaDB',
    schema: `CREATE TABLE \`odd \`\`'ü;\` AS SELECT 1 AS n; CREATE TABLE cache ENGINE = MEMORY AS SELECT 1 AS n;
      CREATE TABLE old ENGINE = MyISAM AS SELECT 1 AS n; ANALYZE TABLE first, orders, paid, sent; USE wiki; ${PAGES}`,
    lock: 'LOCK TABLES orders WRITE, paid WRITE, sent WRITE;',
    kill: "SELECT id INTO @id FROM information_schema.processlist WHERE db IS NULL AND user = 'root'; KILL @id;",
    cache: { rows: 1, isVolatile: true, estimated: 'counting could block writers' },
  },
] as const)('$product', ({ kind, product, schema, lock, kill, cache }) => {
  describe('in production', needs(product, 'root'), () => {
    const sql = sqlServerOf(kind);
    let database: LiveDatabase;

    beforeAll(async () => {
      database = await LiveDatabase.start(kind);
      database.run(COMMON + schema);
    }, 120_000);
    afterAll(() => database[Symbol.asyncDispose]());

    test('every database has the same tables, rows and definitions as a drill counts', async () => {
      const [live, counted] = [await database.count(), await sql.count(database.service)];
      const [pair] = pairServer(
        { record: 'server', project: 'shop', service: 'db', product, countedAt: utcNow(), ...live },
        {
          name: 'db',
          configured: 'shop',
          isExcluded: () => false,
          sources: [{ name: 'db', counted, isDump: true, takenAt: undefined }],
        },
      );
      expect(pair?.production.amounts.tables).toEqual(counted.amounts.tables);
      // Production also lists who owns the public schema of the drill's own database.
      const { 'owner of schema public': _, ...definitions } = {
        ...pair?.production.definitions,
        ...pair?.production.otherDefinitions,
      };
      expect(definitions).toEqual(counted.definitions);
      for (const name of [
        /^view recent$/,
        /^index by_n of wiki\.(?:public\.)?pages$/,
        /^role reader/,
        /^grants to reader.* of orders$/,
      ])
        expect(Object.keys(definitions)).toContainEqual(expect.stringMatching(name));
      expect(pair?.missingDatabases).toEqual([]);
      expect(tablesOf(live)['orders']).toEqual({ rows: 3, deleted: 2 });
      expect(tablesOf(live)).toMatchObject({ cache, pages: { rows: 1 } });
    });

    test('a locked table is estimated, without waiting for it', async () => {
      using _lock = await database.hold(lock);
      const live = await database.count();
      const tables = tablesOf(live);
      // A list without the locked tables' definitions would say that production has dropped them.
      if (live.definitions)
        expect(live.definitions).toContainEqual(
          expect.objectContaining({ label: 'columns of', object: expect.stringMatching(/orders$/) }),
        );
      expect(tables['orders']).toMatchObject({
        rows: expect.any(Number),
        estimated: 'the table is locked or unreadable',
      });
      expect(tables['first']).toEqual({ rows: 1, deleted: 0 });
    });

    test('a table that is locked only for a moment is counted afterwards', async () => {
      using held = await database.hold(lock);
      const live = await database.count({
        onStatement: onSecond(/count\(\*\) FROM .*orders/, () => held[Symbol.dispose]()),
      });
      expect(tablesOf(live)['orders']).toEqual({ rows: 3, deleted: 2 });
      expect(live.definitions).toBeDefined();
    });

    test('a lost connection ends the count', async () => {
      const counting = database.count({ onStatement: onSecond(/count\(\*\)/, () => database.run(kill)) });
      expect(await counting.then(tablesOf, () => ({}))).not.toHaveProperty('orders');
    });

    test('after the time budget, tables are estimated', async () => {
      const live = await database.count({ budget: 0 });
      expect(live.definitions).toBeUndefined();
      expect(tablesOf(live)['orders']).toMatchObject({
        rows: expect.any(Number),
        estimated: 'counting exceeded the time budget',
      });
    });
  });
});
