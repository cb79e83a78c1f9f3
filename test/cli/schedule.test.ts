// That no test and no built-in drill is left out of the schedule, and that a skipped test is named.
import { globSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { listParts } from '../schedule/full/select.ts';
import { patternsOf, PROJECTS } from '../schedule/projects.ts';
import { ROOT, swarmDrill } from '../support/program.ts';

/** Returns the files of tests below `cwd` that no project has. */
async function findUnscheduled(cwd: string): Promise<string[]> {
  const scheduled = new Set<string>();
  for (const project of Object.values(PROJECTS)) {
    if (!('files' in project)) continue;
    const { include, exclude } = patternsOf(project);
    for (const file of globSync(include, { cwd, exclude })) scheduled.add(file);
  }
  const all = globSync('**/*.{test,spec}.{ts,mts,js,mjs}', {
    cwd,
    exclude: ['node_modules', 'reports'],
  });
  return all.filter((file) => !scheduled.has(file)).sort();
}

async function folderWith(files: Readonly<Record<string, string>>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-schedule-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(join(folder, name, '..'), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

test('every file of tests belongs to a project', async () => {
  expect(await findUnscheduled(ROOT)).toEqual([]);
  const added = {
    'test/new/one.test.ts': '',
    'test/cli/new/two.test.ts': '',
    'test/unit/three.test.ts': '',
  };
  expect(await findUnscheduled(await folderWith(added))).toEqual([
    'test/cli/new/two.test.ts',
    'test/new/one.test.ts',
  ]);
});

test('no file of tests belongs to two projects', () => {
  const names = listParts(PROJECTS, ROOT, []).flatMap((part) => part.names);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});

test('every pattern of the table finds a file', async () => {
  const patterns = Object.values(PROJECTS).flatMap((project) => ('files' in project ? project.files : []));
  for (const pattern of patterns)
    expect(globSync(`test/${pattern}.test.ts`, { cwd: ROOT }), pattern).not.toEqual([]);
});

test('.ci/full runs every built-in drill once', async () => {
  const commands = listParts(PROJECTS, ROOT, []).flatMap((part) => part.commands ?? []);
  const drills = JSON.parse((await swarmDrill('list', '--json')).stdout) as {
    name: string;
    tags: string[];
  }[];
  expect(drills.length).toBeGreaterThan(80);
  const countRuns = (tags: readonly string[]): number =>
    commands.filter((command) => tags.some((tag) => command.includes(`--tag ${tag}`))).length;
  expect(drills.filter(({ tags }) => countRuns(tags) !== 1)).toEqual([]);
});

test('the scripts are refused a time that the table does not have', async () => {
  const args = ['test/schedule/print-steps.ts', 'chnage'];
  expect(await execa(process.execPath, args, { cwd: ROOT, reject: false })).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringMatching(/expected one of .*change.*, got "chnage"/),
  });
});

test('skipped tests are counted, in one line for each thing that they lack', async () => {
  const folder = await folderWith({
    'vitest.config.mjs': `
      import { SkippedReporter } from '${ROOT}/test/schedule/skipped.ts';
      export default { test: { reporters: [new SkippedReporter()] } };`,
    'some.test.mjs': `
      import { describe, test } from 'vitest';
      import { needs, skipWithout } from '${ROOT}/test/support/needs.ts';
      describe('with a lamp', needs('bash', { 'a lamp': false, 'a desk': true }), () => test.for([1, 2])('reads %i', () => {}));
      test('begins', (context) => skipWithout(context, { 'a pen': false }));
      test('runs', needs('bash'), () => {});
      test.skip('is forgotten', () => {});`,
  });
  await symlink(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  const { stdout } = await execa(join(ROOT, 'node_modules/.bin/vitest'), ['run'], { cwd: folder });
  expect(stdout.split('\n')).toEqual([
    'skipped: 2 tests, because this machine lacks a lamp (some.test.mjs)',
    'skipped: 1 test, because this machine lacks a pen (some.test.mjs)',
    'skipped: 1 test, without a reason (some.test.mjs)',
  ]);
});
