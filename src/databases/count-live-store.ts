// Counts a data store in production with its own client, which ends in time even if this process is killed.
import { execInTask, type ServiceTask } from '../lab/containers/task.ts';
import { DATA_STORES } from './all.ts';
import { COUNT_TIMEOUT, type LiveServer } from './common/live-count.ts';
import type { Count, Database } from './database.ts';
import type { Described } from './described.ts';
import { LOOK, readStarting } from './starting.ts';
import { loginIn, parseCounts } from './store-client.ts';
import { type Seconds, seconds } from '../support/clock.ts';
import { asSettings, RUN_LINE, type TypedCommand, typedCommand } from '../support/program/typed-command.ts';

/**
 * Runs "$@" for at most $0 seconds, with a TMPDIR that it removes. The engine makes each command a process group, so `-$$` also reaches
 * the programs of a pipeline. BusyBox's `timeout` would miss those, and not every image has one. This is no file of its own, because
 * the single-file build can't read any.
 */
export const SUPERVISE = `command -v sleep >/dev/null && TMPDIR=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || exit
export TMPDIR; trap 'rm -rf "$TMPDIR"' EXIT
sleep "$0" & timer=$!
{ "$@"; status=$?; kill -KILL $timer; exit $status; } & client=$!
if wait $timer 2>/dev/null; then trap '' TERM; kill -TERM -$$; sleep 2; rm -rf "$TMPDIR"; kill -KILL -$$; fi
wait $client`;

/** Some clients need their password in a file, or keep logs in their home. */
const IN_OWN_HOME = `export HOME="$TMPDIR"; ${RUN_LINE}`;

export interface StoreBudget {
  /** For exact counts. After it, the remaining parts are estimated. */
  readonly counting: Seconds;
  /** Whether commands may run that were never tested with a real server. */
  readonly allowsUntested?: boolean;
}

/** Returns one database without a name. */
export async function countDataStore(
  task: ServiceTask,
  database: Database,
  service: Described,
  { counting, allowsUntested }: StoreBudget,
): Promise<LiveServer> {
  const { count, name } = database;
  const store = DATA_STORES.find((one) => one === database);
  const unknown = (reason: string): LiveServer => ({ databases: [], unknown: reason });
  if (!count) return unknown(`swarm-drill cannot count the contents of ${name}`);
  if (store?.isUntried && !allowsUntested)
    return unknown(
      `swarm-drill's command for counting ${name} was never tested with a real server. To run it anyway, pass --count-untested`,
    );
  const run = async (argv: readonly string[], env: TypedCommand['env'] = {}): Promise<string> =>
    (await execInTask(task, argv, { env: asSettings(env), code: 'not-counted' })).output;
  // A client that comes too early can keep a server from starting.
  if (store?.isSetUp && !store.isSetUp(readStarting(await run(['sh', '-c', LOOK])), service))
    return unknown('its server is still starting');

  // The client needs time to start, and to print estimates.
  const { argv, env } = limitedCommand(count, seconds(Math.ceil(counting) + COUNT_TIMEOUT));
  const login = await loginIn(task, database, service);
  const output = await run(argv, { ...env, ...login, COUNT_SECONDS: String(counting) });
  const tables =
    count.live?.read?.(output) ??
    Object.entries(parseCounts(count, output)).map(([part, rows]) => ({ name: part, rows }));
  return { databases: [{ name: '', tables }] };
}

function limitedCommand({ command, live }: Count, timeout: Seconds): TypedCommand {
  const { argv, env } = typedCommand(live?.command ?? command, IN_OWN_HOME);
  return live?.limitTo
    ? { argv, env: { ...env, ...live.limitTo(timeout) } }
    : { argv: ['sh', '-c', SUPERVISE, String(timeout), ...argv], env };
}
