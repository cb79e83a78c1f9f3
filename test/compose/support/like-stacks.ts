// Projects that use the features of stack drills, and projects that are wrongly declared as stacks.
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { postgres, type Project, PYTHON, web } from './projects.ts';

const media = { ...web, ports: ['8080:8080'], volumes: ['media:/media'] };
const volumes = { db: null, media: null };
const PICTURE = { http: ':8080/1.jpg', contains: 'picture 1' };
export const SHOP: Project = {
  files: { 'compose.yml': { services: { db: postgres, web: media }, volumes } },
  backup: { 'shop.sql': dumpOfShop(), 'media/1.jpg': 'picture 1' },
  drill: {
    restore: { db: { postgres: '/shop.sql' }, media: { files: '/media' } },
    expect: [{ sql: 'select count(*) from orders', 'at-least': 500 }, PICTURE],
  },
};
const onlyFiles = (services: object, drill: Project['drill'] = {}): Project => ({
  files: { 'compose.yml': { services, volumes: { media: null } } },
  backup: SHOP.backup,
  drill: { restore: { media: { files: '/media' } }, expect: [PICTURE], ...drill },
});

export const SEVERAL: Project = {
  files: {
    'cache.yml': {
      services: { cache: { ...web, networks: ['shared'] } },
      networks: { shared: { name: 'shared' } },
    },
    'compose.yml': {
      services: {
        web: { ...media, networks: ['shared'], environment: { DB_HOST: 'cache', DB_PORT: '8080' } },
      },
      networks: { shared: { external: true } },
      volumes: { media: { external: true } },
    },
  },
  backup: SHOP.backup,
  drill: {
    ...onlyFiles({}).drill,
    compose: { base: '../several/cache.yml', site: '../several/compose.yml' },
  },
};

const idle = { image: PYTHON, init: true, command: ['sleep', 'infinity'] };
export const PROJECTS: Readonly<Record<string, Project>> = {
  'failed-job': onlyFiles(
    {
      job: { image: PYTHON, command: ['sh', '-c', 'echo permission denied >&2; exit 3'] },
      slow: { ...idle, healthcheck: { test: 'true', interval: '8s' } },
      web: { ...media, depends_on: { job: { condition: 'service_completed_successfully' } } },
      other: { ...idle, depends_on: { slow: { condition: 'service_healthy' } } },
    },
    { expect: [PICTURE, { in: 'other', command: 'true' }] },
  ),
  ignored: onlyFiles(
    {
      cache: { ...web, container_name: 'shop-cache' },
      web: { ...media, environment: { DB_HOST: 'shop-cache', DB_PORT: '8080' } },
      locked: {
        ...media,
        ports: ['8081:8080'],
        read_only: true,
        tmpfs: ['/tmp'],
        command: ['sh', '-c', 'echo >/tmp/pid && sleep infinity'],
      },
    },
    {
      stack: { shop: '../ignored/compose.yml' },
      expect: [PICTURE, { ...PICTURE, http: ':8081/1.jpg' }],
      rto: '40s',
    },
  ),
  quotes: {
    files: {
      'compose.yml': {
        services: { db: { image: 'postgres:17', env_file: 'db.env', volumes: postgres.volumes } },
        volumes: { db: null },
      },
      'db.env': 'POSTGRES_USER="shop"\nPOSTGRES_PASSWORD="tulip-secret"\n',
    },
    backup: SHOP.backup,
    drill: {
      stack: { shop: '../quotes/compose.yml' },
      restore: { db: { postgres: '/shop.sql' } },
      expect: [{ sql: 'select count(*) from orders', 'at-least': 1 }],
      rto: '40s',
    },
  },
};
