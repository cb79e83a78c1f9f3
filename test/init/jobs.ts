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
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  db: { files: /*.tar/ }
  ./backups: { empty: the job writes there }
expect:
  - { sql: select count(*) from orders, at-least: 500 }
`,
  },
  'mariadb-folder': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      const files = mariadbFiles();
      return nightly((at) => ({
        [dated(at, 'db-%Y-%m-%d-%H:%M:%S.tar.gz')]: tarGz(at, 'var/lib/mysql', files, SERVER),
      }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  site-rows: { files: /db-*.tar.gz/var/lib/mysql }
expect:
  - { sql: select count(*) from posts, at-least: 3 }
`,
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
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  /docker/gallery/data: { files: /docker-*.tar.gz/docker/gallery/data }
  /docker/notes/data: { files: /docker-*.tar.gz/docker/notes/data }
expect:
  - { http: ':8080/1.jpg', contains: picture 1 }
  - { http: ':8081/notes', contains: 3 notes }
`,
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
    right: `
compose: [../docker-compose.yml, ../docker-compose.prod.yml]
copies: { ..: in the safe of the owner }
restore:
  db: { postgres: /daily/backup_*.pgcustom }
  ./backups: { empty: the job writes there }
expect:
  - { sql: select count(*) from orders, at-least: 500 }
`,
  },
  'dated-folders': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, '%Y-%m-%d-%H-%M/db.sql')]: posts(at) }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  db: { mariadb: /*/db.sql }
  ./html: { project: the pages are in git }
expect:
  - { sql: select count(*) from posts, at-least: 3 }
`,
  },
  'each-container': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'bakery-db-1_backup_%Y-%m-%d_%H-%M-%S.sql')]: posts(at),
        [dated(at, 'florist-db-1_backup_%Y-%m-%d_%H-%M-%S.sql')]: posts(at, 'flowers'),
      }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  db: { mariadb: /bakery-db-1_backup_*.sql }
unused: { /florist-db-1_backup_*.sql: of another site }
expect:
  - { sql: select count(*) from posts, at-least: 3 }
`,
  },
  'day-of-month': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, 'backup-%d.sql.gz')]: gzipSync(postsWithDatabase(at)) }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  db: { mariadb: /backup-*.sql.gz }
leave-out: { dbsave: it makes the backups }
expect:
  - { sql: select count(*) from posts, in: db, at-least: 3 }
`,
  },
  'dump-and-uploads': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'blog_%Y%m%d_%H%M%S.sql.gz')]: gzipSync(posts(at)),
        [dated(at, 'uploads_%Y%m%d_%H%M%S.tar.gz')]: tarGz(at, 'public/uploads', PICTURES),
      }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  db: { mariadb: /blog_*.sql.gz }
  ./public/uploads: { files: /uploads_*.tar.gz/public/uploads }
expect:
  - { sql: select count(*) from posts, at-least: 3 }
  - { http: ':8080/1.jpg', contains: picture 1 }
`,
  },
  'sqlite-dump': {
    init: ['compose.yaml', '--compose'],
    get backup() {
      return { [dated(LAST_NIGHT, 'homepage_backup_%Y%m%d_%H%M%S.sql.gz')]: gzipSync(NOTES) };
    },
    right: `
compose: ../compose.yaml
copies: { ..: in the safe of the owner }
restore:
  cms: { sqlite: /homepage_backup_*.sql.gz, at: /data/notes.db }
  ./data: { empty: the database is all that it has }
expect:
  - { http: ':8080/notes', contains: 3 notes }
`,
  },
  'sqlite-gzip': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, '%Y-%m-%d.sqlite3.gz')]: gzipSync(notesFile()) }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  web: { sqlite: /*.sqlite3.gz, at: /data/notes.db }
  db: { empty: the database is all that it has }
expect:
  - { http: ':8080/notes', contains: 3 notes }
`,
  },
  'sqlite-in-tar': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'sqlite_%Y%m%d_%H%M%S.tar.gz')]: tarGz(at, '.', { 'notes.db': notesFile() }),
      }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  trainer_data: { files: /sqlite_*.tar.gz/ }
  trainer: { sqlite: /sqlite_*.tar.gz/notes.db, at: /data/notes.db }
expect:
  - { http: ':8080/notes', contains: 3 notes }
`,
  },
  'day-first': {
    init: ['docker-compose.yml', '--compose'],
    get backup() {
      return nightly((at) => ({ [dated(at, 'radiochat-%d-%m-%Y.db')]: notesFile() }));
    },
    right: `
compose: ../docker-compose.yml
copies: { ..: in the safe of the owner }
restore:
  chat: { sqlite: /radiochat-*.db, at: /data/notes.db }
  chat-db: { empty: the database is all that it has }
expect:
  - { http: ':8080/notes', contains: 3 notes }
`,
  },
};
