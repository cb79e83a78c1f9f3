// Counts every database of a MariaDB or MySQL server in production: read-only, with one transaction per table or partition. A query of
// `information_schema` releases each table before it opens the next one.
import type { ServiceRef } from '../../lab/containers/task.ts';
import type { Definition } from '../common/definition.ts';
import { giveWay } from '../common/give-way.ts';
import {
  CONNECT_TIMEOUT,
  COUNT_TIMEOUT,
  countParts,
  deletedBySerial,
  type LiveLimits,
  type LiveServer,
  type LiveSession,
  type LiveTable,
  LOCKED,
  openSession,
  readWithRetries,
  type Rows,
  timeoutUntil,
} from '../common/live-count.ts';
import { MEMBERS, parseCatalog, selectCatalog } from './catalog.ts';
import { toDefinitions } from './definitions.ts';
import { type Listed, listPartitions, listTables, queryWhole, setTimeoutSql } from './list-live.ts';
import { clientCommand, findServer, isMariadb, type MariadbServer, SCRIPT_OPTIONS } from './server.ts';

/** MySQL waits for a lock for at least a second, caches its statistics for a day, and counts with four threads unless it is told otherwise. */
const SESSION = `SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY;
  SET SESSION autocommit = 1, sql_select_limit = 18446744073709551615, lock_wait_timeout = 0,
    sql_mode = replace(@@sql_mode, 'NO_BACKSLASH_ESCAPES', '')
    /*!80003 , information_schema_stats_expiry = 0 */ /*!80014 , innodb_parallel_read_threads = 1 */;`;

const CONNECTION_ERROR = /^ERROR 20\d\d /m;

export async function countLiveMariadb(
  service: ServiceRef,
  { deadline, signal }: LiveLimits,
): Promise<LiveServer> {
  const server = await findServer(service, { connectTimeout: CONNECT_TIMEOUT });
  using connection = await connect(server, signal);
  using watcher = await connect(server, signal);
  if ((await Promise.all([connection, watcher].map((one) => limitSession(one, server)))).includes(false))
    return { databases: [], unknown: 'the server does not accept the timeouts that protect other sessions' };
  using session = await watch(connection, watcher, server);
  const listed = await listTables(session, server);
  if (!listed) return { databases: [], unknown: 'its tables could not be listed' };
  const parts = listed.flatMap((table) => table.parts ?? []);
  const rowsOf = await countParts(session, parts, (timeout) => setTimeoutSql(server, timeout), deadline);
  const tables: { readonly database: string; readonly table: LiveTable }[] = [];
  for (const table of listed) {
    const counted = table.parts && (await unlessRepartitioned(session, server, table, rowsOf(table.parts)));
    tables.push({ database: table.database, table: describeTable(table, counted) });
  }
  const databases = [...Map.groupBy(tables, ({ database }) => database)].map(([name, own]) => ({
    name,
    tables: own.map(({ table }) => table),
  }));
  const names = databases.map(({ name }) => name);
  return {
    databases,
    defaultDatabase: server.database,
    ...(server.user === 'root'
      ? { definitions: await readDefinitions(session, server, names, deadline) }
      : { unknown: 'the account is not root, and may not see every database' }),
  };
}

/** Returns whether the timeouts are in effect: the client continues after a setting that the server does not know. */
async function limitSession(session: LiveSession, server: MariadbServer): Promise<boolean> {
  const timeout = isMariadb(server) ? '@@max_statement_time' : '@@max_execution_time';
  const [isLimited] = await session.query(
    `${SESSION} ${setTimeoutSql(server, COUNT_TIMEOUT * 1000)} SELECT ${timeout} > 0 AND @@lock_wait_timeout <= 1;`,
  );
  return isLimited === '1';
}

/** Ends a probe on MySQL, whose shortest lock timeout is a second. */
const PROBE_TIMEOUT_MS = 20;

/**
 * A session that waits for the lock of a table keeps new readers out. So a probe that can't open the table shows it, to an account that
 * may not see other sessions too. One probe alone may just be slow. Statements other than counts lock a table only while they open it.
 */
async function watch(
  session: LiveSession,
  watcher: LiveSession,
  server: MariadbServer,
): Promise<LiveSession> {
  const [id = ''] = await session.query('SELECT connection_id();');
  const isBlocked = async (from: string): Promise<boolean> =>
    (
      await watcher.query(
        `${setTimeoutSql(server, PROBE_TIMEOUT_MS)} SELECT EXISTS (SELECT 1 FROM ${from} WHERE false);`,
      )
    ).length === 0;
  return giveWay(session, {
    watcher,
    isInTheWay: async (from) => from !== undefined && (await isBlocked(from)) && isBlocked(from),
    cancel: `KILL QUERY ${id};`,
  });
}

/** A migration between two counts may have moved rows into a partition that was not counted. */
async function unlessRepartitioned(
  session: LiveSession,
  server: MariadbServer,
  table: Listed,
  counted: Rows,
): Promise<Rows> {
  if (!table.isPartitioned || counted.estimated !== undefined) return counted;
  const now = await readWithRetries(() => listPartitions(session, server, table));
  const namesOf = (parts: Listed['parts']) => String(parts?.map(({ from }) => from));
  if (namesOf(now) === namesOf(table.parts)) return counted;
  const rows = Math.max(counted.rows ?? 0, table.estimate ?? 0);
  return { rows, estimated: now ? 'its partitions changed while it was counted' : LOCKED };
}

/** @param counted undefined if no statement may count it */
function describeTable({ name, engine, estimate, lastId }: Listed, counted: Rows | undefined): LiveTable {
  if (engine === undefined) return { name, rows: null, estimated: LOCKED };
  const rows = counted ?? { rows: estimate, estimated: 'counting could block writers' };
  return {
    name,
    ...rows,
    // A low estimate would pass for deletions, which excuse missing rows. Engines with table locks know their exact number.
    ...(counted?.estimated === undefined && deletedBySerial(lastId, rows.rows)),
    ...(engine === 'MEMORY' && { isVolatile: true }),
  };
}

async function readDefinitions(
  session: LiveSession,
  server: MariadbServer,
  databases: readonly string[],
  deadline: number,
): Promise<Definition[] | undefined> {
  let lines: string[] = [];
  for (const statement of selectCatalog(databases)) {
    const rows = await readWithRetries(() => queryWhole(session, server, statement, timeoutUntil(deadline)));
    if (!rows) return undefined;
    lines = lines.concat(rows);
  }
  return toDefinitions(parseCatalog(lines.concat(await session.query(MEMBERS))));
}

async function connect(server: MariadbServer, signal: AbortSignal): Promise<LiveSession> {
  // A new connection would lack the timeouts.
  const options = [
    '--batch',
    '--skip-column-names',
    '--unbuffered',
    '--force',
    '--skip-reconnect',
    ...SCRIPT_OPTIONS,
  ];
  const { argv, ...access } = clientCommand(server, [server.client, ...options]);
  const { node, id } = server.task;
  const client = await node.engine.containers.startProcess(id, argv, access);
  // With --force, the client keeps waiting for input after it has lost its connection.
  const watch = setInterval(() => CONNECTION_ERROR.test(client.stderr()) && client.io.destroy(), 200).unref();
  client.io.once('close', () => clearInterval(watch));
  // The last count may have left a timeout of one millisecond.
  return openSession(
    client,
    (text) => `${setTimeoutSql(server, COUNT_TIMEOUT * 1000)} SELECT '${text}';`,
    signal,
  );
}
