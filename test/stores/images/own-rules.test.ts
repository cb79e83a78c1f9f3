// Good backups, and servers that refuse what the drill itself does: it says so, and never blames the backup.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { dumpOfBlog, outcome } from '../../compose/support/projects.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { OLD_SERVERS, WITH_EXTENSIONS } from '../support/makers.ts';
import { drillEach, type OneService } from '../support/one-service.ts';
import { makeBackups } from '../support/production.ts';

const [ofPostgres, ofOld] = await Promise.all([
  makeBackups(WITH_EXTENSIONS, 'extensions'),
  makeBackups(OLD_SERVERS, 'old'),
]);
const PHOTOS = await readFile(join(ofPostgres, 'photos.sql'), 'utf8');

const photos = {
  db: {
    image: 'postgres:17',
    environment: { POSTGRES_PASSWORD: 'tulip' },
    volumes: ['data:/var/lib/postgresql/data'],
  },
  backup: { 'photos.sql': PHOTOS },
  restore: { db: { postgres: '/photos.sql' } },
  expect: [{ sql: 'select count(*) from faces', equals: 200 }],
};
const blog = {
  db: {
    image: 'mariadb:11.8',
    environment: { MYSQL_ROOT_PASSWORD: 'rose', MYSQL_DATABASE: 'blog' },
    volumes: ['data:/var/lib/mysql'],
  },
  backup: { 'blog.sql': dumpOfBlog() },
  restore: { db: { mariadb: '/blog.sql' } },
  expect: [{ sql: 'select max(id) from posts', equals: 3 }],
};
const redis = {
  db: { image: 'redis:6', volumes: ['data:/data'] },
  backup: { 'dump.rdb': await readFile(join(ofOld, 'dump.rdb')) },
  restore: { db: { redis: '/dump.rdb' } },
  expect: [{ count: '*', equals: 50 }],
};

/** Its index needs a collation that only its application has. */
const WITH_COLLATION = `
import sqlite3, sys
db = sqlite3.connect(":memory:")
db.create_collation("natural_sort", lambda a, b: (a > b) - (a < b))
db.executescript("CREATE TABLE songs (name TEXT COLLATE natural_sort UNIQUE); INSERT INTO songs VALUES ('a'), ('b');")
sys.stdout.buffer.write(db.serialize())`;
const { stdout: songs } = await execa('python3', ['-c', WITH_COLLATION], {
  encoding: 'buffer',
  stripFinalNewline: false,
});

/** The drill goes on after these. */
const UNCOUNTED = {
  'postgres-count': {
    ...photos,
    backup: {
      'photos.sql': `${PHOTOS}ALTER FUNCTION pg_catalog.json_build_array(VARIADIC "any") RENAME TO gone;\n`,
    },
  },
  'mariadb-count': {
    ...blog,
    backup: { 'blog.sql': dumpOfBlog().replace('-- Dump completed', 'SET GLOBAL max_join_size = 1;\n$&') },
  },
  'redis-count': { ...redis, db: { ...redis.db, command: 'redis-server --rename-command INFO gone' } },
} satisfies Record<string, OneService>;

/** Each of these ends its drill. */
const REFUSING = {
  'postgres-rights': {
    ...photos,
    db: {
      image: 'bitnami/postgresql:17',
      environment: {
        POSTGRESQL_USERNAME: 'app',
        POSTGRESQL_PASSWORD: 'tulip',
        POSTGRESQL_DATABASE: 'photos',
      },
      volumes: ['./db:/bitnami/postgresql'],
    },
  },
  'postgres-start': { ...photos, db: { ...photos.db, environment: {} } },
  'mariadb-login': {
    ...blog,
    db: { ...blog.db, volumes: [...blog.db.volumes, './first.sql:/docker-entrypoint-initdb.d/first.sql:ro'] },
    files: { 'first.sql': "ALTER USER root@localhost IDENTIFIED BY 'nobody knows it';" },
    restore: { ...blog.restore, './first.sql': { project: 'a script' } },
  },
  'mongo-shell': {
    db: {
      image: 'mongo:4.2',
      environment: { MONGO_INITDB_ROOT_USERNAME: 'root', MONGO_INITDB_ROOT_PASSWORD: 'tulip' },
      entrypoint: [
        'sh',
        '-c',
        'mkdir -p /data/db; ln -sf /usr/bin/false /usr/bin/mongosh; exec mongod --bind_ip_all',
      ],
      volumes: ['data:/data/db'],
    },
    backup: { 'chat.archive': await readFile(join(ofOld, 'chat.archive')) },
    restore: { db: { load: '/chat.archive' } },
    expect: [{ count: 'chat.messages', equals: 80 }],
  },
  sqlite: {
    db: { image: 'postgres:17', init: true, entrypoint: ['sleep', 'infinity'] },
    backup: { 'songs.db': Buffer.from(songs) },
    restore: { db: { sqlite: '/songs.db', at: '/music/songs.db' } },
    expect: [{ command: 'test -s /music/songs.db' }],
  },
} satisfies Record<string, OneService>;

const SAID: Readonly<Record<keyof typeof REFUSING, RegExp>> = {
  'postgres-rights': /the drill cannot load the dump as database user app: .*POSTGRESQL_POSTGRES_PASSWORD/,
  'postgres-start': /failed to start before any data was loaded: .*a password is needed/,
  'mariadb-login': /the drill cannot sign in: .*ERROR 1045.*MARIADB_ROOT_PASSWORD/,
  'mongo-shell': /the drill cannot prepare the restore/,
  sqlite:
    /the drill cannot check the database: .*no such collation.*use `files` instead of `sqlite` to restore the directory/,
};

const reports = await drillEach<string>({
  uncounted: UNCOUNTED,
  ...Object.fromEntries(Object.entries(REFUSING).map(([name, db]) => [name, { db }])),
});

test.for(Object.entries(SAID))('%s', ([name, cause]) => {
  const report = reports[name] as Report;
  const said = `${outcome(report)} ${report.failure?.hint}`;
  expect(said).toMatch(/^inconclusive/);
  expect(said).toMatch(cause);
  expect(said).not.toContain('passwordFile');
});

test.for([
  ['postgres-count', /the drill cannot count the rows: .*json_build_array/],
  ['mariadb-count', /the drill cannot count the rows: .*ERROR 1104/],
  ['redis-count', /the drill cannot count the keys: .*unknown command/],
] as const)('%s', ([, cause]) => {
  const report = reports['uncounted'] as Report;
  expect(outcome(report)).toMatch(/^inconclusive/);
  const open = report.checks.filter(({ required, result }) => required && result === 'unproven');
  const said = open.map(({ detail }) => detail).join('\n');
  expect(said).toMatch(cause);
  expect(said).not.toContain('passwordFile');
});
