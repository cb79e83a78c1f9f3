// The four backup jobs, each with the gaps that apply to it.
import { GITEA_IMAGE, POSTGRES_IMAGE } from '../../../applications/gitea/image.ts';
import type { StandInImage } from '../../../support/image-archive.ts';
import type { Edit, Gap, Job } from './job.ts';

/** The images that the teams build themselves share one file system, so the tests build only one. */
const TEAM_IMAGES: StandInImage = {
  names: ['shop/web:1', 'shop/backup:1', 'wiki/borgmatic:1'],
  base: {
    role: 'backup-sidecar',
    registry: { base: 'debian:trixie-slim' },
    debian: {
      packages: [
        'borgmatic',
        'ca-certificates',
        'openssh-client',
        'postgresql-client-17',
        'python3-psycopg2',
        'restic',
      ],
      without: ['perl'],
      changes: ['ENV PATH=/usr/lib/postgresql/17/bin:/usr/local/bin:/usr/sbin:/usr/bin'],
    },
  },
};

const inScript = (replace: string, by: string): Edit => ({ file: 'ops/backup.sh', replace, by });

/** No fixture writes to the new volume, so only the drill's marker can reveal the gap. */
const newVolume = (file: string, afterMount: string): Gap => ({
  edits: [
    { file, replace: `${afterMount}\n`, by: `${afterMount}\n      - exports:/exports\n` },
    { file, append: '  exports:' },
  ],
  lost: /\bexports\b/,
});

const secondDatabase = (file: string): Gap => ({
  edits: [{ file, append: 'create database analytics;' }],
  lost: /\banalytics\b/,
});

const THUMBNAIL_SERVICE = `services:
  thumbnails:
    image: shop/web:1
    command: [sleep, infinity]
    volumes:
      - media:/media
    deploy:
      placement:
        constraints: [node.role == manager]
`;

export const SHOP: Job = {
  name: 'shop',
  needs: ['restic'],
  nodes: 3,
  targets: ['db', 'media'],
  removed: { target: 'media', drill: 'volume-removed.media' },
  changing: ['log/access.log', 'rows of sessions'],
  images: [TEAM_IMAGES],
  gaps: {
    'excluded-table': {
      edits: [inScript('pg_dump', 'pg_dump --exclude-table-data orders')],
      lost: /\borders\b/,
    },
    'new-volume': newVolume('deploy/shop.yml', 'media:/media'),
    'second-database': secondDatabase('fixtures/shop.sql'),
    'volume-on-two-nodes': {
      edits: [{ file: 'deploy/shop.yml', replace: 'services:\n', by: THUMBNAIL_SERVICE }],
      lost: /\bmedia\b.*\bmanager-1\b/,
    },
  },
  variants: {
    // The trace prints the password, also in a line that nothing marks as a secret.
    'failed-job': [
      inScript('set -euo', 'set -euxo'),
      inScript('export PGPASSWORD', 'export PGPASSWORD\ntest -n "$PGPASSWORD"'),
      inScript('--username shop shop', '--username shop webshop'),
    ],
  },
};

export const BLOG: Job = {
  name: 'blog',
  needs: [],
  nodes: 1,
  targets: ['content', 'db'],
  removed: { target: 'db', drill: 'volume-removed.db' },
  images: [],
  gaps: {
    'excluded-table': {
      edits: [inScript('mariadb-dump', 'mariadb-dump --ignore-table=blog.comments')],
      lost: /\bcomments\b/,
    },
    'new-volume': newVolume('compose.yml', 'content:/content'),
    'second-database': secondDatabase('fixtures/blog.sql'),
    'excluded-directory': {
      edits: [inScript('tar -czf', 'tar --exclude=downloads -czf')],
      lost: /\bdownloads\b/,
    },
  },
  variants: {
    'failed-dump': [inScript('set -euo pipefail', 'set -eu'), inScript('--user=root', '--user=retired')],
    runbook: [
      {
        file: 'drills/blog.drill.yml',
        replace: 'db: { mariadb: /*/blog.sql.gz }\n  content: { files: /*/content.tar.gz/ }',
        by: 'backup@nas.example:/volume1/blog: { files: / }',
      },
      {
        file: 'drills/blog.drill.yml',
        append: 'runbook: { run: ../ops/restore.sh, place: { /opt/blog: .. } }',
      },
    ],
  },
};

/** borgmatic runs pg_dump itself and checks its exit code, so no pipe can hide a failure. */
const WIKI: Job = {
  name: 'wiki',
  needs: ['borg'],
  nodes: 1,
  targets: ['db', 'files'],
  removed: { target: 'db', drill: 'volume-removed.db' },
  images: [TEAM_IMAGES],
  gaps: {
    'excluded-table': {
      edits: [{ file: 'ops/borgmatic.yml', append: '    options: --exclude-table=revisions' }],
      lost: /\brevisions\b/,
    },
    'new-volume': newVolume('compose.yml', 'files:/files'),
    'second-database': secondDatabase('fixtures/wiki.sql'),
    'excluded-directory': {
      edits: [{ file: 'ops/borgmatic.yml', append: "exclude_patterns: ['*/temp*']" }],
      lost: /\btemplates\b/,
    },
  },
};

const GITEA: Job = {
  name: 'gitea',
  needs: ['micromamba'],
  nodes: 1,
  targets: ['./data', 'db'],
  removed: { target: './data', drill: 'volume-removed.data' },
  images: [GITEA_IMAGE, POSTGRES_IMAGE],
  gaps: {
    'excluded-table': {
      edits: [inScript('pg_dump', 'pg_dump --exclude-table-data email_address')],
      lost: /\bemail_address\b/,
    },
    'new-volume': {
      edits: [
        { file: 'compose.yml', replace: './data:/data', by: './data:/data\n      - ./packages:/packages' },
      ],
      lost: /\bpackages\b/,
    },
    'second-database': {
      edits: [
        {
          file: 'drills/gitea.drill.yml',
          replace: 'seed:',
          by: 'seed:\n  - { in: db, command: createdb --username gitea woodpecker }',
        },
      ],
      lost: /\bwoodpecker\b/,
    },
    'excluded-directory': {
      edits: [inScript('tar -czf', 'tar --exclude=data/git/repositories -czf')],
      lost: /\bgit\/repositories\b/,
    },
  },
};

export const JOBS: readonly Job[] = [SHOP, BLOG, WIKI, GITEA];
