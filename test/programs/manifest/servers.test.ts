// Production's servers are counted like restored ones, and a locked table delays neither the manifest nor a writer.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sqlServerOf } from '../../../src/databases/recognise.ts';
import { pairServer } from '../../../src/own-backup/production/pair-server.ts';
import { monotonic, utcNow } from '../../../src/support/clock.ts';
import { LocalDatabase } from '../../support/local-database.ts';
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
    client: ['psql', '-XAtq', 'shop'],
    schema: `CREATE TABLE "odd ""\n\\q :ü;" AS SELECT 1 AS n; CREATE MATERIALIZED VIEW totals AS SELECT 1; CREATE UNLOGGED TABLE cache AS SELECT 1 AS n;
      CREATE TABLE parts (n int) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (7);
      CREATE SCHEMA wiki; CREATE TABLE wiki.pages (n int); ALTER TABLE orders ENABLE ROW LEVEL SECURITY; ANALYZE;\n\\c wiki\n${PAGES}`,
    lock: 'BEGIN; LOCK orders, paid, sent;',
    waiting: 'SELECT count(*) FROM pg_locks WHERE NOT granted',
    write: 'BEGIN; LOCK first NOWAIT; UPDATE first SET n = 2; COMMIT;',
    kill: 'SELECT pg_terminate_backend(pid) FROM pg_locks WHERE NOT granted',
    cache: { rows: 1, isVolatile: true },
  },
  {
    kind: 'mariadb',
    product: 'MariaDB',
    client: ['mariadb', '-N', '--default-character-set=utf8mb4', 'shop'],
    schema: `CREATE TABLE \`odd \`\`'ü;\` AS SELECT 1 AS n; CREATE TABLE cache ENGINE = MEMORY AS SELECT 1 AS n;
      CREATE TABLE old ENGINE = MyISAM AS SELECT 1 AS n; ANALYZE TABLE first, orders, paid, sent; USE wiki; ${PAGES}`,
    lock: 'LOCK TABLES orders WRITE, paid WRITE, sent WRITE;',
    waiting: "SELECT count(*) FROM information_schema.processlist WHERE state LIKE '%metadata lock'",
    write: 'LOCK TABLES first WRITE NOWAIT; UPDATE first SET n = 2;',
    kill: "SELECT id INTO @id FROM information_schema.processlist WHERE state LIKE '%metadata lock'; KILL @id;",
    cache: { rows: 1, isVolatile: true, estimated: 'counting could block writers' },
  },
] as const)('$product', ({ kind, product, client, schema, lock, waiting, write, kill, cache }) => {
  describe('in production', needs(product, 'root'), () => {
    const sql = sqlServerOf(kind);
    let database: LocalDatabase;
    const run = (statements: string): string => {
      const { stdout, stderr } = database.byHand(client, statements);
      expect(stderr).toBe('');
      return String(stdout).trim();
    };
    const count = (budget = 60) =>
      sql.countLive(database.service, {
        deadline: monotonic() + budget,
        signal: new AbortController().signal,
      });
    const tablesOf = ({ databases }: Awaited<ReturnType<typeof count>>) =>
      Object.fromEntries(
        databases.flatMap(({ tables }) =>
          tables.map(({ name, ...table }) => [sql.countedName(name, undefined), table]),
        ),
      );
    async function holdLock(): Promise<Disposable> {
      const { running, echo } = await sql.startClient(database.service);
      running.io.write(`${lock}\n${echo('locked')}\n`);
      await new Promise((resolve) => running.io.once('data', resolve));
      return { [Symbol.dispose]: () => void running.io.end() };
    }
    const untilBlocked = () => expect.poll(() => run(waiting), { timeout: 60_000 }).toBe('1');

    beforeAll(async () => {
      database = await LocalDatabase.start(kind);
      run(COMMON + schema);
    }, 120_000);
    afterAll(() => database[Symbol.asyncDispose]());

    test('every database has the same tables, rows and definitions as a drill counts', async () => {
      const [live, counted] = [await count(), await sql.count(database.service)];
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

    test('a locked table is estimated, and tables that were already counted are free meanwhile', async () => {
      using _lock = await holdLock();
      const counting = count();
      await untilBlocked();
      run(write);
      const live = await counting;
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

    // The kill must arrive within the lock timeouts, which a busy machine can miss.
    test('a lost connection ends the count', { retry: 2 }, async () => {
      using _lock = await holdLock();
      const counting = count().then(tablesOf, () => ({}));
      await untilBlocked();
      run(kill);
      expect(await counting).not.toHaveProperty('orders');
    });

    test('after the time budget, tables are estimated', async () => {
      const live = await count(0);
      expect(live.definitions).toBeUndefined();
      expect(tablesOf(live)['orders']).toMatchObject({
        rows: expect.any(Number),
        estimated: 'counting exceeded the time budget',
      });
    });
  });
});
