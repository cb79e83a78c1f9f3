// A dump as SQL on its way to psql, which gets it as it is. One thing is kept from it: it would run the rows of a table as statements when the
// table is missing. So each COPY that pg_dump announces is tried without rows first, and the rows of one that fails are left out.
import type { Readable } from 'node:stream';
import { ADMINER } from '../../common/preamble.ts';
import { SetSequences } from './set-sequences.ts';

const NEWLINE = 0x0a;
/** A line of interest shows it by so many bytes. */
const SHOWN_BYTES = 12;
const OF_INTEREST =
  /^(?:COPY |INSERT INTO |GRANT |REVOKE |ALTER |SET SESSION |SELECT pg_ca|SELECT setva|CREATE | {4}|\\|--)/;
const FIRST_OF_INTEREST = new Set(Buffer.from('CIGRAS\\- '));
const COPY = /^COPY .* FROM stdin\b.*;\s*$/i;
/** Forbids commands of psql, which this program needs. Older versions don't know it. */
const RESTRICT = /^\\(?:un)?restrict\b/;
/** A dump's own names need no search path, but functions that columns, checks and indexes call may. */
const SEARCH_PATH = /^SELECT pg_catalog\.set_config\('search_path', '', false\);/;

/** TimescaleDB takes the rows of its own catalog only between two calls. Its functions are in the schema of the extension. */
const TIMESCALE = /^CREATE EXTENSION IF NOT EXISTS "?timescaledb"? WITH SCHEMA (.+);\s*$/;
const callTimescale = (schema: string, when: 'pre' | 'post'): Buffer =>
  Buffer.from(`SELECT ${schema}.timescaledb_${when}_restore();\n`, 'latin1');

export interface ScriptOptions {
  /** Whether functions find others as in the dumped database. As it is, the dump empties the search path. Default false. */
  readonly hasSearchPath?: boolean;
  /** Is awaited before psql gets a line that may name a role or a locale. @param line one character for each byte */
  readonly beforeStatement?: (line: string) => Promise<void>;
}
/** Before version 8, pg_dump wrote these comments, and no last one. */
const OF_VERSION_7 = /^-- (?:Data for )?TOC entry \d+ \(OID \d+\)/;
const END_OF_ROWS = /^\\\.\r?\n?$/;

/** A dump of pg_dump, of pg_dumpall, or any other script. Its comments say what it is of, and whether it has an end. */
export class DumpScript {
  /** Of the server that was dumped, e.g. `17.6`. */
  version: string | undefined;
  /** Whether it connects to databases by itself. */
  connects = false;
  /** Whether it sets up roles as pg_dumpall does, and whether it gives one of them a password. */
  roles: 'none' | 'without passwords' | 'with passwords' = 'none';
  /** Whether the line that ends the rows of a table has spaces after it. */
  hasPaddedRows = false;
  readonly sequences = new SetSequences();
  readonly #script: Readable;
  readonly #leftOut: readonly RegExp[];
  readonly #beforeStatement: ScriptOptions['beforeStatement'];
  readonly #begun = new Set<string>();
  /** Whether pg_dump wrote it. What others write may have a dump of pg_dump in a value. */
  #isMarked = false;
  /** Whether its tool's last line came after the last rows. A script may add rows to a dump. */
  #hasEnded = false;
  #hasRows = false;
  #isInRows = false;
  #isDataNext = false;
  #areMembershipsNext = false;
  /** Its rows are statements: a line in them that looks like COPY is text. */
  #hasInserts = false;
  /** The schema of TimescaleDB, while the database is being restored. */
  #timescale: string | undefined;

  constructor(script: Readable, { hasSearchPath = false, beforeStatement }: ScriptOptions = {}) {
    this.#beforeStatement = beforeStatement;
    this.#script = script;
    this.#leftOut = hasSearchPath ? [RESTRICT, SEARCH_PATH] : [RESTRICT];
  }

  /** Whether it has the end that its beginning promises. */
  get isComplete(): boolean {
    return this.#begun.size === 0 && !this.#isInRows;
  }

  /** Whether a cut between two statements would have shown. */
  get showsEnd(): boolean {
    return this.#hasEnded;
  }

  /** @param accepts sends a COPY without rows, and returns whether the server takes it */
  async *forPsql(
    accepts: (copy: Buffer) => AsyncGenerator<Buffer, boolean>,
  ): AsyncGenerator<Buffer, undefined> {
    let left: Buffer = Buffer.alloc(0);
    let isContinued = false;
    let isSkipped = false;
    for await (const chunk of endingInNewline(this.#script)) {
      left = left.length === 0 ? chunk : Buffer.concat([left, chunk]);
      let sent = 0;
      let at = 0;
      for (;;) {
        if (this.#isInRows) {
          const start = lastLineOfRows(left, at);
          if (start > at) isContinued = false;
          at = start;
        }
        const end = left.indexOf(NEWLINE, at) + 1;
        if (end === 0) break;
        const line = isContinued ? '' : readLine(left, at, end);
        isContinued = false;
        if (line === '') {
          at = end;
          continue;
        }
        if (this.#beforeStatement && !this.#isInRows) await this.#beforeStatement(line);
        if (!this.#isInRows) this.sequences.note(line);
        this.hasPaddedRows ||= this.#isInRows && /^\\\.[ \t]/.test(line);
        if (this.#isInRows && END_OF_ROWS.test(line)) {
          this.#isInRows = false;
          if (isSkipped) sent = end;
          isSkipped = false;
        } else if (this.#isMarked && !this.#isInRows && this.#leftOut.some((one) => one.test(line))) {
          yield left.subarray(sent, at);
          sent = end;
        } else if (!this.#isInRows && line.startsWith('\\')) {
          if (/^\\c(?:onnect)? /.test(line)) {
            this.connects = true;
            yield left.subarray(sent, at);
            sent = at;
            yield* this.#leaveDatabase();
          }
        } else if (!this.#isInRows && !this.#hasInserts && TIMESCALE.test(line)) {
          this.#timescale = TIMESCALE.exec(line)?.[1] ?? '';
          yield left.subarray(sent, end);
          sent = end;
          yield callTimescale(this.#timescale, 'pre');
        } else if (this.#isDataNext && !this.#isInRows && !this.#hasInserts && COPY.test(line)) {
          yield left.subarray(sent, at);
          sent = at;
          this.#isInRows = true;
          this.#isDataNext = false;
          isSkipped = !(yield* accepts(left.subarray(at, end)));
        } else if (this.#areMembershipsNext && line.startsWith('GRANT ')) {
          yield left.subarray(sent, at);
          yield Buffer.from(withAnyGrantor(line), 'latin1');
          sent = end;
        } else if (!this.#isInRows) this.#note(line);
        at = end;
      }
      const isShown: boolean = isContinued || !mayBeOfInterest(left.subarray(at), this.#isInRows);
      if (isShown && !isContinued && !this.#isInRows) this.#note(readLine(left, at, left.length));
      if (!isSkipped) yield left.subarray(sent, isShown ? left.length : at);
      isContinued = isShown && (isContinued || at < left.length);
      left = isShown ? Buffer.alloc(0) : left.subarray(at);
    }
    if (this.#isInRows && !isSkipped) yield Buffer.from('\\.\n');
    if (this.isComplete) yield* this.#leaveDatabase();
  }

  *#leaveDatabase(): Generator<Buffer> {
    if (this.#timescale !== undefined) yield callTimescale(this.#timescale, 'post');
    this.#timescale = undefined;
  }

  #end(part: string): void {
    if (this.#begun.delete(part)) this.#hasEnded = true;
  }

  #note(line: string): void {
    const comment = /^-- PostgreSQL database (cluster )?dump( complete)?\s*$/.exec(line);
    if (line.startsWith('-- ')) this.#areMembershipsNext = /^-- Role memberships\s*$/.test(line);
    if (comment) this.#isMarked ||= !this.#hasRows;
    if (/^(?:INSERT|COPY)/.test(line)) {
      this.#hasRows = true;
      this.#hasEnded = false;
    }
    if (/^ALTER ROLE .* WITH /.test(line) && this.roles !== 'with passwords')
      this.roles = / PASSWORD '/.test(line) ? 'with passwords' : 'without passwords';
    if (!this.#hasRows && ADMINER.begins.test(line)) this.#begun.add('Adminer');
    else if (ADMINER.ends.test(line)) this.#end('Adminer');
    if (!this.#isMarked) return;
    if (comment?.[2]) this.#end(comment[1] ?? '');
    else if (comment) this.#begun.add(comment[1] ?? '');
    else if (OF_VERSION_7.test(line)) this.#begun.clear();
    else if (line.startsWith('-- Data for Name: ')) this.#isDataNext = true;
    else if (line.startsWith('INSERT')) this.#hasInserts ||= this.#isDataNext;
    else this.version ??= /^-- Dumped from database version (\S+)/.exec(line)?.[1];
  }
}

/** Who granted a membership may be the superuser of the dumped server, who has no right to on one that was set up for another. */
const withAnyGrantor = (line: string): string =>
  line.replace(
    /^(GRANT .*)( GRANTED BY (?:"(?:[^"]|"")+"|\w+));/,
    'DO $grant$ BEGIN $1$2; EXCEPTION WHEN insufficient_privilege THEN $1; END $grant$;',
  );

async function* endingInNewline(script: Readable): AsyncGenerator<Buffer> {
  yield* script as AsyncIterable<Buffer>;
  yield Buffer.from('\n');
}

/** Returns the line if it is one of interest, else nothing. Of statements with rows, only the beginning. */
function readLine(bytes: Buffer, start: number, end: number): string {
  if (!FIRST_OF_INTEREST.has(bytes[start] ?? 0)) return '';
  const shown = bytes.toString('latin1', start, Math.min(end, start + SHOWN_BYTES));
  if (!OF_INTEREST.test(shown)) return '';
  return shown.startsWith('INSERT') ? shown : bytes.toString('latin1', start, end);
}

/** Returns where the rows end, or where the last line of these bytes begins. */
function lastLineOfRows(bytes: Buffer, at: number): number {
  if (at === 0 && bytes.subarray(0, 2).equals(ROWS_END)) return 0;
  const end = bytes.indexOf(LINE_AND_ROWS_END, Math.max(0, at - 1));
  return end >= 0 ? end + 1 : Math.max(at, bytes.lastIndexOf(NEWLINE) + 1);
}
const ROWS_END = Buffer.from('\\.');
const LINE_AND_ROWS_END = Buffer.from('\n\\.');

/** Whether the beginning of a line has to wait for its rest. */
function mayBeOfInterest(start: Buffer, isInRows: boolean): boolean {
  const shown = start.toString('latin1', 0, SHOWN_BYTES);
  if (isInRows) return '\\.\r\n'.startsWith(shown);
  return shown.length < SHOWN_BYTES || (OF_INTEREST.test(shown) && !shown.startsWith('INSERT'));
}
