// Images of data stores with their real servers, from conda-forge. All share one file system, so that a lab loads it once.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { mariadbImage, postgresImage } from '../../../src/lab/image/recipes.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import type { StandInImage } from '../../support/image-archive.ts';

/** By their folder in /opt. */
const PACKAGES = {
  mongo: 'mongodb=8 mongo-tools nodejs=22',
  minio: 'minio-server minio-client',
  rabbitmq: 'rabbitmq-server=4',
  couchdb: 'couchdb=3',
  etcd: 'etcd=3.4',
  redis: 'redis-server=8',
  mysql: 'mysql-server=9 mysql-client=9',
  postgres: 'postgresql=18',
};

export const install = ([name, packages]: readonly [string, string]): string =>
  `micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$1/opt/${name}" --relocate-prefix /opt/${name} ${packages}`;

export const scriptOf = (name: string): string =>
  readFileSync(join(import.meta.dirname, `${name}.sh`), 'utf8');

export const SERVERS: ImageRecipe = {
  role: 'stores',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: ['curl', 'iproute2', 'procps', 'util-linux'],
    before: [
      'for name in mongodb rabbitmq couchdb redis mysql postgres; do echo "$name:x:999:999::/var/lib/$name:/bin/bash" >>"$1/etc/passwd"; echo "$name:x:999:" >>"$1/etc/group"; done',
    ],
    after: [
      ...Object.entries(PACKAGES).map(install),
      // Both are from their own makers.
      'npm install --silent --ignore-scripts --prefix "$1/opt/npm" mongosh@2 @cloudant/couchbackup@^2.11',
      'rm -rf "$1"/opt/*/include "$1"/opt/*/share/doc "$1"/opt/*/share/man; find "$1/opt" -name "*.a" -delete',
    ],
  },
};

export const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The image's own script is in its configuration, so that a change of it builds nothing anew. */
export const image = (
  name: string,
  folder: string,
  script: string,
  rest: Partial<StandInImage>,
): StandInImage => ({
  names: [name],
  base: SERVERS,
  entrypoint: [
    '/bin/bash',
    '-c',
    'f=/tmp/docker-entrypoint.sh; [ -e $f ] || printf %s "$ENTRYPOINT" >$f; chmod +x $f; exec $f "$@"',
    'bash',
  ],
  ...rest,
  env: { PATH: `/opt/${folder}/bin:${PATH}`, ENTRYPOINT: script, ...rest.env },
});

export const IMAGES = {
  mongo: image('mongo:8', 'mongo', scriptOf('entrypoints/mongo'), {
    cmd: ['mongod'],
    env: { PATH: `/opt/mongo/bin:/opt/npm/node_modules/.bin:${PATH}` },
    volumes: ['/data/db'],
  }),
  minio: image('minio/minio:latest', 'minio', '#!/bin/sh\nexec minio "$@"', {
    // As its makers have it.
    env: { MINIO_ROOT_USER_FILE: 'access_key', MINIO_ROOT_PASSWORD_FILE: 'secret_key' },
    volumes: ['/data'],
  }),
  rabbitmq: image('rabbitmq:4', 'rabbitmq', scriptOf('entrypoints/rabbitmq'), {
    cmd: ['rabbitmq-server'],
    env: {
      PATH: `/opt/rabbitmq/lib/rabbitmq/sbin:/opt/rabbitmq/bin:${PATH}`,
      HOME: '/var/lib/rabbitmq',
      LANG: 'C.UTF-8',
      RABBITMQ_MNESIA_BASE: '/var/lib/rabbitmq/mnesia',
      RABBITMQ_LOG_BASE: '/var/lib/rabbitmq/log',
    },
    volumes: ['/var/lib/rabbitmq'],
  }),
  couchdb: image('couchdb:3', 'couchdb', scriptOf('entrypoints/couchdb'), { cmd: ['couchdb'] }),
  etcd: image('coreos/etcd:v3.4.16', 'etcd', '#!/bin/sh\nexec "$@"', { cmd: ['etcd'] }),
  redis: image('redis:8', 'redis', '#!/bin/sh\nmkdir -p /data; cd /data; exec "$@"', {
    cmd: ['redis-server'],
    volumes: ['/data'],
  }),
  mysql: image('mysql:9', 'mysql', mariadbImage.debian.files?.['usr/local/bin/docker-entrypoint.sh'] ?? '', {
    cmd: ['mysqld', '--datadir=/var/lib/mysql', '--socket=/run/mysqld/mysqld.sock'],
    volumes: ['/var/lib/mysql'],
  }),
  postgres: image(
    'postgres:18',
    'postgres',
    postgresImage.debian.files?.['usr/local/bin/docker-entrypoint.sh'] ?? '',
    {
      cmd: ['postgres'],
      env: { PGDATA: '/var/lib/postgresql/18/docker' },
      volumes: ['/var/lib/postgresql'],
    },
  ),
};
