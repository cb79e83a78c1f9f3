// Runs that overlap in one project, or in two containers with one host name, leave each other's files alone.
import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createHome } from '../../src/lab/embedded-homes.ts';
import { findBreaks, parseLedger } from '../../src/records/history/ledger.ts';
import { writeDumpDrills } from '../../src/runner/select/given-dumps.ts';
import { withLock } from '../../src/support/lock.mjs';
import { ownerOf, tagOf } from '../../src/support/owner.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';
import { needs } from '../support/needs.ts';
import { MAIN, ROOT } from '../support/program.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(directory, { recursive: true });
});

test('two dumps whose drills have one name keep their own drill files', async () => {
  const write = async (name: string) => {
    await writeFile(join(directory, name), dumpOfShop());
    const [drill] = await writeDumpDrills([join(directory, name)], [], {
      reports: join(directory, 'reports'),
    });
    return drill ?? expect.fail();
  };
  const [first, second] = [await write('shop-01.sql'), await write('shop-02.sql')];
  expect(first.name).toBe(second.name);
  expect(await readFile(first.file, 'utf8')).toContain('/shop-01.sql');
  expect(await readFile(second.file, 'utf8')).toContain('/shop-02.sql');
  expect(await write('shop-01.sql')).toEqual(first);
});

test.for([
  ['watch', 'watch/single-manager', 'single-manager'],
  ['run-for-vitest', 'vitest', join(ROOT, 'drills/single-manager.drill.ts')],
] as const)('%s waits while another one writes to its directory', async ([command, used, drill]) => {
  await withLock(join(directory, 'reports', used), async () => {
    const second = execa(process.execPath, [MAIN, command, drill], {
      cwd: directory,
      env: { DOCKER_HOST: `unix://${directory}/missing.sock` },
      all: true,
      reject: false,
    });
    for await (const line of second.iterable({ from: 'all' }))
      if (line.includes('waiting until it ends')) second.kill('SIGKILL');
    expect(await second).toMatchObject({ signal: 'SIGKILL' });
  });
  expect(await readdir(directory)).toEqual([]);
});

/** Runs a module as the first process of a new PID namespace, which has the name of this host. */
const inContainer = (code: string) =>
  execa('unshare', [
    '--pid',
    '--fork',
    '--mount-proc',
    process.execPath,
    '--input-type=module',
    '--eval',
    code,
  ]);
const imported = (module: string): string => `(await import(${JSON.stringify(join(ROOT, 'src', module))}))`;

test(
  'a sweep in another container spares the files of a run for a day',
  needs('root', 'unshare'),
  async () => {
    vi.stubEnv('SWARM_DRILL_CACHE', directory);
    const output = join(directory, 'manifest.json.gz');
    const [lab, cache] = [await createHome(), join(directory, `stores/${ownerOf(process.pid)}:abc`)];
    const temporary = `${output}.${tagOf(process.pid)}.tmp`;
    await mkdir(cache, { recursive: true });
    await writeFile(temporary, '');
    const sweep = async (): Promise<number> => {
      await inContainer(`await ${imported('lab/embedded-homes.ts')}.sweepEmbedded({ all: true });
await ${imported('sources/cache.ts')}.sweepStoreCaches();
await ${imported('operations/manifest/output.ts')}.removeTemporaryFiles(${JSON.stringify(output)});`);
      const left = (await readdir(directory, { recursive: true })).map((name) => join(directory, name));
      return [lab, cache, temporary].filter((path) => left.includes(path)).length;
    };
    expect(await sweep()).toBe(3);
    const yesterday = new Date(Date.now() - 25 * 3_600_000);
    for (const path of [join(lab, 'owner'), cache, temporary]) await utimes(path, yesterday, yesterday);
    expect(await sweep()).toBe(0);
  },
);

test(
  'processes in different network namespaces append to one ledger without a fork',
  needs('root'),
  async () => {
    const entry = { event: 'removed', run: 'one', directory: 'one', statement: null, reason: 'too old' };
    const append = `const { appendEntry } = await import(${JSON.stringify(join(ROOT, 'src/records/evidence/ledger/append.ts'))});
    const [reports, entry, at] = process.argv.slice(1);
    await new Promise((done) => setTimeout(done, at - Date.now()));
    for (let turn = 0; turn < 40; turn++) await appendEntry(reports, JSON.parse(entry));`;
    const node = [
      process.execPath,
      '--input-type=module',
      '--eval',
      append,
      directory,
      JSON.stringify(entry),
      `${Date.now() + 3000}`,
    ];
    await Promise.all([1, 2, 3].map(() => execa('unshare', ['--net', ...node])));
    const text = await readFile(join(directory, 'ledger.jsonl'), 'utf8');
    expect([parseLedger(text).lines, await findBreaks(directory, text)]).toEqual([120, []]);
    expect(await readdir(directory)).toEqual(['ledger.jsonl']);
  },
);
