// The four backup jobs, and the gaps of two of them.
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

const SHOP: Job = {
  name: 'shop',
  needs: ['restic'],
  nodes: 3,
  failure: 'total-loss',
  restored: ['db', 'media'],
  changing: ['log/access.log', 'rows of sessions'],
  images: [TEAM_IMAGES],
  gaps: {
    'excluded-table': {
      edits: [inScript('pg_dump', 'pg_dump --exclude-table-data orders')],
      lost: /\borders\b/,
    },
    // No fixture writes to the new volume, so only the drill's marker can reveal the gap.
    'new-volume': {
      edits: [
        {
          file: 'deploy/shop.yml',
          replace: 'media:/media\n',
          by: 'media:/media\n      - exports:/exports\n',
        },
        { file: 'deploy/shop.yml', append: '  exports:' },
      ],
      lost: /\bexports\b/,
    },
    'second-database': secondDatabase('fixtures/shop.sql'),
    'volume-on-two-nodes': {
      edits: [{ file: 'deploy/shop.yml', replace: 'services:\n', by: THUMBNAIL_SERVICE }],
      lost: /\bmedia\b.*\bmanager-1\b/,
    },
  },
};

export const BLOG: Job = {
  name: 'blog',
  needs: [],
  nodes: 1,
  failure: 'volume-removed.db',
  restored: ['db'],
  images: [],
  gaps: {
    'excluded-table': {
      edits: [inScript('mariadb-dump', 'mariadb-dump --ignore-table=blog.comments')],
      lost: /\bcomments\b/,
    },
    'new-bind-mount': {
      edits: [
        {
          file: 'compose.yml',
          replace: 'content:/content',
          by: 'content:/content\n      - ./packages:/packages',
        },
      ],
      lost: /\bpackages\b/,
    },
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

const WIKI: Job = {
  name: 'wiki',
  needs: ['borg'],
  nodes: 1,
  failure: 'total-loss',
  restored: ['db', 'files'],
  images: [TEAM_IMAGES],
};

const GITEA: Job = {
  name: 'gitea',
  needs: ['micromamba'],
  nodes: 1,
  failure: 'total-loss',
  restored: ['./data', 'db'],
  images: [GITEA_IMAGE, POSTGRES_IMAGE],
};

export const JOBS: readonly Job[] = [SHOP, BLOG, WIKI, GITEA];
