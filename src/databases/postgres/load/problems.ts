// What psql reports of a script: which errors mean nothing, and what of the others can be shown. They quote rows, and passwords of roles.
import type { Finding } from '../../../model/finding.ts';
import { harmlessOfDatabase } from '../../../support/redaction/database.ts';
import { noteGaps } from '../../../support/redaction/left-out.ts';
import { FUNCTION_FAILED } from './hints.ts';
import { found } from './wording.ts';

const LINE = /^psql:(?:<stdin>:\d+:)? (ERROR|FATAL|PANIC|error|STATEMENT): +(?:([0-9A-Z]{5}): )?(.*)$/;

/** Reads the lines that psql prints with `VERBOSITY=verbose` and `ECHO=errors`: an error, and then the statement that it is of. */
export class Problems {
  /** How many there were. */
  count = 0;
  /** The last one that ended a connection, or is of psql itself. */
  last: string | undefined;
  /** Each reason once, in the order in which they came, with whether it is harmless: everything is restored in spite of it. */
  readonly #found = new Map<string, { readonly reason: Finding | string; readonly isHarmless: boolean }>();
  #pending: { readonly state: string; readonly text: string } | undefined;
  /** Set while psql has printed only comments of a statement: `/*` inside of one, else empty. */
  #beforeStatement: string | undefined;

  take(line: string): void {
    const [, kind, state = '', said = ''] = LINE.exec(line) ?? [];
    // Of a connection that fails, psql names the socket first.
    const text = said.replace(/^.* failed: FATAL: +/, '');
    if (kind === undefined && this.#beforeStatement !== undefined)
      return this.#takeStatement(`${this.#beforeStatement} ${line}`);
    // The end of rows that were not taken.
    if (kind === undefined || text.startsWith('invalid command \\')) return;
    if (kind === 'STATEMENT') return this.#takeStatement(text);
    this.#add('');
    this.count++;
    this.#pending = { state, text };
    if (kind !== 'ERROR') this.last = withoutRows(state, text);
  }

  /** Returns the reasons of those that are harmless, or of those that are not. */
  list({ isHarmless }: { readonly isHarmless: boolean }): string[] {
    this.#add('');
    return [...this.#found].filter(([, one]) => one.isHarmless === isHarmless).map(([text]) => text);
  }

  /** Returns the harmless ones. A string is the server's own words. */
  listWarnings(): (Finding | string)[] {
    this.#add('');
    return [...this.#found.values()].filter(({ isHarmless }) => isHarmless).map(({ reason }) => reason);
  }

  /** psql takes a block comment, such as Navicat's header, for the start of the statement that follows. */
  #takeStatement(text: string): void {
    const statement = text.replace(COMMENTS, '');
    if (statement === '' || statement.startsWith('/*')) this.#beforeStatement = statement.slice(0, 2);
    else this.#add(statement);
  }

  #add(statement: string): void {
    this.#beforeStatement = undefined;
    if (!this.#pending) return;
    const { state, text } = this.#pending;
    this.#pending = undefined;
    if (isExpected(state, text, statement)) return;
    if (MESSAGE.test(statement)) return this.#note(found('dump-has-log-messages'), true);
    const said = withoutRows(state, text);
    const view = /^REFRESH MATERIALIZED VIEW (.+);$/.exec(statement)?.[1];
    const rule = /^(?:CREATE UNIQUE INDEX|ALTER TABLE ONLY) [^;]+/.exec(state === '23505' ? statement : '');
    const reason = view
      ? found('materialized-view-not-refreshed', { view, error: said })
      : said + (rule ? ` (${rule[0]})` : '');
    const isHarmless = view === undefined ? HARMLESS.test(statement) : FAR.test(state);
    this.#note(reason, isHarmless);
  }

  #note(reason: Finding | string, isHarmless: boolean): void {
    const text = typeof reason === 'string' ? reason : reason.text;
    if (this.#found.size < MOST && !this.#found.has(text)) this.#found.set(text, { reason, isHarmless });
  }
}
const MOST = 1000;
const COMMENTS = /^(?:\s+|--.*|\/\*.*?\*\/)*/;

/** What a view is filled from is on another server, which is not there yet or has no such table. Its own tables are created before. */
const FAR = /^(?:08|HV|42P01|55000)/;

/** `docker exec -t` puts what the server or pg_dump reports into the dump. Up to its first statement, a setting, psql takes it for one. */
const MESSAGE = /^(?:WARNING|NOTICE|DETAIL|HINT|pg_dump(?:all)?): /;

/**
 * Settings that this server does not know; tablespaces: tables are then in the default one; statistics of a newer version, which the server
 * makes itself.
 */
const HARMLESS =
  /^(?:SET (?!SESSION AUTHORIZATION|ROLE)|(?:CREATE|ALTER|GRANT .*) TABLESPACE |SELECT \* FROM pg_catalog\.pg_restore_\w+_stats\()/i;
/** What a script with `--clean` removes first, of which a new server has nothing. */
const REMOVAL = /^(?:DROP |ALTER .* DROP |SELECT pg_catalog\.lo_unlink)/i;

/** A new server has its superuser, its database, and what is in every database. */
const isExpected = (state: string, text: string, statement: string): boolean =>
  REMOVAL.test(statement) ||
  ['42P04', '42P06'].includes(state) ||
  (state === '42710' && /^(?:role|extension|language) /.test(text));

/** Errors that quote only versions and locales. */
const ABOUT_SERVER =
  /^(?:catalog version mismatch, expected "[\d.]+" seen "[\d.]+"|(?:could not create locale|invalid (?:LC_\w+ )?locale name:|invalid value for parameter "lc_\w+":) "[\w .@()-]{1,60}"(?:: No such file or directory)?)$/;

/**
 * Returns what may be shown of an error. Those about the text of a value, a syntax error (which may be in one), and those that functions of
 * users raise, quote values even where these look like names.
 */
export function withoutRows(state: string, text: string): string {
  if (ABOUT_SERVER.test(text)) return text;
  if (/^(?:P0|38|39)/.test(state)) return `${FUNCTION_FAILED} (${state})`;
  if (/^(?:22021|22P05)/.test(state))
    return harmlessOfDatabase(text.replace(/(?: with byte sequence|:) 0x[0-9a-f x]+/, ''));
  // Only the first line of an error is here, and a value may go on in the next one.
  const shown = harmlessOfDatabase(/^(?:22|42601)/.test(state) ? text.replace(/".*(?:"|$)/s, '"…"') : text);
  noteGaps(text, shown);
  return shown;
}
