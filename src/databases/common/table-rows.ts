// The rows of tables, counted before a backup and again after its restore.
import type { Numbers } from '../../model/contents.ts';
import { type DrillError, finding } from '../../support/errors.ts';

export const describeRows = (tables: Numbers): string =>
  `${Object.keys(tables).length} tables with ${Object.values(tables).reduce((sum, rows) => sum + rows, 0)} rows`;

/**
 * Returns the problem `rows-missing`, if there is one. More rows than expected are none: an application may write as soon as its table exists.
 * @param where as the message begins
 */
export function findMissingRows(
  where: string,
  node: string,
  expected: Numbers,
  now: Numbers,
): DrillError | undefined {
  const missing = Object.entries(expected)
    .filter(([table, rows]) => (now[table] ?? -1) < rows)
    .map(([table, rows]) => `${table}: expected ${rows} rows, got ${now[table] ?? 'no table'}`);
  if (missing.length === 0) return undefined;
  return finding(`${where}: fewer rows were restored than were dumped (${missing[0]})`, {
    code: 'rows-missing',
    node,
    output: missing.join('\n'),
    isOwnOutput: true,
    hint: "An application may have deleted rows during the restore. In the drill's code, start the application only after the database is restored. If rows are still missing then, the dump does not load completely.",
  });
}
