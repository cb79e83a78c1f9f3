// A MariaDB or MySQL server as a source of rows: its databases are the schemas.
import { quoteName, quoteText, SYSTEM_DATABASES } from './sql.ts';
import { type Dialect, LONGEST_VALUE, type Read, rowSource, type RowSource } from '../common/row-source.ts';
import {
  findServer,
  IF_IT_EXISTS,
  type MariadbServer,
  type MariadbService,
  runClient,
  SCRIPT_OPTIONS,
} from './server.ts';

const OF_USERS = `table_schema NOT IN (${SYSTEM_DATABASES.map(quoteText).join(', ')})`;
const COLUMNS = `SELECT table_schema, table_name, column_name, data_type FROM information_schema.columns
  WHERE ${OF_USERS} AND (table_schema, table_name) NOT IN (SELECT table_schema, table_name FROM information_schema.views WHERE ${OF_USERS})
  ORDER BY table_schema, table_name, ordinal_position`;

const DIALECT: Dialect = {
  columns: COLUMNS,
  quote: quoteName,
  short: (column: string): string => `IF(LENGTH(${column}) <= ${LONGEST_VALUE}, ${column}, '')`,
};

const SESSION = `SET time_zone = '+00:00'; SET SESSION TRANSACTION READ ONLY; SET lock_wait_timeout = 10;\n`;

/** @throws as `findServer` */
export async function openMariadbRows(service: MariadbService): Promise<RowSource> {
  const server = await findServer(service);
  const run = (selects: readonly string[], read: Read, mayFail: boolean) => {
    // Without --quick, the client would keep all rows in memory.
    const options = [
      '--batch',
      '--quick',
      '--skip-column-names',
      ...SCRIPT_OPTIONS,
      ...(mayFail ? IF_IT_EXISTS : []),
    ];
    const input = SESSION + selects.map((select) => `${select};\n`).join('');
    return runClient(server, [server.client, ...options], { input, read });
  };
  return rowSource(DIALECT, run, (schema, table) => labelOf(server, schema, table));
}

/** Returns a table's name for reports. */
export const labelOf = (server: MariadbServer, database: string, table: string): string =>
  database === server.database ? table : `${database}.${table}`;
