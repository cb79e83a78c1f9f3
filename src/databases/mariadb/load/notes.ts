// What the program that wrote a dump says of it in lines of its own. They are read while the dump passes; nothing else of it is.
import { ADMINER, preambleOf } from '../../common/preamble.ts';
import { unquoteName } from '../sql.ts';

/** A line in the preamble of a dump, and the line that its tool then writes at the end. */
interface Frame {
  readonly begins: RegExp;
  readonly ends: RegExp;
}

/** Older versions than 10.11 write no last comment. */
const OF_MYSQLDUMP = {
  begins: /^-- (?:MySQL|MariaDB) dump (?![89]\.|10\.(?:\d|10)\b)/m,
  ends: /^-- Dump completed/,
};
/** Versions before 12 write it without spaces, and do not undo it. */
const OF_NAVICAT = { begins: /^SET FOREIGN_KEY_CHECKS = 0;/m, ends: /^SET FOREIGN_KEY_CHECKS = 1;/ };

/** Dump tools save the session's settings in versioned comments, and restore them last. A script around the dump may do otherwise. */
const ofSetting = (name: string): Frame => ({
  begins: new RegExp(String.raw`^/\*!\d+ SET @OLD_${name}=`, 'm'),
  ends: new RegExp(String.raw`^/\*!\d+ SET ${name}=.*@OLD_${name}\b`),
});

/** SQLyog does not save the character set. */
const OF_SETTINGS = ['CHARACTER_SET_CLIENT', 'UNIQUE_CHECKS'].map(ofSetting);

function framesOf(preamble: string): Frame[] {
  const hasBegun = ({ begins }: Frame): boolean => begins.test(preamble);
  const ofTools = [OF_MYSQLDUMP, ADMINER, ...(/^ *Navicat /m.test(preamble) ? [OF_NAVICAT] : [])];
  return [...ofTools.filter(hasBegun), ...OF_SETTINGS.filter(hasBegun).slice(0, 1)];
}

/** Up to version 3.3, phpMyAdmin often leaves out the end. */
const MAY_LACK_END = /^-- phpMyAdmin SQL Dump\s+-- version (?:2|3\.[0-3])\./m;
/** `mysqldump … >file 2>&1` puts the program's messages into the dump. */
const MESSAGE = /^(?:mysqldump|mariadb-dump): .*/;
const NAMES = /^(?:\/\*!\d+ )?SET NAMES '?(\w+)/i;
const USE = /^USE `((?:[^`]|``)+)`;/;
const LINES =
  /^(?:-- (?:MySQL|MariaDB|Adminer|Dump completed|\d{4}-)|(?:\/\*!\d+ )?SET |USE |mysqldump: |mariadb-dump: ).*|^(INSERT|REPLACE) /gim;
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
  /** How often each frame has begun and not ended. */
  readonly #open: Map<Frame, number>;
  readonly #mayLackEnd: boolean;
  /** Whether a script has added rows after the last end. */
  #endsWithRows = false;

  /** @param head first bytes of the dump */
  constructor(head: Buffer) {
    const preamble = preambleOf(head.toString('latin1'));
    this.#open = new Map(framesOf(preamble).map((frame) => [frame, 0]));
    this.#isMarked = this.#open.size > 0 || MESSAGE.test(preamble);
    this.#mayLackEnd = MAY_LACK_END.test(preamble);
  }

  get #lacksEnd(): boolean {
    return [...this.#open.values()].some((open) => open > 0);
  }

  /** Whether an end is missing, also where several dumps are in one file. */
  get isCutOff(): boolean {
    return this.#lacksEnd && !this.#mayLackEnd;
  }

  /** One that was written without comments and settings does not show its end. */
  get isKnownComplete(): boolean {
    return this.#open.size > 0 && !this.#lacksEnd && !this.#endsWithRows;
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
    for (const [line, addsRows] of text.matchAll(LINES)) {
      this.#endsWithRows ||= addsRows !== undefined;
      if (addsRows !== undefined) continue;
      const [, characterSet] = NAMES.exec(line) ?? [];
      if (characterSet !== undefined) this.characterSets.add(characterSet);
      const [, used = ''] = USE.exec(line) ?? [];
      this.databases.add(unquoteName(Buffer.from(used, 'latin1').toString()));
      if (!this.#isMarked) continue;
      for (const [frame, open] of this.#open) {
        const ends = frame.ends.test(line);
        if (ends) this.#endsWithRows = false;
        this.#open.set(frame, open + Number(frame.begins.test(line)) - Number(ends));
      }
      this.message ??= MESSAGE.exec(line)?.[0].slice(0, WIDTH);
    }
  }
}
