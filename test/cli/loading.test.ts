// What the program loads at its start. Reading and compiling modules is most of the time of a short command.
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { GROUPS, LISTINGS } from '../../src/cli/listings.ts';
import { drillResult, night, reportsWith } from '../support/history/ledger.ts';
import { MAIN, ROOT, swarmDrill } from '../support/program.ts';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-loading-'));
  await mkdir(join(project, 'drills'));
});
afterEach(() => rm(project, { recursive: true, force: true }));

/** Returns the files that a command loads, from the root of the clone. V8 lists them when it records coverage. */
async function loadedBy(...args: string[]): Promise<string[]> {
  const folder = await mkdtemp(join(project, 'coverage-'));
  const env = { NODE_V8_COVERAGE: folder, SWARM_DRILL_OFFLINE: '1' };
  await execa(process.execPath, [MAIN, ...args], { cwd: project, env });
  const root = pathToFileURL(join(ROOT, '/')).href;
  const urls: string[] = [];
  for (const name of await readdir(folder)) {
    const { result } = JSON.parse(await readFile(join(folder, name), 'utf8')) as {
      result: { url: string }[];
    };
    urls.push(...result.map(({ url }) => url));
  }
  return urls.filter((url) => url.startsWith(root)).map((url) => url.slice(root.length));
}

const matching = (files: readonly string[], pattern: RegExp): string[] =>
  files.filter((file) => pattern.test(file));

test('--help lists each command as the command describes itself', async () => {
  // A command that is named among the arguments is loaded.
  const ofCommands = await swarmDrill('--help', ...Object.keys(LISTINGS));
  expect(ofCommands.stdout).toContain('Test a backup:');
  expect(await swarmDrill('--help'), 'src/cli/listings.ts is out of date').toEqual(ofCommands);
});

test('--help lists each command under a task, with init and run first', async () => {
  const { stdout } = await swarmDrill('--help');
  const [, listed = ''] = /\n\n(Test a backup:\n[^]*)Examples:/.exec(stdout) ?? [];
  const names = [...listed.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name);
  expect(names.slice(0, 2)).toEqual(['init', 'run']);
  expect(names).toEqual([...Object.values(GROUPS).flat(), 'help']);
  expect(stdout, 'a command has no group in src/cli/listings.ts').not.toContain('Commands:');
  expect(stdout).toMatch(/run backups\/shop\.dump[^]*run shop --image/);
});

test('--help loads no command and no large library', async () => {
  const loaded = await loadedBy('--help');
  expect(loaded).toContain('src/cli/main.ts');
  expect(matching(loaded, /^src\/cli\/commands\/|^node_modules\/(?:zod|yaml|execa|dockerode)\//)).toEqual([]);
});

test('`help` loads the command that it is asked about, and no other', async () => {
  const loaded = await loadedBy('help', 'status');
  expect(matching(loaded, /^src\/cli\/commands\/(?:status|run|validate)\.ts$/)).toEqual([
    'src/cli/commands/status.ts',
  ]);
});

test('status, which monitors call often, loads nothing that runs drills', async () => {
  await using reports = await reportsWith([night(new Date().toISOString(), [drillResult({})])].flat());
  const loaded = await loadedBy('status', '--reports', reports.path);
  expect(loaded).toContain('src/cli/commands/status.ts');
  expect(matching(loaded, /^src\/(?:drill-kinds|lab\/swarm)\/|^node_modules\/(?:dockerode|jiti)\//)).toEqual(
    [],
  );
});

test('validate loads nothing that writes reports, starts containers or compiles TypeScript for a drill in YAML', async () => {
  await execa(process.execPath, [MAIN, 'init', '--example'], { cwd: project });
  const loaded = await loadedBy('validate', 'example');
  expect(loaded).toContain('src/cli/commands/validate.ts');
  expect(
    matching(
      loaded,
      /mustache|node_modules\/(?:testcontainers|jiti|age-encryption)\/|node_modules\/typescript\//,
    ),
  ).toEqual([]);
});
