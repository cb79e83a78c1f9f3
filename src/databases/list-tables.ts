// Lists the tables in every database of a server, without reading any rows.
import { OWN_SCHEMA } from '../model/own-writes.ts';
import { forEachLine } from '../support/for-each-line.ts';
import { unescapePrinted } from './common/row-source.ts';
import { type DatabaseRef, openRows } from './query.ts';

/** Table names without their schema. Databases without tables are omitted. */
export type TablesByDatabase = ReadonlyMap<string, ReadonlySet<string>>;

/** Omits the table that a drill writes to. @throws as `openRows` */
export async function listTablesByDatabase(server: DatabaseRef): Promise<TablesByDatabase> {
  const databases = new Map<string, Set<string>>();
  for (const source of await openRows(server))
    await source.listColumns((output) =>
      forEachLine(output, '\n', (line) => {
        const [schema = '', table = ''] = line.split('\t').map(unescapePrinted);
        if (schema === OWN_SCHEMA || table.startsWith(OWN_SCHEMA)) return;
        const database = source.database ?? schema;
        databases.set(database, (databases.get(database) ?? new Set<string>()).add(table));
      }),
    );
  return databases;
}
