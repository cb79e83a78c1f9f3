// Counts the tables of a production server. The client gets one statement at a time, so no work is queued if this process is killed.
import { createInterface } from 'node:readline';
import { monotonic, seconds } from '../../support/clock.ts';
import type { ContainerProcess } from '../../lab/engine/start-process.ts';
import type { Definition } from './definition.ts';

/** How long a statement waits for a lock. */
export const LOCK_TIMEOUT = seconds(1);
/** A schema change waits for a count, and writers queue behind the schema change. */
const COUNT_TIMEOUT = seconds(10);
/** For queries of the catalog. */
export const STATEMENT_TIMEOUT = seconds(60);
export const OVER_BUDGET = 'counting exceeded the time budget';

export interface LiveTable {
  readonly name: string;
  readonly rows: number | null;
  /** Why `rows` is an estimate. */
  readonly estimated?: string;
  readonly deleted?: number;
  /** Set if a crash empties the table. */
  readonly isVolatile?: true;
}

export interface LiveDatabase {
  readonly name: string;
  readonly tables: readonly LiveTable[];
  readonly unknown?: string;
}

export interface LiveServer {
  readonly databases: readonly LiveDatabase[];
  /** The database that the image created. */
  readonly defaultDatabase?: string | undefined;
  /** Of all databases, or undefined: a partial list would say that production has dropped the rest. */
  readonly definitions?: readonly Definition[] | undefined;
  readonly unknown?: string;
}

export interface LiveLimits {
  /** Tables are estimated after this time, on the monotonic clock. */
  readonly deadline: number;
  /** Closes the session. */
  readonly signal: AbortSignal;
}

export interface LiveSession extends Disposable {
  /** Returns the rows. A statement that fails returns none. @throws if the client has exited */
  query(sql: string): Promise<string[]>;
}

const END = 'swarm-drill-end';

/** @param client reads SQL from its input, and continues after an error @param echo returns the request to print a line */
export function openSession(
  client: ContainerProcess,
  echo: (text: string) => string,
  signal: AbortSignal,
): LiveSession {
  const { io } = client;
  const reader = createInterface({ input: io, signal });
  const lines = reader[Symbol.asyncIterator]();
  io.on('error', () => undefined).on('close', () => reader.close());
  return {
    async query(sql) {
      signal.throwIfAborted();
      io.write(`${sql}\n${echo(END)}\n`);
      const rows: string[] = [];
      for (let line = await lines.next(); !line.done; line = await lines.next()) {
        if (line.value === END) return rows;
        rows.push(line.value);
      }
      throw new Error('the database client has exited');
    },
    [Symbol.dispose]: () => void io.destroy(),
  };
}

/** Returns the server-side timeout for a statement that may take locks, in milliseconds; 0 or less after the deadline. */
export const timeoutUntil = (deadline: number): number =>
  Math.ceil(Math.min(COUNT_TIMEOUT, deadline - monotonic()) * 1000);

type Rows = Pick<LiveTable, 'rows' | 'estimated'>;

/** @param statement returns SQL that counts with a server-side timeout, in milliseconds */
export async function countOrEstimate(
  session: LiveSession,
  statement: (timeout: number) => string,
  estimate: number | null,
  deadline: number,
): Promise<Rows> {
  const began = monotonic();
  const timeout = timeoutUntil(deadline);
  if (timeout <= 0) return { rows: estimate, estimated: OVER_BUDGET };
  const [rows = ''] = await session.query(statement(timeout));
  if (/^\d+$/.test(rows)) return { rows: Number(rows) };
  const isLate = (monotonic() - began) * 1000 >= timeout;
  return { rows: estimate, estimated: isLate ? OVER_BUDGET : 'the table is locked or unreadable' };
}

/** Larger keys are usually timestamps, hashes or random numbers. */
const LARGEST_SERIAL = 1e9;

/** Infers deletions from the gaps in a serial key. */
export const deletedBySerial = (last: number, rows: number | null): Pick<LiveTable, 'deleted'> =>
  rows !== null && last < LARGEST_SERIAL ? { deleted: Math.max(0, last - rows) } : {};

/** The server's own message may quote a value, so it is not recorded. */
export const unreadable = (name: string): LiveDatabase => ({
  name,
  tables: [],
  unknown: 'its tables could not be read',
});
