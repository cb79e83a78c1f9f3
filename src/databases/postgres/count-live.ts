// Counts every database of a Postgres server in production: read-only, with one transaction per table, chunk or definition.
import type { ServiceRef } from '../../lab/containers/task.ts';
import { quoteIdentifier } from '../../support/sql.ts';
import type { Definition } from '../common/definition.ts';
import { giveWay } from '../common/give-way.ts';
import {
  CONNECT_TIMEOUT,
  countParts,
  type LiveDatabase,
  type LiveLimits,
  type LiveServer,
  type LiveSession,
  type LiveTable,
  openSession,
  readWithRetries,
  type Rows,
  STATEMENT_TIMEOUT,
  type TablePart,
  timeoutUntil,
  unreadable,
} from '../common/live-count.ts';
import { USER_DATABASES } from './counted.ts';
import { selectDefinedOids, selectDefinitionsOfOne } from './definitions.ts';
import { HAS_CHUNKS, TABLES } from './dump-contents.ts';
import { connectionTo, findServer, type PostgresServer, withImageAccount } from './server.ts';

const OPTIONS = Object.entries({
  default_transaction_read_only: 'on',
  // A serializable reader can make a writer fail.
  default_transaction_isolation: String.raw`read\ committed`,
  // The shortest there is, in milliseconds. A session that does not wait cannot be part of a deadlock.
  lock_timeout: 1,
  statement_timeout: STATEMENT_TIMEOUT * 1000,
  // Fails instead of counting only the visible rows.
  row_security: 'off',
  max_parallel_workers_per_gather: 0,
  search_path: 'pg_catalog',
})
  .map(([name, value]) => `-c ${name}=${value}`)
  .join(' ');

const SESSION = `SELECT set_config(name, value, false) FROM pg_settings
  JOIN (VALUES ('jit', 'off'), ('plan_cache_mode', 'force_generic_plan')) AS wanted (name, value) USING (name);`;

/**
 * Returns SQL for the estimated rows of a row of `pg_class`. A crash or a reset starts the counter of live rows at 0, and only the next
 * VACUUM or ANALYZE corrects it. `reltuples` survives both, but does not know what was deleted since.
 */
const estimateOf = (table: string): string => `CASE
  WHEN pg_stat_get_analyze_count(${table}.oid) + pg_stat_get_autoanalyze_count(${table}.oid)
    + pg_stat_get_vacuum_count(${table}.oid) + pg_stat_get_autovacuum_count(${table}.oid) > 0 THEN pg_stat_get_live_tuples(${table}.oid)
  WHEN ${table}.reltuples > 0 THEN greatest(pg_stat_get_live_tuples(${table}.oid),
    ${table}.reltuples::bigint + least(0, pg_stat_get_tuples_inserted(${table}.oid) - pg_stat_get_tuples_deleted(${table}.oid))) END`;

/** Without ONLY, which would skip the compressed rows of a chunk. */
const CHUNKS = `SELECT jsonb_agg(jsonb_build_object('from', k.oid::regclass::text, 'estimate', ${estimateOf('k')}))
  FROM pg_inherits i JOIN pg_class k ON k.oid = i.inhrelid WHERE i.inhparent = c.oid`;

/** Locks no table. */
const LIST = `SELECT coalesce(jsonb_agg(t), '[]') FROM (
  SELECT n.nspname AS schema, c.relname AS name, c.relpersistence = 'u' AS "isUnlogged", ${estimateOf('c')} AS estimate,
    CASE WHEN ${HAS_CHUNKS} THEN (${CHUNKS}) END AS chunks,
    pg_stat_get_tuples_inserted(c.oid) AS inserted, pg_stat_get_tuples_deleted(c.oid) AS deleted ${TABLES}) t;`;

interface Listed {
  readonly schema: string;
  readonly name: string;
  readonly chunks: readonly TablePart[] | null;
  readonly isUnlogged: boolean;
  readonly estimate: number | null;
  readonly inserted: number;
  readonly deleted: number;
}

export async function countLivePostgres(service: ServiceRef, limits: LiveLimits): Promise<LiveServer> {
  const server = await findServer(await withImageAccount(service), { connectTimeout: CONNECT_TIMEOUT });
  const databases: LiveDatabase[] = [];
  const definitions: (readonly Definition[] | undefined)[] = [];
  using watcher = await connect(server, server.maintenance, limits);
  for (const name of await selectJson<string[]>(watcher, DATABASES)) {
    const read = await readDatabase(server, name, watcher, limits).catch(() => undefined);
    databases.push(read ? { name, tables: read.tables } : unreadable(name));
    definitions.push(read?.definitions);
  }
  return {
    databases,
    defaultDatabase: server.service.database,
    ...(definitions.every((one) => one !== undefined) && { definitions: definitions.flat() }),
  };
}

async function connect(
  { task, owner, environment }: PostgresServer,
  database: string,
  { signal }: LiveLimits,
): Promise<LiveSession> {
  signal.throwIfAborted();
  const argv = ['psql', '-XAtqw', '-d', connectionTo(database)];
  const env = [...environment, `PGOPTIONS=${OPTIONS}`, 'PGAPPNAME=swarm-drill'];
  const client = await task.node.engine.containers.startProcess(task.id, argv, { user: owner, env });
  return openSession(client, (text) => `\\echo ${text}`, signal);
}

/** Runs a statement that returns one JSON value. @throws if it keeps failing */
async function selectJson<T>(session: LiveSession, statement: string): Promise<T> {
  const json = await readWithRetries(async () => (await session.query(statement))[0]);
  return JSON.parse(json ?? '') as T;
}

const DATABASES = `SELECT jsonb_agg(datname ORDER BY datname) FROM ${USER_DATABASES};`;

/**
 * Selects a row if a session waits for the backend. Every account may read `pg_locks`. Only an exclusive lock conflicts with a reader's,
 * and `CREATE INDEX CONCURRENTLY` waits for its transaction. To drop, rename or copy a database, a session locks it and then waits for
 * the others to leave, so the backend is ended.
 */
const selectWaiting = (pid: string, database: string): string => `WITH locks AS (SELECT * FROM pg_locks)
  SELECT true FROM locks own JOIN locks other ON other.pid <> own.pid AND NOT other.granted AND (other.virtualxid = own.virtualxid
    OR other.mode = 'AccessExclusiveLock' AND (other.database, other.relation) = (own.database, own.relation))
  WHERE own.pid = ${pid} AND own.granted
  UNION ALL SELECT pg_terminate_backend(${pid}) FROM locks
  WHERE classid = 'pg_database'::regclass AND objid = ${database} AND mode IN ('AccessExclusiveLock', 'ShareLock');`;

async function watch(session: LiveSession, watcher: LiveSession): Promise<LiveSession> {
  const own = 'SELECT pg_backend_pid(), oid FROM pg_database WHERE datname = current_database();';
  const [pid = '', database = ''] = (await session.query(own)).join().split('|');
  const waiting = selectWaiting(pid, database);
  return giveWay(session, {
    watcher,
    isInTheWay: async () => (await watcher.query(waiting)).length > 0,
    cancel: `SELECT pg_cancel_backend(${pid});`,
  });
}

const setTimeoutSql = (milliseconds: number): string => `SET statement_timeout = ${milliseconds};`;

async function readDatabase(
  server: PostgresServer,
  name: string,
  watcher: LiveSession,
  { deadline, signal }: LiveLimits,
) {
  using connection = await connect(server, name, { deadline, signal });
  using session = await watch(connection, watcher);
  await session.query(SESSION);
  const listed = (await selectJson<Listed[]>(session, LIST)).map((one) => ({ ...one, parts: partsOf(one) }));
  const parts = listed.flatMap((table) => table.parts);
  const rowsOf = await countParts(session, parts, setTimeoutSql, deadline);
  return {
    tables: listed.map((table) => describeTable(table, rowsOf(table.parts))),
    definitions: server.isLimited ? undefined : await readDefinitions(session, name, deadline),
  };
}

/** A statement for a whole hypertable would lock all its chunks and their indexes, which can fill the server's lock table. */
const partsOf = ({ schema, name, estimate, chunks }: Listed): TablePart[] => [
  {
    from: `ONLY ${quoteIdentifier(schema)}.${quoteIdentifier(name)}`,
    estimate: chunks ? (estimate ?? 0) : estimate,
  },
  ...(chunks ?? []),
];

function describeTable(
  { schema, name, chunks, inserted, deleted, isUnlogged }: Listed,
  counted: Rows,
): LiveTable {
  // TRUNCATE shows only in the difference. A low estimate would pass for deletions, which excuse missing rows.
  const gone = counted.estimated === undefined ? inserted - (counted.rows ?? inserted) : 0;
  return {
    name: `${schema}.${name}`,
    ...counted,
    // A hypertable has no statistics of its own.
    ...(!chunks && { deleted: Math.max(deleted, gone) }),
    ...(isUnlogged && { isVolatile: true }),
  };
}

/** Stands for the database in a name, so that the name can be split there. */
const MARKER = '\u0001';

/** Statements that are sent together, to save round trips to a remote engine. Each is a transaction of its own. */
const BATCH = 20;

/**
 * The definition of a view locks its tables one after the other. A session that waits for the first one looks for a deadlock after
 * `deadlock_timeout`, and must not find this statement asking for the next one.
 */
const BEFORE_DEADLOCK_CHECK = `SELECT set_config('statement_timeout', least(500, (setting::int + 1) / 2)::text, false)
  FROM pg_settings WHERE name = 'deadlock_timeout';`;

async function readDefinitions(
  session: LiveSession,
  database: string,
  deadline: number,
): Promise<Definition[] | undefined> {
  const timeout = timeoutUntil(deadline);
  if (timeout <= 0) return undefined;
  const [oids = ''] = await session.query(`${setTimeoutSql(timeout)} ${selectDefinedOids()}`);
  // Planning takes longer than any execution, and no object has the oid 0.
  await session.query(
    `PREPARE definitions (oid) AS ${selectDefinitionsOfOne(MARKER)} EXECUTE definitions (0);`,
  );
  if (oids === '' || (await session.query(BEFORE_DEADLOCK_CHECK)).length === 0) return undefined;
  const unread = JSON.parse(oids) as number[];
  const lines: string[] = [];
  while (unread.length > 0) {
    const batch = unread.splice(0, BATCH).map((oid) => `EXECUTE definitions (${oid});`);
    const read = await readWithRetries(async () => {
      const results = timeoutUntil(deadline) > 0 ? await session.query(batch.join('\n')) : [];
      return results.length === batch.length ? results : undefined;
    });
    if (!read) return undefined;
    lines.push(...read);
  }
  return lines
    .flatMap((line) => JSON.parse(line) as [name: string, hash: string][])
    .map(([name, hash]) => {
      const [label = '', object = ''] = name.split(` ${MARKER}.`);
      return { database: object === '' ? '' : database, label, object, hash };
    });
}
