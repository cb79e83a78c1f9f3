// Everything in a database of MariaDB or MySQL as plain values, for the checks of a workload of one's own.
import type { Objects } from '../../lab/swarm/inventory.ts';
import type { DatabaseObjects } from '../common/contents.ts';
import { OWN_ROW } from '../common/reading.ts';
import { selectRows } from './compare/rows.ts';
import { type MariadbQuery, showAccounts, showObjects, toObjects } from './compare/show-create.ts';
import { quoteName } from './sql.ts';

export type { MariadbQuery };

/** What the catalogs of a server say about a user's databases, and the rows of their tables. */
export interface MariadbObjects extends DatabaseObjects {
  /** Number and checksum of the rows of each table. */
  readonly rows: Objects;
}

/**
 * Reads tables with columns, indexes and constraints, views, routines, triggers, events, and all accounts of the server with their grants.
 * @param options.own matches the text of rows that are not compared. Default none
 */
export async function readMariadbObjects(
  query: MariadbQuery,
  database: string,
  { own }: { readonly own?: RegExp } = {},
): Promise<MariadbObjects> {
  const objects = await showObjects(query, database);
  const selects = await selectRows(query, database, own);
  const tables = objects.filter(({ kind }) => /^(?:TABLE|SEQUENCE)$/.test(kind)).map(({ name }) => name);
  const sums = tables.map(
    (table) =>
      `SELECT concat(count(*), ' rows, checksum ', ifnull(sum(crc32(line)), 0)) FROM (${selects.get(table)}) AS digests WHERE line <> '${OWN_ROW}';`,
  );
  // Without a present database, MySQL does not find all functions.
  const found = await query([`USE ${quoteName(database)};`, ...sums].join('\n'));
  const rows = Object.fromEntries(tables.map((table, at) => [table, found[at]]));
  return { ...toObjects(objects, await showAccounts(query)), rows };
}
