// How Postgres, MariaDB and SQLite write what a random schema has, and how each is dumped and restored.
import * as fc from 'fast-check';
import { type RoundTrip, sql } from '../support/host.ts';
import { awkwardText } from './case.ts';

export interface Dialect {
  readonly quote: (name: string) => string;
  readonly text: (value: string) => string;
  /** Literals by the type of their column. */
  readonly types: Readonly<Record<string, fc.Arbitrary<string>>>;
  /** The type of a primary key with a counter. */
  readonly countedKey: string;
  /** Sets the counter of a table back to its last row. */
  readonly lowerCounter: (table: string, rows: number) => string;
  readonly dropIndex: (index: string, table: string) => string;
  /** Returns good backups of what these statements create. */
  readonly trips: (statements: string) => RoundTrip[];
}

export const texts = awkwardText('\\\n\r\t🙂', 12);
const hexOf = (value: string | Uint8Array): string => Buffer.from(value).toString('hex');
const bytes = fc.uint8Array({ maxLength: 12 }).map(hexOf);
const integers = fc.bigInt({ min: -(2n ** 62n), max: 2n ** 62n }).map(String);
const decimals = fc.integer().map((cents) => (cents / 100).toFixed(2));
const fractions = (cast: string) =>
  fc.tuple(fc.integer(), fc.integer({ min: 1 })).map(([above, below]) => `(${above})${cast} / ${below}`);
const times = fc
  .date({ min: new Date('1971-01-01'), max: new Date('2037-01-01'), noInvalidDate: true })
  .map((date) => `'${date.toISOString().replace('T', ' ').replace('Z', '')}'`);
const json = fc
  .dictionary(texts, fc.oneof(texts, fc.integer()), { maxKeys: 3 })
  .map((one) => JSON.stringify(one));

const quotedWith = (mark: string) => (name: string) => mark + name.replaceAll(mark, mark + mark) + mark;
const literal = quotedWith("'");

const postgresText = (value: string): string => `convert_from('\\x${hexOf(value)}', 'UTF8')`;

export const POSTGRES: Dialect = {
  quote: quotedWith('"'),
  text: postgresText,
  types: {
    bigint: integers,
    'numeric(12, 2)': decimals,
    float8: fractions('::float8'),
    text: texts.map(postgresText),
    'text[]': texts.map((one) => `ARRAY[${postgresText(one)}, NULL]`),
    bytea: bytes.map((one) => `'\\x${one}'`),
    timestamptz: times,
    jsonb: json.map(literal),
    boolean: fc.boolean().map(String),
  },
  countedKey: 'serial PRIMARY KEY',
  lowerCounter: (table, rows) =>
    `SELECT setval(pg_get_serial_sequence(${literal(POSTGRES.quote(table))}, 'id'), ${rows});`,
  dropIndex: (index) => `DROP INDEX ${index};`,
  trips: (statements) => [
    { seed: sql(statements), backup: 'pg_dump shop >shop.sql', restore: 'sql <shop.sql' },
    { seed: sql(statements), backup: 'pg_dump --inserts shop >shop.sql', restore: 'sql <shop.sql' },
    {
      seed: sql(statements),
      backup: 'pg_dump -Fc shop >shop.dump',
      restore: 'pg_restore -e -d shop shop.dump',
    },
  ],
};

const mariadbText = (value: string): string => `_utf8mb4 x'${hexOf(value)}'`;
const IMAGE_SETUP = sql(
  `ALTER DATABASE shop CHARSET utf8mb4; CREATE USER webapp IDENTIFIED BY 'made-up'; GRANT ALL ON shop.* TO webapp;`,
);

export const MARIADB: Dialect = {
  quote: quotedWith('`'),
  text: mariadbText,
  types: {
    bigint: integers,
    'decimal(12, 2)': decimals,
    double: fractions(' * 1e0'),
    text: texts.map(mariadbText),
    blob: bytes.map((one) => `x'${one}'`),
    'datetime(3)': times,
    'timestamp(3) NULL': times,
    json: json.map(mariadbText),
    "enum('a', 'b')": fc.constantFrom("'a'", "'b'"),
  },
  countedKey: 'int AUTO_INCREMENT PRIMARY KEY',
  lowerCounter: (table) => `ALTER TABLE ${MARIADB.quote(table)} AUTO_INCREMENT = 1;`,
  dropIndex: (index, table) => `DROP INDEX ${index} ON ${table};`,
  trips: (statements) =>
    ['', '--single-transaction --hex-blob', '--skip-extended-insert'].map((options) => ({
      seed: IMAGE_SETUP + sql(statements),
      backup: `mariadb-dump ${options} shop >shop.sql`,
      restore: `${IMAGE_SETUP} sql <shop.sql`,
    })),
};

const sqliteText = (value: string): string => `CAST(x'${hexOf(value)}' AS TEXT)`;

export const SQLITE: Dialect = {
  quote: quotedWith('"'),
  text: sqliteText,
  types: {
    INTEGER: integers,
    NUMERIC: decimals,
    REAL: fractions(' * 1.0'),
    TEXT: texts.map(sqliteText),
    BLOB: fc.oneof(
      bytes.map((one) => `x'${one}'`),
      integers,
      times,
    ),
  },
  countedKey: 'INTEGER PRIMARY KEY AUTOINCREMENT',
  lowerCounter: (table, rows) => `UPDATE sqlite_sequence SET seq = ${rows} WHERE name = ${literal(table)};`,
  dropIndex: (index) => `DROP INDEX ${index};`,
  trips: (statements) =>
    ["'.backup copy.db'", `"VACUUM INTO 'copy.db'"`, '.dump | sqlite3 -bail copy.db'].map((how) => ({
      seed: sql(statements),
      backup: `sqlite3 data/app.db ${how}`,
      restore: 'cp copy.db data/app.db',
    })),
};
