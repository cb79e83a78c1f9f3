// Runs SQL on a private SQLite file with what this machine has. A child process can be stopped in the middle of a statement.
import { isBuiltin } from 'node:module';
import { Readable } from 'node:stream';
import { forEachLine } from '../../support/for-each-line.ts';
import { streamProgram } from '../../support/program/command.ts';

const NODE = `const fs = require('node:fs');
const database = new (require('node:sqlite').DatabaseSync)(process.argv[1]);
require('node:stream/consumers').json(process.stdin).then((statements) => {
  for (const sql of statements)
    try { for (const row of database.prepare(sql).all()) fs.writeSync(1, Object.values(row)[0] + '\\n'); } catch {}
});`;

const PYTHON = `import json, sqlite3, sys
database = sqlite3.connect(sys.argv[1])
for sql in json.load(sys.stdin.buffer):
    try:
        for row in database.execute(sql):
            print(row[0], flush=True)
    except sqlite3.Error:
        pass`;

/** Returns the only column of all rows. A statement that fails, or that the signal stops, has none. */
export type RunStatements = (
  file: string,
  statements: readonly string[],
  signal: AbortSignal,
) => Promise<string[]>;

const runner =
  (
    program: string,
    args: readonly string[],
    encode: (statements: readonly string[]) => string,
  ): RunStatements =>
  async (file, statements, cancelSignal) => {
    const rows: string[] = [];
    const input = Readable.from([
      encode(['PRAGMA trusted_schema = OFF', 'PRAGMA synchronous = OFF', ...statements]),
    ]);
    const output = streamProgram(program, [...args, file], { input, cancelSignal });
    await forEachLine(output, '\n', (row) => rows.push(row)).catch(() => undefined);
    return rows;
  };

/** Returns the first of node:sqlite, python3 and sqlite3 that works. */
export async function findSqlite(signal: AbortSignal): Promise<RunStatements | undefined> {
  const runners = [
    ...(isBuiltin('node:sqlite') ? [runner(process.execPath, ['-e', NODE], JSON.stringify)] : []),
    runner('python3', ['-I', '-c', PYTHON], JSON.stringify),
    runner('sqlite3', ['-batch', '-init', '/dev/null'], (statements) => `${statements.join(';\n')};\n`),
  ];
  for (const run of runners) if ((await run(':memory:', ['SELECT 1'], signal))[0] === '1') return run;
  return undefined;
}
