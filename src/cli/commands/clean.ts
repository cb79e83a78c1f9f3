// swarm-drill clean: removes the leftovers of killed runs, found by label. On request, it removes the files of old runs, or secrets in reports.
import { Command } from 'commander';
import { usage } from '../../support/errors.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import type { CleanEngineOptions } from './clean-engine.ts';
import type { CleanRunsOptions } from './clean-runs.ts';
import { engineOption, evidenceOption, signingKeyFdOption, signingKeyOption } from './options.ts';

interface Options extends CleanRunsOptions, CleanEngineOptions {
  readonly oldRuns?: boolean;
  readonly published?: boolean;
}

/** The options of each task. */
const TASKS = {
  engine: ['--engine', '--all', '--lab'],
  '--old-runs': [
    '--old-runs',
    '--keep',
    '--reports',
    '--evidence',
    '--dry-run',
    '--signing-key',
    '--signing-key-fd',
  ],
  '--published': ['--published', '--reports', '--evidence', '--dry-run'],
} satisfies Record<string, readonly string[]>;

const examples = `
Examples:
  swarm-drill clean                                removes the leftovers of killed runs from the Docker engine
  swarm-drill clean --old-runs --keep 400d         removes the files of runs older than 400 days, except what the
                                                   ledger needs; the ledger records each removal
  swarm-drill clean --published --dry-run          lists where reports of older releases may show passwords or rows`;

export const cleanSubcommand = new Command('clean')
  .description('remove the leftovers of killed runs from the Docker engine')
  .addOption(engineOption())
  .option(
    '--all',
    'also remove labs kept by `run --keep`, and the images that swarm-drill added to the engine',
  )
  .option('--lab <name>', 'remove only this lab, kept by `run --keep`')
  .option('--old-runs', 'remove the files of old runs from --reports, and nothing else')
  .option(
    '--keep <time>',
    'with --old-runs: how long to keep files, e.g. 400d (default: `retention` in evidence.yml)',
  )
  .option('--published', 'remove passwords and database rows from unsigned reports that older releases wrote')
  .option(
    '--reports <directory>',
    'with --old-runs or --published: directory of the reports',
    DEFAULT_REPORTS,
  )
  .addOption(evidenceOption())
  .option('--dry-run', 'with --old-runs or --published: only print what would be removed')
  .addOption(signingKeyOption())
  .addOption(signingKeyFdOption())
  .addHelpText('after', examples)
  .action(
    async (
      { engine, all, lab, oldRuns = false, published = false, ...options }: Options,
      command: Command,
    ) => {
      requireOneTask(command, oldRuns ? '--old-runs' : published ? '--published' : 'engine');
      if (oldRuns) return (await import('./clean-runs.ts')).cleanRuns(options);
      if (published) return (await import('./clean-published.ts')).cleanPublished(options);
      await (await import('./clean-engine.ts')).cleanEngine({ engine, all, lab });
      if (lab === undefined) await (await import('./clean-published.ts')).offerPublished(options.reports);
    },
  );

/** An option that is not about the task would be ignored, and `clean --dry-run` would remove things. @throws DrillError `usage` */
function requireOneTask(command: Command, task: keyof typeof TASKS): void {
  const wrong = command.options.filter(
    (option) =>
      command.getOptionValueSource(option.attributeName()) === 'cli' &&
      !TASKS[task].includes(option.long ?? ''),
  );
  if (wrong.length === 0) return;
  const flags = new Intl.ListFormat('en-GB').format(wrong.map(({ long }) => long ?? ''));
  const suitPublished = wrong.every(({ long }) => TASKS['--published'].includes(long ?? ''));
  throw task === 'engine'
    ? usage(
        `${flags} can be used only with --old-runs${suitPublished ? ' or --published' : ''}`,
        `Add --old-runs to remove the files of old runs${suitPublished ? '. Or add --published to remove the passwords and database rows that older versions of swarm-drill published in their reports' : ''}. Nothing was removed.`,
      )
    : usage(`${flags} cannot be used with ${task}`, `Omit ${flags}. Nothing was removed.`);
}
