// Waits for a Postgres that a command of the user's has left in archive recovery. It answers queries meanwhile, and reads the WAL from the
// copy of the backup: without that copy, it would take the missing WAL for the end of the archive.
import { findServer, selectRow, withImageAccount } from '../../../databases/postgres/server.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Seconds } from '../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../support/poll.ts';
import { findCrash, inRecovery } from '../../deploy/running.ts';
import type { Session } from '../../deploy/session.ts';

/** The server removes this file when it is promoted. */
const ASK = 'if [ -e "$PGDATA/recovery.signal" ]; then echo replaying; fi';

/** @throws DrillError a finding if the server crashes, or is still replaying after `limit` */
export async function awaitReplay({ swarm }: Session, service: ServiceFacts, limit: Seconds): Promise<void> {
  const isPaused = async (): Promise<boolean> => {
    const server = await findServer(await withImageAccount({ swarm, service: service.fullName }));
    return (await selectRow(server, { paused: 'pg_is_wal_replay_paused()::int' })).paused === '1';
  };
  const look = async (): Promise<Answer<Error | undefined>> => {
    const printed = await swarm.execInTask(service.fullName, ['sh', '-c', ASK]).catch(() => undefined);
    // A server that has paused at its recovery target waits for its operator.
    if (printed?.trim() === '' || (await isPaused().catch(() => false))) return { done: undefined };
    const crash = await findCrash(swarm, [service]);
    return crash ? { done: crash } : { notYet: 'it is still replaying its WAL' };
  };
  const crash = await waitUntil(`the database server of ${service.name}`, look, inRecovery(limit));
  if (crash) throw crash;
}
