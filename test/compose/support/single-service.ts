// Projects with one service.
import { execa } from 'execa';
import type { Shop } from '../../own-backup/support/shop.ts';
import { postgres, type Project, WEB } from './projects.ts';

const web = {
  build: '.',
  init: true,
  command: ['python3', '-c', WEB],
  ports: ['8080:8080'],
  volumes: ['media:/media'],
};

export const BUILT_IN_PRODUCTION: Project = {
  files: { 'compose.yml': { services: { web }, volumes: { media: null } } },
  backup: { 'media/1.jpg': 'picture 1' },
  drill: { restore: { media: { files: '/media' } }, expect: [{ http: ':8080/1.jpg' }] },
};

/** Each test adds its own dumps. */
export const DATED_DUMPS: Project = {
  files: {
    'compose.yml': {
      services: { db: { ...postgres, container_name: 'shop-db', env_file: 'db.env' } },
      volumes: { db: null },
    },
    'db.env': 'TZ=UTC\n',
  },
  backup: {},
  drill: {
    restore: { db: { postgres: '/shop-*.sql', roles: '/roles.sql' } },
    expect: [{ sql: 'select count(*) from orders', 'at-least': 100 }],
  },
};

export async function withIncompleteBaseBackup(shop: Shop): Promise<Project> {
  await shop.write('copy/PG_VERSION', '17\n');
  const { stdout: tar } = await execa('tar', ['-c', '-C', 'copy', 'PG_VERSION'], {
    cwd: shop.path,
    encoding: 'buffer',
  });
  return {
    files: { 'compose.yml': { services: { db: postgres }, volumes: { db: {} } } },
    backup: { 'base.tar': Buffer.from(tar) },
    drill: {
      restore: { db: { load: '/base.tar', with: 'tar -x -C /var/lib/postgresql/data', stopped: true } },
      expect: [{ sql: 'select count(*) from orders', equals: 500 }],
    },
  };
}
