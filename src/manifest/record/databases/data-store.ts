// Counts a data store in production with the command that a drill uses after the restore.
import { execInTask, type ServiceTask } from '../../../containers/task.ts';
import type { LiveServer } from '../../../databases/common/live-count.ts';
import type { Database } from '../../../databases/database.ts';
import type { Described } from '../../../databases/described.ts';
import { loginIn, parseCounts } from '../../../databases/store-client.ts';
import type { Seconds } from '../../../support/clock.ts';
import { asSettings, RUN_LINE, typedCommand } from '../../../support/program/typed-command.ts';

/** Some clients need their password in a file, or keep logs in their home. The timeout and the cleanup also work if this process is killed. */
const supervised = (timeout: number): string => `
TMPDIR=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || exit
export TMPDIR HOME="$TMPDIR"
trap 'rm -rf "$TMPDIR"' EXIT
trap 'exit 1' HUP INT PIPE TERM
set -- sh -c '${RUN_LINE}'
if timeout 5 true 2>/dev/null; then set -- timeout ${timeout} "$@"; fi
"$@"`;

/** There is no estimate to fall back on, so a client gets at least this many seconds. */
const SHORTEST_TIMEOUT = 10;

/** Returns one database without a name. */
export async function countDataStore(
  task: ServiceTask,
  database: Database,
  service: Described,
  budget: Seconds,
): Promise<LiveServer> {
  const { count } = database;
  if (!count) return { databases: [], unknown: `swarm-drill cannot count the contents of ${database.name}` };
  const { argv, env } = typedCommand(
    count.command,
    supervised(Math.max(SHORTEST_TIMEOUT, Math.ceil(budget))),
  );
  const login = await loginIn(task, database, service);
  const { output } = await execInTask(task, argv, {
    env: asSettings({ ...env, ...login }),
    code: 'not-counted',
  });
  const numbers = count.readPersistent?.(output) ?? parseCounts(count, output);
  return {
    databases: [{ name: '', tables: Object.entries(numbers).map(([name, rows]) => ({ name, rows })) }],
  };
}
