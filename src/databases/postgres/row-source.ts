// The databases of a Postgres server as sources of rows.
import { FIRST_USER_OBJECT, quoteIdentifier } from '../../support/sql.ts';
import { type Dialect, LONGEST_VALUE, type Read, rowSource, type RowSource } from '../common/row-source.ts';
import { listDatabases } from './counted.ts';
import { findServer, type PostgresServer, type PostgresService, psql, runClient } from './server.ts';

/** A partitioned table has the rows of its partitions. Every table has `ctid`, so one without other columns is listed, too. */
const COLUMNS = `SELECT nspname, relname, attname, typname
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_attribute ON attrelid = c.oid JOIN pg_type t ON t.oid = atttypid
  WHERE relkind IN ('r', 'p') AND NOT relispartition AND relpersistence <> 't' AND c.oid >= ${FIRST_USER_OBJECT}
    AND (attnum > 0 OR attname = 'ctid') AND NOT attisdropped AND typcategory <> 'A'
  ORDER BY c.oid, attnum < 0, attnum`;

const DIALECT: Dialect = {
  columns: COLUMNS,
  quote: quoteIdentifier,
  short: (column: string): string =>
    `CASE WHEN octet_length(${column}::text) <= ${LONGEST_VALUE} THEN ${column}::text ELSE '' END`,
};

const SETTINGS = {
  default_transaction_read_only: 'on',
  search_path: 'pg_catalog',
  // The first rows are the oldest ones only then.
  synchronize_seqscans: 'off',
  lock_timeout: '10s',
  log_min_messages: 'panic',
  TimeZone: 'UTC',
  DateStyle: 'ISO',
};

/** @throws as `findServer` */
export async function openPostgresRows(service: PostgresService): Promise<RowSource[]> {
  const server = await findServer(service);
  return (await listDatabases(server)).map((database) => sourceOf(server, database));
}

function sourceOf(server: PostgresServer, database: string): RowSource {
  const copy = async (selects: readonly string[], read: Read, mayFail: boolean) => {
    const input = selects.map((select) => `COPY (${select}) TO STDOUT;\n`).join('');
    const argv = [...psql(database), ...(mayFail ? ['-v', 'ON_ERROR_STOP=0'] : [])];
    await runClient(server, argv, { settings: SETTINGS, input, read });
  };
  return {
    ...rowSource(DIALECT, copy, (schema, table) => labelOf(server, database, schema, table)),
    database,
  };
}

/** Returns a table's name for reports. */
export const labelOf = (
  { service }: PostgresServer,
  database: string,
  schema: string,
  table: string,
): string =>
  database === service.database
    ? `${schema}.${table}`.replace(/^public\./, '')
    : `${database}.${schema}.${table}`;
