// What a dump creates and what it builds on, whatever its database. It decides whether several files are one database, and their order.
import { Readable } from 'node:stream';
import { dateOfDump } from '../../support/date-of-dump.ts';
import type { Dump } from './dump-format.ts';

const WORD = '(?:"[^"\\n]+"|`[^`\\n]+`|[\\w$\\x80-\\uffff]+)';
const NAME = String.raw`${WORD}(?:\.${WORD})?`;
/** In the table of contents of an archive, a statement follows its length. */
const START = String.raw`(?:^|\0)(?:/\*!\d+ )?`;

const CREATES = String.raw`CREATE (?:UNLOGGED |FOREIGN |MATERIALIZED )?(?<kind>TABLE|VIEW|SEQUENCE) (?:IF NOT EXISTS )?`;
const FILLS = '(?<rows>(?:INSERT(?: +IGNORE)?|REPLACE) INTO )';
const OBJECT = new RegExp(`${START}(?:${CREATES}|${FILLS})(?<name>${NAME})`, 'gm');
const DATABASE = /^(?:-- Host: .* Database: |-- Database: |USE |\\c(?:onnect)? )(\S[^;\r\n]*)/gm;
const DROPS_DATABASE = /^(?:\/\*!\d+ )?DROP DATABASE /m;
/** pg_dump defines all tables before the first rows, in which a line may be any text. */
const ROWS_OF_POSTGRES = /(?:^|\0)(?:COPY |-- Data for Name: )/m;

/** Postgres always writes the schema before a table that it refers to. MariaDB and MySQL write a keyword. */
const MENTION = new RegExp(String.raw`\b(?:FROM|JOIN|ON|REFERENCES) \(*(${NAME})|(${WORD}\.${WORD})`, 'gi');
/** The loaders accept these foreign keys in any order. */
const UNORDERED = new RegExp(String.raw`^--.*|ADD CONSTRAINT .* REFERENCES .*|REFERENCES \`.*`, 'gm');

/** In characters: the definitions of a table, and the start of a line with rows. */
const [LONGEST_START, LONGEST_LINE] = [2 ** 20, 1000];

const unquote = (name: string): string => name.replaceAll(/["`]/g, '');

export class Outline {
  /** The tables and views that it creates or fills. */
  readonly tables = new Set<string>();
  readonly sequences = new Set<string>();
  readonly databases = new Set<string>();
  dropsDatabase = false;
  /** Whether the rest of the dump adds nothing. */
  isFinished = false;
  /** Its text before the first rows. */
  start = '';
  #hasRows = false;

  /** @param text whole lines, each with its line end */
  take(text: string): void {
    if (this.isFinished) return;
    const end = text.search(ROWS_OF_POSTGRES);
    this.isFinished = end >= 0;
    const lines = end < 0 ? text : text.slice(0, end);
    let firstRows = this.#hasRows ? 0 : lines.length;
    for (const { groups: { kind, rows, name = '' } = {}, index } of lines.matchAll(OBJECT)) {
      (kind === 'SEQUENCE' ? this.sequences : this.tables).add(unquote(name));
      if (rows !== undefined) firstRows = Math.min(firstRows, index);
    }
    for (const [, name = ''] of lines.matchAll(DATABASE)) this.databases.add(unquote(name).trim());
    this.dropsDatabase ||= DROPS_DATABASE.test(lines);
    this.#hasRows ||= firstRows < lines.length;
    if (this.start.length < LONGEST_START) this.start += lines.slice(0, firstRows);
  }

  /** The names that its definitions use. Some are columns. */
  listMentioned(): string[] {
    const found = [...this.start.replaceAll(UNORDERED, '').matchAll(MENTION)];
    const names = found.map(([, afterKeyword, qualified = '']) => unquote(afterKeyword ?? qualified));
    return [...new Set(names.flatMap((name) => [name, withoutSchema(name)]))];
  }
}

export const withoutSchema = (name: string): string => name.slice(name.indexOf('.') + 1);

/** Reads the dump into the outline, and closes it. @param isEnough ends that early @throws as the stream of the dump */
export async function readOutline(
  { kind, head, stream }: Dump,
  outline: Outline,
  isEnough: () => boolean,
): Promise<void> {
  const { database } = (kind !== 'sql' && (await dateOfDump(Readable.from([head]), 0))) || {};
  if (database !== undefined) outline.databases.add(database);
  let [line, bytes] = ['', 0];
  stream.on('error', () => undefined);
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    const text = line + chunk.toString('latin1');
    const end = text.lastIndexOf('\n') + 1;
    outline.take(text.slice(0, end));
    line = text.slice(
      end,
      end + (/^(?:INSERT|REPLACE|\()/.test(text.slice(end)) ? LONGEST_LINE : LONGEST_START),
    );
    bytes += chunk.length;
    // Only the table of contents of an archive is text.
    if (outline.isFinished || isEnough() || (kind !== 'sql' && bytes > LONGEST_START)) return;
  }
  outline.take(`${line}\n`);
}
