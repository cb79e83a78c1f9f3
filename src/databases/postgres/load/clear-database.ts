// Makes room for a dump in a database that the image has filled.
import { inServiceCommand } from '../../../lab/containers/operator-command.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { FIRST_USER_OBJECT, quoteIdentifier } from '../../../support/sql.ts';
import { step } from '../../../support/trace.ts';
import type { NamedService, ServerRef } from '../../sql-server.ts';
import { emptyDatabase, outsideOf } from '../database-definition.ts';
import { findServer, selectRow, withImageAccount } from '../server.ts';

/** Tables of extensions stay: a dump expects them. */
const TABLES = `pg_catalog.pg_class c WHERE relkind IN ('r', 'p') AND oid >= ${FIRST_USER_OBJECT}
  AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')`;

/**
 * Some images fill a new database with scripts of their own, such as those in `/docker-entrypoint-initdb.d`. Postgres can't load a dump
 * with the same tables next to them: an operator would create the database anew, and so does a drill.
 */
export async function clearDatabase(
  { name: serviceName, database, ...service }: ServerRef & NamedService,
  createsTables: () => Promise<boolean>,
): Promise<void> {
  const created = await withImageAccount(service);
  if (database !== undefined && database !== created.database) return;
  const server = await findServer(created);
  const { tables } = await selectRow(
    server,
    { tables: 'count(*)' },
    { from: TABLES, database: created.database },
  );
  if (tables === '0' || !(await createsTables())) return;
  const name = quoteIdentifier(created.database);
  const statements = [`DROP DATABASE ${name}`, `CREATE DATABASE ${name}`].flatMap((sql) => ['-c', sql]);
  await step(
    `create the database of ${serviceName} anew: its image has filled it`,
    () => emptyDatabase(server),
    inServiceCommand(
      server.task,
      commandLine(['psql', '-U', created.user, '-d', outsideOf(server), ...statements]),
    ),
  );
}
