// swarm-drill installed in another project: whose drills it uses, what it tells people to type there, and a drill that runs.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { InstalledPackage } from '../support/installed-package.ts';

let project: InstalledPackage;
beforeAll(async () => (project = await InstalledPackage.create()), 600_000);
afterAll(() => project[Symbol.asyncDispose]());

const NO_ENGINE = ['--engine', 'unix:///nowhere/docker.sock'];
const DRILL = 'drills/letters.drill.ts';

test('lists the drills of the project, and none of its own', async () => {
  const { stdout } = await project.swarmDrill('list', '--json');
  expect(JSON.parse(stdout)).toMatchObject([{ name: 'letters', file: DRILL }]);
});

test('finds the project from a directory below it, where its reports stay', async () => {
  const below = join(project.home, 'deploy');
  await mkdir(below);
  const { stdout, stderr } = await project.run('sh', '-c', 'cd deploy && npx swarm-drill list');
  expect(stdout, stderr).toContain('../drills/letters.drill.ts');
  const missing = await project.run('sh', '-c', 'cd deploy && npx swarm-drill status');
  expect(missing.stdout).toContain('found no runs in the directory ../reports');
});

test('says how to start where there is no drill', async () => {
  await project.run('mv', 'drills', 'elsewhere');
  const { exitCode, stderr } = await project.swarmDrill('run');
  await project.run('mv', 'elsewhere', 'drills');
  expect(exitCode).toBe(64);
  expect(stderr).toContain(
    `this project has no drill: there is no *.drill.ts or *.drill.yml in ${project.home}`,
  );
  expect(stderr).toContain('what to do: Run `npx swarm-drill init <compose file>`');
  expect(stderr).toContain('node_modules/swarm-drill/docs/guides/6-your-own-scenario.md');
});

test('doctor looks at this machine', async () => {
  const { exitCode, stdout } = await project.swarmDrill('doctor', '--json', ...NO_ENGINE);
  expect(exitCode).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({ lab: false });
});

test('ci init writes jobs that install the packages of the project and run the program from there', async () => {
  const { stdout, stderr } = await project.swarmDrill('ci', 'init', 'github');
  expect(stderr).toBe('');
  expect(stdout).toContain('`npx swarm-drill keys init`');
  const workflow = await readFile(join(project.home, '.github/workflows/swarm-drill.yml'), 'utf8');
  const action = './node_modules/swarm-drill/entry/github-action';
  expect(workflow).toContain(`- run: npm ci --allow-git=root\n      - uses: ${action}\n`);
  expect((await project.run('ls', action)).stdout).toBe('action.yml\ndrill.sh\nimages.sh');
  expect(workflow).not.toContain('start.mjs');
});

test('writes the file for managers, without the bundler that makes it', async () => {
  expect((await project.run('test', '-e', 'node_modules/esbuild')).exitCode).toBe(1);
  const written = await project.swarmDrill('swarm', 'bundle', '--output', 'swarm-drill.mjs');
  expect(written).toMatchObject({ exitCode: 0, stderr: '' });
  const { exitCode, stdout } = await project.run('./swarm-drill.mjs', 'swarm', 'restore', '--help');
  expect(exitCode).toBe(0);
  expect(stdout).toContain('Usage: node swarm-drill.mjs swarm restore [options]');
});

test('names file and line of a mistake in a drill', async () => {
  const file = join(project.home, 'drills/wrong.drill.ts');
  await writeFile(file, `import { seconds } from 'swarm-drill';\n\nexport default seconds(-1);\n`);
  const { exitCode, stderr } = await project.swarmDrill('run', 'wrong', ...NO_ENGINE);
  await rm(file);
  expect(exitCode).toBe(64);
  expect(stderr).toContain(
    "drills/wrong.drill.ts can't be loaded: expected a duration of at least 0 seconds",
  );
  expect(stderr).toContain('wrong.drill.ts:3');
  expect(stderr).not.toContain('dist/cli');
});

test(
  'has the types of the library, also for those who look into declarations',
  { timeout: 240_000 },
  async () => {
    const options = ['--noEmit', '--module', 'nodenext', '--allowImportingTsExtensions', '--strict'];
    const good = await project.run('npx', 'tsc', ...options, DRILL);
    expect(good).toEqual({ exitCode: 0, stdout: '', stderr: '' });
    const text = await readFile(join(project.home, DRILL), 'utf8');
    const wrong = join(project.home, 'wrong.ts');
    await writeFile(wrong, text.replace('kept.state', 'kept.sate'));
    const { stdout } = await project.run('npx', 'tsc', ...options, 'wrong.ts');
    expect(stdout).toMatch(/^wrong\.ts\(\d+,\d+\): error TS2551: Property 'sate' does not exist/);
    expect(stdout.split('\n')).toHaveLength(1);
  },
);

test('the library can be imported, and the command refuses a Node.js that is too old in words', async () => {
  const program = `import('swarm-drill').then(({ drill }) => console.log(typeof drill), ({ message }) => console.log(message))`;
  expect((await project.run('node', '-e', program)).stdout).toBe('function');
  // Vitest is not installed there.
  const tests = `import('swarm-drill/vitest').then(({ drills }) => console.log(drills().test.name))`;
  expect((await project.run('node', '-e', tests)).stdout).toBe('drills');
  const older = `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.18.3' } })`;
  const preload = `--import=data:text/javascript,${encodeURIComponent(older)}`;
  expect((await project.run('node', preload, 'node_modules/.bin/swarm-drill')).stderr).toContain(
    'expected Node.js 26.10 or newer, got 20.18.3',
  );
});

test('runs the drill of the project, checks its types, and reports there', async () => {
  const { kind, host } = inject('lab');
  // An embedded lab is for one program: this one opens its own.
  const engine = kind === 'engine' ? ['--engine', host] : [];
  const { exitCode, stderr } = await project.swarmDrill('run', 'letters', ...engine);
  expect(exitCode, stderr).toBe(0);
  const report = JSON.parse(
    await readFile(join(project.home, 'reports/latest/letters/report.json'), 'utf8'),
  ) as { readonly rerunCommand: string };
  expect(report).toMatchObject({ name: 'letters', verdict: 'recovered' });
  expect(JSON.stringify(report)).toContain('npx swarm-drill run letters --seed ');
});
