// Five projects of different shapes, each with its backup.
import { tmpdir } from 'node:os';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { dumpOfBlog, postgres, type Project, PYTHON, sqliteWith, WEB, web } from './projects.ts';

const PICTURES = { 'media/1.jpg': 'picture 1', 'media/2.jpg': 'picture 2' };
const ORDERS = { sql: 'select count(*) from orders', 'at-least': 500 };
const PICTURE = { http: ':8080/1.jpg', contains: 'picture 1' };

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

export const SHAPES: Readonly<Record<string, Project>> = {
  volumes: {
    files: {
      'compose.yml': {
        name: 'shop',
        services: { db: postgres, adminer: { image: 'registry.example/adminer', profiles: ['debug'] } },
        volumes: { db: null },
      },
      'compose.override.yml': {
        services: {
          web: { ...web, ports: ['8080:8080'], volumes: ['media:/media'], read_only: true, tmpfs: ['/tmp'] },
        },
        volumes: { media: null },
      },
    },
    backup: { 'shop.sql': dumpOfShop(), ...PICTURES },
    drill: {
      restore: { db: { postgres: '/shop.sql' }, media: { files: '/media' } },
      expect: [ORDERS, PICTURE],
    },
  },
  binds: {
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
        },
      },
      'db.env': 'MARIADB_ROOT_PASSWORD="tulip secret"\r\nMARIADB_DATABASE="blog"\r\n',
      // What production has written since the backup.
      'media/3.jpg': 'picture 3',
    },
    backup: { 'blog.sql': dumpOfBlog(), ...PICTURES },
    drill: {
      restore: { db: { mariadb: '/blog.sql' }, './media': { files: '/media' } },
      expect: [
        { sql: 'select count(*) from posts', equals: 3 },
        PICTURE,
        { files: './media/*.jpg', equals: 2 },
      ],
    },
  },
  network: {
    files: {
      'compose.yml': {
        services: {
          vpn: {
            image: PYTHON,
            init: true,
            command: ['sleep', 'infinity'],
            cap_add: ['NET_ADMIN'],
            ports: ['192.0.2.7:8080:8080'],
            devices: ['/dev/ttyUSB0'],
            networks: { own: { ipv4_address: '10.42.42.42' } },
          },
          web: { ...web, network_mode: 'service:vpn', volumes: ['media:/media'] },
        },
        networks: {
          own: {
            enable_ipv6: true,
            ipam: { config: [{ subnet: '10.42.42.0/24' }, { subnet: 'fd00:42::/120' }] },
          },
        },
        volumes: { media: { external: true } },
      },
    },
    backup: PICTURES,
    drill: { restore: { media: { files: '/media' } }, expect: [PICTURE] },
  },
  sqlite: {
    files: {
      'compose.yml': { services: { wiki: { ...web, network_mode: 'host', volumes: ['./data:/media'] } } },
    },
    backup: { 'data/wiki.db': await sqliteWith('pages', tmpdir()), 'data/1.jpg': 'picture 1' },
    drill: {
      restore: { './data': { files: '/data' }, wiki: { sqlite: '/data/wiki.db', at: '/media/wiki.db' } },
      expect: [
        {
          in: 'wiki',
          command: [
            'python',
            '-c',
            "import sqlite3; print(*sqlite3.connect('/media/wiki.db').execute('select count(*) from pages').fetchone())",
          ],
          equals: 3,
        },
        PICTURE,
      ],
    },
  },
  built: {
    files: {
      'compose.yml': {
        include: ['database/compose.yml'],
        services: {
          migrate: MIGRATE,
          web: {
            extends: { file: 'common.yml', service: 'base' },
            build: { context: 'web', args: { BASE: PYTHON } },
            depends_on: { migrate: { condition: 'service_completed_successfully' } },
            secrets: ['password'],
          },
        },
        volumes: { media: null },
        secrets: { password: { environment: 'PASSWORD' } },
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
      restore: { db: { postgres: '/shop.sql' }, media: { files: '/media' } },
      expect: [
        { sql: 'select sum(migrated) from orders', equals: 500 },
        PICTURE,
        { in: 'web', command: 'test -e /built && wc -c </run/secrets/password', equals: 14 },
      ],
    },
  },
};
