// What the client programs report, without the rows that they quote: mariadb prints the whole statement that failed.
import { DrillError } from '../../support/errors.ts';
import { harmlessOfDatabase } from '../../support/redaction/database.ts';

/** The server's own have a number; the client has some of its own: `ERROR at line 3: Unknown command`. */
const ERROR = /^ERROR (?:\d+ \(\w+\)|at line \d+)/;
const ERRORS = new RegExp(ERROR, 'gm');

/** Errors name tables, columns and keys, and quote these parts of a statement. */
const QUOTES_OF_ROWS: readonly (readonly [pattern: RegExp, instead: string])[] = [
  [/; check the manual that corresponds[^]*| Query: '[^]*/, ''],
  // What a trigger or a routine says.
  [/(?<=\(45000\)[^:]*: )[^]*/, 'a trigger or stored routine raised an error'],
  [/\b(entry|value:?|text:|argument) (['"])[^]*\2(?= (?:for|in|at)\b)/, '$1'],
  [/\b(value:?|text:|argument) ['"][^]*/, '$1'],
  [/(is out of range) in '[^]*'/, '$1'],
];

/**
 * Nothing is missing because of it: the dump creates accounts that every server has, has a line that only newer clients know, or says where a
 * replica goes on. A client without `--force` stops there.
 */
const HARMLESS = /^ERROR 1396 .* CREATE (?:USER|ROLE) failed|Unknown command '\\-'|\bGTID_PURGED\b/;

/** Returns the error's line of what a client printed; without one, the last line that is the program's own. */
export function reasonIn(printed: string): string | undefined {
  const at = [...printed.matchAll(ERRORS)].at(-1)?.index;
  if (at === undefined) {
    const own = printed.split('\n').findLast((line) => /^(?:mariadb|mysql)[\w-]*: /.test(line));
    return own === undefined ? undefined : harmlessOfDatabase(own);
  }
  const reason = QUOTES_OF_ROWS.reduce(
    (text, [pattern, instead]) => text.replace(pattern, instead),
    printed.slice(at),
  );
  return harmlessOfDatabase(reason.replaceAll(/\s+/g, ' '));
}

/** Collects what a client that goes on after an error reports, line by line. */
export class Refusals {
  /** By the reason without the number of its line: each once, in their order. */
  readonly #reasons = new Map<string, string>();
  #report = '';
  /** The first that means nothing. */
  harmless: string | undefined;

  take(line: string): void {
    const isNew = ERROR.test(line);
    // Older clients print the next statement that failed.
    if (isNew || line === '--------------') this.#end();
    if (isNew || this.#report !== '') this.#report += `${line}\n`;
  }

  list(): string[] {
    this.#end();
    return [...this.#reasons.values()];
  }

  #end(): void {
    const report = this.#report;
    const reason = reasonIn(report);
    this.#report = '';
    const key = reason?.replace(/ at line \d+/, '');
    if (reason === undefined || key === undefined || this.#reasons.has(key)) return;
    if (HARMLESS.test(report.split('\n')[0] ?? '')) this.harmless ??= reason;
    else if (this.#reasons.size < MOST) this.#reasons.set(key, reason);
  }
}
const MOST = 1000;

/** Returns an error that may be shown. It has no cause, which would have what the client printed. */
export function withoutRows(error: DrillError): DrillError {
  const { code, blame, command = '', node = '', output = '' } = error;
  const program = command.split(' ')[0] ?? '';
  const reason = reasonIn(output);
  const isOfClient = code !== 'interrupted';
  return new DrillError(reason !== undefined && isOfClient ? `${program}: ${reason}` : error.message, {
    code,
    blame,
    command,
    node,
    output: reason ?? '',
  });
}
