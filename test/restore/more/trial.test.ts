// A project whose Postgres archives its WAL, restored on a spare machine while production goes on, and then in its place.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { PGBACKREST } from '../../../src/databases/postgres/physical/pgbackrest.ts';
import { localReference } from '../../../src/lab/image/images.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { IN_THE_SAFE, Shop } from '../../own-backup/support/shop.ts';
import { WITH_TOOLS } from '../../stores/support/production.ts';
import { needs } from '../../support/needs.ts';
import { swarmDrill } from '../../support/program.ts';
import { Hoster, type NewMachine } from '../support/machines.ts';
import { layOut } from '../support/small-project.ts';

const ARCHIVE = 'archive_command=pgbackrest --stanza=shop archive-push %p';
const DB = {
  image: 'postgres:17',
  command: ['postgres', '-c', 'archive_mode=on', '-c', ARCHIVE],
  environment: {
    POSTGRES_USER: 'shop',
    POSTGRES_PASSWORD: 'tulip-of-the-db-5',
    PGBACKREST_REPO1_PATH: '/repo',
    PGBACKREST_PG1_PATH: '/var/lib/postgresql/data',
    PGBACKREST_PG1_USER: 'shop',
    PGBACKREST_LOG_PATH: '/tmp',
  },
  volumes: ['db:/var/lib/postgresql/data', '/mnt/repo:/repo'],
};
const REPOSITORY = { '/mnt/repo': { empty: 'it is the backup' } };
const DRILL = {
  compose: '../compose.yml',
  from: { directory: '/mnt/repo' },
  restore: { db: { pgbackrest: '/' }, ...REPOSITORY },
  expect: [{ sql: 'select count(*) from orders', 'at-least': 10 }],
};
const OF_DUMP = {
  from: { directory: '/srv/backup' },
  restore: { db: { postgres: '/shop.sql' }, ...REPOSITORY },
};
const project = (db: object = {}, drill: object = {}) => ({
  'compose.yml': { services: { db: { ...DB, ...db } }, volumes: { db: {} } },
  'drills/shop.drill.yml': { ...DRILL, ...drill },
});

const RESTORE = 'cd /srv/shop; swarm-drill restore shop';
const IN_DB = 'docker exec --user postgres "$(docker ps -q -f name=shop.db)"';
const sql = ({ root }: NewMachine, statement: string) =>
  root.ok(`${IN_DB} psql -XAtq -U shop -c "${statement}"`);
const untilUp = ({ root }: NewMachine) =>
  root.ok(`until ${IN_DB} pg_isready -qh 127.0.0.1; do sleep 0.3; done`);
const addOrders = (machine: NewMachine, rows: number) =>
  sql(
    machine,
    `insert into orders select n, now() from generate_series(1001, ${1000 + rows}) n; select pg_switch_wal()`,
  );
/** Has pgBackRest wait until the server has archived its newest segment. */
const untilArchived = ({ root }: NewMachine) => root.ok(`${IN_DB} pgbackrest --stanza=shop check`);

describe('a Postgres that archives', needs('root'), () => {
  let hoster: Hoster;
  let production: NewMachine;
  let spare: NewMachine;
  const repository = () => spare.root.ok('find /mnt/repo -type f -exec sha256sum {} + | sort');

  beforeAll(async () => {
    hoster = await Hoster.open();
    const helpers = [PGBACKREST.helper ?? []].flat().map((base) => ({ names: [localReference(base)], base }));
    [production, spare] = await Promise.all([
      hoster.rent('old', 11),
      hoster.rent('new', 10),
      hoster.addImages('db.tar', [{ names: [DB.image], base: WITH_TOOLS }]),
      hoster.addImages('helper.tar', helpers),
      hoster.write({ 'backup/shop.sql': dumpOfShop() }),
    ]);
    await Promise.all([
      spare.root.ok('for one in tools db helper; do docker load --input /mnt/$one.tar; done'),
      production.root.ok('docker load --input /mnt/db.tar; install -d -o 999 -g 999 /mnt/repo'),
      layOut(production, project()),
    ]);
    await production.root.ok('cd /srv/shop; docker compose up --detach');
    await untilUp(production);
    await sql(production, 'create table orders (id int, at timestamptz)');
    await production.root.ok(
      `${IN_DB} sh -c 'pgbackrest --stanza=shop stanza-create && pgbackrest --stanza=shop --start-fast backup'`,
    );
    await addOrders(production, 10);
    await untilArchived(production);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  test('is not restored on a new machine until somebody says whether that replaces production', async () => {
    await layOut(spare, project());
    expect(await spare.root.sh(`${RESTORE} --yes`)).toMatchObject({
      exitCode: 64,
      said: expect.stringMatching(/restore refused: db would archive.*--trial.*--replace-production/s),
    });
    expect(await spare.root.ok('docker ps -aq; docker volume ls -q')).toBe('');
  });

  test('leaves the repository alone in a trial, also after `docker compose up`', async () => {
    const before = await repository();
    const answer = (question: string, word: string) =>
      `until grep -q '${question}' ~/typed; do sleep 0.2; done; echo ${word}`;
    const said = await spare.root.ok(
      `: >~/typed; { ${answer('replace or trial', 'trial')}; ${answer('Type yes', 'yes')}; sleep 1; } | script -qefc '${RESTORE}' ~/typed`,
    );
    expect(said).toContain('This is a trial');
    expect(said).not.toContain('DNS');
    expect(await sql(spare, 'show archive_mode')).toBe('off');
    expect(await sql(spare, 'select count(*) from orders')).toBe('10');
    await addOrders(spare, 1);

    await spare.root.ok('cd /srv/shop; docker compose down; docker compose up --detach');
    await untilUp(spare);
    expect(await sql(spare, 'show archive_mode')).toBe('on');
    await addOrders(spare, 1);
    // A server archives all that it can before it stops.
    await spare.root.ok('cd /srv/shop; docker compose stop');
    expect(await repository()).toBe(before);
  });

  test('does not take an earlier trial for production', async () => {
    expect(await spare.root.sh(`${RESTORE} --yes --set-aside`)).toMatchObject({
      exitCode: 64,
      said: expect.stringContaining('--trial'),
    });
  });

  test('leaves the repository alone in a trial of a stack that loads a dump', async () => {
    const before = await repository();
    await layOut(spare, project({}, { ...OF_DUMP, compose: undefined, stack: { shop: '../compose.yml' } }));
    onTestFinished(async () => {
      await spare.root.ok('docker swarm leave --force');
    });
    await spare.root.ok(`docker swarm init; ${RESTORE} --yes --trial`);
    expect(await sql(spare, 'show archive_mode')).toBe('off');
    expect(await sql(spare, "select setting from pg_file_settings where name = 'archive_library'")).toBe(
      'swarm-drill-trial',
    );
    expect(await repository()).toBe(before);
  });

  test('is not started if only its image archives, and nobody has said what the restore is for', async () => {
    await layOut(spare, {
      ...project({ image: 'shop-db', build: 'db', command: ['-c', 'config_file=/opt/db.conf'] }, OF_DUMP),
      'db/Dockerfile': `FROM ${DB.image}\nCOPY db.conf /opt/\n`,
      'db/db.conf': "listen_addresses = '*'\narchive_mode = on\narchive_command = 'cp %p /repo/%f'\n",
    });
    expect(await spare.root.sh(`${RESTORE} --yes`)).toMatchObject({
      exitCode: 2,
      said: expect.stringMatching(/Not finished: db archives its WAL.*--trial/s),
    });
    expect(await spare.root.ok('docker ps -q')).toBe('');
    await spare.root.ok(`${RESTORE} --yes --trial`);
    expect(await sql(spare, 'show archive_mode')).toBe('off');
  });

  test('has all rows of production in the next drill', async () => {
    await addOrders(production, 1000);
    await untilArchived(production);
    await using shop = await Shop.open();
    await shop.write('compose.yml', JSON.stringify(project()['compose.yml']));
    const drill = await shop.writeDrill('shop', {
      ...DRILL,
      stack: undefined,
      copies: IN_THE_SAFE,
      images: join(hoster.shared, 'db.tar'),
      from: { directory: join(hoster.shared, 'repo') },
      expect: [{ sql: 'select count(*) from orders', 'at-least': 1010 }],
    });
    const { exitCode, stdout, stderr } = await swarmDrill(
      'run',
      drill,
      '--reports',
      join(shop.path, 'reports'),
    );
    expect(exitCode, stdout + stderr).toBe(0);
  });

  test('archives at once when it replaces production, so that the old base backup reaches its commits', async () => {
    await production.burn();
    await layOut(spare, project());
    const said = await spare.root.ok(`${RESTORE} --yes --replace-production`);
    expect(said).toContain('Take a new base backup of db');
    await addOrders(spare, 5);
    await untilArchived(spare);
    expect(await repository()).toContain('00000002.history');

    await spare.root.ok(`${RESTORE} --yes --set-aside`);
    expect(await sql(spare, 'select count(*) from orders')).toBe('1015');
  });
});
