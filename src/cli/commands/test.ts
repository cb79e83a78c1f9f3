// swarm-drill test: runs this project's tests with vitest. Drills are run with `run`.
import { join } from 'node:path';
import { Command } from 'commander';
import { PACKAGE } from '../../support/project.ts';

export const testSubcommand = new Command('test')
  .description(
    'run the tests of swarm-drill with vitest, e.g. "test --project unit journal"; without --project, only the quick tests run',
  )
  .argument('[arguments...]', 'arguments of vitest')
  .allowUnknownOption()
  .helpOption(false)
  .action(async (args: string[]) => {
    const api = await import('vitest/node');
    const { filter, options } = api.parseCLI(['vitest', ...args]);
    const vitest = await api.startVitest(filter, {
      root: PACKAGE,
      watch: false,
      project: await quickProjects(),
      ...options,
    });
    // In watch mode, vitest ends the process.
    if (vitest.shouldKeepServer()) await new Promise(() => {});
  });

async function quickProjects(): Promise<string[]> {
  await import(join(PACKAGE, 'test/support/typescript/register.mjs'));
  const { projectsAt } = (await import(join(PACKAGE, 'test/schedule/projects.ts'))) as {
    projectsAt: (time: 'quick') => string[];
  };
  return projectsAt('quick');
}
