// MariaDB and MySQL: what tells their services and their dumps.
import type { Database } from '../database.ts';
import { databaseField, type Dumps, dumpsField } from '../dumps.ts';
import { MARIADB_ALONE, MYSQL_ALONE } from './alone.ts';
import { dumpedServerOf } from './dumped-server.ts';
import { BY_MARIADB_BACKUP, BY_XTRABACKUP } from './physical/backups.ts';
import { findServer, query } from './server.ts';
import { MARIADB_SERVER } from './sql-server.ts';

const DUMPS: Omit<Dumps, 'fields'> = {
  family: 'mysql',
  versionIn: (head) => dumpedServerOf(head.toString('latin1')).version,
};

/** They count `FLUSH TABLES WITH READ LOCK`, `BACKUP STAGE` and `LOCK TABLES`. */
const LOCKS = "SHOW GLOBAL STATUS WHERE variable_name IN ('Com_flush', 'Com_backup', 'Com_lock_tables')";

const OF_BOTH = {
  programs: {
    servers: /\b(?:mysqld|mariadbd)\b/,
    clients: /mysql|mariadb|mysqladmin|mariadb-admin/,
    dumpers: /mysqldump|mariadb-dump|mydumper/,
    copiers: /mariabackup|xtrabackup/,
  },
  data: /^(?:\/var\/lib\/mysql|\/bitnami\/(?:mysql|mariadb))\/?$/,
  dumpedBy: /mysql|maria|mydumper|xtrabackup/,
  sql: MARIADB_SERVER,
  countLocks: async (server) => (await query(await findServer(server), LOCKS)).join(),
} satisfies Partial<Database>;

export const MARIADB = {
  ...OF_BOTH,
  name: 'MariaDB',
  kind: 'mariadb',
  images: /^mariadb(?:-galera)?$/,
  variables: {
    own: /^MARIADB_(?:(?:RANDOM_|ALLOW_EMPTY_)?ROOT_PASSWORD|ROOT_HOST|AUTO_UPGRADE)/,
    shared: /^MARIADB_(?:DATABASE|USER|PASSWORD)(?:_FILE)?$/,
    alsoOf: 'mysql',
  },
  dumps: { ...DUMPS, fields: { mariadb: dumpsField, database: databaseField } },
  alone: MARIADB_ALONE,
  physical: [BY_MARIADB_BACKUP],
  backupTools: '`mariadb-dump --single-transaction` or `mariadb-backup`',
} as const satisfies Database;

export const MYSQL = {
  ...OF_BOTH,
  name: 'MySQL',
  kind: 'mysql',
  images: /^(?:mysql|mysql-server|percona|percona-server)$/,
  variables: {
    own: /^MYSQL_(?:RANDOM_ROOT_PASSWORD|ALLOW_EMPTY_PASSWORD|ROOT_HOST|INITDB_)/,
    shared: /^MYSQL_(?:DATABASE|USER|PASSWORD|ROOT_PASSWORD)(?:_FILE)?$/,
  },
  isToldByData: true,
  dumps: { ...DUMPS, fields: { mysql: dumpsField, database: databaseField } },
  alone: MYSQL_ALONE,
  physical: [BY_XTRABACKUP],
  backupTools: '`mysqldump --single-transaction` or `xtrabackup`',
} as const satisfies Database;
