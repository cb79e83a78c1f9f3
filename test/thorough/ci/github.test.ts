// The workflow of `ci init github` and the action that it calls: length, permissions, schedules, and what linters say.
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { renderTemplates } from '../../../src/records/nights/ci/init.ts';
import { NotifyTargets } from '../../../src/records/nights/notify/config.ts';
import { lintWorkflow } from '../../support/actionlint.ts';
import { PLAN } from '../../support/ci-plan.ts';
import { ACTION, callOf, commitAll, type Workflow, WORKFLOW } from '../../support/github-job.ts';
import { MAIN, ROOT } from '../../support/program.ts';
import { toolOrUnproven } from '../../support/tools.ts';

const STORED = `stack: { shop: ../shop.yml }
from: { restic: 'sftp:me@store.example:/backup', env: ../ops/backup.env }
restore: { db: { postgres: /dump/*.sql } }
expect: [{ sql: select count(*) from orders, at-least: 4000 }]
`;
const SHOP = `services: { db: { image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data'] } }
volumes: { data: {} }
`;

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  await write('.gitignore', 'ops/\nnode_modules/\n');
  await write('package.json', '{ "devDependencies": { "swarm-drill": "*" } }');
  await write('shop.yml', SHOP);
  await write('ops/backup.env', 'RESTIC_PASSWORD=example\n');
  await mkdir(join(project, 'node_modules'));
  await symlink(ROOT, join(project, 'node_modules/swarm-drill'));
  commitAll(project);
});
afterEach(() => rm(project, { recursive: true }));

async function write(name: string, text: string): Promise<void> {
  await mkdir(dirname(join(project, name)), { recursive: true });
  await writeFile(join(project, name), text);
}

/** Generates the workflow for a project with a drill for each of these tags. */
async function generate(tags: readonly string[], notify?: string) {
  for (const tag of tags) await write(`drills/${tag}.drill.yml`, `${STORED}tags: [${tag}]\n`);
  if (notify) await write('evidence.yml', `notify: [${notify}]\n`);
  const { stdout } = await execa(process.execPath, [MAIN, 'ci', 'init', 'github'], { cwd: project });
  const text = await readFile(join(project, WORKFLOW), 'utf8');
  return { next: stdout, text, ...(parse(text) as Workflow) };
}

/** The same for drills of every tag that need nothing, without a process. */
async function render(notify = ''): Promise<Workflow> {
  const plan = { ...PLAN, notify: NotifyTargets.parse(parse(`[${notify}]`)) };
  const [text = ''] = (await renderTemplates('github', project, plan)).values();
  return parse(text) as Workflow;
}

const ALL = ['smoke', 'nightly', 'weekly'];
const PING = '{ kind: ping, url-env: SWARM_DRILL_PING_URL }';

test('has at most 64 lines with all three tags, restic over SSH and a ping, and no secret for a pull request', async () => {
  const { text, jobs, next } = await generate(ALL, PING);
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(64);
  expect(callOf(jobs.night).env).toMatchObject({
    SWARM_DRILL_PING_URL: '${{ secrets.SWARM_DRILL_PING_URL }}',
  });
  expect(next).toContain('Store SWARM_DRILL_PING_URL');
  expect(JSON.stringify(jobs.smoke)).not.toMatch(/secrets\.|ledger-branch/);
  expect(jobs.night.if).not.toContain('pull_request');
});

test.for([
  [ALL, ['17 1 * * *', '47 3 * * 0'], expect.stringContaining("schedule == '47 3 * * 0' && 'weekly'")],
  [['nightly'], ['17 1 * * *'], 'nightly'],
  [['smoke', 'nightly'], ['17 1 * * *'], 'nightly'],
  [['smoke'], ['17 1 * * *'], 'nightly smoke'],
  [['weekly'], ['47 3 * * 0'], 'weekly'],
] as const)(
  'has jobs only for the tags %j, and passes actionlint',
  async ([tags, crons, selected], context) => {
    const { on, jobs } = await generate(tags);
    expect(on.schedule.map(({ cron }) => cron)).toEqual(crons);
    expect(callOf(jobs.night).with?.['tags']).toEqual(selected);
    const hasSmoke = tags.some((tag) => tag === 'smoke');
    expect(['smoke' in jobs, 'pull_request' in on, 'if' in jobs.night]).toEqual([
      hasSmoke,
      hasSmoke,
      hasSmoke,
    ]);
    expect(toolOrUnproven(context, 'actionlint', [], { cwd: project })).toEqual({ exitCode: 0, output: '' });
  },
);

test('calls the action of the installed package, whose inputs actionlint knows', async (context) => {
  const { text, jobs } = await generate(['nightly']);
  expect(jobs.night.steps.slice(1)).toMatchObject([
    { with: { 'node-version': '^26.10' } },
    { run: 'npm ci --allow-git=root' },
    { uses: './node_modules/swarm-drill/entry/github-action' },
  ]);
  await write(WORKFLOW, text.replace('ledger-branch:', 'branch:'));
  const { output } = toolOrUnproven(context, 'actionlint', [], { cwd: project });
  expect(output).toContain('input "branch" is not defined in action "swarm-drill"');
});

test('has an action whose steps pass actionlint, which finds a mistake in them', (context) => {
  // actionlint reads steps only in a workflow.
  const inputs = Object.fromEntries(Object.keys(ACTION.inputs).map((name) => [name, { type: 'string' }]));
  const jobs = { action: { 'runs-on': 'ubuntu-24.04', steps: ACTION.runs.steps } };
  const text = stringify({ on: { workflow_call: { inputs } }, jobs });
  expect(lintWorkflow(context, text)).toEqual([]);
  expect(lintWorkflow(context, text.replace('steps.week.outputs', 'steps.wek.outputs'))).toMatchObject([
    { message: expect.stringContaining('property "wek" is not defined') as string },
  ]);
});

test.for([
  [PING, {}, {}],
  ['{ kind: github-comment }', { 'pull-requests': 'write' }, {}],
  [
    '{ kind: github-comment, number: 7 }',
    { 'pull-requests': 'write' },
    { issues: 'write', 'pull-requests': 'write' },
  ],
  ['{ kind: github-comment, number: 7, token-env: BOT_TOKEN }', {}, {}],
] as const)('asks only for the permissions that %s needs', async ([notify, ofSmoke, ofNight]) => {
  const { jobs } = await render(notify);
  expect(jobs.smoke?.permissions).toEqual({ contents: 'read', ...ofSmoke });
  expect(jobs.night.permissions).toEqual({ contents: 'write', ...ofNight });
});

test('pins every action', async () => {
  const { jobs } = await render(PING);
  const steps = [...Object.values(jobs).flatMap((job) => job.steps), ...ACTION.runs.steps];
  const others = steps.flatMap(({ uses }) => uses ?? []).filter((uses) => !uses.startsWith('./'));
  expect(others.length).toBeGreaterThan(5);
  for (const action of others) expect(action).toMatch(/^actions\/[\w/-]+@[0-9a-f]{40}$/);
});

test('runs each night, and tests pushes to the default branch', async () => {
  const { jobs, on } = await render();
  // GitHub cancels what waits in a group when the next one comes.
  expect(jobs.night).not.toHaveProperty('concurrency');
  // The default branch may be called master.
  expect(on.push).toBeNull();
  expect(jobs.smoke?.if).toContain('github.event.repository.default_branch');
});
