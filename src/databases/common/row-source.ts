// Streams short values out of a database, in one form for all servers: a line a row, tabs between values, and `\t`, `\n`, `\\` in them.
import type { Readable } from 'node:stream';

/** In bytes. A longer value is printed empty, as NULL is. */
export const LONGEST_VALUE = 500;

export interface Selection {
  readonly schema: string;
  readonly table: string;
  readonly columns: readonly string[];
  /** The column to sort by. Rows without a value in it are left out. */
  readonly descendingBy?: string;
  /** Default: all rows. */
  readonly limit?: number;
}

export type Read = (output: Readable) => Promise<void>;

/** One database. Nothing is written to it. */
export interface RowSource {
  /** Its name. Absent if each schema is a database of its own. */
  readonly database?: string;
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

/** How a server is asked. */
export interface Dialect {
  /** The statement for `listColumns`. */
  readonly columns: string;
  readonly quote: (name: string) => string;
  /** Returns the expression for a value that is not too long. */
  readonly short: (column: string) => string;
}

/** Runs statements, and prints their rows. @param mayFail whether the others go on after one that fails */
type Run = (selects: readonly string[], read: Read, mayFail: boolean) => Promise<void>;

export const rowSource = (dialect: Dialect, run: Run, labelOf: RowSource['labelOf']): RowSource => ({
  listColumns: (read) => run([dialect.columns], read, false),
  select: (selections, read, { mayFail }) =>
    run(
      selections.map((one, index) => selectStatement(one, index, dialect)),
      read,
      mayFail,
    ),
  labelOf,
});

function selectStatement(
  { schema, table, columns, descendingBy, limit }: Selection,
  index: number,
  { quote, short }: Dialect,
): string {
  const values = columns.map((column) => short(quote(column))).join(', ');
  const from = `${quote(schema)}.${quote(table)}`;
  // With its table, the name can't mean a column of the result.
  const key = descendingBy === undefined ? undefined : `${quote(table)}.${quote(descendingBy)}`;
  const order = key === undefined ? '' : ` WHERE ${key} IS NOT NULL ORDER BY ${key} DESC`;
  return `SELECT ${index}, ${values} FROM ${from}${order}${limit === undefined ? '' : ` LIMIT ${limit}`}`;
}

/** Returns a text as it is, of a value as it is printed: with two characters for a tab, a line break, a zero byte and a backslash. */
export const unescapePrinted = (printed: string): string =>
  printed.replaceAll(
    /\\([tn0\\])/g,
    (_, letter: string) => ({ t: '\t', n: '\n', '0': '\0' })[letter] ?? letter,
  );
