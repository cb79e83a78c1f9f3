// MariaDB and MySQL as a logical dump, with what mariadb-dump and mysqldump leave out: accounts, and the character set of the database.
import type { Method } from '../../../../model/method.ts';
import type { Numbers } from '../../../../model/contents.ts';
import { finding } from '../../../../support/errors.ts';
import { quoteName, quoteText } from '../../../../databases/mariadb/sql.ts';
import { step } from '../../../../support/trace.ts';
import { inServiceCommand } from '../../../../lab/containers/operator-command.ts';
import { describeRows, findMissingRows } from '../../../../databases/common/table-rows.ts';
import { defineMethod } from '../define.ts';
import { countRows } from '../../../../databases/mariadb/counted.ts';
import { dumpOfAccounts } from '../../../../databases/mariadb/load/accounts.ts';
import { findMissingDefiners } from '../../../../databases/mariadb/load/definers.ts';
import { loadSql, requireNone } from '../../../../databases/mariadb/load/load.ts';
import {
  findServer,
  query,
  runDump,
  type MariadbServer,
  type MariadbService,
} from '../../../../databases/mariadb/server.ts';
import { findStaleViews, readReplicaWarnings } from '../../../../databases/mariadb/source-warnings.ts';

const ACCOUNTS = 'accounts.sql.zst';
const DATABASE = 'database.sql.zst';

/**
 * Dumps one database and the accounts of its server. Restores into the running, empty server of a fresh service.
 *
 * It runs the image's `mariadb-dump` or `mysqldump` with `--single-transaction --routines --events --triggers`. A
 * random root password is read from the container's log. The restore includes the database's character set and
 * collation, and the accounts' passwords, roles and privileges. If the server rejects a statement, the restore loads
 * the rest of the dump and then fails. It also fails if rows are missing.
 */
export const mariadbDump = (): Method<MariadbService, MariadbService, void> =>
  defineMethod({
    name: 'mariadb dump',
    limits: [
      { sentence: 'anything written after the dump began' },
      {
        sentence:
          'a consistent state of tables without transactions (MyISAM, Aria, MEMORY): their rows are read one table after the other',
      },
      { sentence: 'other databases of the same server: each database needs its own dump' },
      {
        sentence: 'views whose tables or functions no longer exist: the backup reports which views these are',
      },
      {
        sentence:
          "passwords of root and of the image's own accounts: the new server keeps the passwords that it was initialised with",
      },
      { sentence: 'server settings, plugins, time zones, replication and statistics' },
    ],

    async backup(service, { put }) {
      const server = await findServer(service);
      const database = databaseOf(server);
      const [characterSet = '', collation = ''] = await describeDatabase(server, database);
      await runDump(server, await dumpOfAccounts(server), (rows) => put(ACCOUNTS, rows));
      const stale = await findStaleViews(server, database);
      const options = [
        ...['--single-transaction', '--routines', '--events', '--triggers'],
        ...stale.map((view) => `--ignore-table=${database}.${view}`),
      ];
      const before = await countTables(server, database);
      await runDump(server, [...options, database], (sql) => put(DATABASE, sql));
      const after = await countTables(server, database);
      return {
        characterSet,
        collation,
        // The application may have removed rows before the dump began.
        tables: Object.fromEntries(
          Object.entries(before).map(([table, rows]) => [table, Math.min(rows, after[table] ?? 0)]),
        ),
        warnings: [
          ...(await readReplicaWarnings(server)),
          ...stale.map(
            (view) =>
              `${service.service}: the view ${view} is not in the dump, because it depends on an object that no longer exists`,
          ),
        ],
      };
    },

    async restore(artifact, service) {
      const { characterSet, collation, tables } = artifact.metadata;
      const server = await findServer(service);
      const database = databaseOf(server);
      const name = quoteName(database);
      const client = `${server.client} --user ${server.user} -p`;
      const accounts = await step(
        'users and grants',
        () => loadSql(server, artifact.open(ACCOUNTS), 'mysql'),
        inServiceCommand(server.task, `${client} mysql <accounts.sql`),
      );
      const options = `CHARACTER SET ${characterSet} COLLATE ${collation}`;
      await query(server, `CREATE DATABASE IF NOT EXISTS ${name}; ALTER DATABASE ${name} ${options}`);
      const loaded = await step(
        'tables and rows',
        () => loadSql(server, artifact.open(DATABASE), database),
        inServiceCommand(server.task, `${client} ${database} <database.sql`),
      );
      await step('compare the number of rows', async () => {
        const now = await countTables(server, database);
        requireNone(
          [
            ...accounts.problems,
            ...loaded.problems,
            findMissingRows(`service ${service.service}`, server.task.node.name, tables, now),
            await findMissingDefiners(server, [database]),
          ],
          describeRows(now),
        );
      });
    },
  });

/** Returns the rows of each table, by its name in backticks. */
async function countTables(server: MariadbServer, database: string): Promise<Numbers> {
  const rows = Object.entries(await countRows(server, [database]));
  const prefix = `${quoteName(database)}.`;
  return Object.fromEntries(rows.map(([table, number]) => [table.slice(prefix.length), number]));
}

function databaseOf({ database, task }: MariadbServer): string {
  if (database !== undefined) return database;
  throw finding(
    `service ${task.service}: no database name is set, either in the drill or in the environment of the service`,
    {
      code: 'no-database',
      node: task.node.name,
      hint: "In the drill's TypeScript code, add `database: '<name of your database>'` to the options of the backup call and of the restore call. Or set MARIADB_DATABASE or MYSQL_DATABASE in the environment of the service.",
    },
  );
}

/** Returns character set and collation. @throws DrillError `empty-database`: almost certainly it is the wrong one */
async function describeDatabase(server: MariadbServer, database: string): Promise<string[]> {
  const name = quoteText(database);
  const [found] = await query(
    server,
    `SELECT default_character_set_name, default_collation_name FROM information_schema.schemata
      WHERE schema_name = ${name} AND EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = ${name})`,
  );
  if (found !== undefined) return found.split('\t');
  throw finding(`the database "${database}" does not exist or has no table, so there is nothing to dump`, {
    code: 'empty-database',
    node: server.task.node.name,
    hint: "Set `database` to the database that the application uses: `vault.keep(methods.mariadbDump(), { swarm, service, database: 'shop' })`. `SHOW DATABASES` lists all databases.",
  });
}
