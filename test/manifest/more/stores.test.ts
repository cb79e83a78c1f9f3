// `swarm-drill manifest` with the real server of each data store: what it counts, and that no client outlives its timeout.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { commandLine } from '../../../src/support/program/shell.ts';
import { Hoster, type NewMachine } from '../../restore/support/machines.ts';
import { OF_MAKERS } from '../../stores/support/makers.ts';
import { PASSWORD, SERVICES } from '../../stores/support/project.ts';
import { image, IMAGES } from '../../stores/support/servers.ts';
import { needs } from '../../support/needs.ts';
import { until } from '../support/production.ts';
import { readRecorded, tablesOfService } from '../support/recorded.ts';

const OUTPUT = '/srv/manifest.json.gz';
const RECORD = `swarm-drill manifest --no-hashes --output ${OUTPUT}`;
const LOCKED = 'the table is locked or unreadable';

const MORE = {
  timescale: { image: 'timescale/timescaledb:latest-pg17', environment: { POSTGRES_PASSWORD: 'tulip' } },
  old: {
    image: 'mongo:4.2',
    environment: { MONGO_INITDB_ROOT_USERNAME: 'root', MONGO_INITDB_ROOT_PASSWORD: PASSWORD },
  },
};

/** No server: its `curl` only shows whether the manifest has run the command that was never tested. */
const UNTESTED = image(
  'elasticsearch:9',
  'none',
  `#!/bin/sh\nprintf '#!/bin/sh\\ntouch /asked; echo 7 books' >/usr/local/bin/curl; chmod +x /usr/local/bin/curl; exec sleep 9999`,
  {},
);

const FILL_MONGO = `const shop = db.getSiblingDB("shop"); shop.orders.insertMany([{}, {}, {}]); shop.createView("latest", "orders", [])`;
const MYSQL = 'mysql --protocol tcp -N blog';

/** By service. Each has the password in `$0`. */
const FILL = {
  mongo: `mongosh --quiet --host "$(hostname -i)" -u root -p "$0" --eval '${FILL_MONGO}; shop.createCollection("visits", { timeseries: { timeField: "at" } }); shop.visits.insertOne({ at: new Date() })'`,
  old: `mongo --quiet --host "$(hostname -i)" -u root -p "$0" --eval '${FILL_MONGO}'`,
  minio:
    'mc alias set here http://127.0.0.1:9000 shop-admin "$0"; mc mb -p here/photos; echo 1 | mc pipe here/photos/1.jpg',
  broker: `ss -ltn | grep :5672; rabbitmqctl eval 'rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"orders">>), true, false, [], none, <<"admin">>).'`,
  couchdb:
    'for path in notes notes/1; do curl -fsS -u "admin:$0" -X PUT -d {} "http://127.0.0.1:5984/$path"; done',
  etcd: 'etcdctl put a 1; etcdctl put b 2',
  sessions: 'export REDISCLI_AUTH=$0; redis-cli set kept 1 | grep OK; redis-cli setex brief 9999 1',
  mysql: `MYSQL_PWD=$0 ${MYSQL} -e 'CREATE TABLE posts (id int) PARTITION BY HASH (id) PARTITIONS 4; INSERT INTO posts VALUES (1), (2), (3); CREATE TABLE users (id int)'`,
  postgres: `PGPASSWORD=$0 psql -h 127.0.0.1 -U postgres crm -c 'CREATE TABLE leads AS SELECT 1 n; CREATE VIEW hot AS TABLE leads'`,
  timescale: `PGPASSWORD=tulip psql -h 127.0.0.1 -U postgres -c "CREATE EXTENSION IF NOT EXISTS timescaledb" -c "CREATE TABLE metrics (at int NOT NULL); SELECT create_hypertable('metrics', 'at', chunk_time_interval => 10); INSERT INTO metrics SELECT generate_series(1, 500)"`,
};

describe('swarm-drill manifest with data stores', needs('root', 'micromamba'), () => {
  let hoster: Hoster;
  let machine: NewMachine;
  const inService = (name: string, script: string): string =>
    commandLine(['docker', 'exec', `shop-${name}-1`, 'sh', '-ec', script, PASSWORD]);

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await hoster.rent('web-1', 10);
    const more = OF_MAKERS.filter(({ names }) => Object.values(MORE).some((one) => one.image === names[0]));
    await hoster.addImages('stores.tar', [...Object.values(IMAGES), ...more, UNTESTED]);
    await hoster.write({
      password: PASSWORD,
      'shop.yml': {
        name: 'shop',
        services: { ...SERVICES, ...MORE },
        volumes: Object.fromEntries(Object.keys(SERVICES).map((name) => [name, {}])),
        secrets: { password: { file: '/mnt/password' } },
      },
      'search.yml': { name: 'search', services: { index: { image: UNTESTED.names[0] } } },
    });
    await machine.root.ok(`docker load --input /mnt/stores.tar
for project in shop search; do docker compose --file /mnt/$project.yml up --detach; done`);
    for (const [name, script] of Object.entries(FILL)) await until(machine, inService(name, script));
  }, 1_800_000);
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('counts every server exactly', async () => {
    await machine.root.ok(`${RECORD} shop --strict`);
    const manifest = await readRecorded(machine, OUTPUT);
    const rows = Object.keys(FILL).map((service) => [
      service,
      Object.values(tablesOfService(manifest, service))
        .map(({ name, rows, estimated = '' }) => `${name}=${rows}${estimated}`)
        .sort(),
    ]);
    expect(Object.fromEntries(rows)).toEqual({
      mongo: ['shop.orders=3', 'shop.visits=1'],
      old: ['shop.orders=3'],
      minio: ['photos=1'],
      broker: ['/=1'],
      couchdb: ['notes=1'],
      etcd: ['keys=2'],
      sessions: ['keys in db0=1'],
      mysql: ['posts=3', 'users=0'],
      postgres: ['public.leads=1'],
      timescale: ['public.metrics=500'],
    });
    const withDefinitions = manifest.servers.filter(({ definitions }) => definitions?.length);
    expect(withDefinitions.map(({ service }) => service).sort()).toEqual(['mysql', 'postgres', 'timescale']);
  });

  test('counts with one thread of MySQL, and takes no number from a table that a migration has locked', async () => {
    const mysql = (sql: string) => inService('mysql', `MYSQL_PWD=$0 ${MYSQL} -e "${sql}"`);
    const inBackground = (sql: string) => machine.root.ok(`${mysql(sql)} >/dev/null 2>&1 &`);
    const sessions = (state: string) =>
      until(
        machine,
        `${mysql(`SELECT id FROM information_schema.processlist WHERE state = '${state}'`)} | grep .`,
      );
    await machine.root.ok(mysql("SET GLOBAL log_output = 'TABLE', general_log = 1"));
    await inBackground('BEGIN; SELECT * FROM users; DO sleep(900)');
    const reader = await sessions('User sleep');
    await inBackground('RENAME TABLE posts TO a, a TO posts, users TO b, b TO users');
    await sessions('Waiting for table metadata lock');
    await machine.root.ok(`${RECORD} shop; ${mysql(`KILL ${reader}`)}`);
    expect(tablesOfService(await readRecorded(machine, OUTPUT), 'mysql')).toMatchObject({
      posts: { rows: null, estimated: LOCKED },
      users: { estimated: LOCKED },
    });
    const set =
      "SELECT count(*) FROM mysql.general_log WHERE argument LIKE 'SET %parallel_read_threads = 1%'";
    // The session that counts, and the one that watches it.
    expect(await machine.root.ok(mysql(set))).toBe('2');
  });

  test("marks MongoDB's number as an estimate if there was no time to count", async () => {
    await machine.root.ok(`${RECORD} shop --count-timeout 0.001s`);
    expect(tablesOfService(await readRecorded(machine, OUTPUT), 'mongo')['shop.visits']).toMatchObject({
      rows: null,
      estimated: 'counting exceeded the time budget',
    });
  });

  test('runs an untested command only with --count-untested', async () => {
    const wasAsked = async () =>
      (await machine.root.sh('docker exec search-index-1 ls /asked')).exitCode === 0;
    expect(await machine.root.ok(`${RECORD} search`)).toMatch(
      /Elasticsearch was never tested.*--count-untested/,
    );
    expect(await wasAsked()).toBe(false);
    await machine.root.ok(`${RECORD} search --count-untested --strict`);
    expect(await wasAsked()).toBe(true);
    expect(tablesOfService(await readRecorded(machine, OUTPUT), 'index')).toEqual({
      books: { name: 'books', rows: 7 },
    });
  });

  test('leaves no client and no file in the container of a server that hangs, and every server survives', async () => {
    const each = (command: string): string => `for id in $(docker ps -q -f name=shop-); do ${command}; done`;
    const processes = each('docker top "$id" -o pid | tail -n +2');
    const state = `docker ps -q | xargs docker inspect --format '{{.Name}} {{.State.StartedAt}}'
${each('docker exec "$id" sh -c "ls -d /dev/shm/tmp.* /tmp/tmp.* 2>/dev/null; true"')}`;
    const before = await machine.root.ok(state);
    const said = await machine.root.ok(`${processes} | sort >/srv/frozen
trap 'xargs kill -CONT </srv/frozen || true' EXIT; xargs kill -STOP </srv/frozen || true
${RECORD} shop --count-timeout 1s
echo "left: $(${processes} | sort | comm -13 /srv/frozen - | xargs -r ps -o args= -p)."`);
    expect(said).toContain('left: .');
    const { servers } = await readRecorded(machine, OUTPUT);
    expect(servers.filter(({ unknown }) => unknown === undefined)).toEqual([]);
    expect(servers).toHaveLength(Object.keys(FILL).length);
    expect(await machine.root.ok(state)).toBe(before);
    await machine.root.ok(`${RECORD} shop --strict`);
  });
});
