// Counts the tables of a production server, which always goes first: a statement locks one table, partition or view, and is tried again
// later if another session has or wants that lock. The client gets its statements as they are due, so little is queued if this process is killed.
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonic, seconds } from '../../support/clock.ts';
import type { ContainerProcess } from '../../lab/engine/start-process.ts';
import type { Definition } from './definition.ts';

/** How long a client waits for the server to accept it. */
export const CONNECT_TIMEOUT = seconds(10);
/** The longest that a statement holds the lock of a table. The server enforces it, also if this process is killed and cannot give way. */
export const COUNT_TIMEOUT = seconds(10);
/** For listing the databases and tables. */
export const STATEMENT_TIMEOUT = seconds(60);
export const LOCKED = 'the table is locked or unreadable';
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
  /** Returns the rows. A statement that fails returns none. @param from the table that it counts @throws if the client has exited */
  query(sql: string, from?: string): Promise<string[]>;
  /** Requests the line that ends the rows of the last query again: a cancellation may have hit the first request. */
  repeatEnd(): void;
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
  let queries = 0;
  return {
    async query(sql) {
      signal.throwIfAborted();
      const end = `${END}-${++queries}`;
      io.write(`${sql}\n${echo(end)}\n`);
      const rows: string[] = [];
      for (let line = await lines.next(); !line.done; line = await lines.next()) {
        if (line.value === end) return rows;
        if (!line.value.startsWith(END)) rows.push(line.value);
      }
      throw new Error('the database client has exited');
    },
    repeatEnd: () => void io.write(`${echo(`${END}-${queries}`)}\n`),
    [Symbol.dispose]: () => void io.destroy(),
  };
}

/** Returns the server-side timeout for a statement that may take locks, in milliseconds; 0 or less after the deadline. */
export const timeoutUntil = (deadline: number): number =>
  Math.ceil(Math.min(COUNT_TIMEOUT, deadline - monotonic()) * 1000);

/** Most migrations have ended after these pauses. */
const RETRY_PAUSES_MS = [100, 300, 600];
/** Each failure is a line in the server's log, and thousands of partitions may be locked. */
const RETRY_LIMIT = seconds(2);

/**
 * Reads each item, and then again those for which `read` returned undefined. No lock is held in between.
 * @returns the results of the items that could be read
 */
export async function readEach<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result | undefined>,
): Promise<Map<Item, Result>> {
  const results = new Map<Item, Result>();
  const readRest = async (until: number): Promise<void> => {
    for (const item of items) {
      const result = results.has(item) || monotonic() > until ? undefined : await read(item);
      if (result !== undefined) results.set(item, result);
    }
  };
  await readRest(Infinity);
  const until = monotonic() + RETRY_LIMIT;
  for (const pause of RETRY_PAUSES_MS) {
    if (results.size === items.length) break;
    await sleep(pause);
    await readRest(until);
  }
  return results;
}

/** As `readEach`, for a single read. */
export const readWithRetries = async <Result>(
  read: () => Promise<Result | undefined>,
): Promise<Result | undefined> => (await readEach([read], read)).get(read);

/** What one statement counts: a table, or one of its partitions or chunks. */
export interface TablePart {
  /** SQL for the FROM clause. */
  readonly from: string;
  readonly estimate: number | null;
}

export type Rows = Pick<LiveTable, 'rows' | 'estimated'>;

/**
 * Counts the parts, the small ones first, so that a large one cannot use up their time.
 * @param setTimeout returns SQL that sets the server-side timeout, in milliseconds
 * @returns a function that adds up the parts of a table. The sum is an estimate unless all of them were counted.
 */
export async function countParts(
  session: LiveSession,
  parts: readonly TablePart[],
  setTimeout: (milliseconds: number) => string,
  deadline: number,
): Promise<(parts: readonly TablePart[]) => Rows> {
  const bySize = parts.toSorted((one, other) => (one.estimate ?? 0) - (other.estimate ?? 0));
  const counts = await readEach(bySize, async ({ from, estimate }): Promise<Rows | undefined> => {
    const began = monotonic();
    const timeout = timeoutUntil(deadline);
    const [rows = ''] =
      timeout > 0 ? await session.query(`${setTimeout(timeout)} SELECT count(*) FROM ${from};`, from) : [];
    if (/^\d+$/.test(rows)) return { rows: Number(rows) };
    const isLate = (monotonic() - began) * 1000 >= timeout;
    return isLate ? { rows: estimate, estimated: OVER_BUDGET } : undefined;
  });
  return (ofTable) =>
    addUp(ofTable.map((part) => counts.get(part) ?? { rows: part.estimate, estimated: LOCKED }));
}

function addUp(parts: readonly Rows[]): Rows {
  const estimated = parts.find((part) => part.estimated !== undefined)?.estimated;
  const isKnown = parts.every(({ rows }) => rows !== null);
  return {
    rows: isKnown ? parts.reduce((sum, { rows }) => sum + (rows ?? 0), 0) : null,
    ...(estimated !== undefined && { estimated }),
  };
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
