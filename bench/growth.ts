// Whether a drill of a large stack takes longer than its size explains: the same drill of a user's backup with a tenth of everything, and with all.
// `SIZES=0.01,0.1` measures other parts of it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { monotonic } from '../src/support/clock.ts';
import { runProgram } from '../src/support/program/command.ts';
import { PACKAGE } from '../src/support/project.ts';
import { DRILL_PROCESS, watchMemory } from './peak-memory.ts';

const FULL = { files: 1_000_000, tables: 2_000, services: 80 };
const SIZES = (process.env['SIZES'] ?? '0.1,1').split(',').map(Number);

export async function growth(): Promise<void> {
  const seen: { seconds: number; peak: number }[] = [];
  for (const size of SIZES) {
    const home = await mkdtemp(join(tmpdir(), 'swarm-drill-bench-'));
    try {
      const what = await writeProject(home, size);
      console.log(`growth: a drill with ${what}`);
      const one = await runDrill(home);
      seen.push(one);
      console.log(`growth: ${what}: ${one.seconds.toFixed(0)} s, at most ${one.peak.toFixed(0)} MiB`);
    } finally {
      await rm(home, { recursive: true, force: true });
    }
  }
  const [first, last] = [seen[0], seen.at(-1)];
  if (!first || !last || first === last) return;
  console.log(
    `growth: ${((SIZES.at(-1) ?? 1) / (SIZES[0] ?? 1)).toFixed(0)} times the size takes ` +
      `${(last.seconds / first.seconds).toFixed(1)} times the time and ${(last.peak / first.peak).toFixed(1)} times the memory`,
  );
}

/** Writes a project with a stack, its backup, and the drill of it, in JSON, which is YAML. @returns what there is */
async function writeProject(home: string, size: number): Promise<string> {
  const [files, tables, services] = [FULL.files, FULL.tables, FULL.services].map((all) =>
    Math.ceil(all * size),
  ) as [number, number, number];
  const database = {
    image: 'postgres:17',
    environment: { POSTGRES_PASSWORD: 'bench', POSTGRES_DB: 'shop' },
    volumes: ['db:/var/lib/postgresql/data', 'uploads:/srv/uploads'],
  };
  const worker = { image: 'postgres:17', command: ['sleep', 'infinity'] };
  const others = Array.from({ length: services - 1 }, (_, n) => [`worker-${n}`, worker] as const);
  await mkdir(join(home, 'drills'));
  await writeFile(
    join(home, 'shop.yml'),
    JSON.stringify({
      services: { db: database, ...Object.fromEntries(others) },
      volumes: { db: {}, uploads: {} },
    }),
  );
  await writeFile(
    join(home, 'drills/shop.drill.yml'),
    JSON.stringify({
      stack: { shop: '../shop.yml' },
      from: { directory: '../backup' },
      restore: { db: { postgres: 'shop.sql' }, uploads: { files: 'uploads' } },
      expect: [{ sql: 'select count(*) from t0', equals: 100 }],
    }),
  );
  // In folders of 1,000, as applications keep them.
  for (let n = 0; n < files; n++) {
    const folder = join(home, 'backup/uploads', String(Math.floor(n / 1000)));
    if (n % 1000 === 0) mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, `${n}.txt`), `file ${n}\n`);
  }
  const rows = Array.from({ length: 100 }, (_, n) => `${n}\trow ${n}`).join('\n');
  const table = (_: unknown, n: number): string =>
    `CREATE TABLE public.t${n} (id bigint PRIMARY KEY, text text);\nCOPY public.t${n} (id, text) FROM stdin;\n${rows}\n\\.\n`;
  await writeFile(join(home, 'backup/shop.sql'), Array.from({ length: tables }, table).join('\n'));
  return `${files} files, ${tables} tables and ${services} services`;
}

/** @returns seconds from the command to the report, and the most memory that the drill's process took, in MiB */
async function runDrill(home: string): Promise<{ seconds: number; peak: number }> {
  using memory = watchMemory(DRILL_PROCESS);
  const began = monotonic();
  // The usual limit of half an hour would end what is to be measured.
  const argv = [join(PACKAGE, 'src/cli/start.mjs'), 'run', 'shop', '--drill-limit', '600'];
  await runProgram('node', argv, { cwd: home });
  return { seconds: monotonic() - began, peak: memory.peak };
}
