// What the reader of formats says about SQLite files, also while an application has them open.
import { once } from 'node:events';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test, type TestContext } from 'vitest';
import type { DatabaseAtRest } from '../../../src/pipeline/verify/application/formats/read-formats.ts';
import { judgeFiles, withAtRest } from '../../../src/pipeline/verify/application/judge-files.ts';
import { openNights } from '../../support/past.ts';
import { brokenPaths, createFolder, pythonOrUnproven } from './folder.ts';

const FILL = `
import os, sqlite3, time
db = sqlite3.connect('a.db', isolation_level=None, timeout=0)
db.execute('CREATE TABLE notes (text)')
db.execute('CREATE INDEX by_text ON notes (text)')
add = lambda rows: db.executemany('INSERT INTO notes VALUES (?)', [(os.urandom(200).hex(),) for _ in range(rows)])
db.execute('PRAGMA synchronous = OFF')
add(500)
`;
const WAL = "db.execute('PRAGMA journal_mode = WAL')";
const wipePage = (content: Buffer): Buffer => content.fill(0, 5 * 4096, 6 * 4096);

async function withDatabase(context: TestContext, ...lines: string[]) {
  const folder = await createFolder(context);
  await folder.python('-c', [FILL, ...lines].join('\n'));
  return folder;
}

const AT_REST = join(import.meta.dirname, '../../../src/pipeline/verify/application/formats/at_rest.py');
const readAtRest = async (context: TestContext, path: string, seconds = 60): Promise<DatabaseAtRest[]> =>
  JSON.parse(
    (
      await execa(pythonOrUnproven(context), ['-B', AT_REST, path], {
        input: JSON.stringify({ paths: ['a.db', 'gone'], seconds }),
      })
    ).stdout,
  ) as DatabaseAtRest[];

test('finds a copy whose table is older than its index, although each page is whole', async (context) => {
  const { read, path } = await withDatabase(
    context,
    "old = open('a.db', 'rb').read()",
    "(text,) = db.execute('SELECT text FROM notes WHERE rowid = 7').fetchone()",
    "db.execute('UPDATE notes SET text = ? WHERE rowid = 7', [text[:-1] + 'x'])",
    "new = bytearray(open('a.db', 'rb').read())",
    // 13 marks a leaf of a table.
    'for at in range(4096, len(old), 4096):\n  if old[at] == 13: new[at : at + 4096] = old[at : at + 4096]',
    "open('a.db', 'wb').write(new)",
  );
  const later = await read();
  expect(later.kinds.databases).toMatchObject({ read: 1, broken: 0 });
  expect(withAtRest(later, await readAtRest(context, path))).toMatchObject({
    kinds: { databases: { read: 1, broken: 1 } },
    examples: [{ path: 'a.db', reason: expect.stringContaining('missing from index') }],
  });
});

test('ends a check at rest that takes too long, and leaves the verdict open', async (context) => {
  const { read, path } = await withDatabase(
    context,
    "db.create_function('zeroblob', 1, lambda _: b'', deterministic=True)",
    // The real function takes many seconds to compute the entries of this index.
    "db.execute('CREATE INDEX slow ON notes (length(hex(zeroblob(20000000 + length(text)))))')",
  );
  const { night, accept } = await openNights();
  const later = await read();
  const judge = async (unchecked: number) =>
    night((past) => judgeFiles([{ name: 'data', read: later, unchecked }], past));
  expect(await readAtRest(context, path, 0.2)).toEqual([{ path: 'a.db', isUnchecked: true }]);
  expect(await judge(0)).toMatchObject({ result: 'pass' });
  expect(await judge(1)).toMatchObject({ result: 'unproven', reasons: [{ code: 'sqlite-files-unchecked' }] });
  await accept('it is copied while the application is stopped');
  expect(await judge(1)).toMatchObject({ result: 'pass' });
});

test('passes an index that calls a function of the application', async (context) => {
  const { path } = await withDatabase(
    context,
    "db.create_function('lower', 1, str.lower, deterministic=True)",
    "db.execute('CREATE INDEX by_lower ON notes (lower(text))')",
    "db.execute('INSERT INTO notes VALUES (?)', ['\\u00c9mile'])",
  );
  expect(await readAtRest(context, path)).toEqual([{ path: 'a.db' }]);
});

test('passes a copy with its logs, and finds one that has only the -shm file', async (context) => {
  const { path } = await withDatabase(context, WAL, 'add(1)', 'os._exit(0)');
  expect(await readAtRest(context, path)).toEqual([{ path: 'a.db' }]);
  await rm(join(path, 'a.db-wal'));
  expect(await readAtRest(context, path)).toEqual([
    { path: 'a.db', reason: expect.stringContaining('-wal') },
  ]);
});

test('finds a page that is lost', async (context) => {
  const { read, change } = await withDatabase(context);
  await change('a.db', wipePage);
  const { examples } = await read();
  expect(examples).toMatchObject([{ kind: 'databases', path: 'a.db' }]);
  expect(examples[0]?.reason).toMatch(/^quick_check: /);
});

test('reads a database with its log, and leaves both as they are', async (context) => {
  const { read, change, path } = await withDatabase(context, WAL, 'add(1)', 'os._exit(0)');
  expect((await read()).kinds.databases).toMatchObject({ all: 1, read: 1, broken: 0 });
  await change('a.db', (content) => content.fill(0, 20 * 4096, 60 * 4096));
  expect(brokenPaths(await read())).toEqual(['a.db']);
  expect((await readdir(path)).sort()).toEqual(['a.db', 'a.db-shm', 'a.db-wal']);
});

test('takes a page for whole that the log has', async (context) => {
  const rewrite = `db.execute("UPDATE notes SET text = upper(text)")`;
  const { read, change } = await withDatabase(context, WAL, rewrite, 'os._exit(0)');
  await change('a.db', wipePage);
  expect((await read()).kinds.databases).toMatchObject({ read: 1, broken: 0 });
});

test.for([
  ['a collation', 'CREATE INDEX by_text ON notes (text COLLATE of_the_application)'],
  ['a function', 'CREATE INDEX by_text ON notes (of_the_application(text))'],
  ['newer syntax', 'CREATE INDEX by_text ON notes (text) AS IN TEN YEARS'],
] as const)('takes no database for broken that needs %s', async ([, sql], context) => {
  const { read } = await withDatabase(
    context,
    "db.execute('PRAGMA writable_schema = ON')",
    `db.execute("UPDATE sqlite_master SET sql = '${sql}' WHERE name = 'by_text'")`,
  );
  expect((await read()).kinds.databases).toMatchObject({ all: 1, broken: 0 });
});

test.for(['WAL', 'DELETE'])(
  'neither blames nor blocks a writer with the journal %s',
  async (mode, context) => {
    const { read, path } = await createFolder(context);
    const program = `${FILL}\ndb.execute('PRAGMA journal_mode = ${mode}')\nprint(flush=True)\nwhile True: add(5)`;
    const writer = execa(pythonOrUnproven(context), ['-c', program], { cwd: path, reject: false });
    try {
      await once(writer.stdout, 'data');
      for (let turn = 0; turn < 5; turn++) expect((await read({ writtenSince: 0 })).examples).toEqual([]);
    } finally {
      writer.kill();
    }
    expect(await writer).toMatchObject({ signal: 'SIGTERM', stderr: '' });
  },
);
