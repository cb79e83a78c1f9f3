// Runs the statements of a database's own checker in one session, until a deadline, and sums up the results by table.
import { randomUUID } from 'node:crypto';
import type { Readable } from 'node:stream';
import type { Exclusion } from '../../model/check.ts';
import { monotonic } from '../../support/clock.ts';
import { DrillError } from '../../support/errors.ts';
import { forEachLine } from '../../support/for-each-line.ts';
import { noteInFull } from '../../support/redaction/in-full.ts';
import type { DamageCode, GapCode } from './wording/integrity.ts';

export interface Integrity {
  /** The checker's name, for reports. */
  readonly checker: string;
  readonly tables: readonly CheckedTable[];
  /** Objects that the checker does not apply to. */
  readonly excluded: readonly Exclusion[];
  /** Set if the server may have tables that this account cannot see. */
  readonly limitedTo?: string;
}

export interface CheckedTable {
  readonly name: string;
  /** Whether it belongs to the server's catalog. */
  readonly isSystem: boolean;
  /** Undefined if the table was read in full and is intact. */
  readonly problem: Problem | undefined;
}

/** It never has the server's own message, which may quote rows. */
export type Problem = Damaged | Unchecked;

export interface Damaged {
  readonly is: 'damaged';
  readonly code: DamageCode;
  readonly params: { readonly checker?: string; readonly index?: string };
}

export interface Unchecked {
  readonly is: 'unchecked';
  readonly code: GapCode;
  readonly params: { readonly sqlState?: string };
}

export const damaged = (code: DamageCode, params: Damaged['params'] = {}): Problem => ({
  is: 'damaged',
  code,
  params,
});
export const unchecked = (code: GapCode, params: Unchecked['params'] = {}): Problem => ({
  is: 'unchecked',
  code,
  params,
});

export interface TableProbes extends Omit<CheckedTable, 'problem'> {
  readonly probes: readonly Probe[];
}

export interface Probe {
  readonly sql: string;
  /** @param printed the client's output and errors for `sql` */
  readonly judge: (printed: string) => Problem | undefined;
}

export interface CheckerSession {
  /** The first statements. They print `session <id>`. */
  readonly setUp: string;
  /** Runs a client that continues after errors; see `withErrorsInOutput`. */
  readonly run: (input: string, read: (output: Readable) => Promise<void>) => Promise<unknown>;
  /** Ends the session in the server, where a statement outlives its client. */
  readonly terminate: (id: string) => Promise<unknown>;
}

/** Wraps a client so that each error follows the marker of its statement, and the exit code is 0. */
export const withErrorsInOutput = (argv: readonly string[]): string[] => [
  ...['sh', '-c', '"$@" 2>&1; true', 'sh'],
  ...argv,
];

const OUT_OF_TIME = unchecked('integrity-out-of-time');
const SESSION_ENDED = unchecked('integrity-session-ended');
const CONNECTION_LOST = /closed the connection|lost connection/i;
/** Postgres says this if it shuts down, or another session has crashed. */
const TERMINATED = /terminating connection/;
const MOST_CHARACTERS = 20_000;

/** @param deadline on the monotonic clock @throws DrillError if the client cannot be started */
export async function runProbes(
  session: CheckerSession,
  tables: readonly TableProbes[],
  deadline: number,
): Promise<CheckedTable[]> {
  const statements = tables.flatMap(({ probes }) => probes.map(({ sql }) => sql));
  const { outputs, end } = await runStatements(session, statements, deadline);
  let next = 0;
  return tables.map(({ name, isSystem, probes }) => {
    const problems = probes.flatMap(({ judge }) => {
      const printed = outputs[next++];
      if (printed === undefined) return end === 'deadline' ? OUT_OF_TIME : SESSION_ENDED;
      const problem = next < outputs.length ? judge(printed) : judgeUnfinished(printed, end);
      if (problem) noteInFull(`${name}: ${printed}`);
      return problem ?? [];
    });
    return { name, isSystem, problem: problems.find(({ is }) => is === 'damaged') ?? problems[0] };
  });
}

type End = 'client' | 'container' | 'deadline';

/** Some servers abort when they read a damaged page. */
function judgeUnfinished(printed: string, end: End): Problem {
  if (end === 'deadline') return OUT_OF_TIME;
  const hasCrashed = (end === 'container' || CONNECTION_LOST.test(printed)) && !TERMINATED.test(printed);
  return hasCrashed ? damaged('table-crashes-server') : SESSION_ENDED;
}

/** In milliseconds. A timer with a longer delay fires at once. */
const LONGEST_DELAY = 2 ** 31 - 1;

/** @returns the output of each statement that began, and one more entry if the last statement finished */
async function runStatements(
  { setUp, run, terminate }: CheckerSession,
  statements: readonly string[],
  deadline: number,
): Promise<{ readonly outputs: readonly string[]; readonly end: End }> {
  if (monotonic() >= deadline) return { outputs: [], end: 'deadline' };
  const marker = randomUUID();
  const outputs = [''];
  const take = (line: string): void => {
    const last = outputs.at(-1) ?? '';
    if (line === marker) outputs.push('');
    else if (last.length < MOST_CHARACTERS) outputs[outputs.length - 1] = `${last}${line}\n`;
  };
  let timer: NodeJS.Timeout | undefined;
  let end = 'client' as End;
  const read = (output: Readable): Promise<void> =>
    new Promise((resolve, reject) => {
      const stop = (): void => {
        end = 'deadline';
        reject(new Error('the time budget ran out'));
      };
      timer = setTimeout(stop, Math.min(LONGEST_DELAY, Math.max(0, deadline - monotonic()) * 1000));
      forEachLine(output, '\n', take).then(resolve, reject);
    });
  try {
    await run([setUp, ...statements, ''].join(`\nSELECT '${marker}';\n`), read);
  } catch (error) {
    if (end === 'deadline') {
      const [, id] = /^session (\d+)$/m.exec(outputs[0] ?? '') ?? [];
      // The session may have ended with its client.
      if (id !== undefined) await terminate(id).catch(() => undefined);
    } else if (error instanceof DrillError && error.code === 'interrupted') end = 'container';
    else throw error;
  } finally {
    clearTimeout(timer);
  }
  return { outputs: outputs.slice(1), end };
}
