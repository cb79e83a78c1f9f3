// One measurement: creates the data, reads the baseline, verifies the unchanged data, deletes one row or file, and verifies again.
// It is a program that takes a `Task` and prints what it measured, both as JSON. Other processes create the data, so the memory of this
// one is that of the comparison.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monotonic } from '../../src/support/clock.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { beginJobDrill, beginTypeScriptDrill, type Targets } from '../../test/conformance/support/drills.ts';
import { resultOf } from '../../test/conformance/support/host.ts';
import { openSession } from '../../test/conformance/support/local-session.ts';
import { LocalDatabase } from '../../test/support/local-database.ts';
import { type Drills, loadEarlier } from './earlier.ts';

export interface Task {
  readonly drill: keyof Drills;
  readonly data: 'rows' | 'files';
  readonly size: number;
  /** Without it, today's code is measured. */
  readonly earlierTree?: string;
}

export interface Measured {
  /** Seconds. `good` and `lost` include reading the restored data and the checks. */
  readonly baseline: number;
  readonly good: number;
  readonly lost: number;
  /** MiB of this process: before it reads data, and the most since then. */
  readonly idle: number;
  readonly peak: number;
}

interface Data {
  readonly volumes: readonly string[];
  readonly targets: Targets;
  readonly loseOne: () => unknown;
}

const TODAY: Drills = {
  job: async (session, restore, directory) => (await beginJobDrill(session, restore, [], directory))(),
  typescript: async (session) => (await beginTypeScriptDrill(session, [], [])).typescript,
};

/** @throws Error unless the unchanged data passes and the loss fails */
async function measure(task: Task): Promise<Measured> {
  const directory = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  try {
    await using server = task.data === 'rows' ? await LocalDatabase.start('postgres') : undefined;
    return await measureIn(directory, server, task);
  } finally {
    await runProgram('rm', ['-r', directory]);
  }
}

async function measureIn(
  directory: string,
  server: LocalDatabase | undefined,
  task: Task,
): Promise<Measured> {
  const { volumes, targets, loseOne } = server
    ? createRows(server, task.size)
    : await createFiles(directory, task.size);
  const drills = task.earlierTree === undefined ? TODAY : await loadEarlier(task.earlierTree);
  const open = () => openSession({ directory, volumes, environment: {}, server });
  const seeded = await open();

  await writeFile('/proc/self/clear_refs', '5'); // resets the peak
  const idle = await readPeak();
  const began = monotonic();
  const verify = await drills[task.drill](seeded, targets, join(directory, 'snapshots'));
  const baseline = monotonic() - began;

  const timeVerify = async (expected: 'pass' | 'fail'): Promise<number> => {
    const restored = await open();
    const since = monotonic();
    const checks = await verify(restored);
    if (resultOf(checks) !== expected)
      throw new Error(`expected a ${expected}, got ${JSON.stringify(checks)}`);
    return monotonic() - since;
  };
  const good = await timeVerify('pass');
  await loseOne();
  const lost = await timeVerify('fail');
  return { baseline, good, lost, idle, peak: await readPeak() };
}

const readPeak = async (): Promise<number> =>
  Number(/^VmHWM:\s+(\d+)/m.exec(await readFile('/proc/self/status', 'utf8'))?.[1]) / 1024;

/** Rows are small enough that ten million stay below 1 GiB: of a larger table, the earlier TypeScript drill only counts the rows. */
function createRows(server: LocalDatabase, rows: number): Data {
  const run = (sql: string): void => {
    const { status, stderr } = server.byHand(['psql', '--set=ON_ERROR_STOP=1', 'shop'], sql);
    if (status !== 0) throw new Error(stderr);
  };
  // Without VACUUM, the first reader would pay for setting the hint bits.
  run(`CREATE TABLE orders AS
      SELECT n::bigint AS id, md5(n::text) AS customer, n % 9973 AS cents, timestamptz '2020-01-01' + n * interval '1 s' AS placed
      FROM generate_series(1, ${rows}) AS n;
    ALTER TABLE orders ADD PRIMARY KEY (id);
    VACUUM (FREEZE, ANALYZE) orders;
    CHECKPOINT;`);
  return {
    volumes: [],
    targets: { db: { postgres: '/shop.sql' } },
    loseOne: () => run('DELETE FROM orders WHERE id = 1'),
  };
}

/** In folders of 1,000, as applications keep them. */
const WRITE_FILES = `import os, sys
for n in range(int(sys.argv[1])):
    if n % 1000 == 0: os.makedirs(f'uploads/{n // 1000}')
    with open(f'uploads/{n // 1000}/{n}.txt', 'w') as file: file.write(f'file {n}\\n' * 100)`;

async function createFiles(directory: string, files: number): Promise<Data> {
  await runProgram('python3', ['-c', WRITE_FILES, String(files)], { cwd: directory });
  return {
    volumes: ['uploads'],
    targets: { uploads: { files: '/uploads.tar' } },
    loseOne: () => rm(join(directory, 'uploads/0/0.txt')),
  };
}

console.log(JSON.stringify(await measure(JSON.parse(process.argv[2] ?? '') as Task)));
