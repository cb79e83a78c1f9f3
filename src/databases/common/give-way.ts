// Cancels a statement of the manifest as soon as another session waits for its lock. No server does that by itself, so a second session
// watches. Without it, a migration would wait for a whole count, and every reader and writer of the table would queue behind it.
import { pollEvery } from '../../support/poll.ts';
import type { LiveSession } from './live-count.ts';

/** About how long another session waits before it is noticed. */
const POLL_MS = 20;

export interface LockWatch {
  /** Of the same account, which needs no privilege to cancel its own statements. */
  readonly watcher: LiveSession;
  /** Whether a session waits for the running statement. @param from the table that it reads, if it is a count */
  readonly isInTheWay: (from: string | undefined) => Promise<boolean>;
  /** SQL that cancels the running statement. */
  readonly cancel: string;
}

/** Returns the session with statements that give way. A cancelled statement returns no rows, as one does that gets no lock. */
export function giveWay(session: LiveSession, { watcher, isInTheWay, cancel }: LockWatch): LiveSession {
  let running: { readonly from: string | undefined; cancelled?: Promise<unknown> } | undefined;
  let failure: Error | undefined;
  const look = async (): Promise<void> => {
    const statement = running;
    if (!statement || !(await isInTheWay(statement.from)) || statement !== running) return;
    await (statement.cancelled = watcher.query(cancel).then(() => session.repeatEnd()));
  };
  const polling = pollEvery(POLL_MS, () => look().catch((error: unknown) => (failure = error as Error)));
  return {
    ...session,
    async query(sql, from) {
      if (failure) throw failure;
      const statement: typeof running = (running = { from });
      const rows = await session.query(sql).finally(() => (running = undefined));
      // A cancellation that is still on its way must not hit the next statement.
      return statement.cancelled ? statement.cancelled.then(() => []) : rows;
    },
    [Symbol.dispose]: () => polling[Symbol.dispose](),
  };
}
