// The tables of a restored database, whichever it is, and what their columns are good for.
import type { Readable } from 'node:stream';
import { type RowSource, unescapePrinted } from '../../../../databases/common/row-source.ts';
import { forEachLine } from '../../../../support/for-each-line.ts';

export interface Table {
  readonly source: RowSource;
  readonly schema: string;
  readonly name: string;
  /** As reports call it: `attachment`, `sales.invoice`. */
  readonly label: string;
  /** Columns that may name files. */
  readonly texts: readonly string[];
  /** Columns that may say when a row was written, the likeliest first. */
  readonly times: readonly string[];
  /** The column that numbers the rows. */
  readonly serial: string | undefined;
  /** The column that marks a row as deleted: its file may be gone. */
  readonly deleted: string | undefined;
  /** Whether it has the size or type of something. */
  readonly describesFiles: boolean;
}

const TEXT = /char|text|uuid|binary|tinyblob|clob|string|^$/i;
const NUMBER = /int|numeric|decimal|real|double|float/i;
const TIME = /time|date/i;
/** The best first: a photo was taken long before it was uploaded. */
const OF_TIME = [
  /^(?:date_?)?(?:creat|upload|added|insert)/i,
  /creat|upload|added/i,
  /time|date|stamp|unix|_at$|At$/,
];
const OF_DELETED = /(?:^|_|is)(?:deleted|trashed|removed|purged)(?:_?(?:at|on|unix|date|time))?$/i;
const OF_FILES = /(?:^|_|file|byte)size$|mime|content_?type|file_?name/i;
const TRIED_TIMES = 3;

/** Returns those with a column that may name files. */
export const listTables = async (source: RowSource): Promise<Table[]> =>
  (await listAllTables(source)).filter(({ texts }) => texts.length > 0);

export async function listAllTables(source: RowSource): Promise<Table[]> {
  const columns: string[][] = [];
  await source.listColumns((output) => readRows(output, (row) => columns.push(row)));
  return [...Map.groupBy(columns, ([schema, table]) => `${schema}\0${table}`).values()].map((ofTable) =>
    describeTable(source, ofTable),
  );
}

function describeTable(source: RowSource, rows: readonly (readonly string[])[]): Table {
  const [schema = '', name = ''] = rows[0] ?? [];
  const columns = rows.map(([, , column = '', type = '']) => ({ column, type }));
  const names = columns.map(({ column }) => column);
  const ofType = (type: RegExp): string[] =>
    columns.flatMap((one) => (type.test(one.type) ? one.column : []));
  const times = [...OF_TIME.flatMap((word) => names.filter((one) => word.test(one))), ...ofType(TIME)];
  return {
    source,
    schema,
    name,
    label: source.labelOf(schema, name),
    texts: ofType(TEXT),
    times: [...new Set(times)].filter((one) => !OF_DELETED.test(one)).slice(0, TRIED_TIMES),
    serial: ofType(NUMBER).find((one) => /^id$/i.test(one) || (one === names[0] && /_id$/i.test(one))),
    deleted: names.find((one) => OF_DELETED.test(one)),
    describesFiles: names.some((one) => OF_FILES.test(one)),
  };
}

/** Calls `take` with the values of each row that a `RowSource` prints. */
export const readRows = (output: Readable, take: (values: string[]) => unknown): Promise<void> =>
  forEachLine(output, '\n', (line) => {
    const values = line.split('\t');
    take(line.includes('\\') ? values.map(unescapePrinted) : values);
  });
