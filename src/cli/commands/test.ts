// swarm-drill test: runs this project's tests with vitest. Drills are run with `run`.
import { Command } from 'commander';
import { PACKAGE } from '../../support/project.ts';

/** The projects that run unless others are named: the rest takes long. */
const USUAL = ['unit', 'programs', 'cli', 'own-backup'];

export const testSubcommand = new Command('test')
  .description(
    `run the tests of swarm-drill with vitest, e.g. "test --project unit journal"; without --project: ${USUAL.join(', ')}`,
  )
  .argument('[arguments...]', 'arguments of vitest')
  .allowUnknownOption()
  .helpOption(false)
  .action(async (args: string[]) => {
    const { parseCLI, startVitest } = await import('vitest/node');
    const { filter, options } = parseCLI(['vitest', ...args]);
    const vitest = await startVitest('test', filter, {
      root: PACKAGE,
      watch: false,
      project: USUAL,
      ...options,
    });
    // In watch mode, vitest ends the process.
    if (vitest.shouldKeepServer()) await new Promise(() => {});
  });
