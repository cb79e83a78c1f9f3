// Nights of generated GitHub jobs, each in a new checkout, with real drills: the example, a dump alone, and the job of a release.
import { appendFile, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse } from 'yaml';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { checkOut, commitAll, drillStepOf, type Workflow, WORKFLOW } from '../support/github-job.ts';
import { MAIN, ROOT } from '../support/program.ts';
import { released } from '../support/released.ts';

const SECRETS = { SWARM_DRILL_SIGNING_KEY: createKeyPair().privatePem.trim() };

let directory: string;
let project: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  project = join(directory, 'project');
  await mkdir(join(project, 'drills'), { recursive: true });
  await writeFile(join(project, '.gitignore'), 'reports/\nnode_modules/\n');
});
afterEach(() => rm(directory, { recursive: true }));

const swarmDrill = async (...args: string[]): Promise<string> =>
  (await execa(process.execPath, [MAIN, ...args], { cwd: project, env: { NO_COLOR: '1' } })).stdout;

const readWorkflow = async (path: string): Promise<Workflow> =>
  parse(await readFile(path, 'utf8')) as Workflow;

async function runNight(name: string) {
  const runner = await checkOut(project, join(directory, name));
  const { jobs } = await readWorkflow(join(runner.workspace, WORKFLOW));
  return { ...runner, ...(await runner.run(drillStepOf(jobs.night, SECRETS))) };
}

/** Returns the finished runs in the ledger on the branch. */
async function recordedRuns(): Promise<{ verdict?: string; key?: string | null }[]> {
  const { stdout } = await execa('git', ['show', 'swarm-drill-ledger:ledger.jsonl'], { cwd: project });
  const entries = stdout.split('\n').map((line) => JSON.parse(line) as { verdict?: string });
  return entries.filter(({ verdict }) => verdict !== undefined);
}
const signed = (verdict: string) => ({ verdict, key: expect.any(String) as string });

/** Writes a dump, and its drill `notes-dump`. @returns the dump's path */
async function initFromDump(): Promise<string> {
  const dump = join(directory, 'dumps/notes.db');
  await mkdir(join(directory, 'dumps'));
  const script = `import sqlite3, sys
db = sqlite3.connect(sys.argv[1])
db.execute('create table notes (text)')
db.executemany('insert into notes values (?)', [('note %d' % n * 20,) for n in range(900)])
db.commit()`;
  await execa('python3', ['-c', script, dump]);
  await swarmDrill('init', '--from', join(directory, 'dumps'));
  return dump;
}

async function commitSmokeDrill(): Promise<void> {
  await initFromDump();
  await appendFile(join(project, 'drills/notes-dump.drill.yml'), 'tags: [smoke]\n');
  commitAll(project);
}

/** Returns a runner with what `npm ci` leaves. */
async function checkOutInstalled(name: string) {
  const runner = await checkOut(project, join(directory, name));
  await mkdir(join(runner.workspace, 'node_modules/.bin'), { recursive: true });
  await symlink(ROOT, join(runner.workspace, 'node_modules/swarm-drill'));
  await symlink(join(ROOT, 'entry/swarm-drill.mjs'), join(runner.workspace, 'node_modules/.bin/swarm-drill'));
  return runner;
}

test('the night after `init --example` runs the example, and signs and records the run', async () => {
  await swarmDrill('init', '--example');
  expect(await swarmDrill('ci', 'init', 'github')).toContain(
    'the nightly job runs the drills with the tag smoke',
  );
  commitAll(project);
  const { exitCode, output, summary, workspace } = await runNight('first');
  expect(exitCode, output).toBe(0);
  expect(await readFile(summary, 'utf8')).toContain('example');
  expect(await recordedRuns()).toMatchObject([signed('recovered')]);
  const status = [MAIN, 'status', '--ledger-branch', 'swarm-drill-ledger'];
  expect((await execa(process.execPath, status, { cwd: workspace })).stdout).toContain('example');
});

test('the nights of a dump alone share their history, and a truncated dump fails the job', async () => {
  const dump = await initFromDump();
  expect(await swarmDrill('ci', 'init', 'github')).toContain('use a self-hosted runner');
  commitAll(project);
  const first = await runNight('first');
  expect(first.exitCode, first.output).toBe(0);
  await writeFile(dump, (await readFile(dump)).subarray(0, 20_000));
  const second = await runNight('second');
  expect(second.exitCode, second.output).toBe(1);
  expect(await recordedRuns()).toMatchObject([signed('recovered'), signed('not-recovered')]);
});

test('the jobs that e35e4509 generated run drills, and sign and record the night', async () => {
  await commitSmokeDrill();
  const { jobs } = await readWorkflow(released('e35e4509/github.yml'));
  const runner = await checkOutInstalled('night');
  const [night = {}, smoke = {}] = [jobs.night, jobs.smoke].map((job) =>
    job?.steps.find(({ name }) => name === 'Drill'),
  );

  // Its Sunday has no drill.
  expect(await runner.run(night, SECRETS, { TAG: 'weekly' })).toMatchObject({
    exitCode: 0,
    output: expect.stringContaining('no drill has the tag weekly') as string,
  });
  const recorded = await runner.run(night, SECRETS, { TAG: 'smoke' });
  expect(recorded.exitCode, recorded.output).toBe(0);
  expect(await recordedRuns()).toMatchObject([signed('recovered')]);
  const ofPullRequest = await (await checkOutInstalled('pull-request')).run(smoke);
  expect(ofPullRequest.exitCode, ofPullRequest.output).toBe(0);
  expect(ofPullRequest.output).toContain('notes-dump');
});

test.for(['5554c7c5', '1405a5f3'])(
  'the job that %s generated runs drills with today’s action, and signs and records the night',
  async (commit) => {
    await commitSmokeDrill();
    const { jobs } = await readWorkflow(released(`${commit}/github.yml`));
    const runner = await checkOut(project, join(directory, 'night'));
    const { exitCode, output } = await runner.run(
      drillStepOf(jobs.night, SECRETS),
      {},
      { INPUT_TAGS: 'smoke' },
    );
    expect(exitCode, output).toBe(0);
    expect(await recordedRuns()).toMatchObject([signed('recovered')]);
  },
);
