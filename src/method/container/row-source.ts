// Streams short values out of a database, in one form for all servers: a line a row, tabs between values, and `\t`, `\n`, `\\` in them.
import type { Readable } from 'node:stream';

/** In bytes. A longer value is printed empty, as NULL is. */
export const LONGEST_VALUE = 500;

export interface Selection {
  readonly schema: string;
  readonly table: string;
  readonly columns: readonly string[];
  /** Default: all rows. */
  readonly limit?: number;
}

type Read = (output: Readable) => Promise<void>;

/** One database. Nothing is written to it. */
export interface RowSource {
  /** Prints schema, table, column and type of each column, in the order of the table. */
  listColumns(read: Read): Promise<void>;
  /**
   * Prints the index of the selection, then its columns.
   * @param options.mayFail whether a table that can't be read is passed over
   */
  select(selections: readonly Selection[], read: Read, options: { readonly mayFail: boolean }): Promise<void>;
  /** Returns what reports call a table. */
  labelOf(schema: string, table: string): string;
}

/** Returns the statement for one selection. @param dialect how the server writes a name, and a value that is not too long */
export function selectStatement(
  { schema, table, columns, limit }: Selection,
  index: number,
  { quote, short }: { readonly quote: (name: string) => string; readonly short: (column: string) => string },
): string {
  const values = columns.map((column) => short(quote(column))).join(', ');
  return `SELECT ${index}, ${values} FROM ${quote(schema)}.${quote(table)}${limit === undefined ? '' : ` LIMIT ${limit}`}`;
}
