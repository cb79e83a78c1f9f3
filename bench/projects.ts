// Small projects from the backup of their machine, from the second night on: what a run takes beside the recovery, alone and as one of ten.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../src/pipeline/report/schema.ts';
import { monotonic } from '../src/support/clock.ts';
import { runProgram } from '../src/support/program/command.ts';
import { backUpMachine, writeSmallProjects } from '../test/restore/support/lost-machine.ts';
import { MAIN } from '../test/support/program.ts';
import { median, turns } from './measure.ts';

const NAMES = Array.from({ length: 10 }, (_, index) => `site-${index}`);

export async function projects(): Promise<void> {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-projects-'));
  const cwd = join(home, 'empty');
  const time = async (...args: string[]): Promise<number> => {
    const began = monotonic();
    await runProgram(process.execPath, [MAIN, ...args], { cwd });
    return monotonic() - began;
  };
  try {
    await writeSmallProjects(home, NAMES);
    await backUpMachine(home, { isCheap: false });
    console.log(`init: ${(await time('init', '--from', '../restic', '--env', 'backup.env')).toFixed(1)} s`);
    for (const name of NAMES) {
      const file = join(cwd, `drills/${name}.drill.yml`);
      const proposed = await readFile(file, 'utf8');
      await writeFile(file, proposed.replace('TODO-page', `${name}.txt`).replace('TODO-text', name));
    }
    await time('run');
    const [first = ''] = NAMES;
    const [alone, beside] = [[] as number[], [] as number[]];
    for (let turn = 0; turn < turns; turn++) {
      alone.push(await time('run', first));
      const report = JSON.parse(
        await readFile(join(cwd, 'reports/latest', first, 'report.json'), 'utf8'),
      ) as Report;
      beside.push((alone.at(-1) ?? 0) - (report.actual?.rtaSeconds ?? 0));
    }
    const all = await time('run');
    console.log(
      `one project: ${median(alone).toFixed(1)} s, ${median(beside).toFixed(1)} s more than its recovery; ten: ${all.toFixed(1)} s, ${(all / median(alone)).toFixed(1)} times one`,
    );
  } finally {
    await rm(home, { recursive: true });
  }
}
