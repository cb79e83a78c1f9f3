// Runs the shell of a job of GitHub Actions on this machine, with the variables that a runner gives it.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { ROOT } from './program.ts';

type Values = Readonly<Record<string, string>>;

export interface Step {
  readonly name?: string;
  readonly id?: string;
  readonly uses?: string;
  readonly run?: string;
  readonly with?: Values;
  readonly env?: Values;
  readonly 'working-directory'?: string;
}

export interface Job {
  readonly if?: string;
  readonly permissions: Values;
  readonly steps: readonly Step[];
}

export interface Workflow {
  readonly on: { readonly schedule: readonly { readonly cron: string }[]; readonly push?: null };
  readonly jobs: { readonly night: Job; readonly smoke?: Job };
}

export const WORKFLOW = '.github/workflows/swarm-drill.yml';
export const ACTION_PATH = join(ROOT, 'entry/github-action');
export const ACTION = parse(readFileSync(join(ACTION_PATH, 'action.yml'), 'utf8')) as {
  readonly inputs: Readonly<Record<string, { readonly default?: string }>>;
  readonly runs: { readonly steps: readonly Step[] };
};

/** Returns the step that calls the action of swarm-drill. */
export const callOf = (job: Job | undefined): Step =>
  job?.steps.find(({ uses }) => uses?.endsWith('/entry/github-action')) ?? {};

/** Fills in expressions that name one value, such as `secrets.KEY`. As on GitHub, a missing value is empty. */
const evaluate = (values: Values = {}, context: Values): Values =>
  Object.fromEntries(
    Object.entries(values).map(([name, value]) => [
      name,
      value.replaceAll(/\$\{\{ ([\w.-]+) \}\}/g, (_all, path: string) => context[path] ?? ''),
    ]),
  );

const prefixed = (prefix: string, values: Values): Values =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [`${prefix}.${name}`, value]));

/** Returns the step "Drill" of the action, as this job calls it. */
export function drillStepOf(job: Job | undefined, secrets: Values = {}): Step {
  const call = callOf(job);
  const context = prefixed('secrets', secrets);
  const defaults = Object.entries(ACTION.inputs).map(([name, input]) => [name, input.default ?? ''] as const);
  const inputs = { ...Object.fromEntries(defaults), ...evaluate(call.with, context) };
  const step = ACTION.runs.steps.find(({ name }) => name === 'Drill');
  const env = { ...evaluate(call.env, context), ...evaluate(step?.env, prefixed('inputs', inputs)) };
  const where = { 'working-directory': step?.['working-directory'] ?? '.' };
  return {
    ...step,
    ...evaluate(where, prefixed('inputs', inputs)),
    env: { ...env, GITHUB_ACTION_PATH: ACTION_PATH },
  };
}

/** Commits everything in `project`, which is then the `origin` of the jobs. */
export function commitAll(project: string): void {
  const git = (...args: string[]) => execFileSync('git', args, { cwd: project, stdio: 'ignore' });
  git('init', '--quiet');
  git('add', '.');
  git('-c', 'user.name=a', '-c', 'user.email=a@b', 'commit', '--quiet', '-m', 'Run drills every night');
}

/** Returns a new runner in `directory`, with a checkout of the last commit of `project`. */
export async function checkOut(project: string, directory: string) {
  const [workspace, temp] = [join(directory, 'workspace'), join(directory, 'temp')];
  await mkdir(temp, { recursive: true });
  await execa('git', ['clone', '--quiet', '--depth=1', `file://${project}`, workspace]);
  const summary = join(temp, 'summary.md');
  return {
    workspace,
    temp,
    summary,
    async run(
      { run = 'false', env, 'working-directory': cwd = '.' }: Step,
      secrets: Values = {},
      more: Values = {},
    ) {
      const ofRunner = {
        GITHUB_ACTIONS: 'true',
        RUNNER_TEMP: temp,
        GITHUB_STEP_SUMMARY: summary,
        NO_COLOR: '1',
      };
      const { exitCode, all } = await execa('bash', ['-ec', run], {
        cwd: join(workspace, cwd),
        env: { ...ofRunner, ...evaluate(env, prefixed('secrets', secrets)), ...more },
        reject: false,
        all: true,
      });
      return { exitCode, output: all };
    },
  };
}
