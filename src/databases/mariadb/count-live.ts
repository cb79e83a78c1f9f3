// Counts every database of a MariaDB or MySQL server in production: read-only, with one transaction per table.
import type { ServiceRef } from '../../containers/task.ts';
import type { Definition } from '../common/definition.ts';
import {
  countOrEstimate,
  deletedBySerial,
  type LiveLimits,
  type LiveServer,
  type LiveSession,
  type LiveTable,
  LOCK_TIMEOUT,
  openSession,
  STATEMENT_TIMEOUT,
  timeoutUntil,
} from '../common/live-count.ts';
import { MEMBERS, parseCatalog, selectCatalog } from './catalog.ts';
import { USER_TABLES } from './counted.ts';
import { toDefinitions } from './definitions.ts';
import { clientCommand, findServer, isMariadb, type MariadbServer, SCRIPT_OPTIONS } from './server.ts';
import { quoteName } from './sql.ts';

/** MySQL 8 caches its statistics for a day by default. */
const SESSION = `SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED, READ ONLY;
  SET SESSION autocommit = 1, sql_select_limit = 18446744073709551615, lock_wait_timeout = ${LOCK_TIMEOUT}
    /*!80003 , information_schema_stats_expiry = 0 */;`;

/** Small tables come first, so that a large one cannot use up their time. The last line is the number of errors. */
const LIST = `SELECT hex(table_schema), hex(table_name), engine, table_rows, auto_increment FROM ${USER_TABLES} ORDER BY table_rows;
  SELECT @@error_count;`;

/** Readers of these storage engines block no writer. */
const MULTI_VERSION = /^(?:InnoDB|RocksDB)$/i;
/** Other engines report an arbitrary number, or rows that are stored elsewhere. */
const HAS_ROW_COUNT = /^(?:InnoDB|RocksDB|MyISAM|Aria|MEMORY|ARCHIVE)$/i;

const CONNECTION_ERROR = /^ERROR 20\d\d /m;

const setTimeoutSql = (server: MariadbServer, milliseconds: number): string =>
  `SET SESSION ${isMariadb(server) ? `max_statement_time = ${milliseconds / 1000}` : `max_execution_time = ${milliseconds}`};`;

export async function countLiveMariadb(
  service: ServiceRef,
  { deadline, signal }: LiveLimits,
): Promise<LiveServer> {
  const server = await findServer(service);
  using session = await connect(server, signal);
  const listed = await session.query(SESSION + setTimeoutSql(server, STATEMENT_TIMEOUT * 1000) + LIST);
  if (listed.pop() !== '0' && listed.length === 0)
    return { databases: [], unknown: 'its tables could not be listed' };
  const databases = new Map<string, LiveTable[]>();
  for (const line of listed) {
    const columns = line.split('\t');
    const [database = '', name = ''] = columns.slice(0, 2).map((hex) => Buffer.from(hex, 'hex').toString());
    const [, , engine = '', rows, nextId] = columns;
    const estimate = HAS_ROW_COUNT.test(engine) && rows !== 'NULL' ? Number(rows) : null;
    const statement = (timeout: number): string =>
      `${setTimeoutSql(server, timeout)} SELECT count(*) FROM ${quoteName(database)}.${quoteName(name)};`;
    const counted = MULTI_VERSION.test(engine)
      ? await countOrEstimate(session, statement, estimate, deadline)
      : { rows: estimate, estimated: 'counting could block writers' };
    const tables = databases.get(database) ?? [];
    databases.set(database, tables);
    tables.push({
      name,
      ...counted,
      ...deletedBySerial(Number(nextId) - 1, counted.rows),
      ...(engine === 'MEMORY' && { isVolatile: true }),
    });
  }
  return {
    databases: [...databases].map(([name, tables]) => ({ name, tables })),
    defaultDatabase: server.database,
    ...(server.user === 'root'
      ? { definitions: await readDefinitions(session, server, [...databases.keys()], deadline) }
      : { unknown: 'the account is not root, and may not see every database' }),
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
    const timeout = timeoutUntil(deadline);
    if (timeout <= 0) return undefined;
    // The catalog skips a locked table with only a warning.
    const rows = await session.query(
      `${setTimeoutSql(server, timeout)} ${statement}; SELECT @@warning_count;`,
    );
    if (rows.pop() !== '0') return undefined;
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
    (text) => `${setTimeoutSql(server, STATEMENT_TIMEOUT * 1000)} SELECT '${text}';`,
    signal,
  );
}
