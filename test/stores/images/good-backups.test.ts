// Good backups, in images that start as their makers start them: all are recovered, in a project or in a stack.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { dumpOfBlog, outcome } from '../../compose/support/projects.ts';
import { daysAgo } from '../../own-backup/support/shop.ts';
import { OLD_SERVERS, WITH_EXTENSIONS } from '../support/makers.ts';
import { drillEach, type OneService } from '../support/one-service.ts';
import { makeBackups } from '../support/production.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';

const [ofPostgres, ofOld] = await Promise.all([
  makeBackups(WITH_EXTENSIONS, 'extensions'),
  makeBackups(OLD_SERVERS, 'old'),
]);
const dumped = (name: string): Promise<Buffer> => readFile(join(ofPostgres, name));
const night = (days: number): string => daysAgo(days).toISOString().slice(0, 10);

const DATA = '/var/lib/postgresql/data';
const photos = {
  backup: { 'photos.sql': await dumped('photos.sql') },
  restore: { db: { postgres: '/photos.sql' } },
  expect: [{ sql: 'select count(*) from faces', equals: 200 }],
};
const official = {
  environment: { POSTGRES_PASSWORD: 'tulip', POSTGRES_DB: 'photos' },
  volumes: [`data:${DATA}`],
};

/** Root has defined a trigger, which the account of the application may not create. */
const BLOG = dumpOfBlog().replace(
  '-- Dump completed',
  'CREATE DEFINER=`root`@`%` TRIGGER numbered BEFORE INSERT ON posts FOR EACH ROW SET NEW.id = NEW.id;\n$&',
);
const blog = {
  backup: { 'blog.sql': BLOG },
  restore: { db: { mariadb: '/blog.sql' } },
  expect: [{ sql: 'select count(*) from posts', equals: 3 }],
};
const ACCOUNT = { MYSQL_DATABASE: 'blog', MYSQL_USER: 'blog', MYSQL_PASSWORD: 'tulip' };
const idle = { image: 'postgres:17', init: true, entrypoint: ['sleep', 'infinity'] };

const IN_PROJECT = {
  'random-root': {
    ...blog,
    db: {
      image: 'mariadb:11.8',
      environment: { ...ACCOUNT, MYSQL_RANDOM_ROOT_PASSWORD: '1' },
      volumes: ['data:/var/lib/mysql'],
    },
    others: {
      app: {
        ...idle,
        environment: {
          WORDPRESS_DB_HOST: 'random-root',
          WORDPRESS_DB_USER: 'blog',
          WORDPRESS_DB_PASSWORD: 'tulip',
        },
      },
    },
  },
  linuxserver: {
    ...blog,
    db: {
      image: 'linuxserver/mariadb:11.8',
      environment: { ...ACCOUNT, FILE__MYSQL_ROOT_PASSWORD: '/run/root' },
      volumes: ['./config:/config', './root:/run/root:ro'],
    },
    files: { root: 'rose' },
    restore: { ...blog.restore, './root': { project: 'a password' } },
  },
  'bitnami-mariadb': {
    ...blog,
    backup: { 'posts.sql': dumpOfBlog() },
    restore: { db: { mariadb: '/posts.sql' } },
    db: {
      image: 'bitnami/mariadb:11.8',
      environment: {
        MARIADB_ROOT_USER: 'keeper',
        MARIADB_ROOT_PASSWORD: 'rose',
        MARIADB_DATABASE: 'blog',
        MYSQL_HOST: 'elsewhere',
      },
      volumes: ['./mariadb:/bitnami/mariadb'],
    },
  },
  'other-user': {
    ...photos,
    db: {
      ...official,
      image: 'postgres:17',
      user: '1000:1000',
      volumes: [`./db:${DATA}`, '/etc/timezone:/etc/timezone:ro'],
    },
  },
  alpine: { ...photos, db: { ...official, image: 'postgres:17-alpine' } },
  immich: {
    ...photos,
    db: { ...official, image: 'immich-app/postgres:17', volumes: [`./postgres:${DATA}`] },
  },
  supabase: {
    ...photos,
    db: { ...official, image: 'supabase/postgres:17', environment: { POSTGRES_PASSWORD: 'tulip' } },
  },
  'bitnami-postgres': {
    ...photos,
    db: {
      image: 'bitnami/postgresql:17',
      environment: {
        POSTGRESQL_USERNAME: 'app',
        POSTGRESQL_PASSWORD: 'tulip',
        POSTGRESQL_DATABASE: 'photos',
        POSTGRESQL_POSTGRES_PASSWORD: 'rose',
      },
      volumes: ['./photos:/bitnami/postgresql'],
    },
  },
  'bitnami-application': {
    db: {
      image: 'bitnami/postgresql:17',
      environment: { POSTGRESQL_USERNAME: 'shop', POSTGRESQL_PASSWORD: 'tulip', POSTGRESQL_DATABASE: 'shop' },
      volumes: ['./shop:/bitnami/postgresql'],
    },
    backup: { 'shop.sql': dumpOfShop() },
    restore: { db: { postgres: '/shop.sql' } },
    expect: [{ sql: 'select count(*) from orders', 'at-least': 100 }],
  },
  timescale: {
    db: { ...official, image: 'timescale/timescaledb:latest-pg17' },
    // The older one has chunks that are gone in the newer one.
    backup: {
      [`meter-${night(1)}.dump`]: await dumped('meter-before.dump'),
      [`meter-${night(0)}.dump`]: await dumped('meter.dump'),
    },
    restore: { db: { postgres: '/meter-*.dump' } },
    expect: [
      { sql: 'select count(*) from readings', 'at-least': 240 },
      {
        sql: "select count(*) from sensors where current_setting('timescaledb.restoring') = 'off'",
        equals: 1,
      },
    ],
  },
  'all-databases': {
    db: { ...official, image: 'timescale/timescaledb:latest-pg17' },
    backup: { 'all.sql': await dumped('all.sql') },
    restore: { db: { postgres: '/all.sql' } },
    expect: [{ sql: 'select count(*) from readings', database: 'meter', 'at-least': 240 }],
  },
  postgis: {
    db: { ...official, image: 'postgis/postgis:17-3.5' },
    backup: { 'maps.dump': await dumped('maps.dump') },
    restore: { db: { postgres: '/maps.dump' } },
    expect: [
      { sql: 'select count(*) from places where ST_DWithin(spot, ST_Point(1, 50), 20000)', 'at-least': 3 },
    ],
  },
} satisfies Record<string, OneService>;

const IN_STACK = {
  'mounted-host': {
    ...photos,
    isStack: true,
    db: { ...official, image: 'postgres:17', user: 'postgres', volumes: [`/srv/photos/db:${DATA}`] },
    others: { metrics: { ...idle, volumes: ['/:/host:ro,rslave'] } },
  },
  'redis-6': {
    db: { image: 'redis:6', command: 'redis-server --appendonly yes', volumes: ['data:/data'] },
    backup: { 'dump.rdb': await readFile(join(ofOld, 'dump.rdb')) },
    restore: { db: { redis: '/dump.rdb' } },
    expect: [{ count: '*', equals: 50 }],
  },
  'mongo-4': {
    db: {
      image: 'mongo:4.2',
      environment: { MONGO_INITDB_ROOT_USERNAME: 'root', MONGO_INITDB_ROOT_PASSWORD: 'tulip' },
      volumes: ['data:/data/db'],
    },
    backup: { 'chat.archive': await readFile(join(ofOld, 'chat.archive')) },
    restore: { db: { load: '/chat.archive' } },
    expect: [{ count: 'chat.messages', equals: 80 }],
  },
} satisfies Record<string, OneService>;

const reports = await drillEach({ project: IN_PROJECT, stack: IN_STACK });

test.for(['project', 'stack'] as const)('the servers of the %s are recovered', (name) => {
  const { checks } = reports[name];
  expect(outcome(reports[name])).toMatch(/^recovered/);
  expect(checks.filter(({ detail }) => detail.includes('the drill cannot'))).toEqual([]);
});
