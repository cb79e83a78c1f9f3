// Dumps of the MariaDB database `shop`, whose application signs in as `webapp`.
import { type RoundTrip, sql } from '../support/host.ts';
import {
  afterRestore,
  declared,
  duringJob,
  fault,
  good,
  type Row,
  toleratedByJob,
  warning,
} from '../support/row.ts';

const TABLES = `CREATE TABLE orders (id int AUTO_INCREMENT PRIMARY KEY, status varchar(20) DEFAULT 'new', note text) CHARSET utf8mb4;
  INSERT INTO orders (note) SELECT concat('order ', seq) FROM seq_1_to_50;
  CREATE TABLE tags (name varchar(20)); INSERT INTO tags VALUES ('a'), ('a'), ('b');`;

const USER = "CREATE USER webapp IDENTIFIED BY 'made-up';";
const ACCOUNT = `${USER} GRANT ALL ON shop.* TO webapp;`;
const WRITERS = 'CREATE ROLE writers; GRANT ALL ON shop.* TO writers;';
const MEMBER = `${USER} ${WRITERS} GRANT writers TO webapp; SET DEFAULT ROLE writers FOR webapp;`;

const VIEW = "CREATE VIEW open_orders AS SELECT * FROM orders WHERE status IN ('new', 'paid');";
const TRIGGER =
  'CREATE TRIGGER trim_note BEFORE INSERT ON orders FOR EACH ROW SET NEW.note = trim(NEW.note);';
const FUNCTION = 'CREATE FUNCTION total() RETURNS int READS SQL DATA RETURN (SELECT count(*) FROM orders);';
const EVENT = 'CREATE EVENT clean_up ON SCHEDULE EVERY 1 DAY DO DELETE FROM tags;';
const INDEX = 'CREATE INDEX by_status ON orders (status);';
const SEQUENCE = 'CREATE SEQUENCE invoices; SELECT nextval(invoices);';
const PROCEDURE = `
DELIMITER //
CREATE PROCEDURE close_orders() BEGIN
  -- Paid orders stay.
  UPDATE orders /* all of them */ SET status = 'closed' WHERE status = 'new'; # for now
END//
DELIMITER ;
`;
const TYPES = `CREATE TABLE \`it's 100%\` (\`a b\` int PRIMARY KEY, d double, j json, b blob, t timestamp(6) NULL, e enum('x', 'y'), f bit(3), n decimal(9, 2), s text) CHARSET utf8mb4;
  INSERT INTO \`it's 100%\` VALUES (1, 1e0 / 3, '{"b":  1}', x'00ff0d0a', now(6), 'y', 5, 1.5, '🙂'), (2, NULL, NULL, '', NULL, NULL, NULL, NULL, '');`;
const STATS = 'CREATE DATABASE stats; CREATE TABLE stats.hits AS SELECT 1 AS id;';
const DELETED_LAST = 'DELETE FROM orders WHERE id > 40;';

/** The accounts are created again, as by the image. @param filter a command between the dump and its file */
const dump = (more: string, options = '', filter = 'cat'): RoundTrip => ({
  environment: { DB_HOST: 'db', DB_USER: 'webapp', DB_PASSWORD: 'made-up' },
  seed: sql(ACCOUNT + TABLES + more),
  backup: `mariadb-dump ${options} shop | ${filter} >shop.sql`,
  restore: `${sql(ACCOUNT)} sql <shop.sql`,
});

const PROGRAMS = '--routines --events';
const replaced = (more: string, from: string, to: string): RoundTrip =>
  dump(more, PROGRAMS, `sed "s/${from}/${to}/"`);
const NO_COUNTERS = replaced(DELETED_LAST, ' AUTO_INCREMENT=[0-9]*', '');

const withAccounts = (before: string, restored: string): RoundTrip => ({
  ...dump(''),
  environment: { DATABASE_URL: 'mysql://webapp:made-up@db/shop' },
  seed: sql(TABLES + before),
  restore: `sql <shop.sql ${sql(restored)}`,
});

const GOOD = [
  good('a server without an account but root', {
    seed: sql(TABLES),
    backup: 'mariadb-dump shop >shop.sql',
    restore: 'sql <shop.sql',
  }),
  good('a dump of many types', dump(TYPES), { strict: 'pass' }),
  good(
    '--single-transaction --hex-blob --skip-extended-insert',
    dump(TYPES, '--single-transaction --hex-blob --skip-extended-insert'),
  ),
  good(
    'views, triggers, routines, events and sequences',
    dump(VIEW + TRIGGER + FUNCTION + EVENT + SEQUENCE + PROCEDURE, PROGRAMS),
  ),
  good('a client that strips the comments of routines', {
    ...dump(PROCEDURE, PROGRAMS),
    restore: `${sql(ACCOUNT)} mariadb --skip-comments shop <shop.sql`,
  }),
  good(
    'checks, generated and invisible columns',
    dump(`ALTER TABLE orders ADD CHECK (status IN ('new', 'paid')), ADD is_open bool AS (status IN ('new', 'paid')) STORED,
      ADD size int AS (length(note)) VIRTUAL, ADD hidden int INVISIBLE DEFAULT 7;`),
  ),
  good(
    'partitions, foreign keys and other engines',
    dump(`CREATE TABLE visits (id int) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO visits VALUES (1), (2);
      CREATE TABLE items (order_id int, FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE); INSERT INTO items VALUES (1);
      ALTER TABLE tags ENGINE MyISAM, ADD FULLTEXT (name);`),
  ),
  good('two databases', dump(STATS, '--databases stats')),
  good('a higher AUTO_INCREMENT', afterRestore(dump(''), sql('ALTER TABLE orders AUTO_INCREMENT = 1000'))),
  good('privileges through a role', withAccounts(MEMBER, MEMBER)),
];

const LOST_ROWS = [
  fault(
    'a pipe hides that the dump failed',
    { ...dump(''), backup: 'set +o pipefail; mariadb-dump shopp | cat >shop.sql' },
    {
      code: 'database-not-restored',
      names: 'shop',
    },
  ),
  fault('a second database is not dumped', dump(STATS), { code: 'database-not-restored', names: 'stats' }),
  fault('--ignore-table', dump('', '--ignore-table=shop.tags'), { code: 'table-missing', names: 'tags' }),
  fault('--ignore-table-data', dump('', '--ignore-table-data=shop.tags'), {
    code: 'rows-lost',
    names: 'tags',
  }),
  fault('--where with a limit', dump('', "--where='1 LIMIT 49'"), { code: 'rows-lost', names: 'orders' }),
  fault(
    'utf8mb3 replaces an emoji',
    dump("UPDATE orders SET note = '🙂' WHERE id < 4;", '--default-character-set=utf8mb3'),
    {
      code: 'rows-changed',
      names: 'orders',
    },
  ),
  fault(
    '--skip-tz-utc, restored in another time zone',
    dump(
      "SET time_zone = '+00:00'; ALTER TABLE orders ADD paid timestamp NULL; UPDATE orders SET paid = '2026-01-01' WHERE id = 1;",
      '--skip-tz-utc',
      `sed "1a SET time_zone = '+01:23';"`,
    ),
    { code: 'rows-changed', names: 'orders' },
  ),
  fault('a change that the collation ignores', replaced('', "'order 7'", "'ORDER 7 '"), {
    code: 'rows-changed',
    names: 'orders',
  }),
  fault('AUTO_INCREMENT is removed from the dump', NO_COUNTERS, { code: 'counter-lower', names: 'orders' }),
  fault('no sequence values', dump(SEQUENCE, '', 'grep -v SETVAL'), {
    code: 'counter-lower',
    names: 'invoices',
  }),
];

const missing = (names: string, ...advice: string[]) => ({ code: 'definition-missing', names, advice });
const changed = (names: string) => ({ code: 'definition-differs', names });

const LOST_DEFINITIONS = [
  fault('a procedure without --routines', dump(PROCEDURE), missing('close_orders', '--routines')),
  fault('a function without --routines', dump(FUNCTION, '--events'), missing('total', '--routines')),
  fault('an event without --events', dump(EVENT, '--routines'), missing('clean_up', '--events')),
  fault('--skip-triggers', dump(TRIGGER, '--skip-triggers'), missing('trim_note')),
  fault('an ignored view', dump(VIEW, '--ignore-table=shop.open_orders'), missing('open_orders')),
  fault('no index', afterRestore(dump(INDEX), sql('DROP INDEX by_status ON orders')), missing('orders')),
  fault('a changed view', replaced(VIEW, "'paid'", "'sent'"), changed('open_orders')),
  fault('a changed function', replaced(FUNCTION, 'FROM orders', 'FROM tags'), changed('total')),
  fault('a changed trigger', replaced(TRIGGER, 'trim(', 'upper('), changed('trim_note')),
  fault('an event stays disabled', replaced(EVENT, ' ENABLE DO', ' DISABLE DO'), changed('clean_up')),
  fault('another collation', replaced('', 'utf8mb4_[a-z0-9_]*_ci', 'utf8mb4_bin'), changed('orders')),
];

const LOST_PRIVILEGES = { code: 'privileges-lost', names: 'webapp' };

const LOST_ACCOUNTS = [
  fault('no dump of the accounts', withAccounts(ACCOUNT, ''), { code: 'account-missing', names: 'webapp' }),
  fault('an account without its grants', withAccounts(ACCOUNT, USER), LOST_PRIVILEGES),
  fault(
    'an account that may only read',
    withAccounts(ACCOUNT, `${USER} GRANT SELECT ON shop.* TO webapp;`),
    LOST_PRIVILEGES,
  ),
  fault(
    'no privilege on a table',
    withAccounts(`${USER} GRANT SELECT ON orders TO webapp;`, USER),
    LOST_PRIVILEGES,
  ),
  fault('a lost role membership', withAccounts(MEMBER, USER + WRITERS), LOST_PRIVILEGES),
  fault(
    'a role without its grants',
    withAccounts(MEMBER, `${MEMBER} REVOKE ALL ON shop.* FROM writers;`),
    LOST_PRIVILEGES,
  ),
  fault('an earlier password', withAccounts(ACCOUNT, ACCOUNT.replace('made-up', 'earlier')), {
    code: 'password-rejected',
    names: 'webapp',
  }),
];

const OTHERS = [
  warning('a dump without the collation of its database', dump('ALTER DATABASE shop COLLATE utf8mb4_bin;'), {
    code: 'defaults-changed',
    names: 'collation',
  }),
  warning(
    'a lost account that no service names',
    dump('CREATE USER reporter; GRANT SELECT ON shop.* TO reporter;'),
    {
      code: 'grants-changed',
      names: 'reporter',
    },
  ),
  toleratedByJob('an init script adds a row', afterRestore(dump(''), sql("INSERT INTO tags VALUES ('a')")), {
    code: 'rows-added',
    names: 'tags',
  }),
  toleratedByJob(
    'a row changes during the job',
    duringJob(dump(''), sql("UPDATE orders SET status = 'paid' WHERE id = 1")),
    {
      code: 'rows-changed',
      names: 'orders',
    },
  ),
  declared('routines', dump(FUNCTION), ['schema']),
  declared('AUTO_INCREMENT counters', NO_COUNTERS, ['sequences']),
];

export const MARIADB_ROWS: readonly Row[] = [
  ...GOOD,
  ...LOST_ROWS,
  ...LOST_DEFINITIONS,
  ...LOST_ACCOUNTS,
  ...OTHERS,
];
