// Whether a server that answers queries is still in archive recovery.
import type { ServiceRef } from '../../lab/containers/task.ts';
import { findServer, selectRow, withImageAccount } from './server.ts';

/** The server removes this file when it is promoted. Reading it needs no login. */
const ASK = 'if [ -e "$PGDATA/recovery.signal" ]; then echo replaying; fi';

export async function isReplaying(ref: ServiceRef): Promise<boolean> {
  if ((await ref.swarm.execInTask(ref.service, ['sh', '-c', ASK])).trim() === '') return false;
  // A server that has paused at its recovery target waits for its operator.
  const server = await findServer(await withImageAccount(ref));
  return (await selectRow(server, { paused: 'pg_is_wal_replay_paused()::int' })).paused !== '1';
}
