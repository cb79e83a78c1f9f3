// swarm-drill restore: does on a real engine what the drill rehearses in its lab.
import { existsSync } from 'node:fs';
import { Command, Option } from 'commander';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import type { RestoreOptions } from '../restore/run-restore.ts';
import { offlineOption, redactOption, repeated } from './options.ts';
import { managerOptions } from './swarm/swarm-manager.ts';

const more = `
Examples:
  swarm-drill restore shop --dry-run               show the plan, and change nothing
  swarm-drill restore shop                         restore on this machine
  swarm-drill restore shop --engine ssh://me@new   restore on another one
  swarm-drill restore shop --trial                 try it on a spare machine, while production goes on
  swarm-drill restore shop --only db --set-aside   restore the database, and leave the other data alone
  swarm-drill restore shop --check-only            check the running application, and restore nothing
  swarm-drill restore --all                        restore every project, in dependency order

A restore never removes or overwrites data. After an interruption, run the same command to resume. See docs/guides/7-real-restore.md for the steps.

Exit codes: 0 restored, 1 a check failed or the backup does not restore, 2 not finished or not proven, 64 refused, and nothing has changed, 75 another restore runs.`;

export const restoreSubcommand = new Command('restore')
  .description('restore the backup of a drill for real: fill volumes and databases, and start the services')
  .argument('[drill...]', 'names of drills of your own backups, or the paths of their files')
  .option('--all', 'restore the backups of all drills')
  .addOption(
    new Option(
      '--only <target>',
      "restore only this restore target of the drill's `restore` (repeatable)",
    ).argParser(repeated(String)),
  )
  .option(
    '--engine <host>',
    'the engine to restore on: ssh://user@host, unix://…, or a docker context (default: same as the docker CLI)',
  )
  .option(
    '--at <day or name>',
    'restore an older backup: the latest up to this date or time, or the snapshot with this name',
  )
  .option('--dry-run', 'show the plan and exit')
  .addOption(
    new Option(
      '--check-only',
      "restore nothing: check that the services run and answer, and meet the drill's expectations",
    ).conflicts([
      ...['all', 'only', 'at', 'dryRun', 'printEnv'],
      ...['setAside', 'setAsideOtherDatabases', 'trial', 'replaceProduction'],
      ...['addressIsFree', 'allowOlderEngine', 'newUnlockKeyFile'],
      ...['stopCommand', 'startCommand', 'engineLimit', 'dataRoot'],
    ]),
  )
  .option('--yes', 'do not ask for confirmation')
  .option('--set-aside', 'stop the running services, move existing data aside, and write a rollback script')
  .option(
    '--set-aside-other-databases',
    'with --set-aside: go on although a server has databases that the backup lacks',
  )
  .addOption(
    new Option(
      '--trial',
      'production goes on elsewhere: the restored servers do not archive into its repository',
    ).conflicts('replaceProduction'),
  )
  .option(
    '--replace-production',
    'this machine takes the place of production: the restored servers archive at once',
  )
  .option('--print-env', "only print the drill's `env` variables as shell exports, including passwords")
  .option('--reports <directory>', 'directory of the reports', DEFAULT_REPORTS)
  .addOption(offlineOption())
  .addOption(redactOption())
  .optionsGroup('For a swarm:')
  .addOption(
    new Option('--node <host>', 'the engine of another node, as for --engine (repeatable)').argParser(
      repeated(String),
    ),
  )
  .option('--address-is-free', 'as for `swarm restore`')
  .option('--allow-older-engine', 'as for `swarm restore`')
  .option('--new-unlock-key-file <file>', 'as for `swarm restore`')
  .addHelpText('after', more)
  .action(async (names: string[], options: RestoreOptions) => {
    const { runRestore } = await import('../restore/run-restore.ts');
    const { ignoreReports } = await import('../../runner/ignore-reports.ts');
    try {
      await runRestore(names, options);
    } finally {
      // A restore must not depend on the reports.
      if (!options.dryRun && !options.checkOnly && existsSync(options.reports))
        await ignoreReports(options.reports).catch(() => undefined);
    }
  });

for (const option of managerOptions({
  why: " for the swarm's state",
  limit: 'timeout for stopping and starting the engine (default: 2)',
}))
  if (!restoreSubcommand.options.some(({ long }) => long === option.long))
    restoreSubcommand.addOption(option);
