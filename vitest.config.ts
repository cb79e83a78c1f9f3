// Makes the projects of vitest from the table of test/schedule/projects.ts.
// Node.js loads the modules itself, as in the program.
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { ResultReporter } from './test/schedule/full/reporter.ts';
import { pathWithGnuTar } from './test/schedule/gnu-tar.ts';
import { InOrderOfTable } from './test/schedule/order.ts';
import { HANG_LIMIT, patternsOf, PROJECTS, type Tests } from './test/schedule/projects.ts';
import { pathWithOwnPython } from './test/schedule/python.ts';
import { SkippedReporter } from './test/schedule/skipped.ts';

type Options = NonNullable<TestProjectInlineConfiguration['test']>;

const LOADER = new URL('test/support/typescript/register.mjs', import.meta.url).href;
// This process runs what `globalSetup` names.
await import(LOADER);
process.env['PATH'] = pathWithOwnPython();
process.env['PATH'] = pathWithGnuTar();
// No test looks up a host outside. One that starts a registry of its own takes this away.
process.env['SWARM_DRILL_OFFLINE'] ??= '1';

/** Files that share their modules need not load them again. So no test may leave anything changed. */
const SHARING: Options = {
  isolate: false,
  setupFiles: 'test/support/between-files.ts',
  restoreMocks: true,
};

const optionsOf = (name: string, tests: Tests): Options => ({
  name,
  ...patternsOf(tests),
  fileParallelism: tests.workers > 1,
  maxWorkers: tests.workers,
  // Only projects with the same number of workers can run together.
  sequence: {
    groupOrder: Object.values(PROJECTS).findIndex((one) => 'workers' in one && one.workers === tests.workers),
  },
  testTimeout: (tests.limit ?? HANG_LIMIT) * 1000,
  hookTimeout: (tests.limit ? tests.limit * 3 : HANG_LIMIT) * 1000,
  ...(tests.sharesLab && { globalSetup: 'test/support/shared-lab.ts' }),
  ...(tests.sharesModules && SHARING),
  env: tests.env ?? {},
});

/** For an editor, which can start one built-in drill as a test. The schedule runs them by their tags. */
const DRILLS: Options = {
  name: 'drills',
  include: ['drills/**/*.drill.ts'],
  fileParallelism: false,
  maxWorkers: 1,
  setupFiles: 'src/runner/drill-tests.ts',
  testTimeout: 0,
};

const scheduled = Object.entries(PROJECTS).flatMap(([name, project]) =>
  'files' in project ? optionsOf(name, project) : [],
);

export default defineConfig({
  test: {
    // A thread would copy the memory of all workers for each program that it starts.
    pool: 'forks',
    execArgv: ['--import', LOADER],
    retry: 0,
    sequence: { sequencer: InOrderOfTable },
    experimental: { viteModuleRunner: false, nodeLoader: false },
    // In this order, the totals come last.
    reporters: [new ResultReporter(), new SkippedReporter(), 'default'],
    projects: [...scheduled, DRILLS].map((test) => ({ extends: true, test })),
  },
});
