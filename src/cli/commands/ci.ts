// swarm-drill ci: writes what runs drills on pull requests and every night.
import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Argument, Command } from 'commander';
import { listDrillFiles } from '../../drill/file-name.ts';
import type { Drill } from '../../drill/plan.ts';
import { reasonOf, usage } from '../../support/errors.ts';
import {
  asReachedHere,
  isStartedByPath,
  FILES,
  PACKAGE,
  PROJECT,
  projectFile,
} from '../../support/project.ts';
import { findCheckout } from '../../records/nights/ci/checkout.ts';
import { type CiJob, planJobs, planPullRequests } from '../../records/nights/ci/job-plan.ts';
import { stepsForBackups } from '../../records/nights/ci/steps-for-backups.ts';
import { stepsForPullRequests, stepsForTags } from '../../records/nights/ci/steps-for-tags.ts';
import { findDrills } from '../../runner/select/drill-files.ts';
import { detectKinds, proposeRules, writeTemplates } from '../../records/nights/ci/init.ts';
import { CI, CI_KINDS, type CiKind } from '../../records/nights/ci/kinds.ts';

const examples = `
Examples:
  swarm-drill ci init                   for the CI system that the project uses
  swarm-drill ci init --pull-requests   only the check of pull requests
  swarm-drill ci init systemd           a timer and a hardened service, in ci/systemd/`;

export const ciSubcommand = new Command('ci').description('set up scheduled runs');

ciSubcommand
  .command('init')
  .description('write a workflow, pipeline, timer or crontab that schedules the drills by tag')
  .addArgument(
    new Argument('[kind]', 'CI system or scheduler (default: detected from the project)').choices(CI_KINDS),
  )
  .option('--pull-requests', 'write only a check of pull requests, without schedules, keys or a ledger')
  .option('--force', 'replace existing files, even if somebody changed them')
  .addHelpText('after', examples)
  .action(async (named: CiKind | undefined, options: { force?: boolean; pullRequests?: boolean }) => {
    const { force = false, pullRequests = false } = options;
    const kind = named ?? onlyKind(FILES);
    const { nextForPullRequests, inCheckout } = CI[kind];
    if (pullRequests && !nextForPullRequests)
      throw usage(
        `--pull-requests: ${kind} only runs jobs on a schedule`,
        'Choose github, gitlab or jenkins, or leave out the option.',
      );
    const plan = await (pullRequests ? planPullRequests : planJobs)(await readDrills(), FILES);
    for (const path of await writeTemplates(kind, FILES, { force, plan }))
      console.log(`wrote ${projectFile(path)}`);
    const all = pullRequests
      ? [...(nextForPullRequests ?? []), ...stepsForPullRequests(kind, plan)]
      : await prepareSchedules(kind, plan);
    const missing = inCheckout && explainMissing();
    if (missing) console.error(missing);
    const steps = all.map((step, index) => `${index + 1}. ${step}`);
    const more = pullRequests
      ? `Drills with the tag nightly, such as further failures, do not run. To schedule them later: \`swarm-drill ci init ${kind} --force\``
      : 'docs/guides/4-every-night.md explains the secrets, the notifications and the ledger.';
    console.log(asReachedHere(['', 'Next:', ...steps, '', more].join('\n')));
  });

/** Writes evidence.yml if there is none. @returns what is left for the user to do */
async function prepareSchedules(kind: CiKind, plan: CiJob): Promise<string[]> {
  const rules = await proposeRules(FILES, kind, plan);
  if (rules.written) console.log(`wrote ${projectFile(rules.written)}`);
  const [first = '', ...next] = CI[kind].next(plan.schedules);
  return [first, ...stepsForTags(kind, plan), ...stepsForBackups(kind, plan), ...next, ...rules.steps];
}

/** The jobs have what these drills need. */
async function readDrills(): Promise<Drill[]> {
  if (PROJECT !== FILES || listDrillFiles(PROJECT).length === 0) return [];
  const drills = await findDrills([]);
  for (const { mistake } of drills)
    if (mistake)
      console.error(
        `warning: ${reasonOf(mistake)}\nwhat to do: The generated jobs may lack what this drill needs. Fix the drill file, and run this command again.`,
      );
  return drills;
}

/** Returns a warning if a checkout of the project has no swarm-drill. */
function explainMissing(): string | undefined {
  const { root, installed } = findCheckout(FILES);
  if (isStartedByPath)
    return relative(root, PACKAGE).startsWith('..')
      ? `warning: the CI jobs will not find swarm-drill: it is in ${PACKAGE}, outside of this project\n` +
          'what to do: Add swarm-drill to this project with `npm install --save-dev --allow-git=root <git URL of swarm-drill>`. Then run `npx swarm-drill ci init` again, with --force.'
      : undefined;
  const namesIt = (manifest: string): boolean =>
    existsSync(manifest) && readFileSync(manifest, 'utf8').includes('"swarm-drill"');
  if ([FILES, join(root, installed)].some((one) => namesIt(join(one, 'package.json')))) return undefined;
  return (
    `warning: the CI jobs will not find swarm-drill: it is not among the dependencies in ${projectFile('package.json')}\n` +
    'what to do: Install it with `npm install --save-dev` and the address of its package or repository, and commit package.json and package-lock.json.'
  );
}

/** @throws DrillError `usage` unless the project shows one kind */
function onlyKind(directory: string): CiKind {
  const [kind, ...others] = detectKinds(directory);
  if (kind && others.length === 0) return kind;
  throw usage(
    kind
      ? `this project uses more than one CI system: ${[kind, ...others].join(' and ')}`
      : 'found no CI system in this project',
    `Specify the CI system to write a job for, as in \`swarm-drill ci init github\`. The choices are ${CI_KINDS.join(', ')}.`,
  );
}
