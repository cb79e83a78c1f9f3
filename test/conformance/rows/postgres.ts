// Dumps of the Postgres database `shop`.
import { type RoundTrip, sql } from '../support/host.ts';
import {
  afterRestore,
  declared,
  doubt,
  duringJob,
  fault,
  good,
  type Row,
  toleratedByJob,
  warning,
} from '../support/row.ts';

const TABLES = `CREATE TABLE orders (id serial PRIMARY KEY, status varchar(20) DEFAULT 'new', note text);
  INSERT INTO orders (note) SELECT 'order ' || n FROM generate_series(1, 50) AS n;
  CREATE TABLE tags (name text); INSERT INTO tags VALUES ('a'), ('a'), ('b');`;

/** After a restore, Postgres prints this condition on a varchar in another form. */
const IS_OPEN = "status IN ('new', 'paid')";
const CHECK = `ALTER TABLE orders ADD CONSTRAINT known_status CHECK (${IS_OPEN});`;
const VIEW = `CREATE VIEW open_orders AS SELECT * FROM orders WHERE ${IS_OPEN};`;
const INDEX = `CREATE UNIQUE INDEX open_notes ON orders (note) WHERE ${IS_OPEN};`;
const GENERATED = `ALTER TABLE orders ADD is_open boolean GENERATED ALWAYS AS (${IS_OPEN}) STORED;`;
const POLICY = `ALTER TABLE orders ENABLE ROW LEVEL SECURITY; CREATE POLICY only_open ON orders USING (${IS_OPEN});`;
const TRIGGER = `CREATE TRIGGER skip_same BEFORE UPDATE ON orders FOR EACH ROW WHEN (NEW.${IS_OPEN})
  EXECUTE FUNCTION suppress_redundant_updates_trigger();`;
const FUNCTION = `CREATE FUNCTION total() RETURNS bigint LANGUAGE plpgsql AS $$
  BEGIN
    RETURN (SELECT count(*) FROM orders);
  END $$;`;
const MATERIALIZED = 'CREATE MATERIALIZED VIEW totals AS SELECT count(*) FROM orders;';
const LARGE_OBJECT = "SELECT lo_from_bytea(4711, 'an invoice');";
const PARTITIONS = `CREATE TABLE visits (year int) PARTITION BY LIST (year);
  CREATE TABLE visits_2025 PARTITION OF visits FOR VALUES IN (2025); CREATE TABLE visits_other PARTITION OF visits DEFAULT;
  INSERT INTO visits VALUES (2025), (2026);`;
const TYPES = String.raw`CREATE TYPE mood AS ENUM ('sad', 'happy'); ALTER TYPE mood ADD VALUE 'calm' BEFORE 'happy';
  CREATE TABLE "it's 100%" ("a b" int GENERATED ALWAYS AS IDENTITY, f float8, j json, b bytea, t timestamptz, a text[], m mood, n numeric);
  INSERT INTO "it's 100%" VALUES (DEFAULT, 1.0 / 3, '{"b":  1}', '\x00ff', now(), '{é,NULL}', 'calm', 1.50), (DEFAULT, 'NaN', NULL, '', 'infinity', '{}', NULL, NULL);`;

/** @param filter a command between the dump and its file */
const dump = (more: string, options = '', filter = 'cat'): RoundTrip => ({
  seed: sql(TABLES + more),
  backup: `pg_dump ${options} shop | ${filter} >shop.sql`,
  restore: 'sql <shop.sql',
});

const archive = (more: string, options = ''): RoundTrip => ({
  seed: sql(TABLES + more),
  backup: 'pg_dump --format=custom --file=shop.dump shop',
  restore: `pg_restore --exit-on-error ${options} --dbname=shop shop.dump`,
});

/** Restores an archive without one kind of entry, as with an edited list. */
function without(entry: string, more: string): RoundTrip {
  const trip = archive(more, '--use-list=list');
  return { ...trip, restore: `pg_restore --list shop.dump | grep -v ' ${entry} ' >list; ${trip.restore}` };
}

const replaced = (more: string, from: string, to: string): RoundTrip =>
  dump(more, '', `sed "s/${from}/${to}/"`);

const WEBAPP = "CREATE ROLE webapp LOGIN PASSWORD 'made-up';";
const grantAll = (role: string): string =>
  `GRANT ALL ON ALL TABLES IN SCHEMA public TO ${role}; GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO ${role};`;
const GRANTED = WEBAPP + grantAll('webapp');
const MEMBER = `${WEBAPP} CREATE ROLE writers; GRANT writers TO webapp; ${grantAll('writers')}`;
const ownedBy = (role: string): string =>
  `ALTER TABLE orders OWNER TO ${role}; ALTER TABLE tags OWNER TO ${role};`;
const REPORTER = 'CREATE ROLE reporter; GRANT SELECT ON orders TO reporter;';
const IN_URL = { DATABASE_URL: 'postgres://webapp:made-up@db/shop' };
const IN_VARIABLES = { DB_HOST: 'db', DB_USER: 'webapp', DB_PASSWORD: 'made-up' };

/** Adds a dump of the roles, and a service that signs in as `webapp`. @param more options or a pipe */
const withRoles = (trip: RoundTrip, more = ''): RoundTrip => ({
  ...trip,
  environment: IN_URL,
  backup: `pg_dumpall --roles-only ${more} | grep -vx 'CREATE ROLE owner;' >roles.sql\n${trip.backup}`,
  restore: `sql <roles.sql\n${trip.restore}`,
});

const STATS = 'CREATE DATABASE stats;\n\\connect stats\nCREATE TABLE hits AS SELECT 1 AS id;';

const GOOD = [
  good('a plain dump of many types', dump(TYPES + FUNCTION), { strict: 'pass' }),
  good(
    'an archive with partitions and a large object, restored in parallel',
    archive(PARTITIONS + LARGE_OBJECT, '--jobs=2'),
  ),
  good('pg_dumpall of two databases and their roles', {
    environment: IN_URL,
    seed: sql(TABLES + MEMBER + STATS),
    backup: "pg_dumpall | grep -vx 'CREATE ROLE owner;' >all.sql",
    restore: 'dropdb shop; sql postgres <all.sql',
  }),
  good(
    'varchar IN (…) in every kind of expression, and BETWEEN inside AND, which a restore flattens',
    dump(`${CHECK} ${GENERATED} ${INDEX} ${VIEW} ${POLICY} ${TRIGGER}
      CREATE DOMAIN state AS varchar(9) CHECK (VALUE IN ('new', 'paid'));
      CREATE FUNCTION is_open(status varchar) RETURNS boolean RETURN ${IS_OPEN};
      ALTER TABLE orders ADD CHECK (id BETWEEN 1 AND 99 AND note <> '');`),
  ),
  good(
    'a parent table that gained a column',
    dump(`CREATE TABLE events (id int); CREATE TABLE logins (name text) INHERITS (events); ALTER TABLE events ADD day date;
      INSERT INTO logins VALUES (1, 'ann', '2026-01-01');`),
  ),
  good(
    'a dropped column, and rows in another order',
    dump("ALTER TABLE orders DROP status; UPDATE orders SET note = '' WHERE id = 1;", '--column-inserts'),
  ),
  good('a stale materialized view', dump(`${MATERIALIZED} DELETE FROM orders WHERE id > 40;`)),
  good('a higher sequence', afterRestore(dump(''), sql("SELECT setval('orders_id_seq', 1000)"))),
  good(
    'the same password with a new salt',
    afterRestore(
      withRoles(dump(GRANTED), '--no-role-passwords'),
      sql("ALTER ROLE webapp PASSWORD 'made-up'"),
    ),
    { strict: 'fail' },
  ),
];

const LOST_ROWS = [
  fault(
    'a pipe hides that pg_dump failed',
    { ...dump(''), backup: 'set +o pipefail; pg_dump shopp | cat >shop.sql' },
    {
      code: 'database-not-restored',
      names: 'shop',
    },
  ),
  fault('a second database is not dumped', dump(STATS), { code: 'database-not-restored', names: 'stats' }),
  fault('--exclude-table', dump('', '--exclude-table=tags'), { code: 'table-missing', names: 'tags' }),
  fault(
    '--exclude-schema',
    dump('CREATE SCHEMA audit; CREATE TABLE audit.entries AS SELECT 1 AS id;', '--exclude-schema=audit'),
    {
      code: 'table-missing',
      names: 'entries',
    },
  ),
  fault('--exclude-table-data', dump('', '--exclude-table-data=tags'), { code: 'rows-lost', names: 'tags' }),
  fault('--exclude-table-data of a partition', dump(PARTITIONS, "--exclude-table-data='*_2025'"), {
    code: 'rows-lost',
    names: 'visits',
  }),
  fault('--no-unlogged-table-data', dump('ALTER TABLE tags SET UNLOGGED;', '--no-unlogged-table-data'), {
    code: 'rows-lost',
    names: 'tags',
  }),
  fault(
    'a policy hides rows from the dump',
    dump(
      'ALTER TABLE orders ENABLE ROW LEVEL SECURITY; CREATE POLICY early ON orders USING (id < 50);',
      '--role=pg_read_all_data --enable-row-security',
    ),
    { code: 'rows-lost', names: 'orders' },
  ),
  fault('one of two equal rows', dump('', '', 'uniq'), { code: 'rows-lost', names: 'tags' }),
  fault('--no-blobs', dump(LARGE_OBJECT, '--no-blobs'), {
    code: 'table-missing',
    names: /large.?object/,
    advice: ['large objects'],
  }),
  fault(
    '--extra-float-digits rounds',
    dump(
      'ALTER TABLE orders ADD rate float8; UPDATE orders SET rate = 1.0 / 3 WHERE id < 4;',
      '--extra-float-digits=0',
    ),
    { code: 'rows-changed', names: 'orders' },
  ),
  fault(
    'a dump is read in another encoding',
    replaced("UPDATE orders SET note = 'café' WHERE id = 1;", "= 'UTF8'", "= 'LATIN1'"),
    {
      code: 'rows-changed',
      names: 'orders',
    },
  ),
  fault('no sequence values', without('SEQUENCE SET', ''), { code: 'counter-lower', names: 'orders_id_seq' }),
  fault('a sequence that would repeat its last value', replaced('', '50, true', '50, false'), {
    code: 'counter-lower',
    names: 'orders_id_seq',
  }),
];

const missing = (names: string | RegExp) => ({ code: 'definition-missing', names });
const changed = (names: string | RegExp) => ({ code: 'definition-differs', names });

const LOST_DEFINITIONS = [
  fault(
    'no post-data section, and so no primary key',
    dump('', '--section=pre-data --section=data'),
    missing('orders'),
  ),
  fault('no index', without('INDEX', INDEX), missing('open_notes')),
  fault('no trigger', without('TRIGGER', TRIGGER), missing('skip_same')),
  fault('no policy', without('POLICY', POLICY), missing('only_open')),
  fault(
    'no foreign key',
    without('FK CONSTRAINT', 'ALTER TABLE tags ADD order_id int REFERENCES orders;'),
    missing('tags'),
  ),
  fault('--table dumps no function', dump(FUNCTION, "--table='public.*'"), missing('total')),
  fault(
    '--table dumps no extension',
    dump('CREATE EXTENSION pg_trgm;', "--table='public.*'"),
    missing('pg_trgm'),
  ),
  fault('an excluded view', dump(VIEW, '--exclude-table=open_orders'), missing('open_orders')),
  fault(
    "a plain dump lacks the database's search path",
    dump('ALTER DATABASE shop SET search_path = app, public;'),
    {
      ...missing('settings of the database'),
      advice: ['--create'],
    },
  ),
  fault('row security is off', without('ROW SECURITY', POLICY), changed('orders')),
  fault(
    'an unpopulated materialized view',
    without('MATERIALIZED VIEW DATA', MATERIALIZED),
    changed('totals'),
  ),
  fault('a changed view', replaced(VIEW, "'paid'", "'sent'"), changed('open_orders')),
  fault('a changed check', replaced(CHECK, "'paid'", "'sent'"), changed(/known_status|orders/)),
  fault('a changed partial index', replaced(INDEX, "'paid'", "'PAID'"), changed('open_notes')),
  fault('a changed function', replaced(FUNCTION, 'FROM orders', 'FROM tags'), changed('total')),
  fault('a changed default', replaced('', "DEFAULT 'new'", "DEFAULT 'paid'"), changed('orders')),
  fault('a shorter column', replaced('', 'varying(20)', 'varying(10)'), changed('orders')),
  fault(
    'a trigger stays disabled',
    afterRestore(dump(TRIGGER), sql('ALTER TABLE orders DISABLE TRIGGER ALL')),
    changed('skip_same'),
  ),
  fault(
    'a dump through a terminal',
    { ...dump(FUNCTION), backup: "script --quiet --return --command 'pg_dump shop' /dev/null >shop.sql" },
    { code: 'line-endings-changed', names: 'total', advice: ['docker exec -t'] },
  ),
];

const LOST_PRIVILEGES = { code: 'privileges-lost', names: 'webapp' };
const REJECTED = { code: 'password-rejected', names: 'webapp' };

const LOST_ACCOUNTS = [
  fault(
    'no dump of the roles',
    { ...dump(GRANTED, '--no-acl'), environment: IN_URL },
    { code: 'account-missing', names: 'webapp' },
  ),
  fault('a lost role membership', withRoles(dump(MEMBER), "| grep -v '^GRANT'"), LOST_PRIVILEGES),
  fault('--no-acl, with an account in a URL', withRoles(dump(GRANTED, '--no-acl')), LOST_PRIVILEGES),
  fault(
    '--no-acl, with an account in variables',
    { ...withRoles(dump(MEMBER, '--no-acl')), environment: IN_VARIABLES },
    LOST_PRIVILEGES,
  ),
  fault(
    "--no-owner, of the application's tables",
    withRoles(dump(WEBAPP + ownedBy('webapp'), '--no-owner')),
    LOST_PRIVILEGES,
  ),
  fault('no privilege on a sequence', withRoles(dump(GRANTED, '', "grep -v 'ON SEQUENCE'")), LOST_PRIVILEGES),
  fault(
    'no privilege on a column',
    withRoles(dump(`${WEBAPP} GRANT SELECT (note) ON orders TO webapp;`, '--no-acl')),
    LOST_PRIVILEGES,
  ),
  fault(
    'no privilege through PUBLIC',
    withRoles(dump(`${WEBAPP} GRANT SELECT ON orders TO PUBLIC;`, '--no-acl')),
    LOST_PRIVILEGES,
  ),
  fault('--no-role-passwords', withRoles(dump(GRANTED), '--no-role-passwords'), REJECTED),
  fault(
    'an earlier password',
    {
      ...afterRestore(withRoles(dump(GRANTED)), sql("ALTER ROLE webapp PASSWORD 'earlier'")),
      environment: IN_VARIABLES,
    },
    REJECTED,
  ),
];

const SAME_PASSWORD = sql("ALTER ROLE webapp PASSWORD 'made-up'");

const NEW_SALTS: readonly Row[] = [
  doubt(
    'a new hash of a password that no service has',
    {
      ...afterRestore(withRoles(dump(GRANTED)), SAME_PASSWORD),
      environment: { DB_HOST: 'db', DB_USER: 'webapp' },
    },
    { code: 'password-untested', names: 'webapp' },
  ),
  {
    kind: 'good backup',
    name: 'a new hash of the same password, which only the strict policy notices',
    trip: afterRestore(withRoles(dump(GRANTED)), SAME_PASSWORD),
    expected: {
      job: { result: 'pass', isClean: true },
      typescript: { result: 'pass', isClean: true },
      strict: { result: 'fail', finding: { code: 'password-hash-changed', names: 'webapp' } },
    },
  },
];

const WARNED = [
  warning(
    '--no-acl, where the application owns its tables',
    withRoles(dump(WEBAPP + ownedBy('webapp') + REPORTER, '--no-acl')),
    {
      code: 'grants-changed',
      names: /reporter|orders/,
    },
  ),
  warning(
    '--no-owner, where the application has grants',
    withRoles(dump(`CREATE ROLE migrator; ${ownedBy('migrator')} ${GRANTED}`, '--no-owner')),
    {
      code: 'grants-changed',
      names: /migrator|orders/,
    },
  ),
  warning('a lost role that no service names', dump(REPORTER, '--no-acl'), {
    code: 'grants-changed',
    names: /reporter|orders/,
  }),
  warning(
    '--no-acl, with a grant on a function of the server',
    dump('GRANT EXECUTE ON FUNCTION pg_ls_waldir TO PUBLIC;', '--no-acl'),
    {
      code: 'grants-changed',
      names: 'pg_ls_waldir',
    },
  ),
  warning('--no-comments', dump("COMMENT ON TABLE orders IS 'since 2020';", '--no-comments'), {
    code: 'comments-changed',
    names: 'orders',
  }),
];

const TOLERATED = [
  toleratedByJob(
    'an init script adds a row',
    afterRestore(dump(''), sql("INSERT INTO tags VALUES ('default')")),
    {
      code: 'rows-added',
      names: 'tags',
    },
  ),
  toleratedByJob('an additional index', afterRestore(dump(''), sql(INDEX)), {
    code: 'definition-added',
    names: 'open_notes',
  }),
  toleratedByJob(
    'a row changes during the job',
    duringJob(dump(''), sql("UPDATE orders SET status = 'paid' WHERE id = 1")),
    {
      code: 'rows-changed',
      names: 'orders',
    },
  ),
  toleratedByJob(
    'a row is deleted during the job',
    duringJob(dump(''), sql('DELETE FROM orders WHERE id = 1')),
    {
      code: 'rows-lost',
      names: 'orders',
    },
  ),
];

const DECLARED = [
  declared('a new empty table', afterRestore(dump(''), sql('CREATE TABLE sessions ();')), ['schema']),
  declared('sequences', without('SEQUENCE SET', ''), ['sequences']),
  declared('roles and grants', { ...dump(GRANTED, '--no-acl'), environment: IN_URL }, ['roles and grants']),
  fault(
    '`loses` names another aspect',
    { ...dump('', '--exclude-table-data=tags'), loses: ['sequences', 'schema'] },
    {
      code: 'rows-lost',
      names: 'tags',
    },
  ),
];

export const POSTGRES_ROWS: readonly Row[] = [
  ...GOOD,
  ...LOST_ROWS,
  ...LOST_DEFINITIONS,
  ...LOST_ACCOUNTS,
  ...NEW_SALTS,
  ...WARNED,
  ...TOLERATED,
  ...DECLARED,
];
