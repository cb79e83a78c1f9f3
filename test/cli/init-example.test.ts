// `init --example` never replaces a file. test/backup-jobs/ci-nights.test.ts runs the drills that it writes.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { MAIN } from '../support/program.ts';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
});
afterEach(() => rm(project, { recursive: true }));

const init = (...args: string[]) =>
  execa(process.execPath, [MAIN, 'init', '--example', ...args], { cwd: project, reject: false });

test.for([
  ['example/stack.yml', 'example/stack.yml: already exists'],
  ['example', 'cannot create the directory ./example, because a file has that name'],
] as const)('writes nothing if the file %s is in the way', async ([name, message]) => {
  const file = join(project, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, 'mine');
  const { exitCode, stderr } = await init();
  expect(exitCode).toBe(64);
  expect(stderr).toContain(`swarm-drill: ${message}`);
  expect(await readdir(project)).toEqual(['example']);
  expect(await readFile(file, 'utf8')).toBe('mine');
});

test.for(['--force', 'compose.yml'])('refuses %s', async (argument) => {
  expect((await init(argument)).exitCode).toBe(64);
  expect(await readdir(project)).toEqual([]);
});
