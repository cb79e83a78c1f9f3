// An SQLite file in use is counted in a copy, with the rows in its WAL and without uncommitted ones.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  createReadStream,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { recordSqlite } from '../../../src/operations/manifest/databases/sqlite.ts';
import type { MountFiles } from '../../../src/operations/manifest/live.ts';
import { seconds } from '../../../src/support/clock.ts';
import { needs } from '../../support/needs.ts';

const NOTES =
  'CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, body); INSERT INTO notes (body) VALUES (1), (2), (3); DELETE FROM notes WHERE id = 3;';
const ADD = 'INSERT INTO notes (body) VALUES (4);';
let root: string;
const at = (path = ''): string => join(root, 'data', path);
const run = (input: string) => execFileSync('sqlite3', [at('app.db')], { input });
const files: MountFiles = {
  source: 'data',
  async stat(path) {
    const found = statSync(at(path), { throwIfNoEntry: false });
    return found && { bytes: found.size, modified: String(found.mtimeMs) };
  },
  read: (path) => createReadStream(at(path)),
};
const record = (changed: Partial<MountFiles> = {}, budget = 60) =>
  recordSqlite({ ...files, ...changed }, 'app.db', {
    counting: seconds(budget),
    signal: new AbortController().signal,
  });
const withWrites = (times: number): Partial<MountFiles> => ({
  read(path) {
    if (path === 'app.db' && times-- > 0) run(ADD);
    return files.read(path);
  },
});

async function keepOpen(sql: string): Promise<void> {
  const application = spawn('sqlite3', [at('app.db')]);
  onTestFinished(() => void application.kill());
  application.stdin.write(`.output /dev/null\n${sql}\n.output\nSELECT 1;\n`);
  await once(application.stdout, 'data');
}

describe('SQLite in production', needs('sqlite3'), () => {
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'sqlite-'));
    for (const name of ['data', 'tmp', 'bin']) mkdirSync(join(root, name));
    vi.stubEnv('TMPDIR', join(root, 'tmp'));
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });

  test.for(['WAL', 'DELETE'])(
    'an exclusive transaction in journal mode %s is neither counted nor disturbed',
    async (mode) => {
      await keepOpen(`PRAGMA journal_mode = ${mode}; ${NOTES} PRAGMA cache_size = 1; BEGIN EXCLUSIVE;
      INSERT INTO notes (body) SELECT zeroblob(3000) FROM generate_series(1, 100);`);
      const contents = () => readdirSync(at()).map((name) => readFileSync(at(name), 'base64'));
      const before = contents();
      expect((await record()).tables).toEqual([{ name: 'notes', rows: 2, deleted: 1 }]);
      expect(contents()).toEqual(before);
      expect(readdirSync(join(root, 'tmp'))).toEqual([]);
    },
  );

  test.for(['python3', 'sqlite3'])('names stay names on a machine with only %s', async (program) => {
    run(
      `PRAGMA encoding = 'UTF-16le'; CREATE TABLE "a"";\n.quit\nü" (k PRIMARY KEY) WITHOUT ROWID; ${NOTES} CREATE VIRTUAL TABLE search USING fts5(body);`,
    );
    for (const name of [program, 'sh', 'mkdir', 'rm', 'chmod', 'cat'])
      symlinkSync(`/usr/bin/${name}`, join(root, 'bin', name));
    vi.stubEnv('PATH', join(root, 'bin'));
    const rows = Object.fromEntries((await record()).tables.map((one) => [one.name, one.rows]));
    expect(rows).toEqual({
      'a";\n.quit\nü': 0,
      notes: 2,
      search_config: 1,
      search_content: 0,
      search_docsize: 0,
    });
  });

  test('a file that changes is copied again, and estimated if it never rests', async () => {
    run(NOTES);
    expect((await record(withWrites(1))).tables).toEqual([{ name: 'notes', rows: 3, deleted: 1 }]);
    expect((await record(withWrites(9))).tables[0]?.estimated).toMatch(/kept changing/);
  });

  test('a growing WAL needs no second copy', async () => {
    await keepOpen(`PRAGMA journal_mode = WAL; ${NOTES}`);
    expect((await record(withWrites(9))).tables).toEqual([{ name: 'notes', rows: 3, deleted: 1 }]);
  });

  test('a file that is damaged, too large or too slow is unknown', async () => {
    writeFileSync(at('app.db'), 'SQLite format 3\0'.padEnd(4096, 'x'));
    expect((await record()).unknown).toBe('SQLite cannot read the file');
    expect((await record({ stat: async () => ({ bytes: 2 ** 60, modified: '' }) })).unknown).toMatch(
      /free space/,
    );
    expect((await record({}, 0)).unknown).toMatch(/time budget/);
  });
});
