// What a drill does with a running Postgres server.
import type { Readable } from 'node:stream';
import { OWN_SCHEMA } from '../../model/own-writes.ts';
import type { Loaded } from '../dumps.ts';
import type { LoadingServer, ServerRef, SettingInShell, SqlServer } from '../sql-server.ts';
import { CATALOG_LIMITS } from './compare/not-compared.ts';
import { countLivePostgres } from './count-live.ts';
import { countedName, countPostgres } from './counted.ts';
import { openPostgresData } from './data-source.ts';
import { checkPostgres } from './integrity/check-integrity.ts';
import type { DumpFiles } from '../common/dump-files.ts';
import { LIST_AT_REST } from './list-at-rest.ts';
import { loadPostgresDump } from './load-dump.ts';
import { clearDatabase } from './load/clear-database.ts';
import { connectPg } from './pg-client.ts';
import { queryPostgres } from './query.ts';
import { isReplaying } from './replaying.ts';
import { listRoles } from './roles.ts';
import { openPostgresRows } from './row-source.ts';
import {
  findServer,
  type PostgresService,
  startClient,
  withImageAccount,
  HOW_TO_LET_IN,
  VARIABLES,
} from './server.ts';

/** Of each table; there is no statement that counts several. */
const COUNT_POSTGRES =
  "SELECT (xpath('//c/text()', query_to_xml(format('SELECT count(*) AS c FROM %I.%I', schemaname, relname), false, true, '')))[1], schemaname || '.' || relname FROM pg_stat_user_tables";

function countingClient(setting: SettingInShell): string {
  const [user = 'postgres', password, database] = [
    VARIABLES.user,
    VARIABLES.password,
    VARIABLES.database,
  ].map((names) => setting(...names));
  return [password && `PGPASSWORD=${password}`, `psql -XAtqF " " -U ${user}`, database && `-d ${database}`]
    .filter(Boolean)
    .join(' ');
}

export const POSTGRES_SERVER: SqlServer = {
  databaseVariables: VARIABLES.database,
  defaultDatabase: (environment) => environment['POSTGRES_USER'] ?? 'postgres',
  // Applications keep tables in its database `postgres`, too.
  systemDatabases: [],
  schemes: /postgres(?:ql)?|pgsql/,
  // Without a name, it looks up that of its user, which a container with `user:` may not have.
  ping: 'pg_isready --host=127.0.0.1 --port="$port" --username=postgres',
  howToLetIn: HOW_TO_LET_IN,
  whileRunning: {
    file: 'postmaster.pid',
    name: 'Postgres',
    methods: '`postgresBaseBackup` or `postgresDump`',
  },
  inDataFolder: 'global/pg_control',
  listAtRest: LIST_AT_REST,
  backupLabels: ['backup_label', 'backup_label.old'],
  countLine: { sql: COUNT_POSTGRES, client: countingClient },

  findAccount: ({ swarm, service }) => withImageAccount({ swarm, service }),
  query: async (server, sql, limit) => queryPostgres(await signIn(server), sql, limit),
  count: async (server) => countPostgres(await signIn(server)),
  countedName,
  countLive: countLivePostgres,
  checkIntegrity: async (service, deadline) => checkPostgres(await withImageAccount(service), deadline),
  openRows: async (service) => openPostgresRows(await withImageAccount(service)),
  openData: async (service) => openPostgresData(await withImageAccount(service)),
  isReplaying,
  listAccounts: listRoles,
  makeRoom: clearDatabase,
  load,

  notCompared: CATALOG_LIMITS,
  ownTable: {
    name: `${OWN_SCHEMA}.writes`,
    create: `CREATE SCHEMA IF NOT EXISTS ${OWN_SCHEMA}; CREATE TABLE IF NOT EXISTS ${OWN_SCHEMA}.writes (id text PRIMARY KEY);`,
  },
  listUnsafeSettings:
    "SELECT name || ' off on' FROM pg_settings WHERE name IN ('fsync', 'synchronous_commit') AND setting = 'off';",
  startClient: async (account) => startClient(await findServer(account), account.database),
  connectPg,
};

const signIn = ({ database, ...service }: ServerRef): Promise<PostgresService> =>
  withImageAccount(service, database);

async function load(
  { database: named, isAlone = false, ...service }: LoadingServer,
  dump: Readable | DumpFiles,
  roles: Readable | undefined,
): Promise<Loaded> {
  const created = await withImageAccount(service);
  const database = named ?? created.database;
  return loadPostgresDump({ ...created, database }, dump, {
    ...(roles && { roles }),
    createsRoles: isAlone,
    createsLocales: isAlone,
    createDatabase: database !== created.database,
  });
}
