// Two projects with many of the features of Compose, each with its backup.
import { tmpdir } from 'node:os';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { dumpOfBlog, postgres, type Project, PYTHON, sqliteWith, WEB, web } from './projects.ts';

const PICTURES = { 'media/1.jpg': 'picture 1', 'media/2.jpg': 'picture 2' };
const pictureAt = (address: string) => ({ http: `${address}/1.jpg`, contains: 'picture 1' });

/** It fails on a database without the orders: the dump has to be there before it. */
const MIGRATE = {
  image: 'postgres:17',
  environment: { PGPASSWORD: '${PASSWORD}' },
  entrypoint: [
    'psql',
    '-h',
    'db',
    '-U',
    'shop',
    '-c',
    'ALTER TABLE orders ADD COLUMN migrated int DEFAULT 1',
  ],
  depends_on: { db: { condition: 'service_healthy' } },
};

const COUNT_PAGES =
  "import sqlite3; print(*sqlite3.connect('/media/wiki.db').execute('select count(*) from pages').fetchone())";

/** The lab runs it as it is. Its data is in bind mounts, and in a volume that a command fills. */
const UNCHANGED: Project = {
  files: {
    'compose.yml': {
      services: {
        db: {
          image: 'mariadb:11',
          container_name: 'blog-mariadb',
          restart: 'always',
          env_file: 'db.env',
          volumes: ['./data/mysql:/var/lib/mysql'],
        },
        web: {
          ...web,
          restart: 'always',
          depends_on: ['db'],
          environment: { DB_HOST: 'blog-mariadb', DB_PORT: 3306 },
          ports: ['127.0.0.1:8080:8080'],
          volumes: ['./media:/media'],
        },
        wiki: {
          ...web,
          command: ['python', '-c', WEB.replace('8080', '8081')],
          network_mode: 'host',
          volumes: ['./wiki:/media'],
        },
        cover: { ...web, environment: { TO: '/media/1.jpg' }, volumes: ['covers:/media'] },
      },
      volumes: { covers: null },
    },
    'db.env': 'MARIADB_ROOT_PASSWORD="tulip secret"\r\nMARIADB_DATABASE="blog"\r\n',
    // What production has written since the backup.
    'media/3.jpg': 'picture 3',
  },
  backup: {
    'blog.sql': dumpOfBlog(),
    ...PICTURES,
    'wiki/wiki.db': await sqliteWith('pages', tmpdir()),
    'wiki/1.jpg': 'picture 1',
  },
  drill: {
    restore: {
      db: { mariadb: '/blog.sql' },
      './media': { files: '/media' },
      './wiki': { files: '/wiki' },
      wiki: { sqlite: '/wiki/wiki.db', at: '/media/wiki.db' },
      cover: { load: '/media/1.jpg', with: 'cat >"$TO"', stopped: true },
    },
    expect: [
      { sql: 'select count(*) from posts', in: 'db', equals: 3 },
      { files: './media/*.jpg', equals: 2 },
      { in: 'wiki', command: ['python', '-c', COUNT_PAGES], equals: 3 },
      ...[':8080', ':8081', 'cover:8080'].map(pictureAt),
    ],
  },
};

/** It has several files, and needs what the lab lacks: a built image, a device, addresses, and a service that is left out. */
const ADAPTED: Project = {
  files: {
    'compose.yml': {
      name: 'shop',
      include: ['database/compose.yml'],
      services: {
        migrate: MIGRATE,
        web: {
          extends: { file: 'common.yml', service: 'base' },
          build: { context: 'web', args: { BASE: PYTHON } },
          depends_on: { migrate: { condition: 'service_completed_successfully' } },
          secrets: ['password'],
        },
        adminer: { image: 'registry.example/adminer', profiles: ['debug'] },
        vpn: {
          image: PYTHON,
          init: true,
          command: ['sleep', 'infinity'],
          cap_add: ['NET_ADMIN'],
          ports: ['192.0.2.7:8081:8080'],
          devices: ['/dev/ttyUSB0'],
          networks: { own: { ipv4_address: '10.42.42.42' } },
        },
        gallery: { ...web, network_mode: 'service:vpn', volumes: ['media:/media'] },
        tunnel: { image: 'registry.example/tunnel' },
        mirror: { ...web, network_mode: 'service:tunnel', volumes: ['media:/media'] },
      },
      networks: {
        own: {
          enable_ipv6: true,
          ipam: { config: [{ subnet: '10.42.42.0/24' }, { subnet: 'fd00:42::/120' }] },
        },
      },
      volumes: { media: { external: true } },
      secrets: { password: { environment: 'PASSWORD' } },
    },
    'compose.override.yml': {
      services: {
        viewer: { ...web, ports: ['8082:8080'], volumes: ['media:/media'], read_only: true, tmpfs: ['/tmp'] },
      },
    },
    'common.yml': { services: { base: { init: true, ports: ['8080:8080'], volumes: ['media:/media'] } } },
    'database/compose.yml': {
      services: {
        db: { ...postgres, healthcheck: { test: 'pg_isready -h 127.0.0.1', interval: '1s', retries: 120 } },
      },
      volumes: { db: null },
    },
    '.env': "PASSWORD='tulip-$ecret-5'\n",
    'web/Dockerfile':
      '# syntax=docker/dockerfile:1\nARG BASE\nFROM ${BASE}\nCOPY web.py /\nRUN touch /built\nCMD ["python", "/web.py"]\n',
    'web/web.py': WEB,
  },
  backup: { 'shop.sql': dumpOfShop(), ...PICTURES },
  drill: {
    'leave-out': { tunnel: 'it needs its provider' },
    restore: { db: { postgres: '/shop.sql' }, media: { files: '/media' } },
    expect: [
      { sql: 'select sum(migrated) from orders', in: 'db', equals: 500 },
      { in: 'web', command: 'test -e /built && wc -c </run/secrets/password', equals: 14 },
      ...[':8080', ':8081', ':8082', 'mirror:8080'].map(pictureAt),
    ],
  },
};

export const SHAPES = { unchanged: UNCHANGED, adapted: ADAPTED };
