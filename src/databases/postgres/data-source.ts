// The databases and accounts of a Postgres server, for the exact comparison.
import { quoteLiteral } from '../../support/sql.ts';
import { type DataSource, MARKER_TABLE } from '../common/reading.ts';
import { readDatabase, SETTINGS } from './compare/read-database.ts';
import { TABLES } from './compare/statements.ts';
import { listDatabases } from './counted.ts';
import { pairScript } from './pair.ts';
import { readAccounts } from './passwords.ts';
import {
  findServer,
  type PostgresServer,
  type PostgresService,
  psql,
  runClient,
  selectRow,
  startClient,
} from './server.ts';

/** The table gets the schema and owner of most other tables, and anyone may read it: whatever dumps them can dump it. */
const markerScript = (id: string, replaces = ''): string => `
  SELECT format('CREATE TABLE IF NOT EXISTS %1$s (id text PRIMARY KEY); GRANT SELECT ON %1$s TO PUBLIC; INSERT INTO %1$s VALUES (%3$L) ON CONFLICT DO NOTHING; DELETE FROM %1$s WHERE id = %4$L; ALTER TABLE %1$s OWNER TO %2$I',
    quote_ident(nspname) || '.${MARKER_TABLE}', pg_get_userbyid(relowner), ${quoteLiteral(id)}, ${quoteLiteral(replaces)})
  FROM (SELECT nspname, relowner, count(*) FROM ${TABLES} AND nspname !~ '^_' AND pg_has_role(relowner, 'MEMBER') GROUP BY 1, 2
    UNION ALL SELECT nspname, datdba, 0 FROM pg_database, pg_namespace
      WHERE datname = current_database() AND nspname = 'public' AND pg_has_role(datdba, 'MEMBER')
    ORDER BY 3 DESC, 1 LIMIT 1) AS usual
  WHERE NOT pg_is_in_recovery() \\gexec
`;

/** One statement, so that no foreign key objects. The markers are among the rows. */
const DELETE_ROWS = `
  SET lock_timeout = '30s';
  SELECT 'TRUNCATE ' || string_agg(oid::regclass::text, ', ') || ' CASCADE'
  FROM (SELECT oid FROM ${TABLES} UNION ALL SELECT oid FROM pg_class WHERE relname = '${MARKER_TABLE}') AS tables
  WHERE has_table_privilege(oid, 'TRUNCATE') AND NOT pg_is_in_recovery() HAVING count(*) > 0 \\gexec
`;

/** @throws as `findServer` */
export async function openPostgresData(service: PostgresService): Promise<DataSource> {
  const server = await findServer(service);
  return {
    defaultDatabase: service.database,
    listDatabases: () => listUsed(server),
    readAccounts: () => readAccounts(server),
    async writeMarker(database, id, replaces) {
      await runClient(server, psql(database), { input: markerScript(id, replaces), settings: SETTINGS });
    },
    async deleteRows(database) {
      await runClient(server, psql(database), { input: DELETE_ROWS, settings: SETTINGS });
    },
    pair: pairScript(service.service),
    startClient: (database) => startClient(server, database),
    read: (database, options) =>
      readDatabase(server, database, options).catch(async (error: unknown) => {
        if ((await listDatabases(server)).includes(database)) throw error;
        return undefined;
      }),
  };
}

async function listUsed(server: PostgresServer): Promise<string[]> {
  const all = await listDatabases(server);
  if (all.length === 1) return all;
  const used: string[] = [];
  for (const database of all) {
    const isAutomatic = ['postgres', server.service.user].includes(database);
    const counted =
      isAutomatic && (await selectRow(server, { tables: 'count(*)' }, { from: TABLES, database }));
    if (!counted || counted.tables !== '0') used.push(database);
  }
  return used.length > 0 ? used : [server.service.database];
}
