#!/usr/bin/env node
// The entry point. In a clone it installs the dependencies, which npm has done for an installed package. Then it runs
// main.ts, or in a package the file compiled from it. Plain JavaScript, so that an old Node.js can say that it is too old.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import module from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { completeSearchPath } from '../support/program/search-path.mjs';
import { requireNode } from '../support/node-version.mjs';
import { requireTypeStripping, StartError } from './start-error.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const isClone = existsSync(join(root, 'src'));
const modules = isClone ? join(root, 'node_modules') : dirname(root);

completeSearchPath();

const ended = new AbortController();
process.once('exit', () => ended.abort());
try {
  requireNode(StartError);
  const args = process.argv.slice(2);
  await (isClone ? startClone(args) : runMain());
} catch (error) {
  if (!(error instanceof StartError)) throw error;
  console.error(`swarm-drill: ${error.message}`);
  process.exitCode = error.exitCode;
} finally {
  ended.abort();
}

/** @param {string[]} args */
async function startClone(args) {
  requireTypeStripping();
  const [{ installDependencies }, { makeBase }] = await Promise.all([
    import('./install.mjs'),
    import('./head-start.mjs'),
  ]);
  await installDependencies(root, () => makeBase(args, ended.signal));
  // Linters have to run on sources with mistakes, too.
  await (args[0] === 'exec' ? exec(args.slice(1)) : runMain());
}

async function runMain() {
  // Node.js keeps what it has compiled: that is most of the time of a start. The variable is for the processes of drills.
  const kept = join(modules, '.cache', 'swarm-drill');
  module.enableCompileCache(kept);
  process.env['NODE_COMPILE_CACHE'] ??= kept;
  await import('./main.ts');
}

/** Runs a program of node_modules/.bin, and passes on signals and its exit code. @param {string[]} words */
function exec([program = '', ...args]) {
  const file = join(modules, '.bin', program);
  if (!program || !existsSync(file))
    throw new StartError(`exec: expected a program in node_modules/.bin, got "${program}"`, 64);
  const child = spawn(file, args, { stdio: 'inherit' });
  /** @type {NodeJS.Signals[]} */
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  for (const signal of signals) process.on(signal, () => child.kill(signal));
  return new Promise((done, fail) => {
    child.once('error', (error) => fail(new StartError(`cannot start ${file}: ${error.message}`)));
    child.once('exit', (code, signal) => {
      for (const name of signals) process.removeAllListeners(name);
      if (signal) process.kill(process.pid, signal);
      process.exitCode = code ?? 2;
      done(undefined);
    });
  });
}
