// The manifest cancels a count as soon as another session waits for its lock, with and without privileges.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeEach, describe, expect, test, type TestContext } from 'vitest';
import { LOCKED } from '../../../src/databases/common/live-count.ts';
import { folderOf } from '../../support/conda-forge.ts';
import { LiveDatabase, tablesOf, times } from '../../support/live-database.ts';
import { mysqlIn } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const ROWS = 50;
const TABLES = `CREATE TABLE orders (id int); CREATE TABLE users (id int); INSERT INTO users VALUES (1);
  ${times(ROWS, (n) => `INSERT INTO orders VALUES (${n});`)}`;
/** Far less than a count takes, and enough for a busy machine. */
const AT_ONCE_MS = 1000;

const LIKE_MARIADB = {
  account: "CREATE USER app@localhost IDENTIFIED BY 'tulip'; GRANT SELECT ON shop.* TO app@localhost;",
  env: { MARIADB_USER: 'app', MARIADB_PASSWORD: 'tulip', MARIADB_DATABASE: 'shop' },
  slowly: 'NOT sleep(0.1 + 0 * id)',
  counts:
    "SELECT count(*) FROM information_schema.processlist WHERE info LIKE 'SELECT count(*) FROM %orders% WHERE NOT%' AND id <> connection_id()",
  waits: { ALTER: 'ALTER TABLE orders ALTER id SET DEFAULT 1;', FLUSH: 'FLUSH TABLES orders;' },
  lock: 'LOCK TABLES orders WRITE;',
  other: ['BEGIN; SELECT id FROM users;', 'ALTER TABLE users ALTER id SET DEFAULT 1;'],
};

const SERVERS = {
  Postgres: {
    needs: needs('Postgres', 'root'),
    start: () => LiveDatabase.start('postgres'),
    account: 'CREATE USER app; GRANT SELECT ON orders, users TO app;',
    env: { POSTGRES_USER: 'app', POSTGRES_DB: 'shop' },
    slowly: 'pg_sleep(0.1 + 0 * id) IS NOT NULL',
    counts: "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'",
    waits: {
      ALTER: 'ALTER TABLE orders ALTER id SET DEFAULT 1;',
      'CREATE INDEX': 'CREATE INDEX CONCURRENTLY ON users (id);',
    },
    lock: 'BEGIN; LOCK orders;',
    other: ['BEGIN; LOCK users IN ACCESS SHARE MODE;', 'ALTER TABLE users ALTER id SET DEFAULT 1;'],
  },
  MariaDB: { ...LIKE_MARIADB, needs: needs('MariaDB', 'root'), start: () => LiveDatabase.start('mariadb') },
  MySQL: {
    ...LIKE_MARIADB,
    needs: needs('micromamba', 'root'),
    start: async (context: TestContext) =>
      LiveDatabase.start('mariadb', mysqlIn(await folderOf(context, 'mysql', '9'))),
  },
};

for (const [name, server] of Object.entries(SERVERS))
  describe(name, server.needs, () => {
    let database: LiveDatabase;
    let started: Promise<void> | undefined;
    const start = async (context: TestContext): Promise<void> => {
      database = await server.start(context);
      database.run(TABLES + server.account);
    };
    beforeEach((context) => (started ??= start(context)), 600_000);
    afterAll(() => started?.then(() => database[Symbol.asyncDispose]()));

    /** Returns while the first count of `orders` runs, which takes 5 s, as with a large table. */
    async function startCounting(env?: Readonly<Record<string, string>>) {
      let counts = 0;
      const rewrite = (sql: string): string =>
        sql.replace(/(?<=count\(\*\) FROM [^;]*orders.);/, () =>
          counts++ === 0 ? ` WHERE ${server.slowly};` : ';',
        );
      const counted = database.count({ rewrite, env }).then(tablesOf);
      await expect.poll(() => database.run(server.counts), { timeout: 30_000 }).toBe('1');
      return { counted, counts: () => counts };
    }

    const millisecondsOf = async (work: Promise<unknown>): Promise<number> => {
      const began = performance.now();
      await work;
      return performance.now() - began;
    };

    test.for(Object.entries(server.waits))(
      '%s does not wait, and the table is counted again',
      async ([, sql]) => {
        using migration = await database.hold('');
        const { counted } = await startCounting();
        expect(await millisecondsOf(migration.run(sql))).toBeLessThan(AT_ONCE_MS);
        expect((await counted)['orders']).toMatchObject({ rows: ROWS });
        expect((await counted)['orders']).not.toHaveProperty('estimated');
      },
    );

    test('an account without privileges gives way too, and estimates a table that stays locked', async () => {
      using migration = await database.hold('');
      const { counted } = await startCounting(server.env);
      expect(await millisecondsOf(migration.run(server.lock))).toBeLessThan(AT_ONCE_MS);
      expect(await counted).toMatchObject({ orders: { estimated: LOCKED }, users: { rows: 1 } });
    });

    test('goes on while a session writes to the table, and another waits for a different lock', async () => {
      const [holds = '', waits = ''] = server.other;
      using holder = await database.hold(holds);
      using waiter = await database.hold('');
      const { counted, counts } = await startCounting();
      const waiting = waiter.run(waits);
      database.run('UPDATE orders SET id = id');
      await sleep(500);
      await holder.run('COMMIT;');
      await waiting;
      expect({ ...(await counted)['orders'], counts: counts() }).toMatchObject({ rows: ROWS, counts: 1 });
    });

    if (name === 'Postgres')
      test('leaves a database that another session wants to copy', async () => {
        using other = await database.hold('\\connect postgres');
        const { counted } = await startCounting();
        await other.run('CREATE DATABASE copy TEMPLATE shop;');
        expect(await counted).toEqual({});
      });
  });
