// Twelve restore runbooks in the shape of public ones. README.md says whose shape each has.
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import {
  below,
  dated,
  LAST_NIGHT,
  mariadbFiles,
  nightly,
  notesFile,
  ofCase,
  orders,
  ordersArchive,
  ordersOfCluster,
  PICTURES,
  postgresTar,
  posts,
  postsWithDatabase,
  tar,
  tarGz,
} from './backups.ts';
import type { Case } from './case.ts';

export const RUNBOOKS: Readonly<Record<string, Case>> = {
  'volumes-from': {
    init: ['--runbook', 'backup/restore.sh'],
    get backup() {
      return {
        'label_db.tar.gz': gzipSync(postgresTar(LAST_NIGHT, 'var/lib/postgresql/data')),
        'label_data.tar.gz': tarGz(LAST_NIGHT, 'data', PICTURES),
      };
    },
    right: `
compose: ../docker-compose.yml
restore:
  /opt/volumes-from/backup/label_db.tar.gz: { files: /label_db.tar.gz }
  /opt/volumes-from/backup/label_data.tar.gz: { files: /label_data.tar.gz }
runbook:
  run: ../backup/restore.sh
  place: { /opt/volumes-from: .. }
  starts-empty: true
expect:
  - { sql: select count(*) from orders, at-least: 500 }
  - { http: ':8080/1.jpg', contains: picture 1 }
`,
  },
  'volume-clones': {
    init: ['--runbook', 'docker/restore.sh'],
    get backup() {
      const files = mariadbFiles();
      return {
        ...below('rating_api_database_volume_backup/_data', files),
        ...below('rating_login_database_volume_backup/_data', files),
      };
    },
    right: `
compose: ../docker/docker-compose.yml
restore:
  /var/lib/docker/volumes/rating_api_database_volume_backup/_data: { files: /rating_api_database_volume_backup/_data }
  /var/lib/docker/volumes/rating_login_database_volume_backup/_data: { files: /rating_login_database_volume_backup/_data }
runbook:
  run: ../docker/restore.sh
  place: { /opt/rating: .. }
  may-fail: [docker volume rm]
expect:
  - { sql: select count(*) from posts, in: api_database, at-least: 3 }
  - { sql: select count(*) from posts, in: login_database, at-least: 3 }
`,
  },
  'second-file': {
    init: ['--runbook', 'db-restore.sh'],
    get backup() {
      return { 'all-rows.sql': orders(LAST_NIGHT) };
    },
    right: `
compose: ../docker-compose.yaml
restore:
  /opt/budget/backup/: { files: /all-rows.sql }
runbook:
  run: ../db-restore.sh
  place: { /opt/budget: .. }
  starts-empty: true
expect:
  - { sql: select count(*) from orders, at-least: 500 }
`,
  },
  numbered: {
    init: ['--runbook', 'restore-project.sh'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'apps-2/numbered/%Y%m%d_%H%M_numbered.compose.tar.gz')]: tarGz(
          at,
          '.',
          ofCase('numbered', 'docker-compose.yml'),
        ),
        [dated(at, 'apps-2/numbered/%Y%m%d_%H%M_numbered.db.postgredump.sql.gz')]: gzipSync(
          ordersOfCluster(at),
        ),
      }));
    },
    right: `
compose: ../docker-compose.yml
restore:
  /mnt/backup/manager-1/numbered/: { files: /apps-2/numbered/*_numbered.db.postgredump.sql.gz }
runbook:
  run: ../restore-project.sh
  place: { /etc/docker-compose/numbered: .. }
  answers: ['1']
expect:
  - { sql: select count(*) from orders, at-least: 500 }
`,
  },
  'swarm-steps': {
    init: ['--runbook', 'docs/operations/runbooks/04-restore.md'],
    get backup() {
      return nightly((at) => {
        const id = dated(at, '%Y%m%d-%H%M%S');
        const files = {
          [`postgres/postgres-${id}.dump`]: ordersArchive(at),
          [`postgres/postgres-${id}.sql`]: orders(at),
          [`volumes/gallery-${id}.tar.gz`]: tarGz(at, '.', PICTURES),
          [`configs/docker-compose-${id}.tar.gz`]: tarGz(
            at,
            'opt/docker-compose/platform',
            ofCase('swarm-steps', 'docker-compose.prod.yml'),
          ),
        };
        const lines = Object.entries(files).map(
          ([name, content]) =>
            `${name}|${content.length}|${createHash('sha256').update(content).digest('hex')}\n`,
        );
        return below(id, { ...files, 'MANIFEST.txt': lines.join('') });
      });
    },
    right: `
stack: { platform: ../docker-compose.prod.yml }
restore:
  /mnt/nfs/backups: { files: / }
runbook:
  run: ../docs/operations/runbooks/04-restore.md
  section: Procedure - Full Restore
  place: { /opt/docker-compose/platform: .. }
  starts-empty: true
  values:
    ssh admin@manager.example: 'true'
    20230704-030000: $(ls /mnt/nfs/backups | tail -1)
    watch -n 3: sh -c
expect:
  - { sql: select count(*) from orders, at-least: 500 }
  - { http: ':8080/1.jpg', contains: picture 1 }
`,
  },
  capitals: {
    init: ['--runbook', 'docs/how-to-restore.md'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'forum1-%Y-%m-%dT%H%MZ-daily-random-value.txt')]: `${Number(at).toString(36)}\n`,
        [dated(at, 'forum1-%Y-%m-%dT%H%MZ-daily-postgres.sql.gz')]: gzipSync(ordersOfCluster(at)),
        [dated(at, 'forum1-%Y-%m-%dT%H%MZ-daily-config.tar.gz')]: tarGz(
          at,
          '.',
          ofCase('capitals', '.env', 'docker-compose.yml', 'conf/forum.conf'),
        ),
        ...below(dated(at, 'forum1-uploads-up-to-incl-%Y-%m.d'), PICTURES),
        'HOW-TO-RESTORE.md': 'See docs/how-to-restore.md.\n',
      }));
    },
    right: `
compose: { forum: ../docker-compose.yml }
restore:
  /srv/archives/config.tar.gz: { files: /forum1-*-config.tar.gz }
  /srv/archives/postgres.sql.gz: { files: /forum1-*-postgres.sql.gz }
  /srv/archives/uploads.d: { files: /forum1-uploads-up-to-incl-*.d }
runbook:
  run: ../docs/how-to-restore.md
  place: { /opt/forum: .. }
  values:
    ARCHIVES_DIR: srv/archives
    SETTINGS_FILE: config
    DB_DUMP_FILE: postgres
    UPLOADS_DIR: uploads
    sudo -i: 'true'
    logs -f: logs
expect:
  - { sql: select count(*) from orders, database: shop, at-least: 500 }
  - { http: ':8080/1.jpg', contains: picture 1 }
`,
  },
  'page-of-scripts': {
    init: ['--runbook', 'backup/restore-steps.md'],
    get backup() {
      return nightly((at) =>
        below(dated(at, '%Y-%m-%d_%H%M/runtime'), {
          ...below('photos', PICTURES),
          'wiki/notes.db': notesFile(),
        }),
      );
    },
    right: `
compose: { photos: ../stacks/photos/docker-compose.yml, wiki: ../stacks/wiki/docker-compose.yml }
env: ../deploy/.env
restore:
  /mnt/backup/home-archive/newest/runtime: { files: /*/runtime }
runbook:
  run: ../backup/restore-steps.md
  place: { /opt/home-archive: .. }
  values: { <timestamp>: newest, <container>: photos-photos-1 }
  answers: ['yes']
expect:
  - { http: ':8080/1.jpg', contains: picture 1 }
  - { http: ':8081/notes', contains: 3 notes }
`,
  },
  'two-options': {
    init: ['--runbook', 'bin/restore-clinic.sh'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'psql_dump-%Y-%m-%dT%H:%M:%S+00:00-4be07c1-clinic.sql')]: orders(at),
        ...below('uploads', PICTURES),
      }));
    },
    right: `
compose: ../docker/docker-compose.yaml
restore:
  /srv/backup/rows.sql: { files: /psql_dump-*-clinic.sql }
  /srv/backup/uploads: { files: /uploads }
runbook:
  run: ../bin/restore-clinic.sh
  place: { /opt/clinic: .. }
  arguments: [-s, /srv/backup/rows.sql, -u, /srv/backup/uploads]
  starts-empty: true
expect:
  - { sql: select count(*) from orders, at-least: 500 }
  - { http: ':8080/1.jpg', contains: picture 1 }
`,
  },
  array: {
    init: ['--runbook', 'chat_server/restore.sh'],
    get backup() {
      return {
        'dump.sql': postsWithDatabase(LAST_NIGHT),
        'uploads.tar': tar(LAST_NIGHT, '.', PICTURES),
        'cache.tar': tar(LAST_NIGHT, '.', { preview: 'small picture' }),
        'config.tar': tar(LAST_NIGHT, '.', { 'site.conf': 'title = Chat' }),
      };
    },
    right: `
compose: ../chat_server/docker-compose.yml
restore:
  /opt/chat/chat_server/backup: { files: / }
runbook:
  run: ../chat_server/restore.sh
  place: { /opt/chat: .. }
  starts-empty: true
expect:
  - { sql: select count(*) from posts, at-least: 3 }
  - { http: ':8080/uploads/1.jpg', contains: picture 1 }
`,
  },
  placeholders: {
    init: ['--runbook', 'data/readme.md'],
    get backup() {
      return { 'everything.sql': postsWithDatabase(LAST_NIGHT) };
    },
    right: `
compose: ../data/docker-compose.yml
restore:
  /srv/backup/: { files: /everything.sql }
runbook:
  run: ../data/readme.md
  section: Restore
  place: { /opt/services: .. }
  starts-empty: true
  values:
    your-container: blog-sql
    <user>: root
    <password>: $MYSQL_ROOT_PASSWORD
    <database>: blog
    /folder/on/the/host: /srv/backup
expect:
  - { sql: select count(*) from posts, at-least: 3 }
`,
  },
  hook: {
    init: ['--runbook', 'scripts/afterRestore.sh'],
    get backup() {
      return { 'newestDump.sql.gz': gzipSync(postsWithDatabase(LAST_NIGHT)) };
    },
    right: `
compose: ../docker-compose.yml
restore:
  /opt/hook/newestDump.sql.gz: { files: /newestDump.sql.gz }
runbook:
  run: ../scripts/afterRestore.sh
  place: { /opt/hook: .. }
expect:
  - { sql: select count(*) from posts, database: blog, at-least: 3 }
`,
  },
  'default-argument': {
    init: ['--runbook', 'scripts/sql/load_dump.sh'],
    get backup() {
      return { 'live_dump.sql': posts(LAST_NIGHT) };
    },
    right: `
compose: ../docker-compose.yml
restore:
  /opt/default-argument/backup/: { files: /live_dump.sql }
runbook:
  run: ../scripts/sql/load_dump.sh
  place: { /opt/default-argument: .. }
  starts-empty: true
expect:
  - { sql: select count(*) from posts, at-least: 3 }
`,
  },
};
