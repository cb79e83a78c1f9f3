// swarm-drill init: from compose files to a drill of their backup or their backup job.
import { join, relative, resolve } from 'node:path';
import { Command, Option } from 'commander';
import { initDrill, type InitOptions } from '../../operations/init/init.ts';
import { commandLine } from '../../support/program/shell.ts';
import { findNotIgnored } from '../../support/git-ignore.ts';
import { asReachedHere, FILES } from '../../support/project.ts';
import { redactOption, repeated } from './options.ts';
import { audienceOf } from '../../terminal/audience.ts';
import { shareStores } from '../../pipeline/locate/find-stored.ts';
import { printAccounting } from './init-accounting.ts';
import { initExample } from './init-example.ts';
import { initFromBackup } from './init-machine.ts';
import { endChildrenWithThisProcess } from '../../support/program/children.ts';
import { checkWritten, ONLY_FOUND, printManifestAdvice } from './init-check.ts';
import { countLinesOfDrill } from '../../operations/init/of-drill.ts';
import { findAsk } from '../../terminal/ask.ts';
import { adviseOnDraft } from '../../operations/init/manifest-advice.ts';
import { DEFAULT_ADVICE } from '../../pipeline/locate/manifests/advice.ts';
import type { FoundManifests } from '../../pipeline/locate/find-manifests.ts';

const examples = `
Examples:
  swarm-drill init --example                        write a small stack and a drill of its backup job
  swarm-drill init immich/compose.yml               write drills/immich.drill.yml
  swarm-drill init deploy/shop.yml                  write drills/shop.drill.yml
  swarm-drill init shop.yml --job ops/backup.sh     write drills/shop-job.drill.yml, which runs this script on test data
  swarm-drill init shop.yml --job backup            the same for the backup job in this service
  swarm-drill init base.yml live.yml --name shop    files that are deployed together, as the stack "shop"
  swarm-drill init shop.yml --from s3:https://s3.example/backup --env backup.env
                                                    also look into the restic repository
  swarm-drill init --from /srv/restic --env backup.env
                                                    a drill for each project that is in this backup
  swarm-drill init --runbook ops/restore.sh         rehearse your own restore script`;

export const initSubcommand = new Command('init')
  .description('generate a drill from the compose files of a project or stack, to test its backup')
  .argument('[file...]', 'compose files, in the order of `docker compose -f` or `docker stack deploy -c`')
  .option(
    '--name <stack>',
    'stack or project name in production (default: derived from the file path, or the Compose project name)',
  )
  .addOption(new Option('--compose', 'production is deployed with `docker compose`').conflicts('stack'))
  .option('--stack', 'production is deployed with `docker stack deploy`')
  .option(
    '--runbook <file>',
    'restore script or Markdown runbook that the drill follows to restore the backup',
  )
  .addOption(
    new Option(
      '--job <script|service>',
      'write a drill that runs this backup job on test data (repeat for several steps)',
    )
      .argParser(repeated(String))
      .conflicts(['runbook', 'counts', 'from', 'env']),
  )
  .option('--force', 'replace the drill if it exists')
  .option(
    '--counts',
    'write nothing: print shell lines that count the data of production, for a job without a manifest',
  )
  .option('--from <store>', 'the backup to inspect: a restic or borg repository, archives, or a directory')
  .option('--env <file>', 'env file with the credentials of the backup, such as RESTIC_PASSWORD')
  .addOption(
    new Option('--example', 'write an example: a stack, fixtures, a backup script and its drills').conflicts([
      'name',
      'compose',
      'stack',
      'runbook',
      'job',
      'force',
      'counts',
      'from',
      'env',
    ]),
  )
  .addOption(redactOption())
  .addHelpText('after', examples)
  .action(
    async (files: string[], { example, ...options }: Omit<InitOptions, 'project'> & { example?: true }) => {
      if (example) return initExample(files);
      endChildrenWithThisProcess();
      const ask = options.counts ? undefined : findAsk();
      const isAsInDrill = options.counts && (options.name ?? options.stack ?? options.compose) === undefined;
      const ofDrill =
        isAsInDrill && files[0] !== undefined && (await countLinesOfDrill(resolve(files[0]), FILES));
      if (ofDrill) return printCounts(ofDrill);
      if (files.length === 0 && options.runbook === undefined && options.from !== undefined) {
        const hasTodos = await initFromBackup(options.from, { project: FILES, ask, ...options });
        return printNext(undefined, { hasTodos, env: options.env });
      }
      const base = join(FILES, 'drills');
      using _shared = shareStores(base);
      const { name, drill, file, todos, problems, isEmpty, counts, notes, sidecars, ...decided } =
        await initDrill(files, { project: FILES, ask, ...options });
      if (options.counts) return printCounts(counts);
      const path = relative(process.cwd(), file);
      console.log(`wrote ${path}`);
      if (options.runbook === undefined)
        for (const line of describeDecision(name, decided, options)) console.log(line);
      for (const { isFatal, reason, position } of problems)
        console.error(
          `${isFatal ? `Docker refuses the ${decided.isProject ? 'project' : 'stack'}` : 'note'}: ${relative(process.cwd(), position.file)}, line ${position.line}: ${reason}`,
        );
      for (const note of notes) console.error(`note: ${note}`);
      if (isEmpty)
        console.error(
          'note: no service in this stack stores data. If this stack backs up another stack, pass the compose files of that stack instead.',
        );
      if (todos.length > 0) console.log('\nYou need to fill these in:');
      for (const { line, where, what } of todos)
        console.log(audienceOf(process.stdout).show(`  ${path}:${line}  ${where}: ${what}`));
      if (options.job) return await printNextForJob(drill, file, todos.length > 0);
      const manifests = await printCheck(file);
      if (options.from !== undefined) await printAccounting(base, { of: new Set([drill]) });
      const advice = manifests
        ? manifests.advice
        : options.from === undefined
          ? DEFAULT_ADVICE
          : await adviseOnDraft(file);
      if (advice && !isEmpty) printManifestAdvice(advice);
      await printNext(drill, { hasTodos: todos.length > 0, env: options.env });
      if (files.length > 0 && options.runbook === undefined) mentionJob(files, sidecars, options);
    },
  );

function printCounts(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join('\n'));
  else console.error('note: --counts applies only to dumps of SQL servers, and none was found');
}

async function printCheck(file: string): Promise<FoundManifests | undefined> {
  let manifests: FoundManifests | undefined;
  const findings = await checkWritten(file, (found) => (manifests = found.manifests));
  if (!findings) return undefined;
  console.log(
    findings.length === 0
      ? `\n${ONLY_FOUND}`
      : '\nThe drill file was written. Checking it found these problems:',
  );
  for (const text of findings) console.log(audienceOf(process.stdout).show(text).replaceAll(/^/gm, '  '));
  return manifests;
}

async function printNextForJob(drill: string, file: string, hasTodos: boolean): Promise<void> {
  const findings = (await checkWritten(file, () => {})) ?? [];
  if (findings.length > 0) console.log('\nThe drill file was written. Checking it found these problems:');
  for (const text of findings) console.log(audienceOf(process.stdout).show(text).replaceAll(/^/gm, '  '));
  printSteps([
    ...(hasTodos ? ['Fill in these lines.'] : []),
    'Add test data under `seed`. Without it, the drill notices a missing volume or database, but not a missing table.',
    `\`swarm-drill run ${drill}\` runs the job in a lab, and restores its backup.`,
    '`swarm-drill ci init --pull-requests` runs the drill on each pull request.',
  ]);
}

function mentionJob(
  files: readonly string[],
  [sidecar]: readonly string[],
  { name, compose, stack }: Omit<InitOptions, 'project'>,
): void {
  if (sidecar === undefined) return;
  const options = [
    name === undefined ? [] : ['--name', name],
    compose ? '--compose' : [],
    stack ? '--stack' : [],
  ].flat();
  const command = commandLine(['init', ...files, ...options, '--job', sidecar]);
  console.log(
    asReachedHere(
      `\nTo test the backup job in the service ${sidecar} on test data, without access to production: \`swarm-drill ${command}\``,
    ),
  );
}

/** @param drill default: all */
async function printNext(
  drill: string | undefined,
  { hasTodos, env }: { readonly hasTodos: boolean; readonly env: string | undefined },
): Promise<void> {
  const command = (name: string): string => ['swarm-drill', name, drill].filter(Boolean).join(' ');
  const exposed = await findNotIgnored(env === undefined ? [] : [env]);
  printSteps([
    ...(hasTodos ? ['Fill in these lines.'] : []),
    ...exposed.map((path) => `Add ${path} to .gitignore.`),
    `\`${command('validate')}\` checks ${drill === undefined ? 'the drills' : 'the drill'} without starting anything.`,
    `\`${command('run')}\` restores the backup.`,
    '`swarm-drill ci init` sets up nightly runs, and suggests how often each drill must succeed.',
  ]);
}

function printSteps(steps: readonly string[]): void {
  console.log(
    asReachedHere(['', 'Next:', ...steps.map((step, index) => `${index + 1}. ${step}`)].join('\n')),
  );
}

function describeDecision(
  name: string,
  {
    isProject,
    objection,
    ofJob,
  }: Pick<Awaited<ReturnType<typeof initDrill>>, 'isProject' | 'objection' | 'ofJob'>,
  options: Omit<InitOptions, 'project'>,
): string[] {
  const [kind, list] = isProject ? ['project', 'docker compose ls'] : ['stack', 'docker stack ls'];
  return [
    objection &&
      `The drill uses \`docker compose\`, because the compose file is not written for Swarm (${objection.reason}). If production runs on a swarm, pass --stack.`,
    ofJob?.kind &&
      `The drill uses ${isProject ? '`docker compose`' : 'a swarm'}, because the job's commands need ${isProject ? 'a Compose project' : 'one'}.`,
    !isProject &&
      !options.stack &&
      !ofJob?.kind &&
      'The drill deploys the stack to a swarm. If production runs `docker compose`, pass --compose.',
    options.name === undefined &&
      `The ${kind} is called ${name}${ofJob?.name === undefined ? '' : ', as in the job'}. If \`${list}\` shows a different name, pass that name with --name.`,
  ].filter((line) => typeof line === 'string');
}
