// What the databases of a MariaDB or MySQL server contain, in numbers: a drill compares it with the backups before.
import type { Counted, Numbers } from '../../model/contents.ts';
import { nameOfDefinition } from '../common/definition.ts';
import { unescapePrinted } from '../common/row-source.ts';
import { quoteName, quoteText, SYSTEM_DATABASES } from './sql.ts';
import { readCatalog, type Part } from './catalog.ts';
import { toDefinitions } from './definitions.ts';
import { findMissingCalls } from './missing-calls.ts';
import { findServer, IF_IT_EXISTS, query, type MariadbServer, type MariadbService } from './server.ts';

export const USER_TABLES = `information_schema.tables WHERE table_type = 'BASE TABLE' AND table_schema NOT IN (${SYSTEM_DATABASES.map(quoteText).join(', ')})`;

export const countedName = (table: string, database: string | undefined): string =>
  database === undefined ? table : `${database}.${table}`;

/** Counts in all databases of a server. @throws DrillError `mariadb-failed`; as `findServer` */
export async function countMariadb(service: MariadbService): Promise<Counted> {
  const server = await findServer(service);
  return countDatabases(server, await listDatabases(server), server.database);
}

/** Returns those that have tables, without the server's own. */
export async function listDatabases(server: MariadbServer): Promise<string[]> {
  const listed = await query(server, `SELECT DISTINCT table_schema FROM ${USER_TABLES} ORDER BY 1`);
  return listed.map(unescapePrinted);
}

/** Returns the rows of each table of these databases, by its qualified name in backticks. */
export async function countRows(server: MariadbServer, databases: readonly string[]): Promise<Numbers> {
  const listed = await query(
    server,
    `SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'BASE TABLE' AND table_schema IN (${databases.map(quoteText).join(', ')})`,
  );
  const tables = listed.map((line) => line.split('\t').map(unescapePrinted).map(quoteName).join('.'));
  // One that is damaged has no number.
  const counts = tables.map((table, index) => `SELECT ${index}, count(*) FROM ${table};`);
  const counted = await query(server, counts.join('\n'), IF_IT_EXISTS);
  const rows = counted.map((line) => line.split('\t').map(Number) as [index: number, rows: number]);
  return Object.fromEntries(rows.map(([index, number]) => [tables[index], number])) as Numbers;
}

/** @param own the database whose names have nothing in front */
export async function countDatabases(
  server: MariadbServer,
  databases: readonly string[],
  own: string | undefined,
): Promise<Counted> {
  if (databases.length === 0) return { amounts: { tables: {} }, flaws: {}, definitions: {} };
  const parts = await readCatalog(server, databases);
  const named = (database: string, name: string): string =>
    countedName(name, database === own || database === '' ? undefined : database);
  const tables = parts.filter(({ kind }) => kind === 'table');
  const qualified = ({ database, name }: Part): string => `${quoteName(database)}.${quoteName(name)}`;
  const rows = await countRows(server, databases);
  return {
    amounts: {
      tables: Object.fromEntries(
        tables.flatMap((one) => {
          const number = rows[qualified(one)];
          return number === undefined ? [] : [[named(one.database, one.name), number]];
        }),
      ),
    },
    flaws: await findMissingCalls(server, parts, named),
    definitions: Object.fromEntries(
      toDefinitions(parts).map((one) => [
        nameOfDefinition(one, (name) => named(one.database, name)),
        one.hash,
      ]),
    ),
  };
}
