// The program: its commands, and what becomes of a run that could not start.
import { isClone } from '../support/project.ts';
import { type Commands, runCommandLine } from './command-line.ts';
import { GROUPS, LISTINGS } from './listings.ts';
import { takeKeyVariable } from '../records/evidence/key-variable.ts';
import { tolerateDrillFiles } from '../runner/jobs/unhandled.ts';

const COMMANDS: Commands = {
  run: async () => (await import('./commands/run.ts')).runSubcommand,
  watch: async () => (await import('./commands/watch.ts')).watchSubcommand,
  list: async () => (await import('./commands/list.ts')).listSubcommand,
  doctor: async () => (await import('./commands/doctor.ts')).doctorSubcommand,
  clean: async () => (await import('./commands/clean.ts')).cleanSubcommand,
  open: async () => (await import('./commands/open.ts')).openSubcommand,
  init: async () => (await import('./commands/init.ts')).initSubcommand,
  validate: async () => (await import('./commands/validate.ts')).validateSubcommand,
  restore: async () => (await import('./commands/restore.ts')).restoreSubcommand,
  manifest: async () => (await import('./commands/manifest.ts')).manifestSubcommand,
  accept: async () => (await import('./commands/accept.ts')).acceptSubcommand,
  report: async () => (await import('./commands/report.ts')).reportSubcommand,
  attest: async () => (await import('./commands/evidence/attest.ts')).attestSubcommand,
  keys: async () => (await import('./commands/evidence/keys.ts')).keysSubcommand,
  history: async () => (await import('./commands/history.ts')).historySubcommand,
  status: async () => (await import('./commands/status.ts')).statusSubcommand,
  verify: async () => (await import('./commands/evidence/verify.ts')).verifySubcommand,
  notify: async () => (await import('./commands/notify.ts')).notifySubcommand,
  ci: async () => (await import('./commands/ci.ts')).ciSubcommand,
  export: async () => (await import('./commands/evidence/export.ts')).exportSubcommand,
  swarm: async () => (await import('./commands/swarm/swarm.ts')).swarmSubcommand,
  'run-for-vitest': async () => (await import('./commands/run-for-vitest.ts')).runForVitestSubcommand,
  // A package has neither tests nor measurements.
  ...(isClone && {
    test: async () => (await import('./commands/test.ts')).testSubcommand,
    bench: async () => (await import('./commands/bench.ts')).benchSubcommand,
  }),
};

const examples = `
Examples:
  swarm-drill run backups/shop.dump     test a database dump alone, without a drill file
  swarm-drill init compose.yml --from /srv/restic --env backup.env
                                        write a drill of your own backup
  swarm-drill list                      list the drills
  swarm-drill run                       run every drill and write reports/latest/index.html
  swarm-drill run shop --keep           run the drill "shop" and keep its lab for inspection
  swarm-drill run shop --image db=postgres:18
                                        rehearse an upgrade with the backup of "shop"
  swarm-drill restore shop              restore its backup for real, on this machine
  swarm-drill doctor                    check what this machine can run
  swarm-drill clean                     remove the leftovers of killed runs

Exit codes of \`run\`: 0 recovered, 1 not recovered, 2 inconclusive, 64 usage error. docs/reference/commands.md lists the exit codes of all commands.`;

exitWithParent();
takeKeyVariable();
tolerateDrillFiles();
await runCommandLine(process.argv.slice(2), {
  description:
    'Restore drills for Docker Compose and Swarm: tests whether a project or stack can be restored from its backup, and measures how long that takes.',
  examples,
  commands: COMMANDS,
  listings: LISTINGS,
  groups: GROUPS,
  async onError([command, ...args], error, exitCode) {
    if (command !== 'run') return;
    const { reportUnstarted } = await import('../records/nights/unstarted.ts');
    await reportUnstarted(args, error, exitCode);
  },
});

/** Exits when the process at the other end of the channel, such as vitest's, is killed: the embedded lab must end with it. */
function exitWithParent(): void {
  if (!process.channel) return;
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  process.channel.unref();
}
