// Files of a commit in their place on a node; here a shell on this machine is the node.
import { mkdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { Checkout } from '../../src/pipeline/backup/methods/stack/git-stack/checkout.ts';
import { createTemporaryDirectory } from '../../src/support/program/git.ts';
import { runProgram, type CommandOptions } from '../../src/support/program/command.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';

const FILES = ['-rf', '.env', '..odd', 'two words', 'html/index.html'];

let directory: string;
let checkout: Checkout;
beforeEach(async () => {
  const temporary = await createTemporaryDirectory();
  onTestFinished(() => temporary[Symbol.asyncDispose]());
  const [commit, tar] = [join(temporary.path, 'commit'), join(temporary.path, 'commit.tar')];
  directory = join(temporary.path, 'place');
  await mkdir(join(commit, 'html'), { recursive: true });
  for (const name of FILES) await writeFile(join(commit, name), name);
  await runProgram('tar', ['-c', '-f', tar, '-C', commit, '.']);
  const exec = ([program = '', ...args]: readonly string[], options?: CommandOptions) =>
    runProgram(program, args, options);
  const swarm = { nodes: [{ name: 'here', exec }] } as unknown as Swarm;
  checkout = await Checkout.unpack(swarm, { tar, prefix: '', directory });
  onTestFinished(() => checkout[Symbol.asyncDispose]());
});

test('puts every file in place, and keeps the mode of a directory that is there', async () => {
  await mkdir(directory, { mode: 0o700 });
  await checkout.place();
  for (const name of FILES) expect(await readFile(join(directory, name), 'utf8')).toBe(name);
  expect((await stat(directory)).mode & 0o777).toBe(0o700);
});

test('fails when a file can not be put in place', async () => {
  await mkdir(join(directory, '.env'), { recursive: true });
  await expect(checkout.place()).rejects.toThrow();
});
