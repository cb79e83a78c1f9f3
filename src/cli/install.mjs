// Installs the dependencies once per lock file. npm runs in a separate directory, and the complete result is moved into place,
// so that a start that is killed during the installation, or runs in parallel with another, leaves no broken node_modules.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { constants, setPriority } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { withLock } from '../support/lock.mjs';
import { StartError } from './start-error.mjs';

const runFile = promisify(execFile);
const STAMP = '.swarm-drill';
const STAGING = '.install-';
const MANIFESTS = ['package.json', 'package-lock.json'];

/**
 * @param {string} root
 * @param {() => unknown} alongside is called when an installation begins
 * @throws {StartError} when npm fails
 */
export async function installDependencies(root, alongside) {
  const key = keyOf(root);
  if (isInstalled(root, key)) return;
  await withLock(
    join(root, 'node_modules'),
    async () => {
      if (!isInstalled(root, key)) await install(root, key, alongside);
    },
    { waiting: () => print('waiting for another process that is installing the dependencies') },
  );
}

/** @param {string} root */
function keyOf(root) {
  const hash = createHash('sha256').update(`${process.platform} ${process.arch}\n`);
  for (const file of MANIFESTS) hash.update(readFileSync(join(root, file)));
  return hash.digest('hex');
}

/**
 * @param {string} root
 * @param {string} key
 */
function isInstalled(root, key) {
  const stamp = join(root, 'node_modules', STAMP);
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === key;
}

/**
 * @param {string} root
 * @param {string} key
 * @param {() => unknown} alongside
 */
async function install(root, key, alongside) {
  print('installing the dependencies (npm ci); needed once');
  for (const leftover of readdirSync(root).filter((name) => name.startsWith(STAGING)))
    remove(join(root, leftover));
  const staging = join(root, `${STAGING}${process.pid}`);
  alongside();
  try {
    mkdirSync(staging);
    for (const file of [...MANIFESTS, '.npmrc'])
      if (existsSync(join(root, file))) copyFileSync(join(root, file), join(staging, file));
    await npmCi(staging);
    const modules = join(staging, 'node_modules');
    writeFileSync(join(modules, STAMP), key);
    if (existsSync(join(root, 'node_modules'))) renameSync(join(root, 'node_modules'), join(staging, 'old'));
    renameSync(modules, join(root, 'node_modules'));
  } catch (error) {
    if (error instanceof StartError) throw error;
    throw new StartError(
      `cannot install the dependencies in ${root}: ${error instanceof Error ? error.message : error}`,
    );
  } finally {
    remove(staging);
  }
}

/** @param {string} directory */
async function npmCi(directory) {
  // The lock file has the hash of each package: one that npm has already needs no question to the registry.
  const args = [
    ...['ci', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'],
    ...['--include=dev', '--include=optional'],
  ];
  const [file, ...leading] = npm();
  try {
    const installing = runFile(file, [...leading, ...args, `--prefix=${directory}`], {
      cwd: directory,
      maxBuffer: Infinity,
    });
    // What is made alongside takes longer, and uses one processor. Without a pid, npm did not start.
    const { pid } = installing.child;
    if (pid) setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL);
    await installing;
  } catch (error) {
    const {
      code,
      signal,
      message,
      stdout = '',
      stderr = '',
    } = /** @type {import('node:child_process').ExecFileException} */ (error);
    const reason = signal ?? (typeof code === 'number' ? `exit code ${code}` : message);
    const lines = `${stdout}${stderr}`
      .split('\n')
      .filter((line) => line.trim() && !/^npm (warn|notice)/i.test(line));
    throw new StartError(
      [
        `npm ci: failed (${reason}); the dependencies are not installed`,
        `command: npm ${args.join(' ')}`,
        'output:',
        ...lines.slice(-15).map((line) => `  ${line}`),
        'what to do: Check that `npm ping` works and that 400 MB of disk are free, then start again.',
      ].join('\n'),
    );
  }
}

/** Returns the npm that runs this script, else the one in PATH. @returns {[string, ...string[]]} */
function npm() {
  const running = process.env['npm_execpath'];
  return running && basename(running) === 'npm-cli.js' ? [process.execPath, running] : ['npm'];
}

/** @param {string} path */
function remove(path) {
  rmSync(path, { recursive: true, force: true });
}

/** @param {string} text */
function print(text) {
  console.error(`swarm-drill: ${text}`);
}
