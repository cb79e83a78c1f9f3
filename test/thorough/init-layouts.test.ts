// What `init` proposes for the backups of the tools that people use most with Docker, each laid out as its tool does.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { loadDrillFile } from '../../src/drill-kinds/backup-drill.ts';
import { UNFILLED } from '../../src/project/drill-file/placeholders.ts';
import { initDrill } from '../../src/operations/init/init.ts';
import { strftime } from '../support/strftime.ts';

const ROWS = Array.from({ length: 20 }, (_, id) => id);
const POSTGRES = `--\n-- PostgreSQL database dump\n--\nCREATE TABLE public.orders (id int);\nCOPY public.orders (id) FROM stdin;\n${ROWS.join('\n')}\n\\.\n`;
const CLUSTER = `--\n-- PostgreSQL database cluster dump\n--\nCREATE ROLE shop;\n\\connect shop\n${POSTGRES}`;
const ROLES = '--\n-- PostgreSQL database cluster dump\n--\nCREATE ROLE shop;\n';
const INSERTS = `CREATE TABLE \`orders\` (\`id\` int);\nINSERT INTO \`orders\` VALUES ${ROWS.map((id) => `(${id})`).join()};\n`;
const MYSQL = `-- MySQL dump 10.13  Distrib 8.0.36\n${INSERTS}`;

/** What a tool writes, by path. */
type Files = Readonly<Record<string, string | Buffer>>;

/** Fills in the date of a night, as `date +…` does. */
type Night = (format: string) => string;

/** Packs files with GNU tar, as if they were at the root of a container. */
function tar(files: Files, ...args: readonly string[]): Buffer {
  const root = mkdtempSync(join(tmpdir(), 'swarm-drill-tar-'));
  try {
    write(root, files);
    return execFileSync('tar', ['-c', '-C', root, ...args]);
  } finally {
    rmSync(root, { recursive: true });
  }
}

function write(root: string, files: Files, at = new Date()): void {
  for (const [path, contents] of Object.entries(files)) {
    const file = join(root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, contents);
    utimesSync(file, at, at);
  }
}

const shop = (database: string): string => `services:
  db: { image: "${database}", environment: { POSTGRES_DB: shop, MYSQL_DATABASE: shop }, volumes: ["db:/var/lib/${database.startsWith('postgres') ? 'postgresql/data' : 'mysql'}"] }
  web: { image: "shop/web:1", volumes: ["uploads:/srv/files"] }
volumes: { db: {}, uploads: {} }
`;

interface Layout {
  readonly tool: string;
  /** Default: a shop with Postgres and the volume `uploads`. */
  readonly stack?: string;
  /** What the tool writes each night, or what it copies to its repository. */
  readonly files: (night: Night) => Files;
  /** A repository has the same paths as the folder that it copies: only a few are read from one. */
  readonly repository?: 'restic' | 'borg';
  /** Those that autorestic copies, each mounted at `/data` of a container. */
  readonly volumes?: Readonly<Record<string, Files>>;
  /** Entries of `restore`; for what no drill can read, the message. */
  readonly restore: object | string;
  /** The candidate to choose, where no name says which one is right. */
  readonly answer?: string;
}

const UPLOADS: Files = { '1.jpg': 'x', '2026/2.jpg': 'x' };
const below = (folder: string, files: Files = UPLOADS): Files =>
  Object.fromEntries(Object.entries(files).map(([path, contents]) => [join(folder, path), contents]));

const LAYOUTS: readonly Layout[] = [
  {
    tool: 'autorestic: folders of the host',
    files: () => ({
      'srv/dumps/shop.sql': POSTGRES,
      ...below('var/lib/docker/volumes/shop_uploads/_data'),
    }),
    restore: {
      db: { postgres: '/srv/dumps/shop.sql' },
      uploads: { files: '/var/lib/docker/volumes/shop_uploads/_data' },
    },
  },
  {
    tool: 'resticker: volumes below /data',
    repository: 'restic',
    files: () => ({ 'dumps/shop.sql': CLUSTER, ...below('data/uploads') }),
    restore: { db: { postgres: '/dumps/shop.sql' }, uploads: { files: '/data/uploads' } },
  },
  {
    tool: 'resticprofile',
    files: () => ({ 'source/postgres/shop.dump': POSTGRES, ...below('source/shop_uploads') }),
    restore: { db: { postgres: '/source/postgres/shop.dump' }, uploads: { files: '/source/shop_uploads' } },
  },
  {
    tool: 'backrest: volumes below /userdata',
    files: () => ({ 'userdata/dumps/shop.sql.gz': gzipSync(POSTGRES), ...below('userdata/uploads') }),
    restore: {
      db: { postgres: '/userdata/dumps/shop.sql.gz' },
      uploads: { files: '/userdata/uploads' },
    },
  },
  {
    tool: 'zerobyte: volumes below a folder of the user’s',
    files: () => ({ 'mydata/dumps/shop.sql.gz': gzipSync(POSTGRES), ...below('mydata/uploads') }),
    restore: { db: { postgres: '/mydata/dumps/shop.sql.gz' }, uploads: { files: '/mydata/uploads' } },
  },
  {
    tool: 'borgmatic',
    repository: 'borg',
    files: () => ({ 'borgmatic/postgresql_databases/db/shop': POSTGRES, ...below('mnt/source/uploads') }),
    restore: {
      db: { postgres: '/borgmatic/postgresql_databases/db/shop' },
      uploads: { files: '/mnt/source/uploads' },
    },
  },
  {
    tool: 'borgmatic before 1.9',
    stack: shop('mariadb:11'),
    files: () => ({
      'root/.borgmatic/mariadb_databases/db/shop': MYSQL,
      'root/.borgmatic/mariadb_databases/db/wiki': MYSQL,
      ...below('mnt/source/shop/uploads'),
    }),
    restore: {
      db: {
        mariadb: {
          shop: '/root/.borgmatic/mariadb_databases/db/shop',
          wiki: '/root/.borgmatic/mariadb_databases/db/wiki',
        },
      },
      uploads: { files: '/mnt/source/shop/uploads' },
    },
  },
  {
    tool: 'offen/docker-volume-backup',
    files: (night) => ({
      [night('backup-%Y-%m-%dT%H-%M-%S.tar.gz')]: tar(
        { 'backup/db/shop.sql': POSTGRES, ...below('backup/uploads') },
        '-zP',
        '--transform=s,^backup,/backup,',
        'backup',
      ),
    }),
    restore: { db: { postgres: '/backup/db/shop.sql' }, uploads: { files: '/backup/uploads' } },
  },
  {
    tool: 'offen/docker-volume-backup in the stack, with folders of other names',
    stack: `services:
  db: { image: "postgres:17", environment: { POSTGRES_DB: shop }, volumes: ["db:/var/lib/postgresql/data"] }
  web: { image: "shop/web:1", volumes: ["uploads:/srv/files"] }
  backup: { image: "offen/docker-volume-backup:v2", volumes: ["uploads:/backup/my-app:ro", "db:/backup/my-db:ro"] }
volumes: { db: {}, uploads: {} }
`,
    files: (night) => ({
      [night('backup-%Y-%m-%dT%H-%M-%S.tar.gz')]: tar(
        { 'backup/my-db/PG_VERSION': '17', ...below('backup/my-app') },
        '-z',
        'backup',
      ),
    }),
    restore: { db: { files: '/backup/my-db' }, uploads: { files: '/backup/my-app' } },
  },
  {
    tool: 'offen/docker-volume-backup, in a copy of its folder',
    files: (night) => ({
      [night('srv/backups/backup-%Y-%m-%dT%H-%M-%S.tar.gz')]: tar(
        { 'backup/dumps/shop.sql': POSTGRES, ...below('backup/uploads') },
        '-z',
        'backup',
      ),
    }),
    restore: {
      db: { postgres: '/srv/backups/backup-*.tar.gz/backup/dumps/shop.sql' },
      uploads: { files: '/srv/backups/backup-*.tar.gz/backup/uploads' },
    },
  },
  {
    tool: 'loomchild/volume-backup',
    files: (night) => ({
      [night('%Y%m%d-shop_uploads.tar.bz2')]: tar(UPLOADS, '-j', './'),
      [night('%Y%m%d-wiki_files.tar.bz2')]: tar({ '3.jpg': 'x' }, '-j', './'),
      [night('shop-%Y%m%d.sql')]: POSTGRES,
    }),
    restore: {
      db: { postgres: '/shop-*.sql' },
      uploads: { files: '/*-shop_uploads.tar.bz2' },
    },
  },
  {
    tool: 'loomchild/volume-backup, without a dump',
    files: (night) => ({
      [night('%Y%m%d-shop_uploads.tar.bz2')]: tar(UPLOADS, '-j', './'),
      [night('%Y%m%d-shop_db.tar.bz2')]: tar({ PG_VERSION: '17', 'base/1': 'x' }, '-j', './'),
    }),
    restore: {
      db: { files: '/', from: { archives: '../backup/*-shop_db.tar.bz2' } },
      uploads: { files: '/', from: { archives: '../backup/*-shop_uploads.tar.bz2' } },
    },
  },
  {
    tool: 'vackup',
    files: () => ({
      'shop_uploads.tar.gz': tar(below('vackup-volume'), '-z', 'vackup-volume'),
      'shop_db.tar.gz': tar({ 'vackup-volume/PG_VERSION': '17' }, '-z', 'vackup-volume'),
    }),
    restore: {
      db: { files: '/vackup-volume', from: { archives: '../backup/shop_db.tar.gz' } },
      uploads: { files: '/vackup-volume', from: { archives: '../backup/shop_uploads.tar.gz' } },
    },
  },
  {
    tool: 'prodrigestivill/postgres-backup-local',
    files: (night) => {
      const dump = gzipSync(POSTGRES);
      return {
        [night('last/shop-%Y%m%d-%H%M%S.sql.gz')]: dump,
        [night('daily/shop-%Y%m%d.sql.gz')]: dump,
        [night('weekly/shop-%Y52.sql.gz')]: dump,
        [night('monthly/shop-%Y%m.sql.gz')]: dump,
        ...below('volumes/uploads'),
      };
    },
    restore: { db: { postgres: '/last/shop-*.sql.gz' }, uploads: { files: '/volumes/uploads' } },
  },
  {
    tool: 'databack/mysql-backup',
    stack: shop('mysql:8'),
    files: (night) => ({
      [night('db_backup_%Y-%m-%dT%H:%M:%SZ.tgz')]: tar(
        Object.fromEntries(
          ['shop', 'wiki'].map((name) => [
            night(`${name}_%Y-%m-%dT%H:%M:%SZ.sql`),
            `-- Go SQL Dump 0.6.0\n--\n-- Host: db    Database: ${name}\nUSE \`${name}\`;\n${INSERTS}`,
          ]),
        ),
        '-z',
        '.',
      ),
    }),
    restore: { db: { mysql: '/shop_*.sql' } },
  },
  {
    tool: 'tiredofit/db-backup',
    files: (night) => ({
      [night('pgsql_shop_db_%Y%m%d-%H%M%S.sql.zst')]: zstdCompressSync(POSTGRES),
      [night('pgsql_shop_db_%Y%m%d-%H%M%S.sql.zst.md5')]: '0123456789abcdef  pgsql_shop_db.sql.zst\n',
      [night('pgsql_crm_db_%Y%m%d-%H%M%S.sql.zst')]: zstdCompressSync(POSTGRES),
      [night('pgsql_globals_db_%Y%m%d-%H%M%S.sql.zst')]: zstdCompressSync(ROLES),
      ...below('uploads'),
    }),
    restore: {
      db: { postgres: '/pgsql_shop_db_*.sql.zst', roles: '/pgsql_globals_db_*.sql.zst' },
      uploads: { files: '/uploads' },
    },
  },
  {
    tool: 'kartoza/pg-backup',
    files: (night) => ({
      [night('%Y/%B/PG_shop.%d-%B-%Y-%H-%M.dmp')]: POSTGRES,
      'globals.sql': ROLES,
    }),
    restore: { db: { postgres: '/*/*/PG_shop.*.dmp', roles: '/globals.sql' } },
  },
  {
    tool: 'eeshugerman/postgres-backup-s3',
    files: (night) => ({ [night('backup/shop_%Y-%m-%dT%H:%M:%S.dump')]: POSTGRES }),
    restore: { db: { postgres: '/backup/shop_*.dump' } },
  },
  {
    tool: 'fradelg/mysql-cron-backup',
    stack: shop('mysql:8'),
    files: (night) => ({
      [night('%Y%m%d%H%M.shop.sql.gz')]: gzipSync(MYSQL),
      [night('%Y%m%d%H%M.wiki.sql.gz')]: gzipSync(MYSQL),
    }),
    restore: { db: { mysql: '/*.shop.sql.gz' } },
  },
  {
    tool: 'automysqlbackup',
    stack: shop('mysql:8'),
    files: (night) => ({
      [night('daily/shop/daily_shop_%Y-%m-%d_%Hh%Mm_%A.sql.gz')]: gzipSync(MYSQL),
      [night('weekly/shop/weekly_shop_%Y-%m-%d_%Hh%Mm_51.sql.gz')]: gzipSync(MYSQL),
      [night('monthly/shop/monthly_shop_%Y-%m-%d_%Hh%Mm_%B.sql.gz')]: gzipSync(MYSQL),
      [night('fullschema/fullschema_daily_%Y-%m-%d_%Hh%Mm_%A.sql.gz')]: gzipSync(
        '-- MySQL dump 10.13\nCREATE TABLE `orders` (`id` int);\n',
      ),
    }),
    restore: { db: { mysql: '/daily/shop/daily_shop_*.sql.gz' } },
  },
  {
    tool: 'automysqlbackup of Debian',
    stack: shop('mysql:8'),
    files: (night) => ({
      [night('daily/shop/shop_%Y-%m-%d_%Hh%Mm.%A.sql.gz')]: gzipSync(MYSQL),
      [night('weekly/shop/shop_week.51.%Y-%m-%d_%Hh%Mm.sql.gz')]: gzipSync(MYSQL),
      [night('monthly/shop/shop_%Y-%m-%d_%Hh%Mm.%B.shop.sql.gz')]: gzipSync(MYSQL),
    }),
    restore: { db: { mysql: '/daily/shop/shop_*.sql.gz' } },
  },
  {
    tool: 'django-dbbackup',
    files: (night) => ({
      [night('default-0a1b2c3d4e5f-%Y-%m-%d-%H%M%S.psql.bin.gz')]: gzipSync(POSTGRES),
      [night('0a1b2c3d4e5f-%Y-%m-%d-%H%M%S.tar.gz')]: tar(UPLOADS, '-z', '1.jpg', '2026'),
    }),
    restore: {
      db: { postgres: '/default-*.psql.bin.gz' },
      uploads: { files: '/*.tar.gz/' },
    },
    answer: '/*.tar.gz',
  },
  {
    tool: 'a script that only compresses, in a folder for each day',
    files: (night) => ({
      [night('%Y/%m/%d/backup_pgsql.gz')]: gzipSync(POSTGRES),
      ...below(night('%Y/%m/%d/uploads')),
    }),
    restore: { db: { postgres: '/*/*/*/backup_pgsql.gz' }, uploads: { files: '/*/*/*/uploads' } },
  },
  {
    tool: 'a script that names a dump as the stack, and only compresses',
    files: (night) => ({ [night('shop-%Y-%m-%d.zst')]: zstdCompressSync(POSTGRES), ...below('uploads') }),
    restore: { db: { postgres: '/shop-*.zst' }, uploads: { files: '/uploads' } },
  },
  {
    tool: 'a script that gives a dump no ending, in a folder for each day',
    files: (night) => ({
      [night('%Y-%m-%d/postgres_shop')]: POSTGRES,
      ...below(night('%Y-%m-%d/uploads')),
    }),
    restore: { db: { postgres: '/*/postgres_shop' }, uploads: { files: '/*/uploads' } },
  },
  {
    tool: 'a tar with all of a stack, in a copy of its folder',
    files: (night) => ({
      [night('srv/all-%Y-%m-%d.tgz')]: tar({ 'shop.sql': POSTGRES, ...below('uploads') }, '-z', '.'),
    }),
    restore: {
      db: { postgres: '/srv/all-*.tgz/shop.sql' },
      uploads: { files: '/srv/all-*.tgz/uploads' },
    },
  },
  {
    tool: 'encrypted dumps',
    files: (night) => ({ [night('shop-%Y-%m-%d.sql.gz.gpg')]: 'x' }),
    restore: 'has 2 encrypted dumps: specify one here, and set `key` in `from`',
  },
  {
    tool: 'a copy of a volume that has only zips',
    files: () => below('uploads', { 'backup-2026.zip': 'PK' }),
    restore: { uploads: { files: '/uploads' } },
  },
  {
    tool: 'autorestic: volumes of Docker',
    repository: 'restic',
    files: () => ({ 'srv/dumps/shop.sql': POSTGRES }),
    volumes: { uploads: UPLOADS, wiki: { '3.jpg': 'x' } },
    restore: {
      db: { postgres: '/srv/dumps/shop.sql' },
      uploads: { files: '/data', from: { restic: '../repository', tags: ['ar:location:uploads'] } },
    },
  },
  {
    tool: 'Nextcloud AIO',
    stack: `services:
  database: { image: "ghcr.io/nextcloud-releases/aio-postgresql", environment: { POSTGRES_DB: nextcloud_database, PGDATA: /var/lib/postgresql/data }, volumes: ["nextcloud_aio_database:/var/lib/postgresql/data", "nextcloud_aio_database_dump:/mnt/data"] }
  nextcloud: { image: "ghcr.io/nextcloud-releases/aio-nextcloud", environment: { POSTGRES_HOST: database }, volumes: ["nextcloud_aio_nextcloud:/var/www/html", "nextcloud_aio_nextcloud_data:/mnt/ncdata"] }
volumes:
  nextcloud_aio_database: { name: nextcloud_aio_database }
  nextcloud_aio_database_dump: { name: nextcloud_aio_database_dump }
  nextcloud_aio_nextcloud: { name: nextcloud_aio_nextcloud }
  nextcloud_aio_nextcloud_data: { name: nextcloud_aio_nextcloud_data }
`,
    files: () => ({
      'nextcloud_aio_volumes/nextcloud_aio_database/PG_VERSION': '17',
      'nextcloud_aio_volumes/nextcloud_aio_database_dump/database-dump.sql': POSTGRES,
      'nextcloud_aio_volumes/nextcloud_aio_nextcloud/config/config.php': 'x',
      'nextcloud_aio_volumes/nextcloud_aio_nextcloud_data/.ncdata': 'x',
    }),
    restore: {
      database: { postgres: '/nextcloud_aio_volumes/nextcloud_aio_database_dump/database-dump.sql' },
      nextcloud_aio_nextcloud: { files: '/nextcloud_aio_volumes/nextcloud_aio_nextcloud' },
      nextcloud_aio_nextcloud_data: { files: '/nextcloud_aio_volumes/nextcloud_aio_nextcloud_data' },
    },
  },
  {
    tool: 'Nextcloud as in its manual',
    stack: `services:
  db: { image: "mariadb:11", environment: { MYSQL_DATABASE: nextcloud }, volumes: ["db:/var/lib/mysql"] }
  app: { image: "nextcloud:31", environment: { MYSQL_HOST: db }, volumes: ["nextcloud:/var/www/html"] }
volumes: { db: {}, nextcloud: {} }
`,
    files: (night) => ({
      [night('nextcloud-sqlbkp_%Y%m%d.bak')]: MYSQL,
      ...below(night('nextcloud-dirbkp_%Y%m%d'), { 'config/config.php': 'x', 'data/.ocdata': 'x' }),
    }),
    restore: {
      db: { mariadb: '/nextcloud-sqlbkp_*.bak' },
      nextcloud: { files: '/nextcloud-dirbkp_*' },
    },
  },
  {
    tool: 'Immich, with its own dumps',
    stack: `services:
  immich-server: { image: "ghcr.io/immich-app/immich-server:v2", environment: { DB_HOSTNAME: database }, volumes: ["/srv/immich/library:/data"] }
  immich-machine-learning: { image: "ghcr.io/immich-app/immich-machine-learning:v2", volumes: ["model-cache:/cache"] }
  database: { image: "ghcr.io/immich-app/postgres:14-vectorchord0.4.3", environment: { POSTGRES_DB: immich }, volumes: ["/srv/immich/postgres:/var/lib/postgresql/data"] }
volumes: { model-cache: {} }
`,
    files: (night) => ({
      [night('srv/immich/library/backups/immich-db-backup-%Y%m%dT%H%M%S-v2.4.1-pg14.19.sql.gz')]:
        gzipSync(CLUSTER),
      ...below('srv/immich/library/library/admin'),
    }),
    restore: {
      database: { postgres: '/srv/immich/library/backups/immich-db-backup-*.sql.gz' },
      '/srv/immich/library': { files: '/srv/immich/library' },
      'model-cache': { empty: 'TODO-why' },
    },
  },
  {
    tool: 'mailcow',
    stack: `services:
  mysql-mailcow: { image: "mariadb:10.11", environment: { MYSQL_DATABASE: mailcow }, volumes: ["mysql-vol-1:/var/lib/mysql/"] }
  redis-mailcow: { image: "redis:7.4-alpine", volumes: ["redis-vol-1:/data/"] }
  dovecot-mailcow: { image: "ghcr.io/mailcow/dovecot:2.3", volumes: ["vmail-vol-1:/var/vmail", "crypt-vol-1:/mail_crypt/"] }
  rspamd-mailcow: { image: "ghcr.io/mailcow/rspamd:3", volumes: ["rspamd-vol-1:/var/lib/rspamd"] }
  postfix-mailcow: { image: "ghcr.io/mailcow/postfix:3", volumes: ["postfix-vol-1:/var/spool/postfix"] }
volumes: { mysql-vol-1: {}, redis-vol-1: {}, vmail-vol-1: {}, crypt-vol-1: {}, rspamd-vol-1: {}, postfix-vol-1: {} }
`,
    files: (night) => {
      const parts = {
        mariadb: { folder: 'backup_mariadb', file: 'ibdata1' },
        redis: { folder: 'redis', file: 'dump.rdb' },
        vmail: { folder: 'vmail', file: 'example.org/a/cur/1' },
        crypt: { folder: 'crypt', file: 'ecprivkey.pem' },
        rspamd: { folder: 'rspamd', file: 'bayes.map' },
        postfix: { folder: 'postfix', file: 'active/1' },
      };
      return Object.fromEntries([
        [night('mailcow-%Y-%m-%d-%H-%M-%S/mailcow.conf'), 'DBNAME=mailcow\n'],
        ...Object.entries(parts).map(([name, { folder, file }]) => [
          night(`mailcow-%Y-%m-%d-%H-%M-%S/backup_${name}.tar.gz`),
          tar({ [`${folder}/${file}`]: 'REDIS0011' }, '-z', folder),
        ]),
      ]) as Files;
    },
    restore: {
      'mysql-vol-1': { files: '/mailcow-*/backup_mariadb.tar.gz/backup_mariadb' },
      'redis-mailcow': { redis: '/mailcow-*/backup_redis.tar.gz/redis/dump.rdb' },
      'vmail-vol-1': { files: '/mailcow-*/backup_vmail.tar.gz/vmail' },
      'crypt-vol-1': { files: '/mailcow-*/backup_crypt.tar.gz/crypt' },
      'rspamd-vol-1': { files: '/mailcow-*/backup_rspamd.tar.gz/rspamd' },
      'postfix-vol-1': { files: '/mailcow-*/backup_postfix.tar.gz/postfix' },
    },
  },
  {
    tool: 'GitLab',
    stack:
      'services: { gitlab: { image: "gitlab/gitlab-ce:18.7.0-ce.0", volumes: ["data:/var/opt/gitlab"] } }\nvolumes: { data: {} }\n',
    files: (night) => ({
      [night('%s_%Y_%m_%d_18.7.0_gitlab_backup.tar')]: tar(
        { 'db/database.sql.gz': gzipSync(POSTGRES), 'backup_information.yml': 'x', 'uploads.tar.gz': 'x' },
        'db',
        'backup_information.yml',
        'uploads.tar.gz',
      ),
    }),
    restore: 'gitlab: { load: /*_gitlab_backup.tar, with: TODO-command }',
  },
  {
    tool: 'Paperless: document_exporter',
    stack: `services:
  db: { image: "postgres:17", environment: { POSTGRES_DB: paperless }, volumes: ["pgdata:/var/lib/postgresql/data"] }
  webserver: { image: "ghcr.io/paperless-ngx/paperless-ngx:2", volumes: ["media:/usr/src/paperless/media"] }
volumes: { pgdata: {}, media: {} }
`,
    files: () => ({
      'export/manifest.json': '[]',
      'export/metadata.json': '{}',
      'export/2026-12-20 Letter.pdf': 'x',
      'export/2026-12-20 Letter-thumbnail.webp': 'x',
    }),
    restore: 'has an export of Paperless, which `document_importer` reads',
  },
  {
    tool: 'Duplicati',
    files: (night) => ({
      [night('duplicati-%Y%m%dT%H%M%SZ.dlist.zip.aes')]: 'AES',
      'duplicati-b0123456789abcdef.dblock.zip.aes': 'AES',
      'duplicati-i0123456789abcdef.dindex.zip.aes': 'AES',
    }),
    restore: 'has a backup made by Duplicati, which only Duplicati can read',
  },
  {
    tool: 'Kopia',
    files: () => ({ 'kopia.repository.f': 'x', 'kopia.blobcfg.f': 'x', 'p01/23/456789abcdef.f': 'x' }),
    restore: 'has a repository made by Kopia, which only Kopia can read',
  },
  {
    tool: 'duplicity',
    files: (night) => ({
      [night('duplicity-full.%Y%m%dT%H%M%SZ.vol1.difftar.gpg')]: 'x',
      [night('duplicity-full.%Y%m%dT%H%M%SZ.manifest.gpg')]: 'x',
      [night('duplicity-full-signatures.%Y%m%dT%H%M%SZ.sigtar.gpg')]: 'x',
    }),
    restore: 'has a backup made by duplicity, which only duplicity can read',
  },
  {
    tool: 'Coolify',
    files: (night) => ({
      [night('databases/root-team-0/shop-db/pg-dump-shop-%s.dmp')]: POSTGRES,
      [night('volumes/root-team-0/shop/shop_uploads-%s.tar.gz')]: tar({ '1.jpg': 'x' }, '-z', '.'),
    }),
    restore: {
      db: { postgres: '/databases/root-team-0/shop-db/pg-dump-shop-*.dmp' },
      uploads: { files: '/volumes/root-team-0/shop/shop_uploads-*.tar.gz' },
    },
  },
  ...['sql.gz', 'bson.gz'].map((ending) => ({
    tool: `Dokploy, with an archive of mongodump as .${ending}`,
    stack: shop('mongo:7').replace('/var/lib/mysql', '/data/db'),
    files: (night: Night) => ({
      [night(`shop_db/%Y-%m-%dT%H:%M:%S.123Z.${ending}`)]: gzipSync(Buffer.from('6de299810000', 'hex')),
      [night('shop_web/shop_uploads-%Y-%m-%dT%H:%M:%S.123Z.tar')]: tar({ '1.jpg': 'x' }, '.'),
    }),
    restore: { db: { load: `/shop_db/*.${ending}` }, uploads: { files: '/shop_web/shop_uploads-*.tar' } },
  })),
  {
    tool: 'CapRover, whose tar has only its own settings',
    stack: `services: { blog: { image: "blog:1", volumes: ["data:/var/www"] } }\nvolumes: { data: { name: captain--blog-wp-data } }`,
    files: (night) => ({
      [night('caprover-backup-%Y_%m_%d.tar')]: tar(
        { 'data/config-captain.json': '{}', 'meta/backup.json': '{}' },
        '.',
      ),
    }),
    restore: { data: { files: 'TODO-path' } },
  },
  {
    tool: 'rar',
    files: (night) => ({ [night('backup.%Y%m%d.rar')]: 'Rar!' }),
    restore: 'has 2 rar files, which swarm-drill cannot read',
  },
];

/** Where nothing says whose they are, `init` asks. */
const UNCLEAR: readonly Layout[] = [
  {
    tool: 'dumps of two other applications',
    files: () => ({ 'crm.sql': POSTGRES, 'wiki.sql': POSTGRES, ...below('wiki/uploads') }),
    restore: { db: { postgres: 'TODO-dump' }, uploads: { files: 'TODO-path' } },
  },
  {
    tool: 'numbered dumps',
    files: () => ({ 'shop1.sql': POSTGRES, 'shop2.sql': POSTGRES }),
    restore: { db: { postgres: 'TODO-dump' } },
  },
  {
    tool: 'an archive that lacks the volume',
    files: (night) => ({
      [night('backup-%Y-%m-%d.tar.gz')]: tar(
        { 'backup/db/shop.sql': POSTGRES, 'backup/wiki/1.jpg': 'x', 'etc/hosts': 'x' },
        '-z',
        'backup',
        'etc',
      ),
    }),
    restore: { db: { postgres: '/backup/db/shop.sql' }, uploads: { files: 'TODO-path' } },
  },
  {
    tool: 'the same archive beside a dump',
    files: (night) => ({
      [night('backup-%Y-%m-%d.tar.gz')]: tar(
        { 'backup/db/shop.sql': POSTGRES, 'backup/wiki/1.jpg': 'x', 'etc/hosts': 'x' },
        '-z',
        'backup',
        'etc',
      ),
      [night('shop-%Y-%m-%d.sql')]: POSTGRES,
    }),
    restore: { db: { postgres: '/shop-*.sql' }, uploads: { files: 'TODO-path' } },
  },
];

let project: string;
beforeEach(() => void (project = mkdtempSync(join(tmpdir(), 'swarm-drill-layout-'))));
afterEach(() => rmSync(project, { recursive: true }));

const HOUR = 3_600_000;

/** Returns the path of the store, and the file with its password. */
function layOut({ files, repository, volumes = {} }: Layout): {
  readonly from: string;
  readonly env?: string;
} {
  const nights = [27, 3].map((hours) => new Date(Date.now() - hours * HOUR));
  if (repository === undefined) {
    const from = join(project, 'backup');
    for (const at of nights)
      write(
        from,
        files((format) => strftime(format, at)),
        at,
      );
    return { from };
  }
  const root = join(project, 'root');
  const from = join(project, 'repository');
  write(
    root,
    files((format) => strftime(format, new Date())),
  );
  const run = (program: string, args: readonly string[], env: object): void =>
    void execFileSync(program, args, { cwd: root, env: { ...process.env, ...env }, stdio: 'pipe' });
  const tops = [...new Set(Object.keys(files((format) => format)).map((path) => path.split('/')[0] ?? ''))];
  if (repository === 'borg') {
    const env = {
      BORG_REPO: from,
      BORG_BASE_DIR: project,
      BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes',
    };
    run('borg', ['init', '--encryption=none'], env);
    run('borg', ['create', '::{hostname}-{now}', ...tops], env);
    return { from };
  }
  const env = { RESTIC_REPOSITORY: from, RESTIC_PASSWORD: 'example' };
  // Docker gives each container a name of its own, and a job often runs in a new one.
  const backUp = (index: number, ...args: readonly string[]): void =>
    run('restic', ['--no-cache', 'backup', `--host=0a1b2c3d4e5${index}`, ...args], env);
  run('restic', ['--no-cache', 'init'], env);
  for (const [index, top] of tops.entries()) backUp(index, top);
  for (const [name, contents] of Object.entries(volumes)) {
    rmSync(join(root, 'data'), { recursive: true, force: true });
    write(root, below('data', contents));
    backUp(9, '--tag', `ar:location:${name}`, 'data');
  }
  write(project, { 'backup.env': 'RESTIC_PASSWORD=example\n' });
  return { from, env: join(project, 'backup.env') };
}

test.for([...LAYOUTS, ...UNCLEAR].map((layout) => [layout.tool, layout] as const))(
  '%s',
  async ([, layout]) => {
    const { stack = shop('postgres:17'), restore } = layout;
    write(project, { 'shop.yml': stack });
    const written = initDrill([join(project, 'shop.yml')], {
      project,
      ...layOut(layout),
      ask: async ({ candidates }) => candidates.find(({ value }) => value === layout.answer)?.value,
    });
    if (typeof restore === 'string') {
      const text = await written.then(({ file }) => readFile(file, 'utf8'), String);
      return expect(text).toContain(restore);
    }
    const { file } = await written;
    const text = await readFile(file, 'utf8');
    expect((parse(text) as { restore: object }).restore, text).toMatchObject(restore);
    // The drill accepts each line that is filled in.
    const { plan } = await loadDrillFile(file);
    const needs = (await plan.check?.()) ?? [];
    const expectations = (parse(text) as { expect?: unknown[] }).expect ?? [];
    const unfilled = expectations.filter((one) => JSON.stringify(one).includes('TODO-')).length;
    const open = needs.filter(({ state, detail }) => state !== 'ok' && !detail.includes('TODO-'));
    // An expectation with a placeholder is ignored, which may leave the drill without any.
    expect(open.map(({ detail }) => detail)).toEqual([
      ...(unfilled > 0 && unfilled === expectations.length
        ? ['no expectations and no usable manifest, so the drill would be inconclusive']
        : []),
      ...Array<string>(unfilled).fill(UNFILLED),
    ]);
  },
);
