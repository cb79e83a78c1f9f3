// What a dump has: the rows of each table and the number of large objects, counted in the snapshot of the dump and again after a restore.
import type { Numbers } from '../../model/contents.ts';
import { runSql } from './dump-client.ts';
import type { PostgresServer } from './server.ts';
import type { Snapshot } from './snapshot.ts';

export interface DumpContents {
  /** Rows by the qualified name of the table. */
  readonly tables: Numbers;
  readonly largeObjects: number;
}

/** TimescaleDB keeps the rows of a table in chunks there, which come and go: they count as those of the table. */
export const OF_CHUNKS = `'_timescaledb_internal'`;
export const HAS_CHUNKS = `EXISTS (SELECT FROM pg_catalog.pg_inherits i JOIN pg_catalog.pg_class k ON k.oid = i.inhrelid
      JOIN pg_catalog.pg_namespace s ON s.oid = k.relnamespace WHERE i.inhparent = c.oid AND s.nspname = ${OF_CHUNKS})`;

const NAME = `format('%I.%I', n.nspname, c.relname)`;
/** A statement that counts the rows of a table, and returns a JSON list: its name and that number. */
const COUNT = `format('SELECT json_build_array(%L::text, count(*)) FROM %s %I.%I;', ${NAME},
      CASE WHEN ${HAS_CHUNKS} THEN '' ELSE 'ONLY' END, n.nspname, c.relname)`;
/** Rows of extensions are not dumped, nor does a standby have those of unlogged tables. */
export const TABLES = `
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
    WHERE c.relkind = 'r' AND c.relpersistence <> 't' AND n.nspname !~ '^pg_' AND n.nspname NOT IN ('information_schema', ${OF_CHUNKS})
      AND NOT (c.relpersistence = 'u' AND pg_catalog.pg_is_in_recovery())
      AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend d WHERE d.classid = 'pg_catalog.pg_class'::regclass AND d.objid = c.oid AND d.deptype = 'e')
    ORDER BY ${NAME}`;
const COUNTS = `SELECT ${COUNT} AS format ${TABLES}`;
/** No table, and the number of large objects. */
const LARGE_OBJECTS = 'SELECT json_build_array(NULL, count(*)) FROM pg_catalog.pg_largeobject_metadata;';

/** Input for psql that prints a `Count` for each table, and one for all large objects. */
export const SELECT_COUNTS = `${COUNTS} \\gexec\n${LARGE_OBJECTS}`;

/**
 * The same, right after the tables were filled. From version 15 on, the server has counted the rows while it wrote them, in two ways. Where both
 * agree, the table need not be read, which takes a tenth of the time that it took to load it.
 */
export const SELECT_WRITTEN = `SELECT CASE WHEN current_setting('server_version_num')::int >= 150000 AND rows > 0
      AND rows = pg_catalog.pg_stat_get_tuples_inserted(oid) - pg_catalog.pg_stat_get_tuples_deleted(oid)
    THEN format('SELECT json_build_array(%L::text, %s);', name, rows) ELSE count END
  FROM (SELECT c.oid, ${NAME} AS name, pg_catalog.pg_stat_get_live_tuples(c.oid) AS rows, ${COUNT} AS count ${TABLES}) AS tables \\gexec
  ${LARGE_OBJECTS}`;

export type Count = readonly [table: string | null, rows: number];

export const toContents = (counts: readonly Count[]): DumpContents => ({
  tables: Object.fromEntries(counts.filter(([table]) => table !== null)),
  largeObjects: counts.find(([table]) => table === null)?.[1] ?? 0,
});

/**
 * Counts what a dump with this snapshot has. Rolling back releases the locks: a count locks the indexes, too, and pg_dump needs only the
 * tables' locks.
 */
export async function countContents(snapshot: Snapshot): Promise<DumpContents> {
  const counts = await snapshot.query<string>(`SELECT to_json(format) FROM (${COUNTS}) AS counts;`);
  const script = [...counts, LARGE_OBJECTS].map((count) => `SAVEPOINT q; ${count} ROLLBACK TO q; RELEASE q;`);
  return toContents(await snapshot.query<Count>(script.join('\n')));
}

/** The same, of a database as it is now. @throws DrillError `postgres-failed`, `locked` */
export const readContents = async (server: PostgresServer, database: string): Promise<DumpContents> =>
  toContents(await readLines<Count>(server, database, SELECT_COUNTS));

/** Runs psql input, of which every row is one line of JSON. @throws DrillError `postgres-failed`, `locked` */
export const readLines = async <T>(server: PostgresServer, database: string, input: string): Promise<T[]> =>
  (await runSql(server, database, input)).map((line) => JSON.parse(line) as T);
