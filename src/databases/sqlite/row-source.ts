// An SQLite file in a volume as a source of rows, also while its application runs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { quoteIdentifier } from '../../support/sql.ts';
import { type Dialect, LONGEST_VALUE, type Read, rowSource, type RowSource } from '../common/row-source.ts';
import { outputOrThrow } from '../../lab/containers/sidecar.ts';
import { runAsRoot, type Volume } from '../../lab/containers/volume.ts';

const readProgram = (): string => readFileSync(join(import.meta.dirname, 'sqlite-rows.py'), 'utf8');

const COLUMNS = `SELECT 'main', t.name, c.name, c.type FROM sqlite_master t, pragma_table_info(t.name) c
  WHERE t.type = 'table' AND t.rootpage > 0 AND t.name NOT LIKE 'sqlite%' ORDER BY t.name, c.cid`;

const DIALECT: Dialect = {
  columns: COLUMNS,
  quote: quoteIdentifier,
  short: (column: string): string =>
    `CASE WHEN length(${column}) <= ${LONGEST_VALUE} THEN CAST(${column} AS TEXT) ELSE '' END`,
};

/** @param path relative to the volume */
export const openSqliteRows = (volume: Volume, path: string): RowSource =>
  sqliteSource(`/volume/${path}`, async (argv, input, read) => {
    const ended = await runAsRoot(volume, '/volume:ro', argv, { input, read });
    outputOrThrow('sqlite3', volume.node, 'sqlite-failed', ended);
  });

/** A file that is no database has no tables. @param execute runs a program where the file is */
export function sqliteSource(
  path: string,
  execute: (argv: readonly string[], input: string, read: Read) => Promise<void>,
): RowSource {
  // The path is in no argument: each user of the machine could read it.
  const run = (selects: readonly string[], read: Read, mayFail: boolean): Promise<void> =>
    execute(['python3', '-I', '-c', readProgram()], JSON.stringify({ path, selects, mayFail }), read);
  return {
    ...rowSource(DIALECT, run, (_schema, table) => table),
    listColumns: (read) => run([COLUMNS], read, true),
  };
}
