import { expect, test } from 'vitest';
import { readFiles } from '../project/compose/files.ts';

/** @param service JSON of the fields of a service @returns its kind of database, or why it makes backups */
async function recognise(service: object, name = 'one', others: object = {}): Promise<string | undefined> {
  const { services } = await readFiles({
    'shop.yml': JSON.stringify({ services: { ...others, [name]: service } }),
  });
  const found = services.find((one) => one.name === name);
  return found?.database ?? found?.backsUp ?? found?.schedules;
}

test.each([
  ['postgres', 'postgres'],
  ['postgis/postgis:16-3.4', 'postgres'],
  ['localhost:5000/db/postgresql@sha256:12', 'postgres'],
  ['bitnami/mariadb', 'mariadb'],
  ['mysql/mysql-server:8.0', 'mysql'],
  ['valkey/valkey:8', 'valkey'],
  ['redis/redis-stack', 'redis'],
  ['mongo:7', 'mongo'],
  ['prometheuscommunity/postgres-exporter', undefined],
  ['phpmyadmin', undefined],
  ['mongo-express', undefined],
])('%s is %s', async (image, kind) => {
  expect(await recognise({ image })).toBe(kind);
});

test('knows a database in a custom image by its variables, or by where its data is', async () => {
  const image = 'acme/store';
  expect(await recognise({ image, environment: { POSTGRES_DB: 'shop' } })).toBe('postgres');
  expect(await recognise({ image, environment: { MARIADB_ROOT_PASSWORD_FILE: '/x' } })).toBe('mariadb');
  expect(await recognise({ image, environment: { MYSQL_ROOT_HOST: '%', MYSQL_DATABASE: 'shop' } })).toBe(
    'mysql',
  );
  expect(await recognise({ image, volumes: ['db:/var/lib/postgresql/data'] })).toBe('postgres');
});

test('knows a database that is called so, and whose image has the same word', async () => {
  expect(await recognise({ image: 'acme/shop:shop-postgresql-3.4' }, 'postgresql')).toBe('postgres');
  expect(await recognise({ image: 'acme/shop:postgresql-latest' }, 'web')).toBe(undefined);
  expect(await recognise({ image: 'acme/pooler' }, 'postgres')).toBe(undefined);
});

test('an application that shares the env file of its server is none', async () => {
  const environment = { MARIADB_ROOT_PASSWORD: 'x', WORDPRESS_DB_HOST: 'db' };
  expect(await recognise({ image: 'wordpress', environment }, 'web', { db: { image: 'mariadb' } })).toBe(
    undefined,
  );
});

test('a job of an application with the variables of MySQL is none where the server is MariaDB', async () => {
  const environment = { MYSQL_DATABASE: 'nextcloud', MYSQL_PASSWORD: 'x' };
  expect(await recognise({ image: 'nextcloud', environment }, 'cron', { db: { image: 'mariadb' } })).toBe(
    undefined,
  );
});

test('an application that uses a database is none', async () => {
  const environment = { POSTGRES_DB: 'shop', POSTGRES_PASSWORD: 'x' };
  const image = 'acme/web';
  expect(await recognise({ image, environment: { ...environment, POSTGRES_HOST: 'db' } })).toBeUndefined();
  expect(await recognise({ image, environment }, 'web', { db: { image: 'postgres' } })).toBeUndefined();
});

test.each([
  ['postgres', 'sleep infinity', undefined],
  ['postgres', ['sh', '-c', 'while true; do sleep 3600; done'], undefined],
  ['mariadb', ['tail', '-f', '/dev/null'], undefined],
  ['mariadb', '/bin/bash', undefined],
  ['postgres', 'psql', undefined],
  ['postgres', "psql -h db -c 'vacuum'", undefined],
  ['redis', 'redis-cli -h keys monitor', undefined],
  // Servers.
  ['postgres', '-c max_connections=200', 'postgres'],
  ['postgres', ['sh', '-c', 'sleep 5; exec docker-entrypoint.sh postgres'], 'postgres'],
  ['postgres', ['sh', '-c', 'sleep 5 && /start.sh'], 'postgres'],
  ['mariadb', '--character-set-server=utf8mb4', 'mariadb'],
  ['mariadb', '--datadir=/var/lib/mysql', 'mariadb'],
  ['redis', 'redis-server --appendonly yes', 'redis'],
])('%s that runs %j is %s', async (image, command, kind) => {
  expect(await recognise({ image, command })).toBe(kind);
});

test('a service that makes backups is no database, whatever its image', async () => {
  expect(await recognise({ image: 'mariadb', command: ['sh', '-c', 'mysqldump shop > /x'] })).toBe(
    'runs mysqldump',
  );
  expect(await recognise({ image: 'prodrigestivill/postgres-backup-local' })).toBe(
    'its image is postgres-backup-local',
  );
  expect(await recognise({ image: 'offen/docker-volume-backup:v2' })).toBe(
    'its image is docker-volume-backup',
  );
  expect(await recognise({ image: 'alpine', environment: { RESTIC_REPOSITORY: '/x' } })).toBe(
    'has RESTIC_REPOSITORY',
  );
  expect(await recognise({ image: 'postgres', entrypoint: '/run.sh' }, 'db-backup')).toBe('its name says so');
});

test('a database that archives its log, or is called after a backup, stays one', async () => {
  const command = "postgres -c archive_command='restic backup %p'";
  expect(await recognise({ image: 'postgres', command })).toBe('postgres');
  expect(await recognise({ image: 'postgres' }, 'backup-db')).toBe('postgres');
});

test('names schedulers', async () => {
  expect(await recognise({ image: 'crazymax/swarm-cronjob:1.13' })).toBe('its image is swarm-cronjob');
});
