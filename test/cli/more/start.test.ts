// start.mjs in a small project with a stand-in for npm: what it installs, when, and how it starts the program.
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { ROOT } from '../../support/program.ts';

/** Logs each call, waits for the file of NPM_WAITS_FOR, and installs one program. */
const NPM = `
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
const parent = process.ppid;
appendFileSync(process.env.NPM_LOG, process.argv.slice(2).join(' ') + '\\n');
if (process.env.NPM_FAILS) { console.error('npm error code ENOTFOUND\\nnpm error no such host'); process.exit(1); }
mkdirSync('node_modules/.bin', { recursive: true });
const file = process.env.NPM_WAITS_FOR;
while (file && !existsSync(file) && process.ppid === parent) await new Promise((done) => setTimeout(done, 20));
// Orphaned by a killed start, and with its directory removed, Node.js would spin while it reports the error.
if (process.ppid !== parent) process.kill(process.pid, 'SIGKILL');
writeFileSync('node_modules/.bin/hello', '#!/bin/sh\\necho "hello $*"; exit 7\\n', { mode: 0o755 });
`;
const MAIN = `
const args = process.argv.slice(2);
if (args[0] === 'wait') {
  process.on('SIGTERM', () => process.exit(5));
  console.log('ready');
  setInterval(() => {}, 1000);
} else {
  console.log(args[0] === 'node' ? process.execPath : JSON.stringify(args));
  process.exitCode = 3;
}
`;

/** What runs before there are dependencies. */
const PLAIN_JAVASCRIPT = [
  ...['src/cli/start.mjs', 'src/cli/install.mjs', 'src/cli/head-start.mjs'],
  ...['src/cli/start-error.mjs'],
  ...[
    'src/support/lock.mjs',
    'src/support/node-version.mjs',
    'src/support/cache-directory.mjs',
    'src/support/program/search-path.mjs',
    'src/lab/image/base.mjs',
    'src/lab/image/cache.mjs',
    'src/lab/progress.mjs',
  ],
];

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  for (const folder of ['src/cli', 'src/support/program', 'src/lab/image', 'npm'])
    await mkdir(join(project, folder), { recursive: true });
  for (const file of PLAIN_JAVASCRIPT) await copyFile(join(ROOT, file), join(project, file));
  await writeFile(join(project, 'package.json'), '{"type":"module"}');
  await writeFile(join(project, 'package-lock.json'), '{}');
  await writeFile(join(project, 'src/cli/main.ts'), MAIN);
  await writeFile(join(project, 'npm/npm-cli.js'), NPM);
});
afterEach(() => rm(project, { recursive: true, force: true }));

const log = (): string => join(project, 'npm.log');
/** With `NPM_WAITS_FOR` this, an installation ends when the test writes the file. */
const signal = (): string => join(project, 'npm-may-end');
const installs = async (): Promise<number> =>
  existsSync(log()) ? (await readFile(log(), 'utf8')).trim().split('\n').length : 0;

const start = (words: readonly string[], env: Record<string, string> = {}) =>
  execa(process.execPath, [join(project, 'src/cli/start.mjs'), ...words], {
    // With an engine, nothing is made for the embedded lab.
    env: {
      DOCKER_HOST: 'unix:///engine',
      ...env,
      npm_execpath: join(project, 'npm/npm-cli.js'),
      NPM_LOG: log(),
    },
    reject: false,
  });

test('installs at the first start and prints that, then stays quiet; passes on arguments and exit code', async () => {
  const first = await start(['run', 'a b', '--keep']);
  expect(first).toMatchObject({ exitCode: 3, stdout: '["run","a b","--keep"]' });
  expect(first.stderr).toContain('installing the dependencies');
  expect(await start(['list'])).toMatchObject({ exitCode: 3, stdout: '["list"]', stderr: '' });
  expect(await installs()).toBe(1);
});

/** Makes its last argument an empty directory. */
const MMDEBSTRAP = '#!/bin/sh\nfor last; do :; done\n[ "$last" = --version ] || mkdir "$last"\n';

test.for(['run', 'test'])('%s makes the base of all images during the installation', async (command) => {
  const tools = join(project, 'tools');
  await mkdir(tools);
  await writeFile(join(tools, 'mmdebstrap'), MMDEBSTRAP, { mode: 0o755 });
  const cache = join(project, 'cache');
  const env = {
    PATH: `${tools}:${process.env['PATH']}`,
    DOCKER_HOST: '',
    DOCKER_CONTEXT: '',
    SWARM_DRILL_CACHE: cache,
  };
  const images = async (): Promise<string[]> =>
    (await readdir(join(cache, 'images')).catch(() => [])).filter((name) => /^base-\w+\.tar$/.test(name));
  await start(['list'], env);
  await rm(join(project, 'node_modules'), { recursive: true });
  await start([command, '--engine=ssh://there'], env);
  expect(await images()).toEqual([]);
  await rm(join(project, 'node_modules'), { recursive: true });
  const needsLab =
    process.platform === 'linux' && process.getuid?.() === 0 && !existsSync('/var/run/docker.sock');
  const running = start([command], { ...env, NPM_WAITS_FOR: signal() });
  while (needsLab && (await images()).length === 0) await sleep(20);
  await writeFile(signal(), '');
  expect(await running).toMatchObject({ exitCode: 3, stdout: `["${command}"]` });
  expect(await images()).toHaveLength(needsLab ? 1 : 0);
});

test('does not wait for that base when the program has ended', async () => {
  const tools = join(project, 'tools');
  await mkdir(tools);
  await writeFile(join(tools, 'mmdebstrap'), '#!/bin/sh\n[ "$1" = --version ] || exec sleep 300\n', {
    mode: 0o755,
  });
  const env = {
    PATH: `${tools}:${process.env['PATH']}`,
    DOCKER_HOST: '',
    SWARM_DRILL_CACHE: join(project, 'cache'),
  };
  // It would take longer than a test may.
  expect(await start(['run', '--help'], env)).toMatchObject({ exitCode: 3 });
});

test('installs again when the lock file changes', async () => {
  await start(['list']);
  await writeFile(join(project, 'package-lock.json'), '{"changed":true}');
  await start(['list']);
  expect(await installs()).toBe(2);
});

test('installs once for two parallel starts; the one that waits prints why', async () => {
  const both = [0, 1].map(() => start(['list'], { NPM_WAITS_FOR: signal() }));
  let printed = '';
  for (const { stderr } of both) stderr.on('data', (text: Buffer) => (printed += text.toString()));
  while (!printed.includes('waiting for another process that is installing the dependencies'))
    await sleep(20);
  await writeFile(signal(), '');
  expect((await Promise.all(both)).map(({ exitCode }) => exitCode)).toEqual([3, 3]);
  expect(await installs()).toBe(1);
});

test('leaves no partial installation when killed, and installs at the next start', async () => {
  const killed = start(['list'], { NPM_WAITS_FOR: signal() });
  while ((await installs()) === 0) await sleep(20);
  killed.kill('SIGKILL');
  await killed;
  expect(existsSync(join(project, 'node_modules'))).toBe(false);
  expect(await start(['list'])).toMatchObject({ exitCode: 3, stdout: '["list"]' });
  expect(await installs()).toBe(2);
  expect((await readdir(project)).filter((name) => name.startsWith('.install-'))).toEqual([]);
});

test('exits with 2 when npm fails, prints command, output and what to do, and keeps the previous installation', async () => {
  await start(['list']);
  await writeFile(join(project, 'package-lock.json'), '{"changed":true}');
  const { exitCode, stdout, stderr } = await start(['list'], { NPM_FAILS: '1' });
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  expect(stderr).toContain('npm ci: failed (exit code 1)');
  expect(stderr).toContain('command: npm ci');
  expect(stderr).toContain('npm error no such host');
  expect(stderr).toContain('what to do: ');
  expect(existsSync(join(project, 'node_modules/.bin/hello'))).toBe(true);
});

test('runs a program in node_modules/.bin with exec, and passes on its exit code', async () => {
  expect(await start(['exec', 'hello', 'you'])).toMatchObject({ exitCode: 7, stdout: 'hello you' });
});

test('runs in the Node.js that started it, also at the first start', async () => {
  expect((await start(['node'])).stdout).toBe(process.execPath);
});

test.each(['20.19.0', '24.21.0', '25.11.0', '26.9.0'])(
  'refuses Node.js %s before it installs anything',
  async (node) => {
    const older = `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${node}' } })`;
    const { exitCode, stderr } = await start(['list'], {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(older)}`,
    });
    expect(exitCode).toBe(2);
    expect(stderr).toContain(`expected Node.js 26.10 or newer, got ${node}`);
    expect(await installs()).toBe(0);
  },
);

test('npm link changes no file of the repository: its programs are executable already', async () => {
  const { bin } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as {
    bin: Record<string, string>;
  };
  for (const file of Object.values(bin))
    expect((await stat(join(ROOT, file))).mode & 0o111, file).toBe(0o111);
});

test('exits with 64 for exec of a missing program', async () => {
  const { exitCode, stderr } = await start(['exec', 'nope']);
  expect(exitCode).toBe(64);
  expect(stderr).toContain('expected a program in node_modules/.bin, got "nope"');
});

test('leaves a signal to the program, and exits with its exit code', async () => {
  const waiting = start(['wait']);
  await once(waiting.stdout, 'data');
  waiting.kill('SIGTERM');
  expect(await waiting).toMatchObject({ exitCode: 5 });
});
