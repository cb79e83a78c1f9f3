// What only a backup job drill has, on real files and SQLite databases: markers, copies on several nodes, changes during the job, runbooks.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { runCheck } from '../../src/drill/run-check.ts';
import { baselineChecks, survivingMarkers } from '../../src/pipeline/verify/baseline/job/checks.ts';
import type { Mount } from '../../src/pipeline/verify/baseline/job/data-set.ts';
import { MARKER_PREFIX, readMounts } from '../../src/pipeline/verify/baseline/files/manifest.ts';
import type { Turn } from '../../src/pipeline/verify/baseline/job/rewrites/rewrites.ts';
import type { Snapshot } from '../../src/pipeline/verify/baseline/job/snapshot.ts';
import { nodeWithVolumesIn } from '../conformance/support/tool-containers.ts';
import { needs } from '../support/needs.ts';

/** The scripts see a directory for each node: `a` and `b` before the disaster, `new` after it. */
interface Case extends Partial<Pick<Mount, 'nodes' | 'hasTarget'>> {
  readonly seed?: string;
  readonly job: string;
  readonly hasStarted?: boolean;
  /** What the application creates before `seed`. */
  readonly own?: string;
  readonly turn?: Turn;
  readonly rewrites?: readonly string[];
}

const FILES = 'mkdir -p a/img/2026 a/tmp; echo 1 > a/img/2026/cat.png; echo 2 > a/01.log; ln -s img a/link';
const COPY = 'cp -a a new';
const SQLITE = `sqlite3 a/app.db '.dbconfig no_ckpt_on_close on' "PRAGMA journal_mode = wal;
  CREATE TABLE notes (id INTEGER PRIMARY KEY AUTOINCREMENT, body); INSERT INTO notes (body) VALUES ('é'), (x'ff00'), (1.0 / 3);
  CREATE TABLE tags (name); INSERT INTO tags VALUES ('a'), ('a');
  CREATE VIRTUAL TABLE search USING fts5 (body); INSERT INTO search VALUES ('word')"`;
const inDatabase = (sql: string): Case => ({ seed: SQLITE, job: `${COPY}; sqlite3 new/app.db "${sql}"` });

async function drill({ own = '', seed = FILES, job, nodes = ['a'], hasTarget = true, ...rest }: Case) {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-baseline-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const read = async (names: readonly string[]): Promise<Snapshot> => {
    const mounts = names
      .filter((name) => existsSync(join(cwd, name)))
      .map((name) => ({ name, excluded: [] }));
    const read = await readMounts(nodeWithVolumesIn(cwd), mounts, { withDatabases: true, isLive: true });
    const copies = read.map((files, at) => ({ source: 'data', node: mounts[at]?.name ?? '', files }));
    return { copies, servers: new Map() };
  };
  execFileSync('sh', ['-ec', `mkdir a b; ${own}`], { cwd });
  const unseeded = await read(nodes);
  execFileSync('sh', ['-ec', `for n in a b; do echo first > $n/${MARKER_PREFIX}$n; done; ${seed}`], { cwd });
  const before = await read(nodes);
  execFileSync('sh', ['-ec', job], { cwd });
  const [after, restored] = [await read(nodes), await read(['new'])];
  const mount = { name: 'data', source: 'data', place: { kind: 'volume' }, nodes, hasTarget } as Mount;
  const checks = baselineChecks({
    data: { mounts: [mount], servers: [], logins: { passwords: new Map(), words: new Set() } },
    before,
    after,
    restored,
    marker: 'first',
    unseeded,
    hasStarted: false,
    ...rest,
  });
  const results = await Promise.all(checks.map((check) => runCheck(check)));
  return { results, restored, problems: results.filter(({ result }) => result !== 'pass') };
}

describe('the baseline of a mount', needs('root', 'unshare', 'python3', 'sqlite3'), () => {
  test.for<[string, Case]>([
    ['an empty volume with its marker', { seed: '', job: COPY }],
    ['a copy without hidden files and empty directories', { job: 'mkdir new; cp -a a/* new; rmdir new/tmp' }],
    ['a file that exists only during the job', { job: `touch a/busy; ${COPY}; rm a/busy` }],
    [
      'a file that the job changes and changes back',
      { job: `echo 3 > a/01.log; ${COPY}; echo 2 > a/01.log` },
    ],
    ['equal copies on two nodes', { seed: 'echo 1 | tee a/x b/x', job: COPY, nodes: ['a', 'b'] }],
    [
      'a log that the restored application rotates',
      { own: 'touch a/01.log', job: `${COPY}; mv new/01.log new/02.log`, hasStarted: true },
    ],
    [
      'a database that is dumped as SQL',
      { seed: SQLITE, job: 'mkdir new; sqlite3 a/app.db .dump | sqlite3 new/app.db' },
    ],
  ])('accepts %s', async ([, one]) => {
    expect((await drill(one)).problems).toEqual([]);
  });

  test('does not take what a started application has created for restored data', async () => {
    const { problems } = await drill({ job: 'mkdir new; cp -a a/* new', hasStarted: true });
    expect(problems).toMatchObject([{ result: 'unproven', required: true }]);
  });

  test.for<[string, Case]>([
    ['volume data on a was not restored. What to do: Add it', { seed: '', job: '', hasTarget: false }],
    [
      'volume data on a was not restored. What to do: Add it to',
      { job: 'mkdir new; cp -a a/* new', hasTarget: false },
    ],
    ['volume data on b was not restored (files: y)', { seed: 'touch a/x b/y', job: COPY, nodes: ['a', 'b'] }],
    ['directory img of volume data was not restored', { job: `${COPY}; rm -r new/img`, hasStarted: true }],
    ['directory img of volume data was not', { job: `rm -r a/img; ${COPY}` }],
    ['volume data lacks 1 file: x', { seed: 'touch a/x', job: `find a -type f -delete; ${COPY}` }],
    ['lacks 1 file: 01.log', { job: `${COPY}; echo 3 >> a/01.log; rm new/01.log` }],
    ['different content in 01.log', { job: `${COPY}; echo 3 > new/01.log` }],
    [
      'lost the owner or permissions of hook',
      { seed: 'touch a/hook; chmod +x a/hook', job: `${COPY}; chmod -x new/hook` },
    ],
    ['table notes (3 rows) of database data/app.db', inDatabase('DROP TABLE notes')],
    ['lacks 1 of 2 rows of table tags', inDatabase('DELETE FROM tags WHERE rowid = 1')],
    ['changed 1 of 3 rows of table notes', inDatabase("UPDATE notes SET body = '?' WHERE id = 1")],
    ['sequence of notes', inDatabase('UPDATE sqlite_sequence SET seq = 1')],
    [
      'database data/app.db is unreadable',
      { seed: SQLITE, job: `${COPY}; rm new/app.db-*; truncate -s 50 new/app.db` },
    ],
    [
      'lacks 1 of 60000 rows',
      {
        ...inDatabase('DELETE FROM big WHERE value = 7'),
        seed: 'sqlite3 a/app.db "CREATE TABLE big AS SELECT value FROM generate_series(1, 60000)"',
      },
    ],
  ])('reports "%s"', async ([sentence, one]) => {
    expect((await drill(one)).problems).toMatchObject([
      { result: 'fail', detail: expect.stringContaining(sentence) },
    ]);
  });

  test('lists the single rows and files that change during the job', async () => {
    const job = `${COPY}; echo 3 >> a/01.log; sqlite3 a/app.db 'UPDATE notes SET body = 0 WHERE id = 1'`;
    const { results, restored } = await drill({ seed: `${FILES}; ${SQLITE}`, job });
    expect(results).toMatchObject([
      { result: 'pass', excluded: [{ what: 'changed during the backup job: 01.log', count: 1 }] },
      { result: 'pass', excluded: [{ what: 'changed during the backup job: rows of notes', count: 1 }] },
    ]);
    expect(survivingMarkers(restored, ['first', 'late'])).toEqual(['first']);
  });

  test('is unproven without any data', async () => {
    expect((await drill({ job: '', nodes: [] })).results).toMatchObject([
      { result: 'unproven', required: true },
    ]);
  });
});

describe(
  'data that is read after the application has started',
  needs('root', 'unshare', 'python3', 'sqlite3'),
  () => {
    const own = `mkdir a/run; echo started > a/app.log; echo 7 > a/run/worker-a; echo '[]' > a/cards.json
    sqlite3 a/app.db "CREATE TABLE notes (id INTEGER PRIMARY KEY, body); CREATE TABLE workers (name PRIMARY KEY, boots);
    INSERT INTO workers VALUES ('a', 1)"`;
    const seed = `mkdir a/uploads a/cache; echo invoice | tee a/cache/page a/uploads/1.txt a/uploads/2.txt a/session; echo '[1]' > a/cards.json
    sqlite3 a/app.db "INSERT INTO notes VALUES (1, 'milk'), (2, 'tea')"; touch -d yesterday a/*.* a/session a/*/*`;
    const sql = (text: string): string => `sqlite3 app.db "${text}"`;
    /** The session changes by itself during the job. */
    const judge = async (start: string, more: Partial<Case>): Promise<string> => {
      const job = `echo more >> a/session; ${COPY}; cd new; ${start}`;
      const { problems } = await drill({ own, seed, job, hasStarted: true, ...more });
      return problems.map(({ result, reasons }) => `${result} ${reasons?.[0]?.code}`).join() || 'pass';
    };
    const [DESTROYED, UNCLEAR] = ['fail data-destroyed', 'unproven data-rewritten'];

    test.for<[string, string, string, string]>([
      ['empties a fixture', ': > uploads/1.txt', DESTROYED, DESTROYED],
      ['removes a fixture', 'rm uploads/1.txt; touch uploads/new', DESTROYED, 'fail files-missing'],
      ['clears a cache that `seed` has filled', 'rm cache/page', UNCLEAR, 'fail files-missing'],
      ['deletes seeded rows', sql('DELETE FROM notes'), DESTROYED, 'fail rows-lost'],
      ['overwrites a fixture', 'echo a placeholder > uploads/1.txt', UNCLEAR, UNCLEAR],
      ['replaces a numbered fixture', 'rm uploads/1.txt; touch uploads/3.txt', UNCLEAR, UNCLEAR],
      ['empties seeded rows', sql("UPDATE notes SET body = ''"), UNCLEAR, UNCLEAR],
      ['resets a file that `seed` has filled', "echo '[]' > cards.json", UNCLEAR, UNCLEAR],
      ['empties a file of its own', ': > cards.json', UNCLEAR, UNCLEAR],
      ['removes a file of its own', 'rm run/worker-a', UNCLEAR, 'fail files-missing'],
      ['replaces a file of its own', 'mv run/worker-a run/worker-x', 'pass', 'fail files-missing'],
      ['replaces a row of its own', sql("UPDATE workers SET name = 'b'"), 'pass', 'fail rows-lost'],
      ['removes what changed by itself', 'rm session', 'pass', 'fail files-missing'],
      ['empties what changed by itself', ': > session', 'pass', 'pass'],
      [
        'writes to its own log and rows',
        `echo again >> app.log; ${sql('UPDATE workers SET boots = 2')}`,
        'pass',
        'pass',
      ],
    ])('an application that %s', async ([, start, afterExactReading, afterRunbook]) => {
      expect(await judge(start, { turn: 'after-start' })).toBe(afterExactReading);
      expect(await judge(start, {})).toBe(afterRunbook);
    });

    test('doubts a fixture that a restart during the job has emptied, too', async () => {
      const job = `${COPY}; : > a/uploads/1.txt; : > new/uploads/1.txt`;
      expect(await judge('', { job, turn: 'after-start' })).toBe(UNCLEAR);
    });

    test('holds only fixtures to their content before the application starts', async () => {
      expect(await judge('rm run/worker-a; echo stopped >> app.log', { turn: 'before-start' })).toBe('pass');
      expect(await judge('echo other > uploads/1.txt', { turn: 'before-start' })).toBe('fail files-changed');
    });

    test('prints the entries of `rewrites` that decide a doubt, and excuses nothing beside them', async () => {
      const start = `echo other > uploads/1.txt; ${sql("UPDATE notes SET body = ''")}`;
      const { problems } = await drill({ own, seed, job: `${COPY}; cd new; ${start}`, hasStarted: true });
      const rewrites = problems.flatMap(({ detail }) => /`rewrites: \[ (.*) ]`/.exec(detail)?.[1] ?? []);
      expect(rewrites).toEqual(['data/uploads/1.txt', 'data/app.db/notes']);
      expect(await judge(start, { rewrites })).toBe('pass');
      expect(await judge(': > uploads/1.txt', { rewrites: ['data/uploads/'] })).toBe('pass');
      expect(await judge(': > uploads/1.txt', { rewrites: ['data/upload'] })).toBe(DESTROYED);
    });
  },
);
