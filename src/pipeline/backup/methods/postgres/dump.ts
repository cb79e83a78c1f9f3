// Postgres as a logical dump, with what pg_dump leaves out: roles, their passwords and memberships, and the database itself.
import { text } from 'node:stream/consumers';
import { Readable } from 'node:stream';
import type { Method } from '../../../../model/method.ts';
import { finding } from '../../../../support/errors.ts';
import { FIRST_USER_OBJECT } from '../../../../support/sql.ts';
import { step } from '../../../../support/trace.ts';
import { openDump } from '../../../../databases/common/dump-format.ts';
import { inServiceCommand } from '../../../../lab/containers/operator-command.ts';
import { describeRows, findMissingRows } from '../../../../databases/common/table-rows.ts';
import { defineMethod } from '../define.ts';
import { creationOf, outsideOf, readDefinition } from '../../../../databases/postgres/database-definition.ts';
import { lockLimitOf, runDumpClient } from '../../../../databases/postgres/dump-client.ts';
import { countContents, readContents } from '../../../../databases/postgres/dump-contents.ts';
import { Loading } from '../../../../databases/postgres/load/loading.ts';
import {
  connectionTo,
  findServer,
  selectRow,
  type PostgresServer,
  type PostgresService,
} from '../../../../databases/postgres/server.ts';
import { withSnapshot } from '../../../../databases/postgres/snapshot.ts';
import { readStandbyWarnings } from '../../../../databases/postgres/source-warnings.ts';

const GLOBALS = 'globals.sql.zst';
const DEFINITION = 'definition.sql.zst';
const DATABASE = 'database.dump.zst';

/**
 * Dumps one database and the roles of its server. Restores into the running, empty server of a fresh service.
 *
 * It restores schemas, rows, sequences, extensions, large objects and privileges. Unlike a plain `pg_restore`, it also
 * restores the database's encoding, locale, owner, comment, connection limit and settings. The new server may have
 * another `POSTGRES_USER`.
 *
 * The restore terminates the database's sessions, and drops it first. It fails on a foreign key or unique index that
 * the dumped rows violate. You can repeat a restore that failed. If the server rejects a statement, the restore
 * loads the rest of the dump and then fails. It also fails if rows are missing.
 */
export const postgresDump = (): Method<PostgresService, PostgresService, void> =>
  defineMethod({
    name: 'postgres dump',
    limits: [
      { sentence: 'anything written after the dump began' },
      { sentence: 'other databases of the same server: each database needs its own dump' },
      { sentence: 'tablespaces: their tables and indexes are restored into the default one' },
      { sentence: 'whether a subscription is active: it is restored as disabled' },
      { sentence: 'disabled triggers of foreign keys: they are restored as enabled' },
      { sentence: 'server settings, replication slots and planner statistics' },
      { sentence: 'privileges and settings of the database itself, if its server is Postgres 10' },
    ],

    async backup(service, { put }) {
      const server = await findServer(service);
      const encoding = await readEncoding(server);
      const globals = ['pg_dumpall', '--globals-only', '--no-tablespaces', '--no-password'];
      await runDumpClient(server, globals, { read: (stdout) => put(GLOBALS, stdout) });
      await put(DEFINITION, Readable.from([await readDefinition(server, encoding)]));
      return withSnapshot(server, async (snapshot) => {
        const contents = await countContents(snapshot);
        await runDumpClient(server, dumpCommand(server, snapshot.id, encoding), {
          read: (stdout) => put(DATABASE, stdout),
        });
        const warnings = await readStandbyWarnings(server);
        return { encoding, ...contents, warnings };
      });
    },

    async restore(artifact, service) {
      const { encoding, ...expected } = artifact.metadata;
      const server = await findServer(service);
      const loading = new Loading(server, { hasSearchPath: true });
      await step(
        'roles and grants',
        () => loading.run(server.maintenance, artifact.open(GLOBALS)),
        inServiceCommand(
          server.task,
          `psql --username ${service.user} --dbname ${server.maintenance} <globals.sql`,
        ),
      );
      const { database } = service;
      await step(
        'tables and rows',
        async () => {
          const create = creationOf(database, await text(artifact.open(DEFINITION)), encoding);
          await loading.run(outsideOf(server), Readable.from([Buffer.from(create)]));
          await loading.load(database, await openDump(artifact.open(DATABASE)));
        },
        inServiceCommand(
          server.task,
          `pg_restore --clean --if-exists --no-tablespaces --username ${service.user} --dbname ${database} <database.dump`,
        ),
      );
      await step('compare what there is now', async () => {
        const now = await readContents(server, database);
        loading.requireAll(describeRows(now.tables));
        const missing = findMissingRows(
          `database ${database}`,
          server.task.node.name,
          { ...expected.tables, 'large objects': expected.largeObjects },
          { ...now.tables, 'large objects': now.largeObjects },
        );
        if (missing) throw missing;
      });
      for (const warning of loading.warned.warnings) await step(warning, () => undefined);
    },
  });

/** pg_dump sets lock_timeout to none by itself. In the encoding of the database, it dumps every byte as it is. */
const dumpCommand = (server: PostgresServer, snapshot: string, encoding: string): string[] => [
  'pg_dump',
  '--format=custom',
  '--compress=0',
  `--encoding=${encoding}`,
  '--no-password',
  `--snapshot=${snapshot}`,
  `--lock-wait-timeout=${lockLimitOf(server)}`,
  `--dbname=${connectionTo(server.service.database)}`,
];

/** @throws DrillError `empty-database`: pg_dump dumps it without an error, and almost certainly it is the wrong one */
async function readEncoding(server: PostgresServer): Promise<string> {
  const { database } = server.service;
  const relations = `(SELECT count(*) FROM pg_catalog.pg_class WHERE oid >= ${FIRST_USER_OBJECT})`;
  const columns = { encoding: 'getdatabaseencoding()', relations };
  const found = await selectRow(server, columns, { database });
  if (found.relations !== '0') return found.encoding;
  throw finding(`the database "${database}" has no table, view or sequence, so there is nothing to dump`, {
    code: 'empty-database',
    node: server.task.node.name,
    hint: "Set `database` to the database that the application uses: `vault.keep(methods.postgresDump(), { swarm, service, user, database: 'shop' })`. `psql --list` lists all databases.",
  });
}
