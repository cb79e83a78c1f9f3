// Lists the tables and partitions of a MariaDB or MySQL server in production. For a locked table, `information_schema` only warns, and
// returns no row, an empty one, or on MySQL a count of 4,294,967,295 rows.
import {
  COUNT_TIMEOUT,
  type LiveSession,
  readEach,
  STATEMENT_TIMEOUT,
  type TablePart,
} from '../common/live-count.ts';
import { USER_TABLES } from './counted.ts';
import { isMariadb, type MariadbServer } from './server.ts';
import { quoteName, quoteText } from './sql.ts';

interface TableName {
  readonly database: string;
  readonly name: string;
}

export interface Listed extends TableName {
  /** Undefined if the table stayed locked. */
  readonly engine?: string;
  readonly estimate: number | null;
  /** The last value of its AUTO_INCREMENT column, or NaN. */
  readonly lastId: number;
  readonly isPartitioned?: boolean;
  /** Undefined if a count could block writers. */
  readonly parts?: readonly TablePart[] | undefined;
}

/** Readers of these storage engines block no writer. */
const MULTI_VERSION = /^(?:InnoDB|RocksDB)$/i;
/** Other engines report an arbitrary number, or rows that are stored elsewhere. */
const HAS_ROW_COUNT = /^(?:InnoDB|RocksDB|MyISAM|Aria|MEMORY|ARCHIVE)$/i;

const LIST = `SELECT hex(table_schema), hex(table_name), engine, table_rows, auto_increment, create_options LIKE '%partitioned%' FROM ${USER_TABLES}`;

export const setTimeoutSql = (server: MariadbServer, milliseconds: number): string =>
  `SET SESSION ${isMariadb(server) ? `max_statement_time = ${milliseconds / 1000}` : `max_execution_time = ${milliseconds}`};`;

/** Returns the rows, or undefined after an error or a warning. @param timeout in milliseconds; nothing runs unless it is positive */
export async function queryWhole(
  session: LiveSession,
  server: MariadbServer,
  statement: string,
  timeout = COUNT_TIMEOUT * 1000,
): Promise<string[] | undefined> {
  if (timeout <= 0) return undefined;
  const rows = await session.query(`${setTimeoutSql(server, timeout)} ${statement}; SELECT @@warning_count;`);
  return rows.pop() === '0' ? rows : undefined;
}

/** Returns undefined if not even the names could be listed. */
export async function listTables(session: LiveSession, server: MariadbServer): Promise<Listed[] | undefined> {
  const lines = await session.query(
    `${setTimeoutSql(server, STATEMENT_TIMEOUT * 1000)} ${LIST}; SELECT @@error_count, @@warning_count;`,
  );
  const [errors, warnings] = lines.pop()?.split('\t') ?? [];
  if (errors !== '0' && lines.length === 0) return undefined;
  const listed = lines.map(parseTable);
  const read = await readEach(listed, async (table): Promise<Listed[] | undefined> => {
    // The warnings don't say which table was locked. No row means that it was dropped meanwhile.
    const now =
      warnings === '0'
        ? [table]
        : (await queryWhole(session, server, `${LIST} AND ${isTable(table)}`))?.map(parseTable);
    const same = now?.find(({ database, name }) => database === table.database && name === table.name);
    if (!same || !MULTI_VERSION.test(same.engine ?? '')) return same ? [same] : now && [];
    const parts = same.isPartitioned
      ? await listPartitions(session, server, same)
      : [{ from: qualify(same), estimate: same.estimate }];
    return parts && [{ ...same, parts }];
  });
  return listed.flatMap(
    (table) => read.get(table) ?? { database: table.database, name: table.name, estimate: null, lastId: NaN },
  );
}

/** MariaDB visits all partitions for a statement about one, so counting thousands one by one would occupy a processor for a minute. */
const MOST_COUNTS = 100;

/** Returns undefined if the table is locked, or has no partitions any more. */
export async function listPartitions(
  session: LiveSession,
  server: MariadbServer,
  table: TableName,
): Promise<TablePart[] | undefined> {
  const select = `SELECT hex(table_schema), hex(table_name), hex(coalesce(subpartition_name, partition_name)), table_rows
    FROM information_schema.partitions WHERE partition_name IS NOT NULL AND ${isTable(table)}`;
  const partitions = ((await queryWhole(session, server, select)) ?? [])
    .map((line) => line.split('\t'))
    .filter(
      ([database = '', name = '']) => fromHex(database) === table.database && fromHex(name) === table.name,
    )
    .map(([, , name = '', rows]) => ({ name: quoteName(fromHex(name)), rows: Number(rows) || 0 }))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  const size = Math.ceil(partitions.length / MOST_COUNTS);
  const parts: TablePart[] = [];
  while (partitions.length > 0) {
    const group = partitions.splice(0, size);
    parts.push({
      from: `${qualify(table)} PARTITION (${group.map(({ name }) => name).join(', ')})`,
      estimate: group.reduce((sum, { rows }) => sum + rows, 0),
    });
  }
  return parts.length > 0 ? parts : undefined;
}

/** The server may ignore the case of the names here. */
const isTable = ({ database, name }: TableName): string =>
  `table_schema = ${quoteText(database)} AND table_name = ${quoteText(name)}`;

const qualify = ({ database, name }: TableName): string => `${quoteName(database)}.${quoteName(name)}`;
const fromHex = (hex: string): string => Buffer.from(hex, 'hex').toString();

function parseTable(line: string): Listed {
  const [database = '', name = '', engine = '', rows, nextId, isPartitioned] = line.split('\t');
  return {
    database: fromHex(database),
    name: fromHex(name),
    engine,
    estimate: HAS_ROW_COUNT.test(engine) && rows !== 'NULL' ? Number(rows) : null,
    lastId: Number(nextId) - 1,
    isPartitioned: isPartitioned === '1',
  };
}
