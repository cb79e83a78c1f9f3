// Runs SQL on a private SQLite file. A child process can be stopped in the middle of a statement.
import { Readable } from 'node:stream';
import { forEachLine } from '../../support/for-each-line.ts';
import { streamProgram } from '../../support/program/command.ts';

const PROGRAM = `const fs = require('node:fs');
const database = new (require('node:sqlite').DatabaseSync)(process.argv[1]);
require('node:stream/consumers').json(process.stdin).then((statements) => {
  for (const sql of statements)
    try { for (const row of database.prepare(sql).all()) fs.writeSync(1, Object.values(row)[0] + '\\n'); } catch {}
});`;

/** Returns the only column of all rows. A statement that fails, or that the signal stops, has none. */
export async function runStatements(
  file: string,
  statements: readonly string[],
  cancelSignal: AbortSignal,
): Promise<string[]> {
  const rows: string[] = [];
  const all = ['PRAGMA trusted_schema = OFF', 'PRAGMA synchronous = OFF', ...statements];
  const input = Readable.from([JSON.stringify(all)]);
  const output = streamProgram(process.execPath, ['-e', PROGRAM, file], { input, cancelSignal });
  await forEachLine(output, '\n', (row) => rows.push(row)).catch(() => undefined);
  return rows;
}
