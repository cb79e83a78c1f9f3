// SQL for a digest of each row of a table, as `RowDigests` takes it.
import { OWN_ROW } from '../../common/reading.ts';
import { DIGITS } from '../../common/row-digests.ts';
import { unescapePrinted } from '../../common/row-source.ts';
import { quoteName, quoteText } from '../sql.ts';
import type { MariadbQuery } from './show-create.ts';

type Column = readonly [table: string, name: string, key: string];

/**
 * Returns a statement for each table and sequence, by its name. Its only column is called `line`.
 * @param own matches the text of rows that the drill has written itself
 */
export async function selectRows(
  query: MariadbQuery,
  database: string,
  own?: RegExp,
): Promise<Map<string, string>> {
  const lines = await query(`SELECT table_name, column_name, column_key FROM information_schema.columns
    WHERE table_schema = ${quoteText(database)} AND extra NOT LIKE '%VIRTUAL%' AND coalesce(generation_expression, '') NOT LIKE 'ROW %' ORDER BY ordinal_position`);
  const tables = Map.groupBy(
    lines.map((line) => line.split('\t').map(unescapePrinted) as [...Column]),
    ([table]) => table,
  );
  return new Map(
    [...tables].map(([table, columns]) => {
      const primary = columns.filter(([, , key]) => key === 'PRI');
      const digests = `concat(${[primary, columns]
        .filter(({ length }) => length > 0)
        .map(digestOf)
        .join(', ')})`;
      const text = `convert(concat_ws(' ', ${columns.map(([, name]) => quoteName(name)).join(', ')}) USING latin1)`;
      const line = own ? `IF(${text} RLIKE ${quoteText(own.source)}, '${OWN_ROW}', ${digests})` : digests;
      return [table, `SELECT ${line} AS line FROM ${quoteName(table)}`];
    }),
  );
}

function digestOf(columns: readonly Column[]): string {
  const values = columns.map(([, name]) => `ifnull(sha2(${quoteName(name)}, 256), '-')`);
  return `left(sha2(concat(${values.join(', ')}), 256), ${DIGITS})`;
}
