// The end of the dump of one table has foreign keys, triggers, rules and policies. They may name any other table, so they wait for all files.
import { Readable } from 'node:stream';

const FIRST_LINK =
  /^(?:ALTER TABLE .*\s+ADD CONSTRAINT .* FOREIGN KEY |-- Name: .*; Type: (?:FK CONSTRAINT|POLICY|TRIGGER|RULE);)/m;
/** A partition that is attached after its parent got a key gets one, too, and then refuses its own. So these wait as well. */
const FIRST_INDEX = /^-- Name: .*; Type: (?:CONSTRAINT|INDEX);/m;
const FIRST_OF_PARTITIONS = new RegExp(`${FIRST_INDEX.source}|${FIRST_LINK.source}`, 'm');
const PARTITIONS = /^PARTITION BY |^ALTER TABLE .* ATTACH PARTITION /m;
const BEGIN_OF_ROWS = /^COPY .* FROM stdin\b.*;\r?\n/m;
const END_OF_ROWS = /^\\\.\r?\n/m;
/** What the late statements need of the session that they were written for. */
const SETTINGS =
  /^(?:(?:SET \w+ = |SET SESSION AUTHORIZATION |SELECT pg_catalog\.set_config\().*;|\\connect .*)\r?\n/gm;
/** The first line of a statement that the next line may show to be a foreign key. */
const UNDECIDED = /^ALTER TABLE .*[^;\r\n]\r?\n$/;
/** The comments stay in their file, whose last one shows that it is complete. */
const COMMENTS = /^--.*\r?\n/gm;

/** One part of all files runs before the next part of any. */
export const LATE_PARTS = ['indexes', 'links'] as const;

/** Passes one dump on without its late statements, and keeps them. The text has one character for each byte. */
export class LateStatements {
  #settings = '';
  #late: string | undefined;
  #isInRows = false;
  #hasPartitions = false;

  /** Returns a part of them as a script of its own; undefined if it is empty. */
  toScript(part: (typeof LATE_PARTS)[number]): Readable | undefined {
    const late = this.#late?.replace(/^\\unrestrict .*/m, '') ?? '';
    const links = FIRST_LINK.exec(late)?.index ?? late.length;
    const sql = part === 'indexes' ? late.slice(0, links) : late.slice(links);
    return sql === '' ? undefined : Readable.from([Buffer.from(this.#settings + sql, 'latin1')]);
  }

  holdBack(sql: Readable): Readable {
    return Readable.from(this.#pass(sql), { objectMode: false }).once('close', () => sql.destroy());
  }

  async *#pass(sql: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let rest = '';
    for await (const chunk of sql) {
      const text = chunk.toString('latin1');
      const end = text.lastIndexOf('\n') + 1;
      if (end === 0) {
        rest += text;
        continue;
      }
      const lines = rest + text.slice(0, end);
      const last = lines.slice(lines.lastIndexOf('\n', lines.length - 2) + 1);
      const waiting = UNDECIDED.test(last) ? last : '';
      rest = waiting + text.slice(end);
      yield Buffer.from(this.#take(lines.slice(0, lines.length - waiting.length)), 'latin1');
    }
    yield Buffer.from(this.#take(rest), 'latin1');
    yield Buffer.from(this.#late?.match(COMMENTS)?.join('') ?? '', 'latin1');
  }

  /** Returns the part of these lines that runs now. */
  #take(lines: string): string {
    if (this.#late !== undefined) {
      this.#late += lines;
      return '';
    }
    for (let at = 0; at < lines.length; this.#isInRows = !this.#isInRows) {
      const rest = lines.slice(at);
      const change = (this.#isInRows ? END_OF_ROWS : BEGIN_OF_ROWS).exec(rest);
      const statements = this.#isInRows ? '' : rest.slice(0, change?.index);
      this.#hasPartitions ||= PARTITIONS.test(statements);
      const late = statements.search(this.#hasPartitions ? FIRST_OF_PARTITIONS : FIRST_LINK);
      this.#settings += (late < 0 ? statements : statements.slice(0, late)).match(SETTINGS)?.join('') ?? '';
      if (late >= 0) {
        this.#late = rest.slice(late);
        return lines.slice(0, at + late);
      }
      if (!change) break;
      at += change.index + change[0].length;
    }
    return lines;
  }
}
