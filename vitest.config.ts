// The test projects of vitest: unit (no engine), programs (with git, OpenSSL and a mail server), options (dumps and archives with options
// that a seed draws), cli (the program), pages (in a browser), nights (runs that no one watches: killed, overlapping, without a disk), lab
// (needs a lab), docker (an ordinary user's engine), methods (each backup method), jobs (drills side by side and on several engines),
// rarely (what takes long and seldom breaks), controls, scenarios (the traps of the drills of single failures), facts (about Swarm, on each engine version), drills.
// Node.js loads the modules itself, as in the program: a test that imports a source gets its file in dist/.
import { defineConfig } from 'vitest/config';
import { RARELY } from './test/rarely.ts';

const LOADER = new URL('src/build/register.mjs', import.meta.url).href;
// This process runs what `globalSetup` names.
await import(LOADER);

/** Returns the files of a folder of `test/` that each change has to pass. */
const usualIn = (folder: string) => ({
  include: [`test/${folder}/**/*.test.ts`],
  exclude: Object.keys(RARELY),
});

const lab = { globalSetup: 'test/support/open-lab.ts', testTimeout: 0, hookTimeout: 0 };

/** A lab that has nodes of every engine version, too. */
const versionsLab = { ...lab, globalSetup: 'test/support/open-versions-lab.ts' };

/** A swarm spends half of its time waiting (elections, containers that end): two files at a time keep two processors busy. */
const sideBySide = { fileParallelism: true, maxWorkers: 2 };
/** Drills are measured, so they run one at a time. */
const oneAtATime = { fileParallelism: false, maxWorkers: 1 };

export default defineConfig({
  test: {
    pool: 'threads',
    execArgv: ['--import', LOADER],
    retry: 0,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          ...sideBySide,
          ...usualIn('unit'),
          testTimeout: 60_000,
          // The files share their modules, whose loading would take as long as the tests. So no test may leave anything changed.
          isolate: false,
          setupFiles: 'test/support/forget-known.ts',
          restoreMocks: true,
          unstubEnvs: true,
        },
      },
      {
        extends: true,
        // What swarm-drill does with other programs: git, OpenSSL, a mail server, and the commands that a page of the docs shows.
        test: {
          name: 'programs',
          ...sideBySide,
          ...usualIn('programs'),
          testTimeout: 60_000,
        },
      },
      {
        extends: true,
        test: { name: 'options', ...sideBySide, include: ['test/options/**/*.test.ts'], testTimeout: 60_000 },
      },
      {
        extends: true,
        // Drills of a shop's own backup that can't bring it back, which its store shows: no lab.
        test: {
          name: 'own-backup',
          ...sideBySide,
          include: ['test/own-backup/in-store/**/*.test.ts'],
          testTimeout: 120_000,
          hookTimeout: 300_000,
        },
      },
      {
        extends: true,
        // Few drills that show most at once; the program opens the lab.
        test: {
          name: 'own-backup-lab',
          ...oneAtATime,
          include: ['test/own-backup/in-lab/**/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        // What else can be wrong with a backup, a drill for each.
        test: {
          name: 'own-backup-more',
          ...oneAtATime,
          include: ['test/own-backup/more/**/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        // One drill with the real server of each data store.
        test: {
          name: 'stores',
          ...oneAtATime,
          include: ['test/stores/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        // Their other backups, what can be wrong with them, and physical backups.
        test: {
          name: 'stores-more',
          ...oneAtATime,
          include: ['test/stores/more/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        // A real application: its good backup, and a damaged one.
        test: {
          name: 'applications',
          ...oneAtATime,
          include: ['test/applications/*.test.ts'],
          testTimeout: 0,
        },
      },
      {
        extends: true,
        // The other applications and damages, and the next night.
        test: {
          name: 'applications-more',
          ...oneAtATime,
          include: ['test/applications/more/*.test.ts'],
          testTimeout: 0,
        },
      },
      {
        extends: true,
        // Drills of projects of `docker compose`.
        test: {
          name: 'compose',
          ...oneAtATime,
          include: ['test/compose/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        // Restore scripts and pages in the shape of public ones.
        test: {
          name: 'runbooks',
          ...oneAtATime,
          include: ['test/runbooks/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        // The commands and files of the manual, as they are printed.
        test: {
          name: 'manual',
          ...oneAtATime,
          include: ['test/manual/**/*.test.ts'],
          testTimeout: 0,
          hookTimeout: 0,
        },
      },
      {
        extends: true,
        test: {
          name: 'node-versions',
          ...oneAtATime,
          include: ['test/node-versions/*.test.ts'],
          testTimeout: 900_000,
        },
      },
      {
        extends: true,
        // Each test starts the program, which takes seconds on a busy machine: the limit is for one that hangs.
        test: { name: 'cli', ...sideBySide, ...usualIn('cli'), testTimeout: 60_000 },
      },
      {
        extends: true,
        // The pages in a browser.
        test: { name: 'pages', ...sideBySide, include: ['test/pages/**/*.test.ts'], testTimeout: 120_000 },
      },
      {
        extends: true,
        test: { name: 'nights', ...sideBySide, ...usualIn('nights'), testTimeout: 120_000 },
      },
      {
        extends: true,
        test: {
          name: 'rarely',
          ...sideBySide,
          include: [...Object.keys(RARELY), 'test/cli/released.test.ts'],
          env: { SWARM_DRILL_RELEASES: 'all' },
          testTimeout: 120_000,
        },
      },
      {
        extends: true,
        test: { name: 'lab', ...sideBySide, include: ['test/lab/**/*.test.ts'], ...lab },
      },
      {
        extends: true,
        // An engine with an ordinary user and a registry, in namespaces of its own.
        test: {
          name: 'docker',
          ...oneAtATime,
          include: ['test/docker/**/*.test.ts'],
          testTimeout: 600_000,
        },
      },
      {
        extends: true,
        test: {
          name: 'methods',
          ...sideBySide,
          include: ['test/methods/**/*.test.ts'],
          ...lab,
          globalSetup: 'test/support/open-methods-lab.ts',
        },
      },
      {
        extends: true,
        test: { name: 'jobs', ...oneAtATime, include: ['test/jobs/**/*.test.ts'], ...lab },
      },
      {
        extends: true,
        test: { name: 'controls', ...sideBySide, include: ['test/controls/**/*.test.ts'], ...lab },
      },
      {
        extends: true,
        test: { name: 'disasters', ...sideBySide, include: ['test/disasters/**/*.test.ts'], ...lab },
      },
      {
        extends: true,
        test: {
          name: 'scenarios',
          ...sideBySide,
          include: ['test/scenarios/**/*.test.ts'],
          ...versionsLab,
        },
      },
      {
        extends: true,
        // What docs/reference/swarm-facts.md states, on each engine version.
        test: {
          name: 'facts',
          ...sideBySide,
          include: ['test/facts/**/*.test.ts'],
          ...versionsLab,
        },
      },
      {
        extends: true,
        test: {
          name: 'drills',
          ...oneAtATime,
          include: ['drills/**/*.drill.ts'],
          setupFiles: 'src/cli/runner/drill-tests.ts',
          testTimeout: 0,
        },
      },
    ],
  },
});
