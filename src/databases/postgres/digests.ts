// Markers and row digests for the databases of a Postgres server.
import { forEachLine } from '../../support/for-each-line.ts';
import { FIRST_USER_OBJECT, quoteLiteral } from '../../support/sql.ts';
import { type Digest, type DigestSource, MARKER_TABLE } from '../common/digests.ts';
import { STABLE_SESSION } from './compare/session.ts';
import { listDatabases } from './counted.ts';
import { beforeName, selectDefinitions } from './definitions.ts';
import {
  findServer,
  type PostgresServer,
  type PostgresService,
  psql,
  runClient,
  selectRow,
} from './server.ts';

/** Omits what belongs to an extension. */
const RELATIONS = `(SELECT c.oid, relname, relkind, relowner, nspname, ${beforeName(undefined)} || relname AS name
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE c.oid >= ${FIRST_USER_OBJECT} AND relpersistence <> 't'
    AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')) AS r`;
const TABLES = `${RELATIONS} WHERE relkind = 'r' AND relname <> '${MARKER_TABLE}'`;

const PRIMARY_KEY = `SELECT string_agg(format('t.%I', attname), ', ' ORDER BY attname)
  FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey) WHERE indrelid = r.oid AND indisprimary`;

/** Prints JSON lines. Skips the rows of materialized views, which a restore computes again. */
const READ = `${STABLE_SESSION} \\g /dev/null
  ${selectDefinitions(undefined, { withRoles: false })}
  \\set FETCH_COUNT 10000
  SELECT json_build_object('kind', 'table', 'name', name) FROM ${TABLES};
  SELECT format($$SELECT json_build_object('kind', 'row', 'name', %L, 'key', md5(ROW(%s)::text), 'value', md5(ROW(t.*)::text), 'version', t.xmin::text) FROM ONLY %s AS t$$,
    name, coalesce((${PRIMARY_KEY}), 't.*'), oid::regclass) FROM ${TABLES} \\gexec
  SELECT json_build_object('kind', 'row', 'name', 'pg_largeobject', 'key', oid::text, 'value', md5(lo_get(oid))) FROM pg_largeobject_metadata;
  SELECT format($$SELECT json_build_object('kind', 'counter', 'name', %L, 'value', (last_value::numeric * %s - (NOT is_called)::int)::text) FROM %s$$,
    'sequence ' || name, sign(seqincrement), r.oid::regclass) FROM ${RELATIONS} JOIN pg_sequence ON seqrelid = r.oid WHERE NOT seqcycle \\gexec
  SELECT format($$SELECT json_build_object('kind', 'marker', 'name', id) FROM %s$$, oid::regclass) FROM ${RELATIONS} WHERE relname = '${MARKER_TABLE}' \\gexec
`;

/** The table gets the schema and owner of most other tables, and anyone may read it: whatever dumps them can dump it. */
const markerScript = (id: string): string => `
  SELECT format('CREATE TABLE IF NOT EXISTS %1$s (id text PRIMARY KEY); GRANT SELECT ON %1$s TO PUBLIC; INSERT INTO %1$s VALUES (%3$L) ON CONFLICT DO NOTHING; ALTER TABLE %1$s OWNER TO %2$I',
    quote_ident(nspname) || '.${MARKER_TABLE}', pg_get_userbyid(relowner), ${quoteLiteral(id)})
  FROM (SELECT nspname, relowner, count(*) FROM ${TABLES} AND nspname !~ '^_' AND pg_has_role(relowner, 'MEMBER') GROUP BY 1, 2
    UNION ALL SELECT nspname, datdba, 0 FROM pg_database, pg_namespace
      WHERE datname = current_database() AND nspname = 'public' AND pg_has_role(datdba, 'MEMBER')
    ORDER BY 3 DESC, 1 LIMIT 1) AS usual
  WHERE NOT pg_is_in_recovery() \\gexec
`;

const SETTINGS = { lock_timeout: '30s', statement_timeout: 0, default_transaction_read_only: 'off' };

/** @throws as `findServer` */
export async function openPostgresDigests(service: PostgresService): Promise<DigestSource> {
  const server = await findServer(service);
  return {
    defaultDatabase: service.database,
    listDatabases: () => listUsed(server),
    async writeMarker(database, id) {
      await runClient(server, psql(database), { input: markerScript(id), settings: SETTINGS });
    },
    async read(database, take) {
      try {
        await runClient(server, psql(database), {
          input: READ,
          settings: SETTINGS,
          ownFailure: /does not exist/,
          read: (output) => forEachLine(output, '\n', (line) => parseLine(line).forEach(take)),
        });
        return true;
      } catch (error) {
        if ((await listDatabases(server)).includes(database)) throw error;
        return false;
      }
    },
  };
}

function parseLine(line: string): Digest[] {
  const parsed = JSON.parse(line) as Digest | [name: string, hash: string];
  if (!Array.isArray(parsed)) return [parsed];
  const [name, value] = parsed;
  // --no-owner and --no-acl are valid ways to dump.
  if (/^(?:grants|owner) /.test(name) || name.includes(MARKER_TABLE)) return [];
  // The server may print the expression of a view, check or index differently after a restore.
  return [{ kind: 'object', name, ...(/^(?:columns|function|foreign key) /.test(name) && { value }) }];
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
