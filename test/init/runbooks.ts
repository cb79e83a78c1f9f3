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
  },
  'second-file': {
    init: ['--runbook', 'db-restore.sh'],
    get backup() {
      return { 'all-rows.sql': orders(LAST_NIGHT) };
    },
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
  },
  'two-options': {
    init: ['--runbook', 'bin/restore-clinic.sh'],
    get backup() {
      return nightly((at) => ({
        [dated(at, 'psql_dump-%Y-%m-%dT%H:%M:%S+00:00-4be07c1-clinic.sql')]: orders(at),
        ...below('uploads', PICTURES),
      }));
    },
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
  },
  placeholders: {
    init: ['--runbook', 'data/readme.md'],
    get backup() {
      return { 'everything.sql': postsWithDatabase(LAST_NIGHT) };
    },
  },
  hook: {
    init: ['--runbook', 'scripts/afterRestore.sh'],
    get backup() {
      return { 'newestDump.sql.gz': gzipSync(postsWithDatabase(LAST_NIGHT)) };
    },
  },
  'default-argument': {
    init: ['--runbook', 'scripts/sql/load_dump.sh'],
    get backup() {
      return { 'live_dump.sql': posts(LAST_NIGHT) };
    },
  },
};
