// Counts every database of a Postgres server in production: read-only, with one transaction per table.
import type { ServiceRef } from '../../containers/task.ts';
import { quoteIdentifier } from '../../support/sql.ts';
import type { Definition } from '../common/definition.ts';
import {
  countOrEstimate,
  type LiveDatabase,
  type LiveLimits,
  type LiveServer,
  type LiveSession,
  type LiveTable,
  LOCK_TIMEOUT,
  openSession,
  STATEMENT_TIMEOUT,
  timeoutUntil,
  unreadable,
} from '../common/live-count.ts';
import { USER_DATABASES } from './counted.ts';
import { selectDefinitions } from './definitions.ts';
import { HAS_CHUNKS, TABLES } from './dump-contents.ts';
import { connectionTo, findServer, type PostgresServer, withImageAccount } from './server.ts';

const OPTIONS = Object.entries({
  default_transaction_read_only: 'on',
  // A serializable reader can make a writer fail.
  default_transaction_isolation: String.raw`read\ committed`,
  lock_timeout: LOCK_TIMEOUT * 1000,
  statement_timeout: STATEMENT_TIMEOUT * 1000,
  // Fails instead of counting only the visible rows.
  row_security: 'off',
  max_parallel_workers_per_gather: 0,
  search_path: 'pg_catalog',
})
  .map(([name, value]) => `-c ${name}=${value}`)
  .join(' ');

/** Locks no table. Small tables come first, so that a large one cannot use up their time. */
const LIST = `SELECT coalesce(jsonb_agg(t ORDER BY estimate NULLS FIRST), '[]') FROM (
  SELECT n.nspname AS schema, c.relname AS name, ${HAS_CHUNKS} AS "hasChunks", c.relpersistence = 'u' AS "isUnlogged",
    coalesce(nullif(pg_stat_get_live_tuples(c.oid), 0), nullif(greatest(c.reltuples, 0), 0)::bigint) AS estimate,
    pg_stat_get_tuples_inserted(c.oid) AS inserted, pg_stat_get_tuples_deleted(c.oid) AS deleted ${TABLES}) t;`;

interface Listed {
  readonly schema: string;
  readonly name: string;
  readonly hasChunks: boolean;
  readonly isUnlogged: boolean;
  readonly estimate: number | null;
  readonly inserted: number;
  readonly deleted: number;
}

export async function countLivePostgres(service: ServiceRef, limits: LiveLimits): Promise<LiveServer> {
  const server = await findServer(await withImageAccount(service));
  const databases: LiveDatabase[] = [];
  const definitions: (readonly Definition[] | undefined)[] = [];
  for (const name of await listDatabases(server, limits)) {
    const read = await readDatabase(server, name, limits).catch(() => undefined);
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

async function listDatabases(server: PostgresServer, limits: LiveLimits): Promise<string[]> {
  using session = await connect(server, server.maintenance, limits);
  const [names = ''] = await session.query(
    `SELECT jsonb_agg(datname ORDER BY datname) FROM ${USER_DATABASES};`,
  );
  return JSON.parse(names) as string[];
}

async function readDatabase(server: PostgresServer, name: string, limits: LiveLimits) {
  using session = await connect(server, name, limits);
  await session.query("SELECT set_config(name, 'off', false) FROM pg_settings WHERE name = 'jit';");
  const [listed = ''] = await session.query(LIST);
  const tables: LiveTable[] = [];
  for (const table of JSON.parse(listed) as Listed[]) tables.push(await countTable(session, table, limits));
  return { tables, definitions: server.isLimited ? undefined : await readDefinitions(session, name, limits) };
}

/** Stands for the database in a name, so that the name can be split there. */
const MARKER = '\u0001';

async function readDefinitions(
  session: LiveSession,
  database: string,
  { deadline }: LiveLimits,
): Promise<Definition[] | undefined> {
  const timeout = timeoutUntil(deadline);
  if (timeout <= 0) return undefined;
  const select = selectDefinitions(MARKER, { withRoles: true });
  const lines = await session.query(`SET statement_timeout = ${timeout}; ${select}`);
  // A statement that fails returns no rows.
  if (lines.length === 0) return undefined;
  return lines.map((line) => {
    const [name, hash] = JSON.parse(line) as [string, string];
    const [label = '', object = ''] = name.split(` ${MARKER}.`);
    return { database: object === '' ? '' : database, label, object, hash };
  });
}

async function countTable(session: LiveSession, table: Listed, { deadline }: LiveLimits): Promise<LiveTable> {
  const { schema, name, hasChunks, inserted, deleted } = table;
  const from = `${hasChunks ? '' : 'ONLY '}${quoteIdentifier(schema)}.${quoteIdentifier(name)}`;
  const statement = (timeout: number): string =>
    `SET statement_timeout = ${timeout}; SELECT count(*) FROM ${from};`;
  const counted = await countOrEstimate(session, statement, table.estimate, deadline);
  return {
    name: `${schema}.${name}`,
    ...counted,
    // TRUNCATE shows only in the difference. A hypertable has no statistics of its own.
    ...(!hasChunks && { deleted: Math.max(deleted, inserted - (counted.rows ?? inserted)) }),
    ...(table.isUnlogged && { isVolatile: true }),
  };
}
