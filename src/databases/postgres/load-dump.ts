// Loads a dump that someone else made into the running, new server of a service: with the programs of its own image, and in any format.
import { Readable } from 'node:stream';
import type { Counted } from '../../model/contents.ts';
import type { Finding } from '../../model/finding.ts';
import { DrillError, finding } from '../../support/errors.ts';
import { quoteIdentifier } from '../../support/sql.ts';
import { step } from '../../support/trace.ts';
import type { DumpFiles } from '../common/dump-files.ts';
import { openDump } from '../common/dump-format.ts';
import { inServiceCommand } from '../../lab/containers/operator-command.ts';
import { describeRows } from '../common/table-rows.ts';
import { countDatabases, listDatabases } from './counted.ts';
import { SELECT_WRITTEN } from './dump-contents.ts';
import type { Numbering } from './flaws.ts';
import { Loading } from './load/loading.ts';
import { NamedLocales } from './load/named-locales.ts';
import { found } from './load/wording.ts';
import { NamedRoles } from './load/named-roles.ts';
import { findServer, type PostgresService, HOW_TO_LET_IN, type PostgresServer } from './server.ts';
import { askOwn, cannotAsk, unasked, COUNT_YOURSELF } from '../../support/own-question.ts';
import { notCounted, type Loaded, withWarning } from '../dumps.ts';

/** How a dump is loaded. */
export interface LoadOptions {
  /** A file that `pg_dumpall --roles-only` or `--globals-only` wrote, for a dump of a single database: it has no roles. */
  readonly roles?: Readable;
  /** Whether to create the database first, if there is none. Default false: the image has created the one that it is told to. */
  readonly createDatabase?: boolean;
  /** Whether to create, without login, the roles that the dump names and the server lacks. Default false. */
  readonly createsRoles?: boolean;
  /** Whether to generate the locales that the dump names and the image lacks. Default false. */
  readonly createsLocales?: boolean;
}

/**
 * Loads a dump of pg_dump or pg_dumpall, compressed or not. What can be loaded is loaded, also when the rest fails.
 * @returns what there is now, and as `warnings` what the server did not take, and nothing depends on
 * @throws DrillError `dump-failed` with the first error of the server, and all others as its output; `empty-dump` if there is no table
 * afterwards; as `openDump` and `findServer`. No message quotes a row.
 */
export async function loadPostgresDump(
  service: PostgresService,
  dump: Readable | DumpFiles,
  { roles, createDatabase = false, createsRoles = false, createsLocales = false }: LoadOptions = {},
): Promise<Loaded> {
  const server = await findServer(service);
  const opened = 'files' in dump ? dump : await openDump(dump);
  const named = createsRoles ? new NamedRoles(server) : undefined;
  const locales = createsLocales ? new NamedLocales(server) : undefined;
  const beforeStatement = async (line: string): Promise<void> => {
    await named?.provideFor(line);
    await locales?.provideFor(line);
  };
  const loading = new Loading(server, named || locales ? { beforeStatement } : {});
  if (createDatabase)
    await loading.run(
      server.maintenance,
      Readable.from([Buffer.from(`CREATE DATABASE ${quoteIdentifier(service.database)};`)]),
    );
  const ofRoles =
    roles &&
    (await step('roles', async () =>
      loading.run(server.maintenance, (await openDump(roles, 'roles')).stream),
    ));
  const scripts = await step(
    'tables and rows',
    async () =>
      'files' in opened
        ? loading.loadFiles(service.database, opened)
        : [await loading.load(service.database, opened)],
    inServiceCommand(server.task, `psql --username ${service.user} --dbname ${service.database} <dump.sql`),
  );
  const behind: Finding[] = [];
  const isAsInProduction = (
    { path: [schema, name], sequence, table, column }: Numbering,
    database: string,
  ): boolean => {
    const isSet = scripts.some(({ sequences }) =>
      sequences.has({ database, schema, name }, service.database),
    );
    if (isSet) behind.push(found('dump-sets-sequence-behind', { sequence, column: `${table}.${column}` }));
    return isSet;
  };
  const count = async (): Promise<Counted> => {
    // The dump may have created others.
    const databases = scripts.some(({ connects }) => connects)
      ? await listDatabases(server)
      : [service.database];
    return countDatabases(server, databases, { counts: SELECT_WRITTEN, isAsInProduction });
  };
  const counted = await step('count the rows', () => askOwn('count the rows', count, COUNT_YOURSELF)).catch(
    unasked,
  );
  const tables = counted instanceof DrillError ? {} : (counted.amounts.tables ?? {});
  try {
    loading.requireAll(counted instanceof DrillError ? 'not counted' : describeRows(tables), 'dump-failed');
  } catch (error) {
    throw blameRights(server, error as DrillError);
  }
  if (counted instanceof DrillError) return notCounted(counted);
  const rows = Object.values(tables);
  if (rows.length === 0)
    throw finding(`service ${service.service}: the dump has no table`, {
      code: 'empty-dump',
      node: server.task.node.name,
      hint: 'Check the dump command of the backup job: it may dump a different database than the application uses.',
    });
  const passwords = [ofRoles, ...scripts].map((script) => script?.roles);
  const loaded = {
    tables: rows.length,
    rows: rows.reduce((sum, one) => sum + one, 0),
    /** Names of another database than the service's own have it in front. */
    counted,
    ...loading.warned,
    isKnownComplete: scripts.every(({ showsEnd }) => showsEnd),
    ...(named && { createdRoles: named.created }),
    /** As after `pg_dumpall --no-role-passwords`. */
    hasLostPasswords: passwords.includes('without passwords') && !passwords.includes('with passwords'),
  };
  const ofLocales = locales?.created[0] ? [found('dump-locales-created', { locales: locales.created })] : [];
  return [...ofLocales, ...behind].reduce<Loaded>(withWarning, loaded);
}

/** A dump of all databases signs in anew, with the password that it may have changed. */
const NOT_LET_IN = /password authentication failed|no password supplied/;
const NO_RIGHT = /permission denied|must be (?:superuser|owner|member|able)/;

/** Returns an error that blames no dump if the account of the drill is the cause. */
function blameRights(server: PostgresServer, error: DrillError): DrillError {
  const lacksRights = server.isLimited === true && NO_RIGHT.test(error.message);
  return lacksRights || NOT_LET_IN.test(error.message)
    ? cannotAsk(`load the dump as database user ${server.service.user}`, error, HOW_TO_LET_IN)
    : error;
}
