// The drill of `init --example`: its time against `single-manager` with a warm cache, and its memory with ten times the fixtures.
import { randomBytes } from 'node:crypto';
import { appendFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeExample } from '../src/operations/init/example/write-example.ts';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';
import { MAIN } from '../test/support/program.ts';
import { against, id } from './measure.ts';
import { DRILL_PROCESS, watchMemory } from './peak-memory.ts';

/** The example's own fixtures are too small to show in the memory of a process, even ten times over. */
const BASE = { rows: 20_000, files: 500, bytesPerFile: 20_000 };

export async function example(): Promise<void> {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
  try {
    await compareTime(join(home, 'time'));
    const small = await measureMemory(join(home, 'small'), 1);
    const large = await measureMemory(join(home, 'large'), 10);
    console.log(
      `example: ${small.toFixed(0)} MiB with ${BASE.rows} more rows and ${BASE.files} more files, ${large.toFixed(0)} MiB with ten times ` +
        `as many: ratio ${(large / small).toFixed(2)} (target: at most 2)`,
    );
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

async function compareTime(project: string): Promise<void> {
  await writeExample(project);
  const runExample = (): Promise<void> => runDrill(project);
  const runReference = (): Promise<void> => runDrill(project, 'single-manager', PACKAGE);
  // These fill the cache.
  await runExample();
  await runReference();
  const { ours, plain, ratio } = await against('example against single-manager', runExample, runReference);
  console.log(
    `example: ${ours.toFixed(1)} s, single-manager ${plain.toFixed(1)} s: ratio ${ratio.toFixed(2)} (target: at most 1.2)`,
  );
}

/** Returns the peak of the drill's process, in MiB. No other drill may run on the machine. */
async function measureMemory(project: string, factor: number): Promise<number> {
  await writeExample(project);
  const fixtures = join(project, 'example/fixtures');
  await appendFile(
    join(fixtures, 'shop.sql'),
    `INSERT INTO orders (customer_id, cents) SELECT 1, generate_series(1, ${factor * BASE.rows});\n`,
  );
  for (let index = 0; index < factor * BASE.files; index++)
    await writeFile(join(fixtures, `uploads/${index}.bin`), randomBytes(BASE.bytesPerFile));
  using memory = watchMemory(DRILL_PROCESS);
  await runDrill(project);
  return memory.peak;
}

/** Each run starts without earlier reports, as in CI. @throws unless the drill recovered */
async function runDrill(project: string, drill = 'drills/example.drill.yml', cwd = project): Promise<void> {
  const options = ['--no-check', '--reports', join(project, 'reports', id())];
  await runProgram(process.execPath, [MAIN, 'run', drill, ...options], { cwd });
}
