// Client programs of a dump or its restore: they wait for a locked table only as long as they may.
import { formatSeconds, seconds } from '../../support/clock.ts';
import { DrillError, finding } from '../../support/errors.ts';
import { psql, runClient, type ClientOptions, type PostgresServer } from './server.ts';

const LOCK_LIMIT = seconds(60);

/** Milliseconds. */
export const lockLimitOf = ({ service }: PostgresServer): number => (service.lockLimit ?? LOCK_LIMIT) * 1000;

/** pg_dump turns its lock limit into a statement timeout while it takes its locks. */
const LOCK_TIMEOUT = /due to lock timeout|due to statement timeout[^]*LOCK TABLE/;

/**
 * Runs a client program in a session without the settings of the database that would end or refuse its work. Returns what it printed.
 * @throws DrillError `locked` or `postgres-failed`; otherwise as `execInTask` does
 */
export async function runDumpClient<T = string>(
  server: PostgresServer,
  argv: readonly string[],
  { settings, ...options }: ClientOptions<T> = {},
): Promise<T> {
  const session = {
    lock_timeout: lockLimitOf(server),
    statement_timeout: 0,
    default_transaction_read_only: 'off',
  };
  try {
    return (await runClient(server, argv, { ...options, settings: { ...session, ...settings } })).output;
  } catch (cause) {
    if (!(cause instanceof DrillError) || !LOCK_TIMEOUT.test(cause.output ?? '')) throw cause;
    const limit = formatSeconds(server.service.lockLimit ?? LOCK_LIMIT);
    throw finding(`${argv[0]} waited ${limit} for a table that another session has locked`, {
      code: 'locked',
      node: server.task.node.name,
      output: cause.output ?? '',
      hint: 'In pg_locks and pg_stat_activity, find the session that holds the lock. Try again when that session has released the lock.',
      cause,
    });
  }
}

/** Runs SQL in a database, to its first error, and returns the lines that psql prints. */
export const runSql = async (server: PostgresServer, database: string, input: string): Promise<string[]> =>
  (await runDumpClient(server, psql(database), { input })).split('\n').filter(Boolean);
