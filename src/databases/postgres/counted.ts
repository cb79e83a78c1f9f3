// What a database of Postgres contains, in numbers: a drill compares it with the backups before.
import type { Counted } from '../../model/contents.ts';
import { selectDefinitions } from './definitions.ts';
import { readLines, SELECT_COUNTS, toContents, type Count } from './dump-contents.ts';
import { describeFlaws, findBehind, selectFlaws, type Finding, type Numbering } from './flaws.ts';
import { findServer, selectRow, type PostgresServer, type PostgresService } from './server.ts';

/** To compile a statement takes longer than to run it. Not every version does. */
const SESSION = `SET search_path = pg_catalog;
  SELECT count(set_config(name, 'off', false)) FROM pg_settings WHERE name = 'jit' \\g /dev/null`;

export interface CountOptions {
  /** `SELECT_WRITTEN` if the server has just written all of it. */
  readonly counts?: string;
  /** Whether production has this sequence behind its table, too. It is no flaw of the backup then. Default: none. */
  readonly isAsInProduction?: (sequence: Numbering, database: string) => boolean;
}

/** Counts in all databases of a server. @throws as `countDatabases`, `findServer` */
export async function countPostgres(service: PostgresService, options?: CountOptions): Promise<Counted> {
  const server = await findServer(service);
  return countDatabases(server, await listDatabases(server), options);
}

/** Counts in these databases, whose names differ. @throws DrillError `postgres-failed`, `locked` */
export async function countDatabases(
  server: PostgresServer,
  databases: readonly string[],
  options?: CountOptions,
): Promise<Counted> {
  const parts: Counted[] = [];
  for (const name of databases) parts.push(await countDatabase(server, name, options));
  const join = <T>(of: (part: Counted) => T | undefined): T => Object.assign({}, ...parts.map(of)) as T;
  return {
    amounts: { tables: join((part) => part.amounts.tables), objects: join((part) => part.amounts.objects) },
    flaws: join(({ flaws }) => flaws),
    definitions: join(({ definitions }) => definitions),
  };
}

export const USER_DATABASES = 'pg_database WHERE datallowconn AND NOT datistemplate';

export async function listDatabases(server: PostgresServer): Promise<string[]> {
  const { names } = await selectRow(
    server,
    { names: 'json_agg(datname ORDER BY datname)' },
    { from: USER_DATABASES },
  );
  return JSON.parse(names) as string[];
}

/**
 * Names of another database than the service's own have it in front.
 * @throws DrillError `postgres-failed`, `locked`
 */
export async function countDatabase(
  server: PostgresServer,
  database: string,
  { counts = SELECT_COUNTS, isAsInProduction }: CountOptions = {},
): Promise<Counted> {
  const isOwn = database === server.service.database;
  const other = isOwn ? undefined : database;
  // In one session, which has to look up each table only once.
  const input = [
    SESSION,
    counts,
    selectDefinitions(other, { withRoles: isOwn && !server.isLimited }),
    selectFlaws(other),
  ].join('\n');
  const lines = await readLines<Count | Definition | Finding>(server, database, input);
  const lists = lines.filter((line): line is Count | Definition => Array.isArray(line));
  const findings = lines.filter((line): line is Finding => !Array.isArray(line));
  const { tables, largeObjects } = toContents(lists.filter(isCount));
  const named = Object.entries(tables).map(([table, number]) => {
    const name = withoutQuotes(table);
    return [countedName(name, other), number] as const;
  });
  const rows = Object.fromEntries(named);
  const behind = findBehind(findings, rows).filter((one) => !isAsInProduction?.(one, database));
  return {
    amounts: {
      tables: rows,
      objects: { [isOwn ? 'large objects' : `large objects in ${database}`]: largeObjects },
    },
    flaws: describeFlaws(findings, behind),
    definitions: Object.fromEntries(lists.filter(isDefinition)),
  };
}

export const countedName = (table: string, database: string | undefined): string =>
  database === undefined ? table.replace(/^public\./, '') : `${database}.${table}`;

type Definition = readonly [name: string, hash: string];
const isDefinition = (line: Count | Definition): line is Definition => typeof line[1] === 'string';
const isCount = (line: Count | Definition): line is Count => !isDefinition(line);

const withoutQuotes = (name: string): string =>
  name.replaceAll(/"((?:[^"]|"")*)"/g, (_, quoted: string) => quoted.replaceAll('""', '"'));
