// Twelve backup jobs in the shape of public ones. README.md says whose shape each has.
import { gzipSync } from 'node:zlib';
import {
  below,
  dated,
  FIRST_NIGHT,
  LAST_NIGHT,
  mariadbFiles,
  nightly,
  NOTES,
  notesFile,
  ordersArchive,
  PICTURES,
  postgresTar,
  posts,
  postsWithDatabase,
  SERVER,
  tarGz,
} from './backups.ts';
import type { Case } from './case.ts';

export const JOBS: Readonly<Record<string, Case>> = {
  'postgres-folder': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, '%Y-%m-%d_%H-%M.tar')]: postgresTar(at, '.') }));
    },
  },
  'mariadb-folder': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      const files = mariadbFiles();
      return nightly((at) => ({
        [dated(at, 'db-%Y-%m-%d-%H:%M:%S.tar.gz')]: tarGz(at, 'var/lib/mysql', files, SERVER),
      }));
    },
  },
  'all-binds': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'docker-%Y-%m-%d.tar.gz')]: tarGz(at, 'docker', {
          ...below('gallery/data', PICTURES),
          'notes/data/notes.db': notesFile(),
        }),
      }));
    },
  },
  tiers: {
    init: ['docker-compose.yml', 'docker-compose.prod.yml', '--compose'],
    get backup() {
      const run = (tier: string, at: Date) =>
        below(tier, {
          [dated(at, 'backup_%Y%m%dT%H%M%SZ.pgcustom')]: ordersArchive(at),
          [dated(at, 'backup_%Y%m%dT%H%M%SZ.meta.json')]: JSON.stringify({ description: `cron-${tier}` }),
        });
      return { ...run('weekly', FIRST_NIGHT), ...nightly((at) => run('daily', at)) };
    },
  },
  'dated-folders': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, '%Y-%m-%d-%H-%M/db.sql')]: posts(at) }));
    },
  },
  'each-container': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'bakery-db-1_backup_%Y-%m-%d_%H-%M-%S.sql')]: posts(at),
        [dated(at, 'florist-db-1_backup_%Y-%m-%d_%H-%M-%S.sql')]: posts(at, 'flowers'),
      }));
    },
  },
  'day-of-month': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, 'backup-%d.sql.gz')]: gzipSync(postsWithDatabase(at)) }));
    },
  },
  'dump-and-uploads': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'blog_%Y%m%d_%H%M%S.sql.gz')]: gzipSync(posts(at)),
        [dated(at, 'uploads_%Y%m%d_%H%M%S.tar.gz')]: tarGz(at, 'public/uploads', PICTURES),
      }));
    },
  },
  'sqlite-dump': {
    init: ['compose.yaml', '--compose'],
    get backup() {
      return { [dated(LAST_NIGHT, 'homepage_backup_%Y%m%d_%H%M%S.sql.gz')]: gzipSync(NOTES) };
    },
  },
  'sqlite-gzip': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, '%Y-%m-%d.sqlite3.gz')]: gzipSync(notesFile()) }));
    },
  },
  'sqlite-in-tar': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'sqlite_%Y%m%d_%H%M%S.tar.gz')]: tarGz(at, '.', { 'notes.db': notesFile() }),
      }));
    },
  },
  'day-first': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, 'radiochat-%d-%m-%Y.db')]: notesFile() }));
    },
  },
};
