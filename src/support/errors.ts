// Errors that a person may see: reason first, then where, then the tool's output, then what to do.
import { asReachedHere } from './project.ts';
import { harmless, harmlessLines } from './redaction/sentence.ts';
import { shownScript } from './redaction/shell.ts';
import { knowNames } from './redaction/names.ts';

/**
 * What an error says about the drill.
 * - `finding`: the backup or the restore is at fault; the drill is `not-recovered`.
 * - `harness`: this program is at fault, or nothing is known: the drill is `inconclusive`.
 * - `lab`: the machine or the engine under the drill is at fault; the drill is `inconclusive` in every phase.
 * - `usage`: the request was invalid.
 */
export type Blame = 'finding' | 'harness' | 'lab' | 'usage';

export interface ErrorDetail {
  /** Stable identifier to switch on, e.g. `no-engine`, `wait-timeout`, `artifact-damaged`. */
  readonly code: string;
  readonly blame?: Blame | undefined;
  /** Whether a program or service did not take what it was given. While a backup is restored, that is a finding. */
  readonly refused?: boolean | undefined;
  /** Whether one of swarm-drill's own time limits ran out: see `harnessTimeout`. */
  readonly isHarnessTimeout?: boolean | undefined;
  /** The command or API call that failed. */
  readonly command?: string | undefined;
  readonly node?: string | undefined;
  /** Of the command. */
  readonly exitCode?: number | undefined;
  /** What the tool printed; cut to its last 4,000 characters. Never print it as it is. */
  readonly output?: string | undefined;
  /** Set if swarm-drill has written the output itself, without anything of a user's data: it is shown as it is. */
  readonly isOwnOutput?: boolean | undefined;
  /** What to do: an imperative sentence. `swarm-drill …` and docs/… become what works in the working directory. */
  readonly hint?: string | undefined;
  /** @internal The findings that its reason tells of: `Finding`s of the model. */
  readonly findings?: readonly { readonly code: string }[] | undefined;
  readonly cause?: unknown;
}

/** An error with what a person needs: a stable code, who is to blame, where it happened, and what to do. */
export class DrillError extends Error {
  readonly code: string;
  readonly blame: Blame;
  readonly refused: boolean;
  readonly isHarnessTimeout: boolean;
  readonly command: string | undefined;
  readonly node: string | undefined;
  readonly exitCode: number | undefined;
  readonly output: string | undefined;
  readonly isOwnOutput: boolean;
  readonly hint: string | undefined;
  /** @internal */
  readonly findings: ErrorDetail['findings'];

  /** @param reason lower case, e.g. `expected 3 reachable managers, got 1 (m1)` */
  constructor(reason: string, detail: ErrorDetail) {
    super(reason, detail.cause === undefined ? undefined : { cause: detail.cause });
    this.name = 'DrillError';
    this.code = detail.code;
    this.blame = detail.blame ?? 'harness';
    this.refused = detail.refused ?? false;
    this.isHarnessTimeout = detail.isHarnessTimeout ?? false;
    this.command = detail.command;
    this.node = detail.node;
    this.exitCode = detail.exitCode;
    this.output = detail.output?.trim().slice(-4000);
    this.isOwnOutput = detail.isOwnOutput ?? false;
    this.hint = detail.hint === undefined ? undefined : asReachedHere(detail.hint);
    this.findings = detail.findings;
  }
}

/** Creates an error whose cause is the backup or the restore: a result of the drill, not a crash of the harness. */
export const finding = (reason: string, detail: Omit<ErrorDetail, 'blame'>): DrillError =>
  new DrillError(reason, { ...detail, blame: 'finding' });

/** Whether the error itself blames the backup or the restore. */
export const isFinding = (error: unknown): error is DrillError =>
  error instanceof DrillError && error.blame === 'finding';

/** Creates an error whose cause is the lab: what ran on it proves nothing about a backup. */
export const labFailure = (reason: string, detail: Omit<ErrorDetail, 'blame'>): DrillError =>
  new DrillError(reason, { ...detail, blame: 'lab' });

export const usage = (reason: string, hint: string): DrillError =>
  new DrillError(reason, { code: 'usage', blame: 'usage', hint });

/** Returns the same error with another reason, e.g. one that names a thing as the user does. */
export const reworded = (error: DrillError, reason: string): DrillError => new DrillError(reason, error);

/** Returns the error, then its causes: of an AggregateError those of each of its errors. */
export function causesOf(error: unknown): unknown[] {
  if (error instanceof AggregateError) return [error, ...error.errors.flatMap(causesOf)];
  const { cause } = error instanceof Error ? error : {};
  return cause === undefined ? [error] : [error, ...causesOf(cause)];
}

/** Returns what to do about the error: the hint of the first of its causes that has one. */
export const hintOf = (error: unknown): string | undefined =>
  causesOf(error)
    .filter((cause) => cause instanceof DrillError)
    .find(({ hint }) => hint !== undefined)?.hint;

const isOfCommandLine = (error: Error): boolean =>
  'code' in error && String(error.code).startsWith('commander.');

/** Errors of servers, engines and the system have a code, and `JSON.parse` quotes what it has read. */
const mayRepeatData = (error: Error): boolean =>
  !(error instanceof DrillError) &&
  !isOfCommandLine(error) &&
  (/\bJSON\b/.test(error instanceof SyntaxError ? error.message : '') ||
    ['code', 'errno', 'statusCode'].some((field) => field in error));

function messageOf(error: Error): string {
  if (!mayRepeatData(error)) return error.message.trim();
  // The socket that this program has called.
  const { code, address } = error as { readonly code?: string; readonly address?: string };
  knowNames([address]);
  return harmless(error.message.replaceAll(/\s+/g, ' ')) || [error.name, code].join(' ').trim();
}

/** Returns all that the error and its causes say, to search it for a message that is known. Never print it. */
export const wordsOf = (error: unknown): string =>
  causesOf(error)
    .map((cause) => (cause instanceof Error ? cause.message : String(cause)))
    .join('\n');

/** Returns the error's reason and those of its causes on one line: for a log, a wait or a table cell. */
export function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join('; ');
  if (!(error instanceof Error)) return String(error);
  // `using` throws a SuppressedError, which may have no message, if disposing fails after another error.
  if ('suppressed' in error && 'error' in error)
    return [error.suppressed, error.error].map(reasonOf).join('; ');
  // The reason of a failed or missing command is complete: its cause repeats the command and everything that it printed.
  const { code } = error as Partial<DrillError>;
  const isOfCommand = code === 'command-failed' || code === 'command-missing';
  // A request without an answer names its timeout itself.
  const hasTimedOut = code === 'no-answer' && error.cause instanceof DOMException;
  const isComplete = error.cause === undefined || isOfCommand || hasTimedOut;
  const cause = isComplete ? '' : reasonOf(error.cause);
  const text = messageOf(error) || error.name;
  return (cause && !text.includes(cause) ? `${text}: ${cause}` : text).replaceAll(/\s+/g, ' ');
}

/** Returns what may be shown of the error's output. */
export const shownOutput = ({ output = '', isOwnOutput = false }: Partial<DrillError>): string =>
  isOwnOutput ? output : harmlessLines(output);

/**
 * Returns the error for a terminal or a report's detail: reason, node, command, output and hint, each on separate lines. Of command and output, it has
 * only what is known to be harmless.
 */
export function describeError(error: unknown): string {
  if (!(error instanceof DrillError))
    return error instanceof Error
      ? (error.stack ?? '').replace(error.message, () => messageOf(error)) || messageOf(error)
      : String(error);
  const output = shownOutput(error);
  // The list of mistakes in a drill is not the output of a program.
  const label = error.blame === 'usage' && error.isOwnOutput ? 'details' : 'output';
  return [
    reasonOf(error),
    error.node && `node: ${error.node}`,
    error.command && `command: ${shownScript(error.command)}`,
    output && `${label}:\n${output.replaceAll(/^/gm, '  ')}`,
    error.hint && `what to do: ${error.hint}`,
  ]
    .filter(Boolean)
    .join('\n');
}
