// Postgres: what tells its services and its dumps.
import type { Database } from '../database.ts';
import { databaseField, dumpsField, textField } from '../dumps.ts';
import { POSTGRES_ALONE } from './alone.ts';
import { POSTGRES_ARCHIVING } from './archiving.ts';
import { versionIn } from './load/archive.ts';
import { findMovedMount } from './moved-mount.ts';
import { POSTGRES_BACKUPS } from './physical/backups.ts';
import { POSTGRES_SERVER } from './sql-server.ts';

export const POSTGRES = {
  name: 'Postgres',
  kind: 'postgres',
  images:
    /^(?:postgres|postgresql|postgresql-repmgr|postgis|timescaledb(?:-ha)?|pgvector|pgvecto-rs|pgautoupgrade)$/,
  variables: {
    own: /^(?:POSTGRES_(?:INITDB_ARGS|INITDB_WALDIR|HOST_AUTH_METHOD)|PGDATA)$/,
    shared: /^POSTGRES(?:QL)?_(?:DB|DATABASE|USER(?:NAME)?|PASSWORD)(?:_FILE)?$/,
    data: 'PGDATA',
  },
  programs: {
    // Its user and a database are called postgres, too.
    servers: /\b(?:patroni|repmgrd)\b|(?:^|[\s;&/])postgres(?:\s+-|\s*$)/,
    clients: /psql|pg_isready|pg_restore|pgbench|vacuumdb|createdb/,
    dumpers: /pg_dump(?:all)?/,
    copiers: /pg_basebackup/,
  },
  data: /^(?:\/var\/lib\/postgresql|\/bitnami\/postgresql)(?:\/|$)/,
  isToldByData: true,
  findMovedMount,
  backupTools: '`pg_dump` or `pg_basebackup`',
  dumpedBy: /pg_|postgres|pgsql/,
  dumps: {
    fields: {
      postgres: dumpsField,
      roles: textField.optional().describe('pattern of the file with the roles, if the dump lacks them'),
      database: databaseField,
    },
    family: 'postgres',
    versionIn: (head) =>
      /^-- Dumped by pg_dump version ([\d.]+)/m.exec(head.toString('latin1'))?.[1] ?? versionIn(head),
    // Since version 10.
    versionNumbers: 1,
    hasRolesApart: true,
    isFolder: () => true,
  },
  alone: POSTGRES_ALONE,
  physical: POSTGRES_BACKUPS,
  archiving: POSTGRES_ARCHIVING,
  sql: POSTGRES_SERVER,
} as const satisfies Database;
