// What `init` proposes for stacks that make their own backups.
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { guessStackName } from '../../../../src/operations/init/init.ts';
import { proposeDrill } from '../../../../src/operations/init/propose.ts';
import { readFiles } from '../../project/compose/files.ts';

const DB = { image: 'mariadb:11', volumes: ['db:/var/lib/mysql'] };
const WEB = { image: 'web', volumes: ['uploads:/srv/uploads'] };
const VOLUMES = { db: {}, uploads: {}, dumps: {} };

/** @returns the fields of the proposed drill, and what is left to fill in */
async function propose(
  services: object,
  volumes: object = VOLUMES,
): Promise<{ readonly drill: Readonly<Record<string, unknown>>; readonly todos: readonly string[] }> {
  const stack = await readFiles({ 'shop.yml': JSON.stringify({ services, volumes }) });
  const { text, todos } = await proposeDrill(stack, { files: ['shop.yml'], envFile: undefined });
  return { drill: parse(text) as Readonly<Record<string, unknown>>, todos: todos.map(({ where }) => where) };
}

test('restores the dumps that a service of the stack writes, and leaves that service out', async () => {
  const dump = { image: 'mariadb:11', command: 'mysqldump shop > /dumps/x', volumes: ['dumps:/dumps'] };
  const { drill, todos } = await propose({ db: DB, dump });
  expect(drill).toMatchObject({
    restore: { db: { mariadb: 'x', from: { directory: '/var/lib/docker/volumes/shop_dumps/_data' } } },
    'leave-out': { dump: 'makes backups, runs mysqldump' },
  });
  expect(drill).not.toHaveProperty('from');
  expect(todos).toEqual(['expect']);
});

test('takes repository and paths from the program that copies the files', async () => {
  const backup = {
    image: 'mazzolino/restic',
    environment: { RESTIC_REPOSITORY: '/store/shop', RESTIC_PASSWORD: 'hidden' },
    volumes: ['uploads:/data/uploads:ro', 'dumps:/data/dumps:ro', '/srv/store:/store'],
  };
  const dump = { image: 'prodrigestivill/postgres-backup-local', volumes: ['dumps:/backups'] };
  const db = { image: 'postgres', volumes: ['db:/var/lib/postgresql/data'] };
  const { drill, todos } = await propose({ web: WEB, db, dump, backup });
  expect(drill).toMatchObject({
    from: { restic: '/srv/store/shop', env: 'TODO-file' },
    restore: { db: { postgres: '/data/dumps/last/*.sql.gz' }, uploads: { files: '/data/uploads' } },
  });
  expect(JSON.stringify(drill)).not.toContain('hidden');
  expect(todos).toEqual(['from', 'expect']);
});

test('a password in the address of a repository is not written down', async () => {
  const environment = { RESTIC_REPOSITORY: 'rest:https://shop:hidden@store.example/' };
  const { drill } = await propose({ web: WEB, backup: { image: 'restic/restic', environment } });
  expect(drill.from).toEqual({ restic: 'TODO-repository', env: 'TODO-file' });
});

test('restores the files of a database whose volume is all that is copied', async () => {
  const backup = {
    image: 'offen/docker-volume-backup',
    volumes: ['db:/backup/db:ro', '/srv/archive:/archive'],
  };
  const { drill } = await propose({ db: DB, backup });
  expect(drill).toMatchObject({
    from: { archives: '/srv/archive' },
    restore: { db: { files: '/backup/db' } },
  });
});

/** A stack of its own that copies every volume of its node, as the example of mazzolino/restic. */
const COPIES_ALL = {
  image: 'mazzolino/restic',
  environment: { RESTIC_REPOSITORY: 'b2:store:/all' },
  volumes: ['/var/lib/docker/volumes:/mnt/volumes:ro'],
};

test('restores the files of a database whose node is copied with all volumes', async () => {
  const { drill, todos } = await propose({ db: DB, web: WEB, backup: COPIES_ALL });
  expect(drill.restore).toEqual({
    db: { files: '/mnt/volumes/shop_db/_data' },
    uploads: { files: '/mnt/volumes/shop_uploads/_data' },
  });
  expect(todos).toEqual(['from', 'expect']);
});

test('asks for the stack whose data a stack that only makes backups has', async () => {
  const { drill, todos } = await propose({ backup: COPIES_ALL });
  expect(drill).toMatchObject({
    stack: { 'TODO-stack': 'TODO-file', shop: 'shop.yml' },
    from: { restic: 'b2:store:/all', env: 'TODO-file' },
    restore: { 'TODO-volume': { files: '/mnt/volumes/TODO-stack_TODO-volume/_data' } },
    expect: [{ files: 'TODO-volume/TODO-pattern', 'at-least': 1 }],
    'leave-out': { backup: 'makes backups, its image is restic' },
  });
  expect(todos).toEqual(['stack', 'from', 'restore.TODO-volume', 'expect']);
});

test('marks data whose place in the backup no file shows', async () => {
  const volumes = {
    plugin: { driver: 'rexray/ebs' },
    slots: { name: 'web_{{.Task.Slot}}' },
    folder: bind('/srv/a'),
  };
  const web = {
    image: 'web',
    volumes: ['plugin:/a', 'slots:/b', '/c', 'folder:/d', '/srv/e:/e', '/srv/e/f:/f'],
  };
  const { drill, todos } = await propose({ web }, volumes);
  expect(drill.restore).toEqual({
    plugin: { files: 'TODO-path' },
    slots: { files: 'TODO-path' },
    'web:/c': { files: 'TODO-path' },
    folder: { files: '/srv/a' },
    '/srv/e': { files: '/srv/e' },
  });
  expect(todos).toEqual(['from', 'restore.plugin', 'restore.slots', 'restore.web:/c', 'expect']);
});

const bind = (device: string): object => ({ driver_opts: { type: 'none', o: 'bind', device } });

test.for([
  ['registry.example/infra/valkey:8', { count: '*', in: 'keys', 'at-least': 1 }],
  ['quay.io/coreos/etcd:v3.5.16', { count: '*', in: 'keys', 'at-least': 1 }],
  ['osixia/openldap', { count: '*', in: 'keys', 'at-least': 1 }],
  ['nats:2', { command: 'TODO-command', in: 'keys', 'at-least': 1 }],
] as const)('asks %s with its own client', async ([image, expected]) => {
  const keys = { image, volumes: ['keys:/data'], ports: ['389:389'] };
  const { drill } = await propose({ keys }, { keys: {} });
  expect((drill.expect as readonly object[])[0]).toEqual(expected);
});

test('expects a port to answer where one is published, or where a proxy finds one: no file says with which page', async () => {
  const label = { 'traefik.http.services.blog.loadbalancer.server.port': 2368 };
  const { drill } = await propose({
    mail: { image: 'mail', ports: ['25:25'] },
    web: { image: 'web', ports: ['8080:80', '443:443'] },
    blog: { image: 'ghost', deploy: { labels: label } },
    worker: { image: 'web' },
  });
  expect(drill.expect).toEqual([{ tcp: ':25' }, { tcp: ':8080' }, { tcp: 'blog:2368' }]);
});

test('asks a service for files that only the backup has where no database shows that the data is back', async () => {
  const page = { http: ':8080/TODO-page', contains: 'TODO-text' };
  const published = { ...WEB, ports: ['2222:22', '8080:80'] };
  expect(await propose({ cron: WEB, web: published })).toMatchObject({
    drill: { expect: [page, { tcp: ':2222' }] },
    todos: ['from', 'expect'],
  });
  const command = { command: 'TODO-command', in: 'web', 'at-least': 1 };
  expect((await propose({ web: WEB })).drill.expect).toEqual([command]);
  const { drill } = await propose({ web: WEB, db: DB });
  expect(drill.expect).toEqual([{ sql: 'select count(*) from TODO-table', 'at-least': 1 }]);
});

const restoreOf = async (services: object, volumes?: object) =>
  (await propose(services, volumes)).drill.restore;
const POSTGRES = { image: 'postgres:17', volumes: ['db:/var/lib/postgresql/data'] };

test('finds the dump of each database by the host that its program connects to', async () => {
  const dumpOf = (host: string) => ({
    image: 'prodrigestivill/postgres-backup-local',
    environment: { POSTGRES_HOST: host },
    volumes: [`${host}-dumps:/backups`],
  });
  const services = { orders: POSTGRES, users: POSTGRES, a: dumpOf('users'), b: dumpOf('orders') };
  const volumes = { db: {}, 'users-dumps': {}, 'orders-dumps': {} };
  const from = (name: string) => ({ directory: `/var/lib/docker/volumes/shop_${name}-dumps/_data` });
  expect(await restoreOf(services, volumes)).toMatchObject({
    orders: { from: from('orders') },
    users: { from: from('users') },
  });
  const unclear = { ...services, a: { ...dumpOf('users'), environment: {} }, b: undefined };
  expect(await restoreOf({ ...unclear, b: POSTGRES }, volumes)).toMatchObject({
    users: { postgres: 'TODO-dump' },
  });
});

test('takes the folder and the name of the file that the dump is written to, not those of another archive', async () => {
  const job = {
    image: 'postgres:17',
    command:
      'sh -c "pg_dump -h db shop | gzip >/dumps/db-$$(date +%F).gz; tar -czf /archives/html.tar.gz /html"',
    volumes: ['archives:/archives', 'dumps:/dumps'],
  };
  expect(await restoreOf({ db: POSTGRES, job }, { db: {}, archives: {}, dumps: {} })).toEqual({
    db: { postgres: 'db-*.gz', from: { directory: '/var/lib/docker/volumes/shop_dumps/_data' } },
  });
});

test('forgets no place with data, and asks for nothing that is none', async () => {
  const db = { ...POSTGRES, volumes: [...POSTGRES.volumes, 'uploads:/uploads', '/srv/tmp/photos:/photos'] };
  const web = {
    image: 'web',
    volumes: ['cache:/var/cache/web', 'logs:/var/log/nginx', '/var/log:/host/log:ro'],
  };
  const agent = { image: 'cadvisor', volumes: ['/var/lib/docker:/var/lib/docker:ro'] };
  expect(await restoreOf({ db, web, agent }, { db: {}, uploads: {}, cache: {}, logs: {} })).toEqual({
    db: { postgres: 'TODO-dump' },
    uploads: { files: '/var/lib/docker/volumes/shop_uploads/_data' },
    '/srv/tmp/photos': { files: '/srv/tmp/photos' },
    cache: { empty: 'TODO-why' },
    logs: { empty: 'TODO-why' },
  });
});

test('a job with the client of a database has no dump, and neither has a replica', async () => {
  const job = {
    image: 'postgres:17',
    command: 'sh -c "until pg_isready -h db; do sleep 1; done; psql -h db -f /x"',
  };
  const standby = { image: 'bitnami/postgresql', environment: { POSTGRESQL_REPLICATION_MODE: 'slave' } };
  const { drill } = await propose({ db: POSTGRES, job, standby });
  expect(drill.restore).toEqual({
    db: { postgres: 'TODO-dump' },
    standby: { empty: 'a replica, which copies the data of its primary' },
  });
  expect(drill.expect).toHaveLength(1);
});

test('says what it needs for a data store with a tool of its own, and for a share', async () => {
  const volumes = { mdb: {}, nfs: { driver_opts: { type: 'nfs', device: ':/export' } } };
  const mongo = { image: 'mongo:8', volumes: ['mdb:/data/db'] };
  const stack = await readFiles({
    'shop.yml': JSON.stringify({
      services: { mongo, web: { image: 'web', volumes: ['nfs:/nfs'] } },
      volumes,
    }),
  });
  const { todos } = await proposeDrill(stack, { files: ['shop.yml'], envFile: undefined });
  expect(todos.map(({ where, what }) => `${where}: ${what}`)).toEqual([
    expect.stringContaining('from:'),
    'restore.mongo: path of the backup that mongodump wrote; or { empty: <why> } if mongo needs no backup. To restore a copy of the live files of mongo instead, replace this line with `mdb: { files: /var/lib/docker/volumes/shop_mdb/_data }`',
    'restore.nfs: its path in the backup: it is on a share (nfs); or { empty: <why> } if it needs no backup',
    expect.stringContaining('expect:'),
  ]);
});

test('names the service of another stack that keeps the data', async () => {
  const sso = { image: 'keycloak', environment: { KC_DB_URL_HOST: 'pg' }, networks: ['databases'] };
  const stack = await readFiles({
    'shop.yml': JSON.stringify({ services: { sso }, networks: { databases: { external: true } } }),
  });
  const { text, todos } = await proposeDrill(stack, { files: ['shop.yml'], envFile: undefined });
  expect(todos[0]?.what).toBe(
    'the stack with the service pg in the network databases: sso keeps its data there',
  );
  expect(parse(text)).toMatchObject({ restore: { pg: { postgres: 'TODO-dump' } } });
});

test.each([
  ['/srv/shop.yml', 'shop'],
  ['/srv/stack-shop.yaml', 'shop'],
  ['/srv/Shop CRM.stack.yml', 'shop-crm'],
  ['/srv/shop/docker-compose.prod.yml', 'shop'],
])('takes the name of the stack from %s', (file, name) => {
  expect(guessStackName(file)).toBe(name);
});
