// What the backups of the cases are made of. The programs of this machine write what can't be written as text.
import {
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execaSync } from 'execa';
import { dumpOfBlog } from '../compose/support/projects.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { daysAgo } from '../own-backup/support/shop.ts';

type Tree = Readonly<Record<string, string | Buffer>>;

export const LAST_NIGHT = daysAgo(0.02);
export const FIRST_NIGHT = daysAgo(2.02);
const NIGHTS = [FIRST_NIGHT, daysAgo(1.02), LAST_NIGHT];

/** What three runs of a job leave, the oldest first. */
export const nightly = (job: (at: Date) => Tree): Tree =>
  Object.fromEntries(NIGHTS.flatMap((at) => Object.entries(job(at))));

/** As `date -u +<format>`, for %Y, %m, %d, %H, %M and %S. */
export function dated(at: Date, format: string): string {
  const parts = at.toISOString().split(/\D/);
  return format.replace(/%([YmdHMS])/g, (_, letter: string) => parts['YmdHMS'.indexOf(letter)] ?? '');
}

export const below = (folder: string, files: Tree): Tree =>
  Object.fromEntries(Object.entries(files).map(([name, content]) => [`${folder}/${name}`, content]));

/** Files of a project, for a job that saves them. */
export const ofCase = (name: string, ...files: readonly string[]): Tree =>
  Object.fromEntries(
    files.map((file) => [file, readFileSync(join(import.meta.dirname, 'cases', name, file))]),
  );

export const PICTURES = { '1.jpg': 'picture 1', '2.jpg': 'picture 2' };

export const NOTES = `PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE notes (id);
INSERT INTO notes VALUES(1);
INSERT INTO notes VALUES(2);
INSERT INTO notes VALUES(3);
COMMIT;
`;

export const orders = (at: Date): string => dumpOfShop({ until: at });

/** As `pg_dumpall` prints them. */
export const ordersOfCluster = (at: Date): string =>
  [
    '--\n-- PostgreSQL database cluster dump\n--\n',
    "CREATE ROLE shop;\nALTER ROLE shop WITH LOGIN PASSWORD 'only-here';",
    'CREATE DATABASE shop WITH TEMPLATE = template0;\nALTER DATABASE shop OWNER TO shop;\n\\connect shop\n',
    orders(at),
    '--\n-- PostgreSQL database cluster dump complete\n--\n',
  ].join('\n');

export const posts = (at: Date, table = 'posts'): string =>
  dumpOfBlog(table)
    .replace('\n', '\n--\n-- Host: localhost    Database: blog\n')
    .replace('-- Dump completed', dated(at, '$& on %Y-%m-%d %H:%M:%S'));

/** As `mariadb-dump --databases` prints them. */
export const postsWithDatabase = (at: Date): string =>
  posts(at).replace(
    'CREATE TABLE',
    '--\n-- Current Database: `blog`\n--\nCREATE DATABASE /*!32312 IF NOT EXISTS*/ `blog`;\nUSE `blog`;\n$&',
  );

function inFolder<Result>(files: Tree, use: (folder: string) => Result): Result {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-drill-case-'));
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const NOBODY = 65_534;

/** Runs the script in the folder, and not as root, whom servers refuse. @returns what it prints */
function run(cwd: string, script: string): Buffer {
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
  if (user) chownSync(cwd, user.uid, user.gid);
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin`, HOME: cwd, TMPDIR: cwd, TZ: 'UTC' };
  const options = { cwd, env, extendEnv: false, encoding: 'buffer', stripFinalNewline: false } as const;
  return Buffer.from(execaSync('sh', ['-ec', script], { ...options, ...user }).stdout);
}

const printedBy = (script: string, files: Tree): Buffer => inFolder(files, (folder) => run(folder, script));

/** The user of the images of both databases. */
export const SERVER = 999;
const packing = (at: Date, path: string, owner: number): string =>
  `tar -c --numeric-owner --owner=${owner} --group=${owner} --mtime=${at.toISOString()} -C top ${path}`;

/** As `tar -c <path>`, where `path` has these files. */
export const tar = (at: Date, path: string, files: Tree, owner = 0): Buffer =>
  printedBy(packing(at, path, owner), below(`top/${path}`, files));

export const tarGz = (...what: Parameters<typeof tar>): Buffer => gzipSync(tar(...what), { level: 1 });

export const notesFile = (): Buffer => printedBy('sqlite3 notes.db <rows; cat notes.db', { rows: NOTES });

/** A tar of the folder of a stopped Postgres. It has to be of the image's version, which this machine may lack. */
export const postgresTar = (at: Date, path: string): Buffer =>
  printedBy(`mkdir -p top/${path}; tar -xJf saved -C top/${path}; ${packing(at, path, SERVER)}`, {
    saved: readFileSync(join(import.meta.dirname, 'postgres-17.tar.xz')),
  });

let dumped: Buffer | undefined;

/** As `pg_dump --format=custom` has written it at that time, but always with last night's rows. */
export function ordersArchive(at: Date): Buffer {
  dumped ??= printedBy(
    `export PGDATA="$PWD/data" PGHOST="$PWD" PGUSER=shop
    initdb -U shop --auth=trust --no-sync -E UTF8 --locale=C >&2
    postgres -F -k "$PWD" -h '' >&2 &
    trap 'kill $!; wait' EXIT
    until psql -qc '' postgres; do kill -0 $!; sleep 0.1; done
    psql -q -v ON_ERROR_STOP=1 -c 'CREATE DATABASE shop' -c '\\c shop' -f rows postgres >&2
    pg_dump -Fc shop`,
    { rows: orders(LAST_NIGHT) },
  );
  const archive = Buffer.from(dumped);
  const time = [
    at.getUTCSeconds(),
    at.getUTCMinutes(),
    at.getUTCHours(),
    at.getUTCDate(),
    at.getUTCMonth(),
    at.getUTCFullYear() - 1900,
  ];
  // The time follows the compression, which is shorter since version 1.15 of the format. Each number has a sign and four bytes.
  const first = archive.readUInt8(6) < 15 ? 17 : 13;
  for (const [index, number] of time.entries()) archive.writeUInt32LE(number, first + 5 * index);
  return archive;
}

/** The folder of a stopped MariaDB that has the posts. */
export function mariadbFiles(): Tree {
  const rows = `FLUSH PRIVILEGES;
    ALTER USER root@localhost IDENTIFIED BY 'only-root';
    DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
    GRANT ALL ON *.* TO root@'%' IDENTIFIED BY 'only-root' WITH GRANT OPTION;
    GRANT ALL ON blog.* TO blog@'%' IDENTIFIED BY 'only-here';
    ${postsWithDatabase(LAST_NIGHT)}`;
  return inFolder({ rows }, (folder) => {
    run(
      folder,
      `set -- --no-defaults --datadir="$PWD/data" --innodb-log-file-size=4M --innodb-undo-tablespaces=0 --innodb-use-native-aio=0
      mariadb-install-db "$@" --auth-root-authentication-method=normal --skip-test-db --cross-bootstrap
      mariadbd "$@" --bootstrap <rows`,
    );
    const data = join(folder, 'data');
    const names = readdirSync(data, { recursive: true, encoding: 'utf8' }).filter((name) =>
      statSync(join(data, name)).isFile(),
    );
    return Object.fromEntries(names.map((name) => [name, readFileSync(join(data, name))]));
  });
}
