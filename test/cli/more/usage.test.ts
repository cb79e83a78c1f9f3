// A usage error exits with 64 and states what was expected and what was given; help and version exit with 0.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { readVersion } from '../../../src/support/version.ts';
import { MAIN, swarmDrill, swarmDrillAlone, swarmDrillWith } from '../../support/program.ts';

/** A run without a lab is reported, too. */
const REPORTS = join(tmpdir(), `swarm-drill-usage-${process.pid}`);
afterAll(() => rmSync(REPORTS, { recursive: true, force: true }));

test.each([
  [
    'an unknown drill',
    ['run', 'totl-loss'],
    ['got "totl-loss"', 'Did you mean "total-loss"?', '`node src/cli/start.mjs list`'],
  ],
  [
    'an unknown drill that is similar to none',
    ['run', 'xyz'],
    ['got "xyz"', '`node src/cli/start.mjs list`'],
  ],
  ['a file that does not exist', ['run', 'x/y.drill.ts'], ['x/y.drill.ts: no such file']],
  [
    'an unknown command',
    ['lst'],
    ["unknown command 'lst'", 'Did you mean list', 'init, run, validate, list'],
  ],
  ['no command', [], ['swarm-drill run', 'Test a backup:']],
  ['an unknown option', ['run', '--rtoo', '5'], ["unknown option '--rtoo'", 'Did you mean --rto', '--rpo']],
  ['an objective that is not a number', ['run', '--rto', 'abc'], ['seconds above 0, got "abc"']],
  ['a negative objective', ['run', '--rpo=-5'], ['seconds above 0, got "-5"']],
  ['a drill limit of nothing', ['run', '--drill-limit', '0'], ['minutes above 0 and at most 10000, got "0"']],
  ['an empty objective', ['run', '--rto='], ['seconds above 0, got ""']],
  ['an unknown size', ['run', '--size', 'huge'], ['Expected small, medium, large, got "huge"']],
  [
    'an engine version that is none',
    ['run', '--engine-version', '29-dind'],
    ['a Docker version like 29, 28.5 or 29.1.3, got "29-dind"'],
  ],
  ['an option without its value', ['run', '--seed'], ["'--seed <text>' argument missing"]],
  [
    'report without a directory',
    ['report'],
    ["missing required argument 'directory'", 'directory: directory of a run'],
  ],
  ['report of two directories', ['report', 'a', 'b'], ['expected one directory, got 2', '--merge']],
  [
    'an exception for two runs',
    ['attest', 'a', 'b', '--as', 'exception'],
    ['attest --as exception: expected one run, got 2'],
  ],
  ['an unknown tag', ['run', '--tag', 'hourly'], ['Expected smoke, nightly, weekly, got "hourly"']],
  [
    'a shard above the number of shards',
    ['run', '--shard', '4/3'],
    ['Expected a shard like 2/3', 'got "4/3"'],
  ],
  ['a shard 0', ['run', '--shard', '0/3'], ['counted from 1, got "0/3"']],
  [
    'more shards than drills',
    ['run', 'single-manager', '--shard', '2/2'],
    ['shard 2 has nothing to run, because there are more shards (2) than selected drills (1)'],
  ],
  [
    'a tag that no selected drill has',
    ['run', 'single-manager', '--tag', 'weekly'],
    [
      'none of the drills that you named has the tag weekly',
      'Choose another tag: smoke (1 drill), nightly (1 drill).',
      '`node src/cli/start.mjs list`',
    ],
  ],
  [
    '--last-failed without an earlier result',
    ['run', '--last-failed', '--reports', 'nowhere'],
    ['has a result in the directory nowhere', 'Omit --last-failed'],
  ],
  [
    'an option of old runs that would be ignored',
    ['clean', '--dry-run', '--keep', '1d'],
    ['--keep and --dry-run can be used only with --old-runs', 'Nothing was removed'],
  ],
  [
    'an option of the engine with --old-runs',
    ['clean', '--old-runs', '--all'],
    ['--all cannot be used with --old-runs'],
  ],
  [
    'the empty value of a variable that is not set',
    ['run', 'single-manager', '--reports', ''],
    ['swarm-drill: run: expected a value for --reports <directory>, got an empty string'],
  ],
  ['an empty argument', ['report', ''], ['expected a value for <directory>, got an empty string']],
  ['a subcommand, with its whole name', ['ci', 'init', 'foo'], ['usage: swarm-drill ci init [options]']],
  [
    'a page without runs',
    ['history', '--page', '--reports', 'nowhere'],
    ['found no runs in the directory nowhere'],
  ],
  ['an extra argument', ['doctor', 'please'], ['too many arguments']],
  [
    'a period without its first day',
    ['export', 'reports', '--format', 'page', '--to', '2026-09-30'],
    ['expected both --from and --to, got only --to'],
  ],
])('exits with 64 for %s', async (_, args, texts) => {
  const { exitCode, stdout, stderr } = await swarmDrill(...args);
  expect({ exitCode, stdout }).toEqual({ exitCode: 64, stdout: '' });
  for (const text of texts) expect(stderr).toContain(text);
});

test.each([
  ['--help', ['--help'], ['Examples:', 'swarm-drill init compose.yml', 'Exit codes of `run`: 0 recovered']],
  ['help of run', ['run', '--help'], ['--rto <seconds>', 'Examples:']],
  ['--version', ['--version'], [readVersion()]],
])('exits with 0 for %s', async (_, args, texts) => {
  const { exitCode, stdout, stderr } = await swarmDrill(...args);
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
  for (const text of texts) expect(stdout).toContain(text);
});

test('a schedule for a tag that no drill has is no mistake, if the run says so', async () => {
  const weekly = ['run', 'single-manager', '--tag', 'weekly', '--pass-with-no-drills'];
  expect(await swarmDrill(...weekly, '--reports', join(REPORTS, 'none'))).toMatchObject({
    exitCode: 0,
    stdout: '',
    stderr: expect.stringMatching(/warning.*no drill has the tag weekly, so nothing was tested$/) as string,
  });
});

test('exits with 2 for an engine that does not answer, with the reason and what to do', async () => {
  const { exitCode, stderr } = await swarmDrill(
    'run',
    'single-manager',
    '--engine',
    'unix:///nowhere/docker.sock',
    '--reports',
    REPORTS,
  );
  expect(exitCode).toBe(2);
  expect(stderr).toContain('the engine at unix:///nowhere/docker.sock does not answer: connect ENOENT');
  expect(stderr).toContain('what to do: ');
});

test('a run whose output no one reads any more still ends with a report and its exit code', async () => {
  const args = ['run', 'single-manager', '--no-check', '--engine', 'unix:///nowhere/docker.sock'];
  const reports = join(REPORTS, 'unread');
  const run = execa(process.execPath, [MAIN, ...args, '--reports', reports], { reject: false });
  run.stdout.destroy();
  const { exitCode, stderr } = await run;
  expect({ exitCode, stderr }).toEqual({
    exitCode: 2,
    stderr: expect.not.stringContaining('EPIPE') as string,
  });
  expect(existsSync(join(reports, 'latest/index.html'))).toBe(true);
});

test.each([
  ['reports that are a file', ['run', 'single-manager', '--no-check', '--reports', import.meta.filename]],
  ['an output in no directory', ['keys', 'init', '--output', `${import.meta.filename}/key.pem`]],
  ['an engine that does not answer', ['clean', '--engine', 'unix:///nowhere/docker.sock']],
])('exits with 2 for %s, without a stack trace', async (_, args) => {
  const { exitCode, stdout, stderr } = await swarmDrillAlone(...args);
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' });
  expect(stderr).toContain('what to do: ');
  expect(stderr).not.toContain('    at ');
});

test.each([
  ['foo', ['run', 'single-manager', '--reports', REPORTS, '--engine']],
  ['foo', ['doctor', '--engine']],
])('exits with 64 for the engine address %s of %j', async (address, args) => {
  const { exitCode, stdout, stderr } = await swarmDrillAlone(...args, address);
  expect({ exitCode, stdout }).toEqual({ exitCode: 64, stdout: '' });
  expect(stderr).toContain(
    `"${address}" is neither an engine address nor a docker context (known contexts: `,
  );
  expect(stderr).toContain(
    'what to do: This value comes from --engine, DOCKER_HOST or DOCKER_CONTEXT. Remove that setting, or set --engine or DOCKER_HOST to a full address, such as unix:///var/run/docker.sock',
  );
  expect(stderr).not.toContain('    at ');
});

test('exits with 64 for an invalid address in DOCKER_HOST', async () => {
  const { exitCode, stderr } = await swarmDrillWith(
    { DOCKER_HOST: 'foo' },
    'run',
    'single-manager',
    '--reports',
    REPORTS,
  );
  expect(exitCode).toBe(64);
  expect(stderr).toContain('"foo" is neither an engine address nor a docker context (');
});

test('doctor shows nothing of this machine when the engine runs on another', async () => {
  const { stdout } = await swarmDrill('doctor', '--engine', 'tcp://127.0.0.1:9');
  expect(stdout).toContain('the Docker engine may run on another machine');
  expect(stdout).not.toMatch(/embedded lab|ip_vs/);
});

test('doctor names a tar that is not GNU tar, with the remedy', async () => {
  const bin = mkdtempSync(join(tmpdir(), 'swarm-drill-bsd-tar-'));
  onTestFinished(() => rmSync(bin, { recursive: true }));
  for (const name of ['tar', 'gtar'])
    writeFileSync(join(bin, name), '#!/bin/sh\necho bsdtar 3.5.3\n', { mode: 0o755 });
  const env = { PATH: `${bin}:${process.env['PATH']}` };
  const { stdout } = await swarmDrillWith(env, 'doctor', '--engine', 'tcp://127.0.0.1:9');
  expect(stdout).toMatch(
    /warning +tar: for drills of your own backups and backup jobs, GNU tar is required, but this machine has bsdtar 3\.5\.3\. Other drills run without GNU tar\s+what to do: Install GNU tar/,
  );
});

test('doctor says that the named engine is missing, not the embedded lab', async () => {
  const { exitCode, stdout } = await swarmDrill('doctor', '--engine', 'unix:///nowhere/docker.sock');
  expect(exitCode).toBe(2);
  expect(stdout).toMatch(/failed +Docker engine: unix:\/\/\/nowhere\/docker\.sock: .*ENOENT/);
  expect(stdout).toContain(
    'what to do: Start the engine, or correct --engine, DOCKER_HOST or DOCKER_CONTEXT.',
  );
  expect(stdout).toContain('Drills cannot run on this machine yet');
  expect(stdout).not.toContain('embedded lab');
});

test('runs the tests of swarm-drill from any directory', async () => {
  const args = ['test', '--project', 'unit', 'support/parse-file'];
  const { exitCode, stdout } = await execa(process.execPath, [MAIN, ...args], {
    cwd: tmpdir(),
    reject: false,
  });
  expect({ exitCode, stdout }).toEqual({
    exitCode: 0,
    stdout: expect.stringContaining('parse-file.test.ts') as string,
  });
});
