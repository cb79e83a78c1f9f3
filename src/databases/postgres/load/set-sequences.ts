// The sequences to which a dump gives a value of its own. One of them that is behind its table was behind in production, too.
import { isUtf8 } from 'node:buffer';
import { databaseSwitchedTo } from '../../common/switch-line.ts';

const IDENTIFIER = String.raw`"(?:[^"]|"")+"|[^".]+`;
const QUALIFIED = new RegExp(`^(?:(${IDENTIFIER})\\.)?(${IDENTIFIER})$`);
const SETVAL = /^SELECT (?:pg_catalog\.)?setval ?\('((?:[^']|'')+)'/;

export interface SequenceName {
  readonly database: string;
  readonly schema: string;
  readonly name: string;
}

const unquote = (word: string): string => word.slice(1, -1).replaceAll('""', '"');
const foldCase = (word: string): string => word.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
const nameIn = (word: string): string => (word.startsWith('"') ? unquote(word) : foldCase(word));

export class SetSequences {
  /** Without a database, it is the one that the script began in. Without a schema, the dump relies on the search path. */
  readonly #keys = new Set<string>();
  #database: string | undefined;

  /** @param line of the script, one character for each byte */
  note(line: string): void {
    if (!line.startsWith('SELECT ') && !line.startsWith('\\c')) return;
    const bytes = Buffer.from(line, 'latin1');
    const text = isUtf8(bytes) ? String(bytes) : line;
    this.#database = databaseSwitchedTo(text) ?? this.#database;
    const [, literal = ''] = SETVAL.exec(text) ?? [];
    const [, schema, name] = QUALIFIED.exec(literal.replaceAll("''", "'")) ?? [];
    if (name !== undefined) this.#keys.add(keyOf(this.#database, schema && nameIn(schema), nameIn(name)));
  }

  /** @param first the database that the script began in */
  has({ database, schema, name }: SequenceName, first: string): boolean {
    const databases = database === first ? [database, undefined] : [database];
    return databases.some((one) =>
      [schema, undefined].some((path) => this.#keys.has(keyOf(one, path, name))),
    );
  }
}

const keyOf = (...parts: readonly (string | undefined)[]): string => JSON.stringify(parts);
