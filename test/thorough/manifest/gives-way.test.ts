// What the manifest's queries could do to other sessions, and what its estimates could claim.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import {
  LiveDatabase,
  onSecond,
  tablesOf,
  times,
  viewsThatInviteDeadlock,
} from '../../support/live-database.ts';
import { needs } from '../../support/needs.ts';

const LOCKED = 'the table is locked or unreadable';

const VIEWS = `CREATE TABLE users (id int); CREATE TABLE orders (id int); ${viewsThatInviteDeadlock()}`;

let database: LiveDatabase;
afterEach(() => database[Symbol.asyncDispose]());

describe('Postgres', needs('Postgres', 'root'), () => {
  beforeEach(async () => {
    database = await LiveDatabase.start('postgres');
  }, 120_000);

  test.for([
    ['views', VIEWS],
    [
      'functions',
      `CREATE TABLE users (id int); CREATE TABLE orders (id int);
      ${times(20, (n) => `CREATE FUNCTION f${n}() RETURNS bigint RETURN (SELECT count(*) FROM users, orders);`)}`,
    ],
  ])('a migration of two tables succeeds while the %s over them are read', async ([, schema = '']) => {
    database.run(schema);
    using migration = await database.hold('BEGIN; ALTER TABLE orders ADD note text;');
    const counting = database.count();
    const state = { isCounting: true };
    void counting.finally(() => (state.isCounting = false));
    let longest = 0;
    while (state.isCounting) {
      const began = performance.now();
      await migration.run('SAVEPOINT s; ALTER TABLE users ADD note text; ROLLBACK TO s;');
      longest = Math.max(longest, performance.now() - began);
      await sleep(5);
    }
    await migration.run('ALTER TABLE users ADD note text; COMMIT;');
    expect(tablesOf(await counting)['orders']).toMatchObject({ estimated: LOCKED });
    // Neither side has waited until it looked for a deadlock.
    expect(longest).toBeLessThan(900);
  });

  test('counts a table with more chunks and indexes than the lock table holds', async () => {
    database.run(`CREATE SCHEMA _timescaledb_internal; CREATE TABLE metrics (a int, b int, c int);
      SELECT format('CREATE TABLE _timescaledb_internal.c%1$s (UNIQUE (a), UNIQUE (b), UNIQUE (c)) INHERITS (metrics);
        INSERT INTO _timescaledb_internal.c%1$s VALUES (1), (2)', n) FROM generate_series(1, 3650) n \\gexec`);
    expect(tablesOf(await database.count())).toEqual({ metrics: { rows: 7300 } });
  }, 300_000);

  test('estimates a table of which one chunk is locked', async () => {
    database.run(`CREATE SCHEMA _timescaledb_internal; CREATE TABLE metrics (a int);
      ${times(3, (n) => `CREATE TABLE _timescaledb_internal.c${n} () INHERITS (metrics); INSERT INTO _timescaledb_internal.c${n} VALUES (1), (2);`)}`);
    database.run('ANALYZE');
    using _lock = await database.hold('BEGIN; LOCK _timescaledb_internal.c1;');
    expect(tablesOf(await database.count())).toEqual({ metrics: { rows: 6, estimated: LOCKED } });
  });

  test('a reset of the statistics lowers no estimate, and a mass deletion does', async () => {
    const tables = ['analyzed', 'unanalyzed', 'purged', 'grown'];
    const create = (name: string): string =>
      `CREATE TABLE ${name} WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 5000) n;`;
    // Each client reports its statistics when it ends.
    const run = async (statements: string): Promise<void> => {
      database.run(statements);
      const others = "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'";
      await expect.poll(() => database.run(others)).toBe('1');
    };
    await run(tables.map(create).join(''));
    await run('ANALYZE analyzed, purged, grown');
    await run('SELECT pg_stat_reset()');
    await run(`INSERT INTO analyzed VALUES (1), (2), (3); INSERT INTO unanalyzed VALUES (1), (2), (3);
      DELETE FROM purged WHERE n > 10; INSERT INTO grown SELECT generate_series(1, 20000)`);
    using _lock = await database.hold(`BEGIN; LOCK ${tables.join(', ')};`);
    expect(tablesOf(await database.count())).toEqual({
      analyzed: { rows: 5000, estimated: LOCKED, deleted: 0 },
      unanalyzed: { rows: null, estimated: LOCKED, deleted: 0 },
      purged: { rows: 10, estimated: LOCKED, deleted: 4990 },
      grown: { rows: 20_000, estimated: LOCKED, deleted: 0 },
    });
  });
});

describe('MariaDB', needs('MariaDB', 'root'), () => {
  beforeEach(async () => {
    database = await LiveDatabase.start('mariadb');
  }, 120_000);

  const PARTS = `CREATE TABLE parts (n int) PARTITION BY HASH (n) PARTITIONS 3; INSERT INTO parts SELECT seq FROM seq_1_to_600;
    CREATE TABLE \`it's\` (n int) PARTITION BY RANGE (n) SUBPARTITION BY HASH (n) SUBPARTITIONS 2
      (PARTITION \`a b\` VALUES LESS THAN (5), PARTITION rest VALUES LESS THAN MAXVALUE); INSERT INTO \`it's\` SELECT seq FROM seq_1_to_9;`;

  test('counts each partition and subpartition with a statement of its own', async () => {
    database.run(`${PARTS} SET GLOBAL sql_mode = 'NO_BACKSLASH_ESCAPES,ANSI_QUOTES';`);
    const statements: string[] = [];
    const live = await database.count({ onStatement: (sql) => statements.push(sql) });
    expect(tablesOf(live)).toEqual({ parts: { rows: 600 }, "it's": { rows: 9 } });
    const counts = statements.filter((sql) => sql.includes('count(*)'));
    expect(counts).toEqual(
      Array.from({ length: 7 }, () => expect.stringContaining(' PARTITION (') as string),
    );
  });

  test('counts many partitions in at most 100 statements', async () => {
    database.run(
      `CREATE TABLE parts (n int) PARTITION BY HASH (n) PARTITIONS 250; INSERT INTO parts SELECT seq FROM seq_1_to_600;`,
    );
    let counts = 0;
    const live = await database.count({ onStatement: (sql) => (counts += Number(sql.includes('count(*)'))) });
    expect({ ...tablesOf(live), counts }).toEqual({ parts: { rows: 600 }, counts: 84 });
  });

  test('a count is an estimate if a migration moves rows into a new partition meanwhile', async () => {
    database.run(`${PARTS} ANALYZE TABLE parts;`);
    const migrate = () => database.run('ALTER TABLE parts ADD PARTITION PARTITIONS 3');
    const live = await database.count({ onStatement: onSecond(/count\(\*\) FROM .*parts/, migrate) });
    expect(tablesOf(live)['parts']).toEqual({
      rows: 600,
      estimated: 'its partitions changed while it was counted',
    });
  });

  test('never waits for a migration that has locked one table and waits for another', async () => {
    database.run(
      `${VIEWS} CREATE TABLE other AS SELECT 1 AS n; SET GLOBAL log_output = 'TABLE', slow_query_log = 1, long_query_time = 0.9;`,
    );
    using reader = await database.hold('BEGIN; SELECT * FROM users;');
    using migration = await database.hold('');
    const renamed = migration.run('RENAME TABLE orders TO a, a TO orders, users TO b, b TO users;');
    const waiting = "SELECT count(*) FROM information_schema.processlist WHERE state LIKE '%metadata lock'";
    await expect.poll(() => database.run(waiting), { timeout: 30_000 }).toBe('1');
    const live = await database.count();
    expect(database.run("SELECT sql_text FROM mysql.slow_log WHERE sql_text LIKE 'SELECT count%'")).toBe('');
    await reader.run('COMMIT;');
    await renamed;
    expect(tablesOf(live)).toEqual({
      other: { rows: 1 },
      orders: { rows: null, estimated: LOCKED },
      users: { rows: 0, estimated: LOCKED },
    });
    expect(live.definitions).toBeUndefined();
  });

  test('takes no deletions from the gap between an estimate and the next id', async () => {
    database.run(`CREATE TABLE orders (id serial) STATS_AUTO_RECALC = 0; INSERT INTO orders SELECT seq FROM seq_1_to_5000;
      UPDATE mysql.innodb_table_stats SET n_rows = 3 WHERE table_name = 'orders'; FLUSH TABLES orders;`);
    using _lock = await database.hold('LOCK TABLES orders WRITE;');
    expect(tablesOf(await database.count())).toEqual({
      orders: { rows: expect.any(Number), estimated: LOCKED },
    });
  });
});
