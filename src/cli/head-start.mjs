// The first run on a machine without Docker: what all images start from is made while the dependencies are installed.
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { promisify } from 'node:util';
import { DEBIAN_SUITE, debianBase, installMmdebstrap } from '../lab/image/base.mjs';

/**
 * Best effort: the run looks for an engine properly, makes what is missing, and reports what fails.
 * @param {string[]} args of the program
 * @param {AbortSignal} signal ends it: the program would wait for it otherwise
 */
export async function makeBase(args, signal) {
  if (!needsLab(args)) return;
  /** @type {import('../lab/image/base.mjs').Run} */
  const run = (file, options, { env }) =>
    promisify(execFile)(file, options, { signal, maxBuffer: Infinity, env: { ...process.env, ...env } });
  try {
    await installMmdebstrap(run);
    await debianBase(DEBIAN_SUITE, run);
  } catch {
    // The run does it again.
  }
}

/**
 * Whether the run will probably need the embedded lab. The quick tests have a drill.
 * @param {string[]} args
 */
const needsLab = ([command, ...options]) =>
  (command === 'run' || (command === 'test' && options.length === 0)) &&
  process.platform === 'linux' &&
  process.getuid?.() === 0 &&
  !process.env['DOCKER_HOST'] &&
  !process.env['DOCKER_CONTEXT'] &&
  !options.some((option) => option.startsWith('--engine')) &&
  !existsSync('/var/run/docker.sock');
