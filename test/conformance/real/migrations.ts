// Runs the real migrations of Gitea, MediaWiki and Synapse, with the programs of the images in `test/applications/`.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { cached, keyOf } from '../../../src/lab/image/cache.mjs';
import { debianImage } from '../../../src/lab/image/debian.ts';
import type { ImageRecipe } from '../../../src/lab/lab.ts';
import { GITEA_IMAGE } from '../../applications/gitea/image.ts';
import { MEDIAWIKI_IMAGE } from '../../applications/mediawiki/image.ts';
import { SYNAPSE_IMAGE } from '../../applications/synapse/image.ts';
import type { LocalDatabase, LocalKind } from '../../support/local-database.ts';
import { query, type ServerRecipe } from './cached-server.ts';

export type Engine = LocalKind | 'sqlite';

/** What runs in the image. The server's socket is in /mnt, and an SQLite database is /srv/shop.sqlite. */
interface Migration {
  /** By their names in /srv. */
  readonly files?: Readonly<Record<string, string>>;
  readonly commands: readonly (readonly string[])[];
}

export interface Application {
  readonly image: ImageRecipe;
  readonly migration: (engine: Engine) => Migration;
}

const ACCOUNT = { postgres: 'owner', mariadb: 'migrations' };
const PASSWORD = 'only-for-migrations';
const NOBODY = 65_534;

/** Its migration is for MariaDB. */
export const GITEA: Application = {
  image: GITEA_IMAGE.base,
  migration() {
    const database = [
      'DB_TYPE = mysql',
      'HOST = /mnt/socket',
      `USER = ${ACCOUNT.mariadb}`,
      `PASSWD = ${PASSWORD}`,
    ];
    const settings = ['RUN_USER = nobody', '[security]', 'INSTALL_LOCK = true', '[database]', 'NAME = shop'];
    const gitea = ['gitea', '--work-path=/srv', '--config=/srv/app.ini'];
    const owner = ['--admin', '--username=owner', `--password=${PASSWORD}`, '--email=owner@example.org'];
    return {
      files: { 'app.ini': [...settings, ...database].join('\n') },
      commands: [
        [...gitea, 'migrate'],
        [...gitea, 'admin', 'user', 'create', ...owner],
      ],
    };
  },
};

/** Its migration is for MariaDB. */
export const MEDIAWIKI: Application = {
  image: MEDIAWIKI_IMAGE.base,
  migration() {
    const database = ['--dbtype=mysql', '--dbserver=localhost:/mnt/socket', `--dbuser=${ACCOUNT.mariadb}`];
    const maintain = ['php', '/var/www/html/maintenance/run.php'];
    const site = [
      '--server=https://wiki.example.org',
      '--confpath=/srv',
      `--pass=${PASSWORD}`,
      'Handbook',
      'Owner',
    ];
    return {
      commands: [
        [...maintain, 'install', '--dbname=shop', `--dbpass=${PASSWORD}`, ...database, ...site],
        [...maintain, 'update', '--conf=/srv/LocalSettings.php', '--quick'],
      ],
    };
  },
};

/** It does not support MariaDB. */
export const SYNAPSE: Application = {
  image: SYNAPSE_IMAGE.base,
  migration(engine) {
    const database =
      engine === 'sqlite'
        ? { name: 'sqlite3', args: { database: '/srv/shop.sqlite' } }
        : { name: 'psycopg2', args: { host: '/mnt', dbname: 'shop', user: ACCOUNT.postgres } };
    const settings = {
      server_name: 'matrix.test',
      report_stats: false,
      signing_key_path: '/srv/signing.key',
      media_store_path: '/srv/media',
      trusted_key_servers: [],
      database,
    };
    const update = ['--database-config=/srv/homeserver.yaml', '--run-background-updates'];
    return {
      files: { 'homeserver.yaml': JSON.stringify(settings) },
      commands: [
        ['python3', '-m', 'synapse.app.homeserver', '--config-path=/srv/homeserver.yaml', '--generate-keys'],
        ['python3', '-m', 'synapse._scripts.update_synapse_database', ...update],
      ],
    };
  },
};

export const migratedServer = (application: Application, kind: LocalKind): ServerRecipe => ({
  name: application.image.role,
  inputs: [application.image, application.migration(kind)],
  async fill(server) {
    const account = `${ACCOUNT.mariadb}@localhost`;
    if (kind === 'mariadb') query(server, `GRANT ALL ON shop.* TO ${account} IDENTIFIED BY '${PASSWORD}'`);
    await migrate(application, kind, { sockets: socketFolderOf(server) });
    if (kind === 'mariadb') query(server, `DROP USER ${account}`);
  },
});

/** Returns a folder in the cache with `shop.sqlite`, and whatever else the application wrote beside it. */
export function migratedSqlite(application: Application): Promise<string> {
  const key = keyOf(application.image, application.migration('sqlite'));
  return cached(`conformance/${application.image.role}-sqlite@${key}`, (copyTo) =>
    migrate(application, 'sqlite', { copyTo }),
  );
}

const socketFolderOf = (server: LocalDatabase): string =>
  server.kind === 'postgres'
    ? query(server, 'SHOW unix_socket_directories')
    : dirname(query(server, 'SELECT @@socket'));

/** Only the command sees the mounts, and it has no network. */
const IN_IMAGE = `{ [ -z "$1" ] || mount --bind "$1" "$0/mnt"; } && shift &&
  exec chroot --userspec=${NOBODY}:${NOBODY} "$0" env --ignore-environment --chdir=/srv HOME=/srv USER=nobody PATH=/usr/local/bin:/usr/bin "$@"`;

async function migrate(
  { image, migration }: Application,
  engine: Engine,
  { sockets = '', copyTo }: { readonly sockets?: string; readonly copyTo?: string },
): Promise<void> {
  const { files = {}, commands } = migration(engine);
  const root = await mkdtemp(join(tmpdir(), 'swarm-drill-migration-'));
  try {
    await execa('tar', [
      '--extract',
      '--numeric-owner',
      '--file',
      await debianImage(image),
      '--directory',
      root,
    ]);
    for (const [name, text] of Object.entries(files)) await writeFile(join(root, 'srv', name), text);
    await execa('chown', ['--recursive', `${NOBODY}:${NOBODY}`, join(root, 'srv')]);
    const apart = ['--net', '--pid', '--fork', '--kill-child', `--mount-proc=${root}/proc`];
    for (const command of commands)
      await execa('unshare', [...apart, 'sh', '-c', IN_IMAGE, root, sockets, ...command]);
    if (copyTo !== undefined) await execa('cp', ['--recursive', join(root, 'srv'), copyTo]);
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}
