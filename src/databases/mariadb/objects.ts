// Everything in a database of MariaDB or MySQL as plain values: the server's own statements that create each object, who may do what, and
// a checksum of each table's rows.
import { DRILL_WRITE, OWN_SCHEMA } from '../../model/own-writes.ts';
import { differencesBetween } from '../../lab/swarm/differences.ts';
import {
  compareDatabases,
  type DatabaseContents,
  type DatabaseDifferences,
  type DatabaseObjects,
  type TableRows,
} from '../common/contents.ts';
import { unescapePrinted } from '../common/row-source.ts';
import type { PasswordHash } from '../sql-server.ts';
import { matchesMariadbHash } from './password-hash.ts';
import { OWN_ACCOUNTS, quoteName, quoteText } from './sql.ts';
import { secretDigest } from '../../support/sha256.ts';
import type { Objects } from '../../lab/swarm/inventory.ts';
import { groupBy } from '../../support/backports/backports.ts';

/** Runs SQL and returns a line for each row, with tabs between its columns. `mariadbQuery` gives one. */
export type MariadbQuery = (sql: string) => Promise<readonly string[]>;

/** What the catalogs of a server say about a user's databases, and the rows of their tables. */
export interface MariadbObjects extends DatabaseObjects {
  /** Number and checksum of the rows of each table. */
  readonly rows: Objects;
}

/**
 * What is different after every restore: the next number of a table, when a trigger was created, and whether MySQL writes the character set
 * next to the collation that it follows from.
 */
const NOT_COMPARED = / AUTO_INCREMENT=\d+|\t\d{4}-\d\d-\d\d [\d:.]+(?=\t|$)| CHARACTER SET \w+(?= COLLATE )/g;
/** Hashes of passwords: a report may show a difference, and no one can try passwords with it. */
const PASSWORD = /(?<=(?:PASSWORD|AS|USING) )(?:'(?:[^'\\]|\\.|'')+'|0x[0-9A-F]+)/g;

/**
 * Reads tables with columns, indexes and constraints, views, routines, triggers, events, and all accounts of the server with their grants.
 * @param options.own matches the text of rows that are not compared. Default none
 */
export async function readMariadbObjects(
  query: MariadbQuery,
  database: string,
  { own }: { readonly own?: RegExp } = {},
): Promise<MariadbObjects> {
  const { tables, ...objects } = await readObjects(query, database, own);
  const rows = Object.entries(tables).map(
    ([table, { count, hash }]) => [table, `${count} rows, checksum ${hash}`] as const,
  );
  return { ...objects, rows: Object.fromEntries(rows) };
}

/** The same as a drill in TypeScript compares it, with the rows of its own table counted apart. */
export async function readMariadb(query: MariadbQuery, database: string): Promise<DatabaseContents> {
  const { tables, ...objects } = await readObjects(query, database, DRILL_WRITE);
  const withOwn = Object.entries(tables).map(async ([table, found]) => {
    const isOwn = table.startsWith(OWN_SCHEMA);
    const [own] = isOwn ? await query(`SELECT count(*) FROM ${quoteName(database)}.${table}`) : [];
    return [table, { ...found, own: Number(own ?? 0) }] as const;
  });
  return { rows: { tables: Object.fromEntries(await Promise.all(withOwn)), sequences: {} }, objects };
}

/** Removes what `readObjects` has put in place of each hash. */
export const withoutPasswords = (grants: Objects): Objects =>
  Object.fromEntries(
    Object.entries(grants).map(([name, text]) => [
      name,
      String(text).replaceAll(/(?<=(?:PASSWORD|AS|USING) )[\da-f]{16}\b/g, '…'),
    ]),
  );

const ACCOUNTS = `SELECT concat(quote(user), '@', quote(host)) FROM mysql.user WHERE user NOT IN (${OWN_ACCOUNTS}, 'PUBLIC', '') AND host <> ''`;

export async function readMariadbPasswords(query: MariadbQuery): Promise<ReadonlyMap<string, PasswordHash>> {
  const statements = (await query(ACCOUNTS)).map(
    (account) => [account, `SHOW CREATE USER ${unescapePrinted(account)}`] as const,
  );
  const passwords = new Map<string, PasswordHash>();
  for (const [account, definition] of Object.entries(await readEach(query, statements))) {
    const hashes = definition.match(PASSWORD);
    if (!hashes) continue;
    const matches = (password: string): boolean => hashes.some((hash) => matchesMariadbHash(hash, password));
    passwords.set(account, { digest: secretDigest(hashes.join()), matches });
  }
  return passwords;
}

type Tables = Readonly<Record<string, Omit<TableRows, 'own'>>>;

async function readObjects(
  query: MariadbQuery,
  database: string,
  own: RegExp | undefined,
): Promise<DatabaseObjects & { readonly tables: Tables }> {
  const of = quoteText(database);
  const listed = await query(`
    SELECT IF(table_type = 'VIEW', 'VIEW', 'TABLE'), table_name FROM information_schema.tables WHERE table_schema = ${of};
    SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = ${of};
    SELECT 'TRIGGER', trigger_name FROM information_schema.triggers WHERE trigger_schema = ${of};
    SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = ${of};`);
  const objects = listed.map((line) => line.split('\t') as [kind: string, name: string]);
  const qualified = (name: string): string => `${quoteName(database)}.${quoteName(unescapePrinted(name))}`;
  const schema = await readEach(query, [
    ['DATABASE', `SHOW CREATE DATABASE ${quoteName(database)}`],
    ...objects.map(([kind, name]) => [`${kind} ${name}`, `SHOW CREATE ${kind} ${qualified(name)}`] as const),
  ]);
  const accounts = await query(ACCOUNTS);
  const access = await readEach(
    query,
    accounts.flatMap((account) => [
      [`USER ${account}`, `SHOW CREATE USER ${unescapePrinted(account)}`] as const,
      [`GRANTS ${account}`, `SHOW GRANTS FOR ${unescapePrinted(account)}`] as const,
    ]),
  );
  const grants = Object.fromEntries(
    Object.entries(access).map(([name, text]) => [
      name,
      text.replaceAll(PASSWORD, (hash) => secretDigest(hash).slice(0, 16)),
    ]),
  );
  const tables = objects.filter(([kind]) => kind === 'TABLE').map(([, name]) => name);
  return { schema, grants, tables: await readRows(query, database, tables, own) };
}

/** Returns what each statement prints, by its name. */
async function readEach(
  query: MariadbQuery,
  statements: readonly (readonly [name: string, sql: string])[],
): Promise<Readonly<Record<string, string>>> {
  const mark = 'swarm-drill-next-object';
  // Hashes of passwords may be bytes that no terminal shows.
  const script = statements.map(([, sql]) => `SELECT '${mark}';\n${sql};`);
  const lines = await query(['/*!80017 SET print_identified_with_as_hex = ON */;', ...script].join('\n'));
  const parts = lines.join('\n').split(`${mark}\n`).slice(1);
  const texts = parts.map((part) =>
    part.trimEnd().replaceAll(NOT_COMPARED, '').split('\n').sort().join('\n'),
  );
  return Object.fromEntries(statements.map(([name], at) => [name, texts[at] ?? '']));
}

async function readRows(
  query: MariadbQuery,
  database: string,
  tables: readonly string[],
  own?: RegExp,
): Promise<Tables> {
  const columns = await query(
    `SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = ${quoteText(database)} ORDER BY table_name, ordinal_position`,
  );
  const values = groupBy(
    columns.map((line) => line.split('\t') as [table: string, column: string]),
    ([table]) => table,
  );
  const statements = tables.map((table) => {
    const names = (values.get(table) ?? []).map(([, column]) => quoteName(unescapePrinted(column)));
    const digests = names.map((name) => `ifnull(sha2(${name}, 256), '-')`).join(', ');
    const text = `convert(concat_ws(' ', ${names.join(', ')}) USING latin1)`;
    const others = own ? ` WHERE NOT ${text} RLIKE ${quoteText(own.source)}` : '';
    return `SELECT count(*), ifnull(sum(crc32(concat(${digests}))), 0) FROM ${quoteName(unescapePrinted(table))}${others};`;
  });
  // Without a present database, MySQL does not find all functions.
  const found = await query([`USE ${quoteName(database)};`, ...statements].join('\n'));
  return Object.fromEntries(
    tables.map((table, at) => {
      const [count = '', hash = ''] = found[at]?.split('\t') ?? [];
      return [table, { count: Number(count), hash }];
    }),
  );
}

/** Compares two databases by the names of their objects: a missing or changed one is one difference. */
export function compareMariadb(
  before: MariadbObjects,
  now: MariadbObjects,
): DatabaseDifferences & { readonly rows: readonly string[] } {
  return { ...compareDatabases(before, now), rows: differencesBetween('rows', before.rows, now.rows) };
}
