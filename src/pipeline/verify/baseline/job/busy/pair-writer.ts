// Commits transactions across two tables of one database while the backup job runs, and notes when it had to wait.
import { setTimeout as sleep } from 'node:timers/promises';
import type { SqlKind } from '../../../../../databases/all.ts';
import { runsSql } from '../../../../../databases/recognise.ts';
import { Connection } from '../../../../../lab/containers/connection.ts';
import type { Swarm } from '../../../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../../../project/compose/facts.ts';
import { orTimedOut } from '../../../../../support/abort.ts';
import { minutes, monotonic } from '../../../../../support/clock.ts';
import { labFailure, reasonOf } from '../../../../../support/errors.ts';
import { scaled } from '../../../../../support/timeout-scale.ts';
import { currentSignal, withSignal } from '../../../../../support/trace.ts';
import type { Session } from '../../../../deploy/session.ts';
import { withServer } from '../connect.ts';
import type { DataSet } from '../data-set.ts';

interface WrittenDatabase {
  readonly service: ServiceFacts & { readonly database: SqlKind };
  readonly database: string;
}

/** What a writer has observed. The counters start at 0, and 1 is acknowledged before the job begins. */
export interface WriteLog extends WrittenDatabase {
  /** By counter: the seconds from its acknowledgement until that of the next. The last counter has no entry. */
  readonly waits: readonly number[];
  /** The counters that had to be sent again after an error. */
  readonly refused: ReadonlySet<number>;
}

export interface PairWriter {
  /** Returns at once, also if the server does not answer. It may be called twice. */
  stop(): Promise<WriteLog>;
}

const START_LIMIT = minutes(1);
const RETRY_MS = 200;
/** Between two transactions, for each writer: many databases must not slow down the job. */
const PAUSE_MS = 1;

/** Starts a writer in each SQL database that accepts writes. @throws DrillError a failure of the lab */
export async function startWriters({ swarm }: Session, { servers }: DataSet): Promise<PairWriter[]> {
  const all = servers.flatMap(({ service, databases }) =>
    runsSql(service) ? databases.map(({ name }) => ({ service, database: name })) : [],
  );
  const started = await Promise.allSettled(all.map((one) => startWriter(swarm, one, PAUSE_MS * all.length)));
  const writers = started.flatMap((one) => (one.status === 'fulfilled' && one.value) || []);
  const failed = started.find((one) => one.status === 'rejected');
  if (!failed) return writers;
  await Promise.all(writers.map((writer) => writer.stop()));
  throw failed.reason;
}

/**
 * Returns once the first transaction is acknowledged. After an error, the writer repeats the same transaction in
 * a new session.
 * @returns undefined if the database accepts no writes
 */
async function startWriter(
  swarm: Swarm,
  target: WrittenDatabase,
  pauseMs: number,
): Promise<PairWriter | undefined> {
  const { service, database } = target;
  const doing = 'write during the job';
  const connection = new Connection(async () => ({
    name: service.name,
    ...(await withServer(swarm, service, doing, (source) => source.startClient(database))),
  }));
  const prepare = async (): Promise<((counter: number) => Promise<unknown>) | undefined> => {
    const pair = await withServer(swarm, service, doing, async (source) => source.pair);
    const [created] = await connection.ask(pair.create);
    if (created === undefined) return undefined;
    await connection.ask(pair.write(created, 1));
    return (counter) => connection.ask(pair.write(created, counter));
  };
  const write = await orTimedOut(scaled(START_LIMIT), prepare).catch((error: unknown) => {
    connection.close();
    currentSignal().throwIfAborted();
    throw labFailure(
      `the drill cannot write to database ${database} of ${service.name}: ${reasonOf(error)}`,
      {
        code: 'writer-not-started',
        hint: 'This error says nothing about the backup. Run the drill again. If the error repeats, report it to the swarm-drill maintainers.',
      },
    );
  });
  if (!write) {
    connection.close();
    return undefined;
  }

  const stopped = new AbortController();
  const signal = AbortSignal.any([currentSignal(), stopped.signal]);
  const waits = [0];
  const refused = new Set<number>();
  const writing = withSignal(signal, async () => {
    for (let last = monotonic(); !signal.aborted;) {
      const isWritten = await write(waits.length + 1).then(
        () => true,
        () => false,
      );
      if (isWritten) {
        waits.push(monotonic() - last);
        last = monotonic();
      } else if (!signal.aborted) refused.add(waits.length + 1);
      await sleep(isWritten ? pauseMs : RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
    connection.close();
  });
  return {
    async stop() {
      stopped.abort();
      await writing;
      return { ...target, waits, refused };
    },
  };
}
