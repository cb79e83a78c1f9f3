// Characters that a dump lost: `utf8` of MariaDB and MySQL has no emoji, and the dump program writes a question mark for each.
import type { Finding } from '../../model/finding.ts';
import { unescapePrinted } from '../common/row-source.ts';
import { quoteName, quoteText } from './sql.ts';
import { query, type MariadbServer } from './server.ts';
import { found } from './wording.ts';

/** More would take too long, and a table that loses one loses many. */
const SAMPLED_ROWS = 10_000;
/** Character sets that have emoji. */
const WIDE = /^(?:utf8mb4|binary|utf16|utf32|gb18030)/i;

/** A text may really have a question mark after a space, so this is a warning. @param characterSets that the dump names for its rows */
export async function warnOfLostCharacters(
  server: MariadbServer,
  databases: readonly string[],
  characterSets: ReadonlySet<string>,
): Promise<Finding[]> {
  const [characterSet] = characterSets;
  if (characterSet === undefined || [...characterSets].some((name) => WIDE.test(name))) return [];
  const columns = await query(
    server,
    `SELECT table_schema, table_name, column_name FROM information_schema.columns JOIN information_schema.tables USING (table_schema, table_name)
      WHERE table_type = 'BASE TABLE' AND character_set_name = 'utf8mb4' AND table_schema IN (${databases.map(quoteText).join(', ')})`,
  );
  const tables = Map.groupBy(
    columns.map((line) => line.split('\t').map(unescapePrinted)),
    ([database = '', table = '']) => `${database}.${table}`,
  );
  const statements = [...tables.values()].map((of, index) => {
    const [[database = '', table = ''] = []] = of;
    const names = of.map(([, , column = '']) => quoteName(column)).join(', ');
    const sample = `SELECT ${names} FROM ${quoteName(database)}.${quoteName(table)} LIMIT ${SAMPLED_ROWS}`;
    return `SELECT ${index} FROM (${sample}) AS sample WHERE concat_ws('\\n', ${names}) REGEXP '(^|[[:space:]])[?]' LIMIT 1;`;
  });
  const affected = await query(server, statements.join('\n'));
  const [first] = affected.map((index) => [...tables.keys()][Number(index)]);
  if (first === undefined) return [];
  return [found('dump-lost-emoji', { table: first, moreTables: affected.length - 1, characterSet })];
}
