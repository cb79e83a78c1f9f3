// Times the comparison of both kinds of drill on Postgres rows and on files, in turns with the commit before the two comparisons were
// joined, and measures its memory with ten times the data. It needs root and a local Postgres, but no lab.
import { join } from 'node:path';
import { usage } from '../../src/support/errors.ts';
import { runProgram } from '../../src/support/program/command.ts';
import { PACKAGE } from '../../src/support/project.ts';
import { median, turns } from '../measure.ts';
import { withCommit } from '../other-commit.ts';
import { EARLIER, prepareEarlier } from './earlier.ts';
import type { Measured, Task } from './measure-one.ts';

const { ROWS = '1000000', FILES = '100000', ALLOWED = '1.1', ONLY = '' } = process.env;
const GROWTH = 10;
const ALLOWED_MEMORY = 2;

const TASKS: readonly Task[] = (['job', 'typescript'] as const).flatMap((drill) => [
  { drill, data: 'rows', size: Number(ROWS) },
  { drill, data: 'files', size: Number(FILES) },
]);

const TIMES: Readonly<Record<string, { of: (one: Measured) => number; isJudged?: true }>> = {
  'reading the baseline': { of: ({ baseline }) => baseline },
  'verifying a good restore': { of: ({ good }) => good },
  'verifying a restore with a loss': { of: ({ lost }) => lost },
  'in all, good restore': { of: ({ baseline, good }) => baseline + good, isJudged: true },
  'in all, with a loss': { of: ({ baseline, lost }) => baseline + lost, isJudged: true },
};

export async function comparison(): Promise<void> {
  const words = ONLY.split(',').filter(Boolean);
  const tasks = TASKS.filter(({ drill, data }) => words.every((word) => word === drill || word === data));
  if (tasks.length === 0)
    throw usage(
      `ONLY: expected a drill, a kind of data or one of each, got "${ONLY}"`,
      'Set it to e.g. job,files.',
    );
  await withCommit(EARLIER, async (tree) => {
    await prepareEarlier(tree);
    for (const task of tasks) await compareMemory(task, await compareTimes(task, tree));
  });
}

/** Returns today's measurements. */
async function compareTimes(task: Task, earlierTree: string): Promise<Measured[]> {
  const seen: { readonly ours: Measured; readonly theirs: Measured }[] = [];
  for (let turn = 1; turn <= turns; turn++) {
    console.log(`${labelOf(task)}, turn ${turn}`);
    seen.push({ ours: await inOwnProcess(task), theirs: await inOwnProcess({ ...task, earlierTree }) });
  }
  for (const [name, { of, isJudged }] of Object.entries(TIMES)) {
    const [ours, theirs] = (['ours', 'theirs'] as const).map((side) =>
      median(seen.map((one) => of(one[side]))).toFixed(2),
    );
    const ratio = median(seen.map((one) => of(one.ours) / of(one.theirs)));
    console.log(
      `${labelOf(task)}, ${name}: ${ours} s against ${theirs} s at ${EARLIER}; ratio ${ratio.toFixed(2)}`,
    );
    if (isJudged) requireAtMost(Number(ALLOWED), ratio);
  }
  return seen.map(({ ours }) => ours);
}

async function compareMemory(task: Task, small: readonly Measured[]): Promise<void> {
  const peak = median(small.map((one) => one.peak));
  const large = await inOwnProcess({ ...task, size: task.size * GROWTH });
  const ratio = large.peak / peak;
  console.log(
    `${labelOf(task)}, peak memory: ${peak.toFixed(0)} MiB, and ${large.peak.toFixed(0)} MiB with ${GROWTH} times the data ` +
      `(${large.idle.toFixed(0)} MiB before it reads any); ratio ${ratio.toFixed(2)}`,
  );
  requireAtMost(ALLOWED_MEMORY, ratio);
}

const labelOf = ({ drill, size, data }: Task): string => `comparison: ${drill} drill, ${size} ${data}`;

function requireAtMost(limit: number, ratio: number): void {
  if (ratio <= limit) return;
  console.error(`comparison: expected a ratio of at most ${limit}`);
  process.exitCode = 1;
}

/** No measurement inherits the heap or the compiled code of another. */
async function inOwnProcess(task: Task): Promise<Measured> {
  const argv = [
    '--import',
    join(PACKAGE, 'test/support/typescript/register.mjs'),
    join(import.meta.dirname, 'measure-one.ts'),
  ];
  return JSON.parse(await runProgram(process.execPath, [...argv, JSON.stringify(task)])) as Measured;
}
