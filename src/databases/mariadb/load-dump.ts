// Loads a dump that someone else made into the running server of a service.
import type { Readable } from 'node:stream';
import type { Counted } from '../../model/contents.ts';
import type { Finding } from '../../model/finding.ts';
import { DrillError, finding } from '../../support/errors.ts';
import { quoteName } from './sql.ts';
import { step } from '../../support/trace.ts';
import { inServiceCommand } from '../../lab/containers/operator-command.ts';
import { describeRows } from '../common/table-rows.ts';
import { countDatabases, listDatabases } from './counted.ts';
import { createDefiners, findMissingDefiners } from './load/definers.ts';
import { loadSql, requireNone } from './load/load.ts';
import { loadSqlFiles } from './load/load-files.ts';
import type { DumpFiles } from '../common/dump-files.ts';
import { warnOfLostCharacters } from './lost-characters.ts';
import { findServer, LOAD_OPTIONS, query, type MariadbService } from './server.ts';
import { askOwn, cannotAsk, unasked, COUNT_YOURSELF } from '../../support/own-question.ts';
import { notCounted, warnOf } from '../dumps.ts';
import { HOW_TO_LET_IN } from './logins.ts';

/** What a dump brought, counted in the server. */
export interface LoadedDump {
  readonly tables: number;
  readonly rows: number;
  /** Names of another database than the service's own have it in front. */
  readonly counted: Counted;
  /** What is probably wrong with the dump, though the server took it. */
  readonly warnings: readonly string[];
  /** The same with their codes, if there are any. */
  readonly codedWarnings?: readonly Finding[];
  /** The service's own database if it has tables, otherwise the first one that has. */
  readonly database: string;
  /** All databases that have tables of the dump. */
  readonly databases: readonly string[];
  /** Whether the dump shows that it has its end. One without comments and settings (`--compact`) does not. */
  readonly isKnownComplete: boolean;
  /** Why the drill could not count what it brought: its numbers are 0 then. */
  readonly uncounted?: string;
  /** The accounts that `createsRoles` has added. */
  readonly createdRoles?: readonly string[];
}

/** What a server says to an account that may not do everything. */
const NO_RIGHT = /ERROR (?:1044|1045|1142|1227|1370|1419) /;

/** How a dump is loaded. */
export interface LoadOptions {
  /** For a dump that names no database. Default: that of the service. It is created if it is missing. */
  readonly database?: string;
  /** Whether to create, locked, the accounts that the dump names as a DEFINER and the server lacks. Default false. */
  readonly createsRoles?: boolean;
}

/**
 * Loads a dump as plain SQL, of mariadb-dump, mysqldump or another tool, as it is. What can be loaded is loaded, also when the rest fails. The
 * accounts of the server's image keep their passwords.
 *
 * It reads text as `utf8mb4`, and accepts rows of up to 1 GiB. Three errors lose no data, and are only warnings:
 * creating an account that every server has, setting `GTID_PURGED`, and the first line of newer MariaDB dumps in
 * MySQL's client. It rejects a dump that is truncated, empty, encrypted, in UTF-16 or damaged by a PowerShell pipe, or
 * that contains an error of `mysqldump`.
 * @throws DrillError `empty-dump`, `no-definer`; the first problem of `loadSql`, with all others in its output; as `findServer`
 */
export const loadMariadbDump = (
  service: MariadbService,
  dump: Readable,
  options?: LoadOptions,
): Promise<LoadedDump> => loadIntoMariadb(service, dump, options);

/** As `loadMariadbDump`, also for one dump for each table. */
export async function loadIntoMariadb(
  service: MariadbService,
  dump: Readable | DumpFiles,
  { database, createsRoles = false }: LoadOptions = {},
): Promise<LoadedDump> {
  const server = await findServer(service);
  const preferred = database ?? server.database;
  if (preferred !== undefined)
    await askOwn(
      'create the database',
      () => query(server, `CREATE DATABASE IF NOT EXISTS ${quoteName(preferred)}`),
      server.user === 'root'
        ? undefined
        : `The drill needs a login that may create the database ${preferred}. In the environment of the service, set MARIADB_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD (or a _FILE variant), so that the drill can log in as root.`,
    );
  const { notes, problems, warnings } = await step(
    'tables and rows',
    async () => ('files' in dump ? loadSqlFiles(server, dump, preferred) : loadSql(server, dump, preferred)),
    inServiceCommand(
      server.task,
      `${[server.client, ...LOAD_OPTIONS, '--user', server.user, '-p', preferred].join(' ').trimEnd()} <dump.sql`,
    ),
  );
  const refused = problems.find((one) => one !== undefined);
  if (refused && server.user !== 'root' && NO_RIGHT.test(refused.message))
    throw cannotAsk(`load the dump as database user ${server.user}`, refused, HOW_TO_LET_IN);
  const found = await askOwn(
    'count the rows',
    async () => {
      const all = await listDatabases(server);
      const own = all.filter((name) => name === preferred || notes.databases.has(name));
      // A dump may name the database with each table.
      const databases = own.length > 0 ? own : all;
      return {
        databases,
        created: createsRoles && { createdRoles: await createDefiners(server, databases) },
        counted: await countDatabases(server, databases, preferred),
        definers: await findMissingDefiners(server, databases),
        lost: await warnOfLostCharacters(server, databases, notes.characterSets),
      };
    },
    COUNT_YOURSELF,
  ).catch(unasked);
  const { isKnownComplete } = notes;
  if (found instanceof DrillError) {
    requireNone(problems, 'not counted');
    return { ...notCounted(found), database: preferred ?? '', databases: [], isKnownComplete };
  }
  const { databases, counted } = found;
  const { tables = {} } = counted.amounts;
  requireNone([...problems, found.definers], describeRows(tables));
  const [first] = databases;
  if (first === undefined)
    throw finding(`the dump is empty: it has no table (service ${service.service})`, {
      code: 'empty-dump',
      node: server.task.node.name,
      hint: 'Make the backup job dump the database that the application uses.',
    });
  return {
    tables: Object.keys(tables).length,
    rows: Object.values(tables).reduce((sum, rows) => sum + rows, 0),
    counted,
    ...warnOf([...warnings, ...found.lost]),
    ...found.created,
    database: databases.find((name) => name === preferred) ?? first,
    databases,
    isKnownComplete,
  };
}
