// Backups of an SQLite database in a volume, beside one other file. Both belong to the user 1000.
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
} from '../support/row.ts';

const addBookmarks = (rows: number): string =>
  `INSERT INTO bookmarks (url) SELECT value || ' of ${rows}' FROM generate_series(1, ${rows});`;

const TABLES = `CREATE TABLE bookmarks (id INTEGER PRIMARY KEY, url TEXT); ${addBookmarks(20)}
  CREATE TABLE tags (name TEXT); INSERT INTO tags VALUES ('a'), ('a'), ('b');`;

/** What follows stays in the `-wal` file, as it does while the application runs. */
const IN_WAL = '\n.dbconfig no_ckpt_on_close on\nPRAGMA journal_mode = wal;';
const MORE_IN_WAL = `${IN_WAL} ${addBookmarks(30)}`;
const COUNTER = `CREATE TABLE invoices (id INTEGER PRIMARY KEY AUTOINCREMENT, total);
  INSERT INTO invoices (total) VALUES (1), (2), (3); DELETE FROM invoices WHERE id = 3;`;
const VIEW = 'CREATE VIEW recent AS SELECT * FROM bookmarks WHERE id > 10;';
const INDEX = 'CREATE UNIQUE INDEX one_url ON bookmarks (url) WHERE url IS NOT NULL;';
const TRIGGER =
  "CREATE TRIGGER tag_new AFTER INSERT ON bookmarks BEGIN INSERT INTO tags VALUES ('new'); END;";
const EVERYTHING = `${COUNTER} ${VIEW} ${INDEX} ${TRIGGER}
  CREATE TABLE "odd ""name" (k TEXT PRIMARY KEY, v, twice AS (v * 2), CHECK (k <> '')) WITHOUT ROWID;
  INSERT INTO "odd ""name" VALUES ('é', x'ff00'), ('third', 1.0 / 3), ('none', NULL), ('lines', 'a' || char(13, 10) || 'b');
  CREATE VIRTUAL TABLE search USING fts5 (body); INSERT INTO search VALUES ('word');
  DELETE FROM tags WHERE rowid = 1; ANALYZE;`;

/** The shell has this collation, and the drill's reader does not. */
const NEEDS_EXTENSION = 'CREATE TABLE versions (name TEXT COLLATE uint PRIMARY KEY) WITHOUT ROWID;';

const INSTALL = 'install -o 1000 -g 1000 -m 644 copy.db data/app.db';

/** @param backup writes `copy.db` */
const copied = (more: string, backup: string): RoundTrip => ({
  seed: `${sql(TABLES + more)} echo a=1 >data/settings.ini; chown -R 1000:1000 data`,
  backup: `tar --format=posix --exclude='app.db*' -C data -cf data.tar .\n${backup}`,
  restore: `tar -C data -xf data.tar; ${INSTALL}`,
});

const CP = 'cp data/app.db copy.db';
const BACKUP = "sqlite3 data/app.db '.backup copy.db'";
const VACUUM = `sqlite3 data/app.db "VACUUM INTO 'copy.db'"`;
const dump = (options = '', filter = 'cat'): string =>
  `sqlite3 data/app.db '.dump ${options}' | ${filter} | sqlite3 -bail copy.db`;

/** The volume has only the database, so the drill file declares it `empty`. A second volume gives the drill something else to compare. */
const inEmptyVolume = (backup: string): RoundTrip => ({
  volumes: ['data', 'icons'],
  targets: {
    web: { sqlite: '/copy.db', at: '/data/app.db' },
    data: { empty: 'holds only the database' },
    icons: { files: '/icons.tar' },
  },
  seed: `${sql(TABLES + MORE_IN_WAL)} echo icon >icons/1.svg; chown 1000:1000 data/*`,
  backup: `tar --format=posix -C icons -cf icons.tar .; ${backup}`,
  restore: `tar -C icons -xf icons.tar; ${INSTALL}`,
});

const whole = (more: string): RoundTrip => ({
  ...copied(more, ''),
  backup: 'tar --format=posix -C data -cf data.tar .',
  restore: 'tar -C data -xf data.tar',
});

const GOOD = [
  good('an archive with the -wal file', whole(MORE_IN_WAL), { strict: 'pass' }),
  good('an archive of a database that needs an extension', whole(NEEDS_EXTENSION)),
  good('.backup', copied(EVERYTHING + MORE_IN_WAL, BACKUP)),
  good('VACUUM INTO', copied(`${EVERYTHING} PRAGMA user_version = 7; ${MORE_IN_WAL}`, VACUUM), {
    strict: 'fail',
  }),
  good('.dump', copied(EVERYTHING + MORE_IN_WAL, dump()), { strict: 'fail' }),
  good(
    'a higher AUTOINCREMENT',
    afterRestore(copied(COUNTER, BACKUP), sql('UPDATE sqlite_sequence SET seq = 99')),
  ),
  good('VACUUM INTO, in a volume that is declared empty', inEmptyVolume(VACUUM)),
  good('VACUUM INTO, in the only volume, which is declared empty', {
    targets: { web: { sqlite: '/copy.db', at: '/data/app.db' }, data: { empty: 'holds only the database' } },
    seed: `${sql(TABLES + MORE_IN_WAL)} chown 1000:1000 data/*`,
    backup: VACUUM,
    restore: INSTALL,
  }),
];

/** With `write` and `read` commands, a TypeScript drill keeps its own records in the application. */
const OWN_RECORD = good(
  "a record of the drill's own",
  afterRestore(copied('', BACKUP), sql("INSERT INTO tags VALUES ('first-response-1795690025259-1')")),
);

const LOST_ROWS = [
  fault('a copy without the -wal file', copied(MORE_IN_WAL, CP), {
    code: 'rows-lost',
    names: 'bookmarks',
    advice: ['-wal'],
  }),
  fault('a copy without the -wal file, in a volume that is declared empty', inEmptyVolume(CP), {
    code: 'rows-lost',
    names: 'bookmarks',
    advice: ['-wal'],
  }),
  fault(
    'an update is only in the -wal file',
    copied(`${IN_WAL} UPDATE bookmarks SET url = 'new' WHERE id < 4;`, CP),
    {
      code: 'rows-changed',
      names: 'bookmarks',
      advice: ['-wal'],
    },
  ),
  fault('a table is only in the -wal file', copied(`${IN_WAL} CREATE TABLE visits AS SELECT 1 AS id;`, CP), {
    code: 'table-missing',
    names: 'visits',
    advice: ['-wal'],
  }),
  fault('.dump of one table', copied('', dump('bookmarks')), { code: 'table-missing', names: 'tags' }),
  fault('one of two equal rows', copied('', dump('', 'uniq')), { code: 'rows-lost', names: 'tags' }),
  fault(
    'an export as CSV turns NULL into an empty text',
    copied(
      'UPDATE bookmarks SET url = NULL WHERE id = 3;',
      `${BACKUP}; sqlite3 -csv data/app.db 'SELECT * FROM bookmarks' >rows.csv
      sqlite3 copy.db 'DELETE FROM bookmarks' '.import --csv rows.csv bookmarks'`,
    ),
    { code: 'rows-changed', names: 'bookmarks' },
  ),
  fault(
    'a blob becomes text with the same bytes',
    afterRestore(
      copied("UPDATE bookmarks SET url = x'6162' WHERE id = 1;", BACKUP),
      sql('UPDATE bookmarks SET url = CAST(url AS TEXT)'),
    ),
    { code: 'rows-changed', names: 'bookmarks' },
  ),
  fault('.dump --nosys', copied(COUNTER, dump('--nosys')), { code: 'counter-lower', names: 'invoices' }),
];

const LOST_DEFINITIONS = [
  fault('.dump loses PRAGMA user_version', copied('PRAGMA user_version = 7;', dump()), {
    code: 'definition-differs',
    names: 'user_version',
  }),
  fault('.dump of the tables has no index', copied(INDEX, dump('bookmarks tags')), {
    code: 'definition-missing',
    names: 'one_url',
  }),
  fault('.dump of the tables has no trigger', copied(TRIGGER, dump('bookmarks tags')), {
    code: 'definition-missing',
    names: 'tag_new',
  }),
  fault('a changed view', copied(VIEW, dump('', "sed 's/id > 10/id > 15/'")), {
    code: 'definition-differs',
    names: 'recent',
  }),
  fault('an index is no longer unique', copied(INDEX, dump('', "sed 's/UNIQUE //'")), {
    code: 'definition-differs',
    names: 'one_url',
  }),
];

const LOST_FILE = [
  fault(
    'the database is excluded',
    { ...copied('', ''), restore: 'tar -C data -xf data.tar' },
    {
      code: 'files-missing',
      names: 'app.db',
    },
  ),
  fault('a truncated copy', copied('', 'head -c 5000 data/app.db >copy.db'), {
    code: 'database-unreadable',
    names: 'app.db',
  }),
  fault(
    'the file becomes root 0600',
    afterRestore(copied('', BACKUP), 'chown 0:0 data/app.db; chmod 600 data/app.db'),
    {
      code: 'access-lost',
      names: 'app.db',
    },
  ),
];

const TOLERATED = [
  toleratedByJob(
    'a deletion is only in the -wal file',
    copied(`${IN_WAL} DELETE FROM bookmarks WHERE id = 5;`, CP),
    {
      code: 'rows-added',
      names: 'bookmarks',
    },
  ),
  toleratedByJob(
    'a row changes during the job',
    duringJob(copied('', BACKUP), sql("UPDATE bookmarks SET url = '' WHERE id = 1")),
    {
      code: 'rows-changed',
      names: 'bookmarks',
    },
  ),
];

export const SQLITE_ROWS: readonly Row[] = [
  ...GOOD,
  OWN_RECORD,
  ...LOST_ROWS,
  ...LOST_DEFINITIONS,
  ...LOST_FILE,
  ...TOLERATED,
  fault(
    'a lost table, if only rows are declared as lost',
    { ...copied('', dump('bookmarks')), loses: ['rows'] },
    { code: 'definition-missing', names: 'tags' },
  ),
  doubt('VACUUM INTO, of a database that needs an extension', copied(NEEDS_EXTENSION, VACUUM), {
    code: 'baseline-unreadable',
    names: 'could not be read',
  }),
  declared('AUTOINCREMENT counters', copied(COUNTER, dump('--nosys')), ['sequences']),
];
