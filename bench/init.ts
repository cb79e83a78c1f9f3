// `init --from` on a restic repository with 20 projects beside an earlier commit, and with 200: processor time, memory and first output.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { monotonic } from '../src/support/clock.ts';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';
import { backUpMachine, writeSmallProjects } from '../test/restore/support/lost-machine.ts';
import { withCommit } from './other-commit.ts';

interface Measured {
  /** In seconds, with all child processes. */
  readonly processor: number;
  readonly firstOutput: number;
  readonly megabytes: number;
}

const START = 'src/cli/start.mjs';

export async function init(): Promise<void> {
  const against = process.env['AGAINST'] ?? 'ad511642';
  await withCommit(against, async (other, home) => {
    // The first start installs and compiles.
    for (const clone of [PACKAGE, other])
      await runProgram(process.execPath, [join(clone, START), '--version']);
    const [few, many] = [
      await writeMachine(join(home, 'few'), 20),
      await writeMachine(join(home, 'many'), 200),
    ];
    const before = await measure(other, few, 20);
    const now = await measure(PACKAGE, few, 20);
    const large = await measure(PACKAGE, many, 200);
    console.log(
      `20 projects: ${describe(now)}; ${against}: ${describe(before)}; ratio ${(now.processor / before.processor).toFixed(2)}`,
    );
    console.log(
      `200 projects: ${describe(large)}; ${(large.processor / now.processor).toFixed(1)} times that of 20`,
    );
  });
}

const describe = ({ processor, megabytes, firstOutput }: Measured): string =>
  `${processor.toFixed(1)} s of processor time, ${megabytes.toFixed(0)} MB, first output after ${firstOutput.toFixed(1)} s`;

/** A third of the projects have a database. @returns the directory to run `init` in */
async function writeMachine(home: string, projects: number): Promise<string> {
  const names = Array.from({ length: projects }, (_, index) => `site-${index}`);
  await writeSmallProjects(home, names, (name) => names.indexOf(name) % 3 === 0);
  await backUpMachine(home, { isCheap: false });
  return join(home, 'empty');
}

async function measure(clone: string, cwd: string, projects: number): Promise<Measured> {
  await rm(join(cwd, 'drills'), { recursive: true, force: true });
  const figures = join(cwd, 'time');
  const command = [
    process.execPath,
    join(clone, START),
    'init',
    '--from',
    '../restic',
    '--env',
    'backup.env',
  ];
  const began = monotonic();
  const running = spawn('time', ['-o', figures, '-f', '%U %S %M', ...command], {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let [said, firstOutput] = ['', Infinity];
  for (const stream of [running.stdout, running.stderr])
    stream.on('data', (text) => {
      firstOutput = Math.min(firstOutput, monotonic() - began);
      said += String(text);
    });
  await once(running, 'close');
  if (!said.includes(`wrote ${projects} drills`))
    throw new Error(`init did not write ${projects} drills:\n${said}`);
  const [user = NaN, system = NaN, kibibytes = NaN] = (await readFile(figures, 'utf8'))
    .split(' ')
    .map(Number);
  return { processor: user + system, firstOutput, megabytes: (kibibytes * 1024) / 1e6 };
}
