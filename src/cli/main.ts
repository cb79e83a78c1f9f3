// The program: its commands, and what becomes of a run that could not start.
import { isClone } from '../support/project.ts';
import { type Commands, runCommandLine } from './command-line.ts';
import { GROUPS, LISTINGS } from './listings.ts';
import { command } from './load-commands.ts';
import { takeKeyVariable } from '../records/evidence/key-variable.ts';
import { tolerateDrillFiles } from '../runner/jobs/unhandled.ts';

const COMMANDS: Commands = {
  run: command('run', 'runSubcommand'),
  watch: command('watch', 'watchSubcommand'),
  list: command('list', 'listSubcommand'),
  doctor: command('doctor', 'doctorSubcommand'),
  clean: command('clean', 'cleanSubcommand'),
  open: command('open', 'openSubcommand'),
  init: command('init', 'initSubcommand'),
  validate: command('validate', 'validateSubcommand'),
  restore: command('restore', 'restoreSubcommand'),
  manifest: command('manifest', 'manifestSubcommand'),
  accept: command('accept', 'acceptSubcommand'),
  report: command('report', 'reportSubcommand'),
  attest: command('evidence/attest', 'attestSubcommand'),
  keys: command('evidence/keys', 'keysSubcommand'),
  history: command('history', 'historySubcommand'),
  status: command('status', 'statusSubcommand'),
  verify: command('evidence/verify', 'verifySubcommand'),
  notify: command('notify', 'notifySubcommand'),
  ci: command('ci', 'ciSubcommand'),
  export: command('evidence/export', 'exportSubcommand'),
  swarm: command('swarm/swarm', 'swarmSubcommand'),
  'run-for-vitest': command('run-for-vitest', 'runForVitestSubcommand'),
  // A package has neither tests nor measurements.
  ...(isClone && {
    test: command('test', 'testSubcommand'),
    bench: command('bench', 'benchSubcommand'),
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
