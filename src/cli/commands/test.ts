// swarm-drill test: runs this project's tests with vitest. Drills are run with `run`.
import { Command } from 'commander';
import { PACKAGE } from '../../support/project.ts';

/** Projects that only run when they are named: they take long. */
const SEPARATE = [
  'own-backup-lab',
  'rarely',
  'lab',
  'controls',
  'options',
  'docker',
  'methods',
  'disasters',
  'scenarios',
  'facts',
  'jobs',
  'pages',
  'nights',
  'own-backup-more',
  'manual',
  'compose',
  'node-versions',
] as const;

export const testSubcommand = new Command('test')
  .description(
    `run the tests of swarm-drill with vitest, e.g. "test --project unit journal"; these projects run only when named: ${SEPARATE.join(', ')}`,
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
      project: ['!drills', ...SEPARATE.map((name) => `!${name}`)],
      ...options,
    });
    // In watch mode, vitest ends the process.
    if (vitest.shouldKeepServer()) await new Promise(() => {});
  });
