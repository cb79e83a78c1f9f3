// Images with real servers, and with the accounts, users, variables and refusals that their makers give them. The scripts follow their entry points.
import { mariadbImage, postgresImage } from '../../../src/lab/image/recipes.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import type { StandInImage } from '../../support/image-archive.ts';
import { image, install, PATH, scriptOf } from './servers.ts';

export const WITH_EXTENSIONS: ImageRecipe = {
  ...postgresImage,
  role: 'postgres-extensions',
  debian: {
    ...postgresImage.debian,
    packages: [
      ...postgresImage.debian.packages,
      ...['timescaledb', 'pgvector', 'postgis-3', 'postgis-3-scripts'].map((name) => `postgresql-17-${name}`),
      'busybox',
    ],
    files: {
      ...postgresImage.debian.files,
      'docker-entrypoint-initdb.d/preinstall.sh': scriptOf('entrypoints/preinstall'),
    },
  },
};

/** The image with the version of Debian's package. */
export const TIMESCALE = 'timescale/timescaledb:2.19.3-pg17';

export const OLD_SERVERS: ImageRecipe = {
  role: 'old-stores',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: ['util-linux'],
    after: [
      ...Object.entries({ redis: 'redis-server=6', mongo: 'mongodb=4.2 mongo-tools' }).map(install),
      'rm -rf "$1"/opt/*/include "$1"/opt/*/share/doc "$1"/opt/*/share/man; find "$1/opt" -name "*.a" -delete',
    ],
  },
};

const POSTGRES_PATH = `/usr/lib/postgresql/17/bin:${PATH}`;
const POSTGRES_DATA = ['/var/lib/postgresql/data'];
const IN_ENGLISH = { POSTGRES_INITDB_ARGS: '--locale=en_US.utf8' };

const started = (name: string, script: string, rest: Partial<StandInImage>): StandInImage =>
  image(name, 'none', scriptOf(`entrypoints/${script}`), rest);

const postgres = (name: string, script: string, rest: Partial<StandInImage> = {}): StandInImage =>
  started(name, script, {
    base: WITH_EXTENSIONS,
    cmd: ['postgres'],
    ...rest,
    env: { PATH: POSTGRES_PATH, ...rest.env },
  });

const OLD_MONGO = `#!/bin/bash
mkdir -p /data/db
if [ ! -e /data/db/WiredTiger ]; then
  mongod --fork --logpath /tmp/first.log
  mongo admin --eval "db.createUser({ user: '$MONGO_INITDB_ROOT_USERNAME', pwd: '$MONGO_INITDB_ROOT_PASSWORD', roles: ['root'] })"
  mongod --shutdown
fi
exec mongod --auth --bind_ip_all`;

export const OF_MAKERS: readonly StandInImage[] = [
  { names: ['postgres:17'], base: WITH_EXTENSIONS, env: IN_ENGLISH, volumes: POSTGRES_DATA },
  {
    names: ['postgis/postgis:17-3.5'],
    base: WITH_EXTENSIONS,
    env: { ...IN_ENGLISH, PREINSTALLED: 'postgis postgis_topology fuzzystrmatch postgis_tiger_geocoder' },
    volumes: POSTGRES_DATA,
  },
  ...['timescale/timescaledb:latest-pg17', TIMESCALE].map((name) =>
    postgres(name, 'timescale-postgres', {
      env: { PREINSTALLED: 'timescaledb', ALSO_IN: 'template1' },
      volumes: POSTGRES_DATA,
    }),
  ),
  postgres('postgres:17-alpine', 'alpine-postgres', { env: { PATH: `/busybox:${POSTGRES_PATH}` } }),
  postgres('immich-app/postgres:17', 'immich-postgres'),
  postgres('supabase/postgres:17', 'supabase-postgres', {
    env: { POSTGRES_USER: 'supabase_admin', POSTGRES_DB: 'postgres' },
  }),
  postgres('bitnami/postgresql:17', 'bitnami-postgres', {
    user: '1001',
    env: { BITNAMI_APP_NAME: 'postgresql' },
  }),
  { names: ['mariadb:11.8'], base: mariadbImage },
  started('linuxserver/mariadb:11.8', 'linuxserver-mariadb', { base: mariadbImage, volumes: ['/config'] }),
  started('bitnami/mariadb:11.8', 'bitnami-mariadb', { base: mariadbImage, user: '1001', volumes: [] }),
  image('redis:6', 'redis', '#!/bin/sh\nmkdir -p /data; cd /data; exec "$@"', {
    base: OLD_SERVERS,
    cmd: ['redis-server'],
    volumes: ['/data'],
  }),
  image('mongo:4.2', 'mongo', OLD_MONGO, { base: OLD_SERVERS, cmd: ['mongod'], volumes: ['/data/db'] }),
];
