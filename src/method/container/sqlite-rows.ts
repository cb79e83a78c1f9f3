// An SQLite file in a volume as a source of rows, also while its application runs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { quoteIdentifier } from '../../support/sql.ts';
import { LONGEST_VALUE, type RowSource, selectStatement } from './row-source.ts';
import { outputOrThrow } from './sidecar.ts';
import { runAsRoot, type Volume } from './volume.ts';

const PROGRAM = readFileSync(join(import.meta.dirname, 'sqlite-rows.py'), 'utf8');

const COLUMNS = `SELECT 'main', t.name, c.name, c.type FROM sqlite_master t, pragma_table_info(t.name) c
  WHERE t.type = 'table' AND t.rootpage > 0 AND t.name NOT LIKE 'sqlite%' ORDER BY t.name, c.cid`;

const DIALECT = {
  quote: quoteIdentifier,
  short: (column: string): string =>
    `CASE WHEN length(${column}) <= ${LONGEST_VALUE} THEN CAST(${column} AS TEXT) ELSE '' END`,
};

/** A file that is no database has no tables. @param path relative to the volume */
export function openSqliteRows(volume: Volume, path: string): RowSource {
  const run = async (
    selects: readonly string[],
    read: (output: Readable) => Promise<void>,
    mayFail: boolean,
  ) => {
    // Not in an argument: each user of the machine could read the name.
    const input = JSON.stringify({ path: `/volume/${path}`, selects, mayFail });
    const ended = await runAsRoot(volume, '/volume:ro', ['python3', '-I', '-c', PROGRAM], { input, read });
    outputOrThrow('sqlite3', volume.node, 'sqlite-failed', ended);
  };
  return {
    listColumns: (read) => run([COLUMNS], read, true),
    select: (selections, read, { mayFail }) =>
      run(
        selections.map((one, index) => selectStatement(one, index, DIALECT)),
        read,
        mayFail,
      ),
    labelOf: (_schema, table) => table,
  };
}
