// What a drill does with a running MariaDB or MySQL server.
import type { ServiceRef } from '../../lab/containers/task.ts';
import { OWN_SCHEMA } from '../../model/own-writes.ts';
import { usage } from '../../support/errors.ts';
import { unescapePrinted } from '../common/row-source.ts';
import type { AccountState, NamedService, SettingInShell, SqlAccount, SqlServer } from '../sql-server.ts';
import { checkMariadb } from './check-integrity.ts';
import { countLiveMariadb } from './count-live.ts';
import { countedName, countMariadb } from './counted.ts';
import { openMariadbData } from './data-source.ts';
import { loadIntoMariadb } from './load-dump.ts';
import { queryMariadb } from './query-value.ts';
import { openMariadbRows } from './row-source.ts';
import { findServer, query, startClient } from './server.ts';
import { SYSTEM_DATABASES } from './sql.ts';
import { HOW_TO_LET_IN } from './logins.ts';

/** The first client writes the statements that the second one runs. */
function countingClient(setting: SettingInShell): string {
  const named = (name: string): string | undefined => setting(`MARIADB_${name}`, `MYSQL_${name}`);
  const isRoot = named('RANDOM_ROOT_PASSWORD') === undefined;
  const user = named(isRoot ? 'ROOT_USER' : 'USER') ?? 'root';
  const password = named(isRoot ? 'ROOT_PASSWORD' : 'PASSWORD') ?? '';
  const client = `$(command -v mariadb || command -v mysql) -Nr --binary-mode --default-character-set=utf8mb4 --user=${user} ${named('DATABASE') ?? ''}`;
  // At LinuxServer.io, the local root has no password.
  return `c() { ${client}; }; export MYSQL_PWD=${password}; c </dev/null || MYSQL_PWD=; c | c`;
}

/** A dump has routines and events only if it is told to. */
const COUNT_PROGRAMS = Object.entries({ routines: 'routine', triggers: 'trigger', events: 'event' })
  .map(
    ([all, one]) =>
      ` UNION ALL SELECT concat('SELECT ', count(*), ', ''(${all})'';') FROM information_schema.${all} WHERE ${one}_schema = database()`,
  )
  .join('');

const PING = '--host=127.0.0.1 --protocol=tcp --port="$port" --connect-timeout=5 ping';

export const MARIADB_SERVER: SqlServer = {
  databaseVariables: ['MARIADB_DATABASE', 'MYSQL_DATABASE'],
  systemDatabases: SYSTEM_DATABASES,
  schemes: /mysql|mariadb/,
  namedByClients: /mysql|maria/i,
  ping: `mariadb-admin ${PING} || mysqladmin ${PING}`,
  howToLetIn: HOW_TO_LET_IN,
  whileRunning: { file: 'ibtmp1', name: 'MariaDB or MySQL', methods: '`mariadbDump`' },
  inDataFolder: 'ibdata1',
  listAtRest: {
    script: String.raw`find . -mindepth 2 -maxdepth 2 \( -name '*.ibd' -o -name '*.frm' -o -name '*.sdi' \) -printf '%h\n' | sort -u`,
    read: (printed) =>
      [...printed.matchAll(/^\.\/(.+)$/gm)]
        // The server writes most special characters of a name as their code.
        .map(([, name = '']) =>
          name.replaceAll(/@([\da-f]{4})/g, (_, code: string) =>
            String.fromCodePoint(Number.parseInt(code, 16)),
          ),
        )
        .filter((name) => !SYSTEM_DATABASES.includes(name)),
  },
  countLine: {
    // Root runs what this writes, so the name of a table has to stay a name.
    sql:
      "SELECT concat('SELECT count(*), ', 'unhex(''', hex(table_name), ''') FROM \\`', replace(table_name, '\\`', '\\`\\`'), '\\`;') FROM information_schema.tables WHERE table_schema = database() AND table_type = 'BASE TABLE'" +
      COUNT_PROGRAMS,
    client: countingClient,
  },

  findAccount,
  query: queryMariadb,
  count: countMariadb,
  countedName,
  countLive: countLiveMariadb,
  checkIntegrity: checkMariadb,
  openRows: async (service) => [await openMariadbRows(service)],
  openData: openMariadbData,
  listAccounts,
  load: ({ database, isAlone = false, ...service }, dump) =>
    loadIntoMariadb(service, dump, { createsRoles: isAlone, ...(database !== undefined && { database }) }),

  notCompared: "statistics, the history of system-versioned tables, and the image's own accounts",
  ownTable: {
    name: `${OWN_SCHEMA}_writes`,
    create: `CREATE TABLE IF NOT EXISTS ${OWN_SCHEMA}_writes (id varchar(100) PRIMARY KEY) ENGINE = InnoDB;`,
  },
  listUnsafeSettings:
    "SELECT concat('innodb_flush_log_at_trx_commit ', @@innodb_flush_log_at_trx_commit, ' 1') FROM DUAL WHERE @@innodb_flush_log_at_trx_commit IN (0, 2);",
  startClient: async (account) => startClient(await findServer(account), account.database),
};

async function findAccount({ name, ...service }: NamedService): Promise<SqlAccount> {
  const { user, database } = await findServer(service);
  if (database !== undefined) return { ...service, user, database };
  throw usage(
    `the environment of service ${name} does not name a database`,
    'In the compose file, set MARIADB_DATABASE or MYSQL_DATABASE for this service to the database that the application uses.',
  );
}

/** One without a password lets everybody in. */
async function listAccounts(service: ServiceRef): Promise<ReadonlyMap<string, AccountState>> {
  const users = await query(await findServer(service), 'SELECT DISTINCT user FROM mysql.user');
  return new Map(users.map((user) => [unescapePrinted(user), 'ready']));
}
