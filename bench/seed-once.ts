// `disaster: all` on the example, with a seed that takes a minute and with one that takes no time.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeExample } from '../src/operations/init/example/write-example.ts';
import { runProgram } from '../src/support/program/command.ts';
import { MAIN } from '../test/support/program.ts';
import { against, id } from './measure.ts';

const SEED_SECONDS = 60;
const ALLOWED_SECONDS = 90;

export async function seedOnce(): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  try {
    await writeExample(cwd);
    const file = join(cwd, 'drills/example.drill.yml');
    const [head, steps] = (await readFile(file, 'utf8')).split(/^seed:\n/m);
    if (steps === undefined) throw new Error(`${file} has no seed`);
    const run = async (seconds: number): Promise<void> => {
      await writeFile(
        file,
        `${head}disaster: all\nseed:\n  - { in: web, command: sleep ${seconds} }\n${steps}`,
      );
      const reports = join(cwd, 'reports', id());
      await runProgram(process.execPath, [MAIN, 'run', 'example', '--reports', reports], { cwd });
    };
    const { ours, plain } = await against(
      'a slow seed against an instant one',
      () => run(SEED_SECONDS),
      () => run(0),
    );
    console.log(
      `seed-once: ${ours.toFixed(0)} s with a seed of ${SEED_SECONDS} s, and ${plain.toFixed(0)} s with an instant one: ${(ours - plain).toFixed(0)} s longer (target: at most ${ALLOWED_SECONDS} s)`,
    );
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
