// `disaster: all` on the example: one run against its drills run one by one, and the memory of the program that starts them.
import { appendFile, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeExample } from '../src/operations/init/example/write-example.ts';
import { runProgram } from '../src/support/program/command.ts';
import { MAIN } from '../test/support/program.ts';
import { against, id } from './measure.ts';
import { watchMemory } from './peak-memory.ts';

export async function failures(): Promise<void> {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  try {
    await writeExample(cwd);
    await appendFile(join(cwd, 'drills/example.drill.yml'), 'disaster: all\nnodes: { managers: 3 }\n');
    const listed = JSON.parse(await runProgram(process.execPath, [MAIN, 'list', '--json'], { cwd })) as {
      name: string;
    }[];
    const drills = [
      'example.total-loss',
      ...listed.map(({ name }) => name).filter((name) => name.startsWith('example.')),
    ];
    const peaks = { together: 0, alone: 0 };
    // Each drill has a process of its own, so only the one that starts them could grow.
    const run = async (drill: string, way: keyof typeof peaks): Promise<void> => {
      const reports = join(cwd, 'reports', id());
      using memory = watchMemory(reports);
      await runProgram(process.execPath, [MAIN, 'run', drill, '--reports', reports], { cwd });
      peaks[way] = Math.max(peaks[way], memory.peak);
    };
    const oneByOne = async (): Promise<void> => {
      for (const drill of drills) await run(drill, 'alone');
    };
    const { ours, plain, ratio } = await against(
      'all failures against one by one',
      () => run('example', 'together'),
      oneByOne,
    );
    console.log(
      `failures: ${drills.length} drills in ${ours.toFixed(0)} s, and ${plain.toFixed(0)} s one by one: ratio ${ratio.toFixed(2)} (target: at most 0.7)\n` +
        `failures: the program takes ${peaks.together.toFixed(0)} MiB for all drills, and ${peaks.alone.toFixed(0)} MiB for one`,
    );
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
