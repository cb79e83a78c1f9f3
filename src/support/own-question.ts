// What the drill asks by itself: a login, a query or a program of ours that fails says nothing about the backup.
import { DrillError, labFailure, reasonOf, wordsOf } from './errors.ts';

const CANNOT_ASK = 'cannot-ask';

const REPORT_IT =
  'This error says nothing about the backup. Run the drill again. If the error repeats, report it to the swarm-drill maintainers.';

export const COUNT_YOURSELF =
  'This error says nothing about the backup. To check the data yourself, add a `command` that queries the database, under `expect` in the drill file. Please also report this error to the swarm-drill maintainers.';

/** @param doing follows "cannot": `count the rows` */
export const cannotAsk = (doing: string, error: DrillError, hint = REPORT_IT): DrillError =>
  labFailure(`the drill cannot ${doing}: ${reasonOf(error)}`, {
    code: CANNOT_ASK,
    output: error.output,
    isOwnOutput: error.isOwnOutput,
    hint,
  });

export const isUnasked = (error: unknown): error is DrillError =>
  error instanceof DrillError && error.code === CANNOT_ASK;

/** For a check that is unproven. */
export const describeUnasked = ({ message, hint = '' }: DrillError): string => `${message}. ${hint}`;

/** What Postgres, MariaDB, MySQL and SQLite say of damaged files. */
const DAMAGED =
  /invalid page|could not (?:read|open) (?:block|file)|status of transaction|(?:missing|unexpected) chunk|corrupt|crashed|checksum|malformed|exist in engine|tablespace is missing|incorrect (?:key file|information in file)|from storage engine/i;
/** What their clients say of a server that has not come up. */
const NOT_UP =
  /the database system is|can't connect to (?:local|server|MySQL)|connection refused|is the server running/i;
const ENDED = /closed the connection|lost connection|gone away/i;
const NOT_RUNNING = /^(?:not-running|no-task|interrupted|service-crashes|wait-)/;

const says = (error: DrillError, words: RegExp): boolean =>
  words.test(`${wordsOf(error)}\n${error.output ?? ''}`);

/** Whether a server's message says that its files are damaged. */
export const reportsDamage = (message: string): boolean => DAMAGED.test(message);

/** Whether the service has no container, or one without the process of a server. */
export const hasNoServer = (error: DrillError): boolean =>
  NOT_RUNNING.test(error.code) || says(error, /server runs in its container/);

/** Whether a server runs, and accepts no connections. */
export const isServerStarting = (error: DrillError): boolean => says(error, NOT_UP);

/** Whether the server itself says that its data is damaged, or does not run with it: every question would get that answer. */
export const isAboutData = (error: DrillError): boolean =>
  NOT_RUNNING.test(error.code) || [DAMAGED, NOT_UP, ENDED].some((words) => says(error, words));

/** Runs a question of the drill's own. @param doing as for `cannotAsk` @throws DrillError `cannot-ask` in place of a finding that is not about the data */
export async function askOwn<T>(doing: string, ask: () => Promise<T>, hint?: string): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    const wouldBlame = error instanceof DrillError && (error.blame === 'finding' || error.refused);
    throw wouldBlame && !isAboutData(error) ? cannotAsk(doing, error, hint) : error;
  }
}

/** For `catch`: returns the error if the drill could not ask. @throws any other */
export function unasked(error: unknown): DrillError {
  if (isUnasked(error)) return error;
  throw error;
}
