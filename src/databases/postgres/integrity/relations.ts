// Lists the tables of one Postgres database for its checker, each with its TOAST table and indexes.
import { FIRST_USER_OBJECT } from '../../../support/sql.ts';
import { readLines } from '../dump-contents.ts';
import type { PostgresServer } from '../server.ts';

export interface Table {
  readonly schema: string;
  readonly name: string;
  readonly isSystem: boolean;
  /** The object ids of the table and its TOAST table. */
  readonly heaps: readonly number[];
  readonly indexes: readonly Index[];
}

export interface Index {
  readonly oid: number;
  readonly name: string;
  readonly isBtree: boolean;
  /** Whether it has no expression or predicate, whose results may differ from production's. */
  readonly isPlain: boolean;
  /** Whether this image may sort its keys differently from the server that built it. */
  readonly maySortDifferently: boolean;
}

/** Object ids in pg_collation: none, "C" and "POSIX"; and the database's default. */
const [BYTEWISE, DEFAULT] = ['0, 950, 951', 100];

/** Returns the smallest first, so that one large table does not use up the budget. @throws DrillError `postgres-failed`, `locked` */
export function listTables(server: PostgresServer, database: string): Promise<Table[]> {
  const sortsAsRecorded =
    parseInt(server.version, 10) >= 15
      ? `datlocprovider = 'c' AND datcollate IN ('C', 'POSIX') OR datcollversion = pg_database_collation_actual_version(oid)`
      : `datcollate IN ('C', 'POSIX')`;
  const stable = `SELECT CASE WHEN ${sortsAsRecorded} THEN ${DEFAULT} ELSE 0 END FROM pg_database WHERE datname = current_database()`;
  const indexes = `SELECT json_build_object('oid', x.oid::int8, 'name', x.relname, 'isBtree', a.amname = 'btree',
        'isPlain', i.indexprs IS NULL AND i.indpred IS NULL,
        'maySortDifferently', NOT i.indcollation::oid[] <@ ARRAY[${BYTEWISE}, (${stable})]::oid[])
      FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid JOIN pg_am a ON a.oid = x.relam
      WHERE i.indrelid IN (c.oid, c.reltoastrelid) AND i.indisvalid AND i.indisready AND i.indislive ORDER BY x.oid`;
  // A standby has no files of unlogged tables.
  const tables = `SELECT json_build_object('schema', n.nspname, 'name', c.relname, 'isSystem', c.oid < ${FIRST_USER_OBJECT},
        'heaps', array_remove(ARRAY[c.oid::int8, c.reltoastrelid::int8], 0::int8), 'indexes', ARRAY(${indexes}))
      FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_class t ON t.oid = c.reltoastrelid
      WHERE c.relkind IN ('r', 'm') AND c.relispopulated AND c.relpersistence <> 't' AND NOT (c.relpersistence = 'u' AND pg_is_in_recovery())
      ORDER BY c.relpages::int8 + coalesce(t.relpages, 0), c.oid`;
  return readLines<Table>(server, database, `SET search_path = pg_catalog; ${tables};`);
}
