// What the program that wrote a dump says of it in lines of its own. They are read while the dump passes; nothing else of it is.
import { unquoteName } from '../sql.ts';

/** Of a dump of mariadb-dump, mysqldump or phpMyAdmin: both are there, or neither is. */
const BEGINS = /^-- (?:MySQL|MariaDB) dump |^\/\*!40101 SET @OLD_CHARACTER_SET_CLIENT=/m;
const ENDS = /^-- Dump completed|^\/\*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT/;
/** `mysqldump … >file 2>&1` puts the program's messages into the dump. */
const MESSAGE = /^(?:mysqldump|mariadb-dump): .*/;
const NAMES = /^(?:\/\*!\d+ )?SET NAMES '?(\w+)/i;
const USE = /^USE `((?:[^`]|``)+)`;/;
const LINES =
  /^(?:-- (?:MySQL|MariaDB) dump |-- Dump completed|\/\*!\d+ SET |SET NAMES |USE |mysqldump: |mariadb-dump: ).*/gim;
/** What comes before the first table. */
const PREAMBLE = /^(?:(?:--|\/\*|SET |START |mysqldump: |mariadb-dump: ).*\n|\s*\n)*/;
/** More of a line is of no interest. */
const WIDTH = 300;

export class DumpNotes {
  /** Of the rows, as far as the dump says it. */
  readonly characterSets = new Set<string>();
  /** Those that it names before their tables. */
  readonly databases = new Set<string>();
  /** What the program reported in the dump. */
  message: string | undefined;
  /** Other programs write line breaks in values as they are, and any text may be in a value. */
  readonly #isMarked: boolean;
  #begun = 0;
  #ended = 0;

  /** @param head first bytes of the dump */
  constructor(head: Buffer) {
    const [start = ''] = PREAMBLE.exec(head.toString('latin1')) ?? [];
    this.#isMarked = BEGINS.test(start) || MESSAGE.test(start);
  }

  /** Whether an end is missing, also where several dumps are in one file. */
  get isCutOff(): boolean {
    return this.#begun > this.#ended;
  }

  /** One that was written without comments and settings does not show its end. */
  get isKnownComplete(): boolean {
    return this.#begun > 0 && !this.isCutOff;
  }

  /** Passes the dump on as it is. */
  async *watch(dump: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let line = '';
    for await (const chunk of dump) {
      yield chunk;
      const text = line + chunk.toString('latin1');
      const end = text.lastIndexOf('\n') + 1;
      this.#read(text.slice(0, end));
      line = text.slice(end, end + WIDTH);
    }
    this.#read(line);
  }

  #read(text: string): void {
    for (const [line] of text.matchAll(LINES)) {
      const [, characterSet] = NAMES.exec(line) ?? [];
      if (characterSet !== undefined) this.characterSets.add(characterSet);
      const [, used = ''] = USE.exec(line) ?? [];
      this.databases.add(unquoteName(Buffer.from(used, 'latin1').toString()));
      if (!this.#isMarked) continue;
      if (BEGINS.test(line)) this.#begun++;
      if (ENDS.test(line)) this.#ended++;
      this.message ??= MESSAGE.exec(line)?.[0].slice(0, WIDTH);
    }
  }
}
