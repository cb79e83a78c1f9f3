// The corpus of databases in test/fixtures/databases: the comparison reads all of it and sees each change, and a dump restores all of it.
import { beforeAll, describe, expect, test } from 'vitest';
import { compareDatabases } from '../../../src/pipeline/verify/baseline/databases/compare-objects.ts';
import { NOT_COMPARED } from '../../../src/databases/postgres/compare/not-compared.ts';
import { readDatabaseObjects } from '../../../src/databases/postgres/compare/catalog.ts';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import { openArtifactStore } from '../../support/artifact-store.ts';
import { type Corpus, differencesFrom, loadCorpus } from '../../methods/postgres/corpus.ts';
import { queryOf, type DatabaseContents } from '../../methods/postgres/database-contents.ts';
import { needs } from '../../support/needs.ts';
import { useLocalPostgres } from './local-postgres.ts';

describe('the corpus of Postgres databases', needs('Postgres', 'root'), () => {
  const server = useLocalPostgres();
  const fresh = useLocalPostgres();
  let before: Corpus;

  beforeAll(async () => {
    before = await loadCorpus(server);
  });

  test('reads every catalog of the server, except those that it names', async () => {
    expect(Object.keys(before).length).toBeGreaterThanOrEqual(8);
    const names = await server.sql(
      `SELECT string_agg(relname, ' ') FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'`,
    );
    const seen = new Set(
      Object.values(before).flatMap(({ objects: { schema, grants } }) =>
        [...Object.keys(schema), ...Object.keys(grants)].map((name) => name.split(' ')[0]),
      ),
    );
    const unseen = names.split(' ').filter((name) => !seen.has(name) && !(name in NOT_COMPARED));
    // Nothing in the corpus makes a row in these.
    expect(unseen.sort()).toEqual([
      'pg_am',
      'pg_conversion',
      'pg_foreign_data_wrapper',
      'pg_language',
      'pg_parameter_acl',
      'pg_seclabel',
      'pg_shseclabel',
      'pg_transform',
      'pg_ts_parser',
      'pg_ts_template',
    ]);
  });

  test.for([
    ['access', 'ALTER FUNCTION guarded.peek() SECURITY INVOKER', /pg_proc guarded\.peek\(\)\.prosecdef/],
    ['access', 'GRANT CREATE ON DATABASE access TO access_clerk', /pg_database access\.datacl/],
    [
      'access',
      'GRANT EXECUTE ON FUNCTION pg_sleep(float8) TO PUBLIC',
      /pg_proc pg_sleep\(double precision\)\.proacl/,
    ],
    [
      'access',
      'ALTER POLICY mine ON guarded.papers TO access_chief',
      /pg_policy guarded\.papers mine\.polroles/,
    ],
    [
      'access',
      'REVOKE SELECT (id) ON guarded.papers FROM access_clerk',
      /pg_attribute guarded\.papers id\.attacl/,
    ],
    ['access', 'ALTER ROLE access_clerk NOBYPASSRLS', /pg_authid access_clerk\.rolbypassrls/],
    ['access', `ALTER ROLE access_clerk PASSWORD 'other'`, /pg_authid access_clerk\.rolpassword/],
    ['access', 'ALTER TABLE guarded.papers NO FORCE ROW LEVEL SECURITY', /relforcerowsecurity/],
    ['access', 'ALTER SCHEMA guarded OWNER TO access_group', /pg_namespace guarded\.nspowner/],
    [
      'access',
      'REVOKE access_group FROM access_clerk',
      /pg_auth_members access_group access_clerk.* is missing/,
    ],
    ['settings', 'COMMENT ON DATABASE settings IS NULL', /pg_shdescription database settings.* is missing/],
    ['settings', `ALTER DATABASE settings SET work_mem TO '9MB'`, /pg_db_role_setting settings\.setconfig/],
    ['settings', 'ALTER DATABASE settings CONNECTION LIMIT 5', /pg_database settings\.datconnlimit/],
    ['objects', 'ALTER TABLE store.items SET (fillfactor = 80)', /pg_class store\.items\.reloptions/],
    [
      'objects',
      'DROP INDEX store.items_lower; CREATE UNIQUE INDEX items_lower ON store.items (lower(name)) INCLUDE (price) WHERE price > 5',
      /pg_index store\.items_lower\.indoption/,
    ],
    [
      'objects',
      'DROP INDEX store.parent_both; CREATE INDEX parent_both ON store.parent (note, id)',
      /pg_index store\.parent_both\.indkey/,
    ],
    ['objects', 'DROP RULE no_delete ON store.parent', /pg_rewrite store\.parent no_delete is missing/],
    [
      'objects',
      `ALTER DOMAIN store.positive DROP CONSTRAINT above_zero`,
      /pg_constraint store\.positive above_zero is missing/,
    ],
    ['objects', `ALTER TYPE store.mood RENAME VALUE 'ok' TO 'fair'`, /pg_enum store\.mood ok is missing/],
    ['objects', 'ALTER EVENT TRIGGER log_ddl DISABLE', /pg_event_trigger log_ddl\.evtenabled/],
    [
      'objects',
      'ALTER PUBLICATION some_rows SET (publish = truncate)',
      /pg_publication some_rows\.pubdelete/,
    ],
    ['objects', 'ALTER SEQUENCE store.counts NO CYCLE', /pg_sequence store\.counts\.seqcycle/],
    ['objects', 'ALTER TABLE store.off DISABLE TRIGGER ALL', /pg_trigger store\.off RI_ConstraintTrigger_c/],
    [
      'objects',
      `ALTER TABLE store.items ALTER COLUMN name SET DEFAULT 'other'`,
      /pg_attrdef store\.items name\.adbin/,
    ],
    [
      'objects',
      'CREATE OR REPLACE FUNCTION store.double(n int) RETURNS int LANGUAGE sql IMMUTABLE PARALLEL SAFE STRICT AS $$SELECT n + n$$',
      /store\.double\(integer\)\.prosrc/,
    ],
    [
      'objects',
      'ALTER OPERATOR store.<+> (int, int) OWNER TO pg_monitor',
      /pg_operator store\.<\+>.*oprowner/,
    ],
    ['extensions', 'ALTER EXTENSION hstore SET SCHEMA public', /pg_extension hstore\.extnamespace/],
    [
      'extensions',
      `ALTER SERVER elsewhere OPTIONS (SET host 'other')`,
      /pg_foreign_server elsewhere\.srvoptions/,
    ],
    ['large_objects', 'ALTER LARGE OBJECT 70003 OWNER TO large_reader', /pg_largeobject_metadata .*lomowner/],
  ] as const)('sees in the database %s: %s', async ([database, change, sees]) => {
    const was = before[database] as DatabaseContents;
    const now = await readDatabaseObjects(
      queryOf(
        server,
        database,
        `SET default_transaction_read_only = off; SET TRANSACTION READ WRITE; ${change}`,
      ),
    );
    const { schema, grants } = compareDatabases(was.objects, now);
    expect([...schema, ...grants].join('\n')).toMatch(sees);
  });

  test('restores every database from its dump into a fresh server', async () => {
    for (const name of Object.keys(before)) {
      await using store = await openArtifactStore();
      const metadata = await postgresDump().backup(server.source(name), store.writer);
      await postgresDump().restore(store.reader(metadata), fresh.source(name));
    }
    expect(await differencesFrom(before, fresh)).toEqual({});
  });
});
