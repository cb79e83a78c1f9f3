// The server's own statements that create each object of a database, and each account.
import { secretDigest } from '../../../support/sha256.ts';
import type { DatabaseObjects } from '../../common/contents.ts';
import { unescapePrinted } from '../../common/row-source.ts';
import { OWN_ACCOUNTS, quoteName, quoteText } from '../sql.ts';

/** Runs SQL and returns a line for each row, with tabs between its columns. `mariadbQuery` gives one. */
export type MariadbQuery = (sql: string) => Promise<readonly string[]>;

export interface ShownObject {
  /** As in SHOW CREATE: `TABLE`, `PROCEDURE`. */
  readonly kind: string;
  readonly name: string;
  /** The row that SHOW CREATE returns, as the client prints it. */
  readonly printed: string;
  /** Of a trigger, whose statement is kept as it was typed: its table, and then what it does. */
  readonly details: readonly string[];
}

export interface ShownAccount {
  /** `'web'@'%'`, or without a host for a role of MariaDB. */
  readonly name: string;
  readonly user: string;
  readonly host: string;
  /** Empty for a role of MariaDB. */
  readonly created: string;
  readonly grants: readonly string[];
}

export async function showObjects(query: MariadbQuery, database: string): Promise<ShownObject[]> {
  const of = quoteText(database);
  const listed = await query(`
    SELECT 'DATABASE', schema_name FROM information_schema.schemata WHERE schema_name = ${of};
    SELECT IF(table_type IN ('VIEW', 'SEQUENCE'), table_type, 'TABLE'), table_name FROM information_schema.tables WHERE table_schema = ${of};
    SELECT routine_type, routine_name FROM information_schema.routines WHERE routine_schema = ${of};
    SELECT 'TRIGGER', trigger_name, event_object_table, action_timing, event_manipulation, action_order, action_statement
      FROM information_schema.triggers WHERE trigger_schema = ${of};
    SELECT 'EVENT', event_name FROM information_schema.events WHERE event_schema = ${of};`);
  const objects = listed.map((line) => {
    const [kind = '', name = '', ...details] = line.split('\t').map(unescapePrinted);
    return { kind, name, details };
  });
  const printed = await runEach(
    query,
    objects.map(
      ({ kind, name }) =>
        `SHOW CREATE ${kind} ${kind === 'DATABASE' ? '' : `${quoteName(database)}.`}${quoteName(name)}`,
    ),
  );
  return objects.map((one, at) => ({ ...one, printed: printed[at]?.join('\n') ?? '' }));
}

/** Returns the accounts and roles, except those that the image has created for itself. */
export async function showAccounts(query: MariadbQuery): Promise<ShownAccount[]> {
  const listed = await query(`SELECT user, host FROM mysql.user WHERE user NOT IN (${OWN_ACCOUNTS}, '')`);
  const accounts = listed.map((line) => {
    const [user = '', host = ''] = line.split('\t').map(unescapePrinted);
    return { user, host, name: host === '' ? quoteText(user) : `${quoteText(user)}@${quoteText(host)}` };
  });
  const printed = await runEach(
    query,
    accounts.flatMap(({ name, user, host }) => [
      host === '' ? 'DO 0' : `SHOW CREATE USER ${name}`,
      `SHOW GRANTS FOR ${user === 'PUBLIC' && host === '' ? user : name}`,
    ]),
  );
  return accounts.map((one, at) => ({
    ...one,
    created: printed[2 * at]?.join('\n') ?? '',
    grants: printed[2 * at + 1] ?? [],
  }));
}

/** Returns the lines that each statement prints. */
async function runEach(query: MariadbQuery, statements: readonly string[]): Promise<string[][]> {
  if (statements.length === 0) return [];
  const mark = 'swarm-drill-next-object';
  // Hashes of passwords may be bytes that no terminal shows.
  const script = statements.map((sql) => `SELECT '${mark}';\n${sql};`);
  const parts: string[][] = [];
  for (const line of await query(
    ['/*!80017 SET print_identified_with_as_hex = ON */;', ...script].join('\n'),
  ))
    if (line === mark) parts.push([]);
    else parts.at(-1)?.push(line);
  return parts;
}

/**
 * What is different after every restore: the next number of a table, when a trigger was created, and whether MySQL writes the character set
 * next to the collation that it follows from.
 */
export const NEVER_COMPARED =
  / AUTO_INCREMENT=\d+|\t\d{4}-\d\d-\d\d [\d:.]+(?=\t|$)| CHARACTER SET \w+(?= COLLATE )/g;

/** The hash of a password. */
export const PASSWORD = /(?<=(?:PASSWORD|AS|USING) )(?:'(?:[^'\\]|\\.|'')+'|0x[0-9A-F]+)/g;

/** A report may show a difference, and no one can try passwords with it. */
export function toObjects(
  objects: readonly ShownObject[],
  accounts: readonly ShownAccount[],
): DatabaseObjects {
  const hide = (text: string): string => text.replaceAll(PASSWORD, (hash) => secretDigest(hash).slice(0, 16));
  const schema = objects.map(({ kind, name, printed }): [string, string] => [
    kind === 'DATABASE' ? kind : `${kind === 'SEQUENCE' ? 'TABLE' : kind} ${name}`,
    printed.replaceAll(NEVER_COMPARED, ''),
  ]);
  const grants = accounts
    .filter(({ host }) => host !== '')
    .flatMap(({ name, created, grants: lines }): [string, string][] => [
      [`USER ${name}`, hide(created)],
      [`GRANTS ${name}`, hide(lines.toSorted().join('\n'))],
    ]);
  return { schema: Object.fromEntries(schema), grants: Object.fromEntries(grants) };
}
