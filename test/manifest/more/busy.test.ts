// `swarm-drill manifest` again and again, while other sessions write and migrate. `RUNS=n` sets how often.
import { expect, test } from 'vitest';
import { COUNT_TIMEOUT } from '../../../src/databases/common/live-count.ts';
import { mariadbImage } from '../../../src/lab/image/recipes.ts';
import { Hoster } from '../../restore/support/machines.ts';
import { DB } from '../../restore/support/small-project.ts';
import { times, viewsThatInviteDeadlock } from '../../support/live-database.ts';
import { needs } from '../../support/needs.ts';
import { PSQL, rentWithPostgres, until } from '../support/production.ts';
import { readRecorded, tablesOfService } from '../support/recorded.ts';

const RUNS = Number(process.env['RUNS'] ?? 3);
const [VIEWS, PARTITIONS] = [150, 3000];
/** Postgres's default, in seconds. A writer waits this long behind a deadlock, even if the manifest loses it. */
const DEADLOCK_TIMEOUT = 1;
const OUTPUT = '/srv/manifest.json.gz';

const COMMON = `CREATE TABLE orders (id int, note int); CREATE TABLE users (id int, note int);
CREATE TABLE waits (seconds float); CREATE TABLE migrations (n int);
${viewsThatInviteDeadlock()}`;

/** The writers and the migrations lock `orders` before `users`, so they never deadlock by themselves. The views lock `users` first. */
const WRITE = 'INSERT INTO orders VALUES (1); INSERT INTO users VALUES (1); INSERT INTO events VALUES (7);';
const alter = (table: string): string => `ALTER TABLE ${table} ALTER note SET DEFAULT 1;`;

const SERVERS = {
  db: {
    client: `${PSQL.replace('exec', 'exec -i')} -v ON_ERROR_STOP=1`,
    schema: `${COMMON} INSERT INTO users SELECT generate_series(1, 1000000);
      CREATE TABLE events (id int) PARTITION BY LIST (id); CREATE INDEX ON events (id);
      ${times(PARTITIONS, (n) => `CREATE TABLE events_${n} PARTITION OF events FOR VALUES IN (${n});`)}
      INSERT INTO events SELECT generate_series(0, ${PARTITIONS - 1}); ANALYZE;`,
    writer: `BEGIN; ${WRITE} INSERT INTO waits SELECT extract(epoch FROM clock_timestamp() - now()); COMMIT; SELECT pg_sleep(0.05);`,
    migration: `BEGIN; ${alter('orders')} SELECT pg_sleep(0.05); ${alter('users')} INSERT INTO migrations VALUES (1); COMMIT; SELECT pg_sleep(0.3);`,
  },
  maria: {
    client: 'docker exec -i --env MYSQL_PWD=tulip shop-maria-1 mariadb -h 127.0.0.1 -N shop',
    schema: `${COMMON} INSERT INTO users (id) SELECT seq FROM seq_1_to_1000000;
      CREATE TABLE events (id int, KEY (id)) PARTITION BY HASH (id) PARTITIONS ${PARTITIONS};
      INSERT INTO events SELECT seq FROM seq_1_to_${PARTITIONS};`,
    writer: `SET @began = sysdate(6); BEGIN; ${WRITE.replaceAll('(1)', '(1, 1)')} COMMIT; INSERT INTO waits VALUES (timestampdiff(MICROSECOND, @began, sysdate(6)) / 1e6); DO sleep(0.05);`,
    migration: `LOCK TABLES orders WRITE, users WRITE; ${alter('orders')} DO sleep(0.05); ${alter('users')} UNLOCK TABLES; RENAME TABLE orders TO a, a TO orders, users TO b, b TO users; INSERT INTO migrations VALUES (1); DO sleep(0.3);`,
  },
};

const MARIADB = {
  image: 'mariadb:11.8',
  environment: { MARIADB_ROOT_PASSWORD: 'tulip', MARIADB_DATABASE: 'shop' },
};

test(
  `no other session fails or waits too long during ${RUNS} manifests`,
  { ...needs('root'), timeout: (600 + RUNS * 90) * 1000 },
  async () => {
    await using hoster = await Hoster.open();
    const machine = await rentWithPostgres(hoster);
    const { root } = machine;
    await hoster.addImages('mariadb.tar', [{ names: [MARIADB.image], base: mariadbImage }]);
    await hoster.write({ 'shop.yml': { name: 'shop', services: { db: DB, maria: MARIADB } } });
    await root.ok('docker load --input /mnt/mariadb.tar; docker compose --file /mnt/shop.yml up --detach');
    const servers = Object.entries(SERVERS);
    for (const [name, { client, schema }] of servers) {
      await hoster.write({ [`${name}.sql`]: schema });
      await until(machine, `echo 'SELECT 1' | ${client}`);
      await root.ok(`${client} </mnt/${name}.sql`);
    }
    // A client ends at its first error.
    for (const [, { client, writer, migration }] of servers)
      for (const sql of [writer, writer, migration])
        await root.ok(
          `(yes '${sql}' | ${client}; echo 'a session has ended' >&2) >/dev/null 2>>/srv/errors &`,
        );
    const select = async (client: string, sql: string) => Number(await root.ok(`echo '${sql}' | ${client}`));
    const longestWaits = () =>
      Promise.all(servers.map(([, { client }]) => select(client, 'SELECT max(seconds) FROM waits')));
    await root.ok('sleep 5');
    const alone = await longestWaits();

    const complete = { db: 0, maria: 0 };
    const began = performance.now();
    for (let run = 0; run < RUNS; run++) {
      await root.ok(`swarm-drill manifest --no-hashes --output ${OUTPUT}`);
      expect(await root.ok('cat /srv/errors')).toBe('');
      const manifest = await readRecorded(machine, OUTPUT);
      for (const name of ['db', 'maria'] as const) {
        const tables = Object.values(tablesOfService(manifest, name));
        const events = tables.filter((table) => table.name.includes('events'));
        expect(events.reduce((sum, { rows }) => sum + (rows ?? 0), 0)).toBeGreaterThanOrEqual(PARTITIONS);
        const { definitions = [] } = manifest.servers.find(({ service }) => service === name) ?? {};
        const views = definitions.filter(({ label }) => label === 'view');
        expect([0, VIEWS]).toContain(views.length);
        if (views.length > 0 && tables.every(({ estimated }) => estimated === undefined)) complete[name]++;
      }
    }
    const seconds = (performance.now() - began) / 1000 / RUNS;
    const longest = await longestWaits();
    const migrations = await Promise.all(
      servers.map(([, { client }]) => select(client, 'SELECT count(*) FROM migrations')),
    );
    console.log({ servers: Object.keys(SERVERS), alone, longest, migrations, complete, seconds });
    expect(Math.max(...longest)).toBeLessThan(COUNT_TIMEOUT);
    expect(longest[0], 'the longest writer in Postgres').toBeLessThan(DEADLOCK_TIMEOUT);
    expect(Math.min(...migrations)).toBeGreaterThan(RUNS);
    // Giving way must not mean giving up.
    expect(Math.min(...Object.values(complete))).toBeGreaterThanOrEqual(Math.floor(RUNS / 2));
  },
);
