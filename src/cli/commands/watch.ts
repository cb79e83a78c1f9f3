// swarm-drill watch: runs one drill again whenever it is saved.
import { Command } from 'commander';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import type { WatchRequest } from '../../runner/watch/watch.ts';
import { engineOption, engineVersionOption, parseSize, offlineOption, redactOption } from './options.ts';

interface Options extends Omit<WatchRequest, 'reports'> {
  readonly reports?: string;
}

const more = `
After a change, only the changed part runs again: a check or an expectation takes seconds.
Only \`swarm-drill run\` adds to the history.`;

export const watchSubcommand = new Command('watch')
  .description('run a drill, and rerun it whenever its drill file, compose files or runbook change')
  .argument('<drill>', 'name of a drill, see `swarm-drill list`, or path of its file')
  .addOption(engineOption())
  .addOption(engineVersionOption())
  .addOption(offlineOption())
  .addOption(redactOption())
  .option('--seed <text>', 'seed of all generated data (default: random)')
  .option('--size <size>', 'amount of data: small, medium or large (default: small)', parseSize)
  .option('--at <backup>', 'restore an earlier stored backup: a date, a timestamp, or a snapshot name')
  .option(
    '--reports <directory>',
    'reports directory; the page is written to its subdirectory watch (default: reports)',
  )
  .addHelpText('after', more)
  .action(async (name: string, { reports = DEFAULT_REPORTS, ...request }: Options) => {
    const { watchDrill } = await import('../../runner/watch/watch.ts');
    await watchDrill(name, { reports, ...request });
  });
