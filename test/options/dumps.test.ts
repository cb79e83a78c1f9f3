// Dumps with options that are drawn from the manuals of the dump programs: a drill loads the same rows as the server's own client by hand.
// DRAWS=100 draws more of them.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadMariadbDump } from '../../src/databases/mariadb/load-dump.ts';
import { loadPostgresDump } from '../../src/databases/postgres/load-dump.ts';
import { LOAD_OPTIONS } from '../../src/databases/mariadb/server.ts';
import { reasonOf } from '../../src/support/errors.ts';
import { LocalDatabase } from '../support/local-database.ts';
import { Randomness } from '../support/randomness.ts';
import { needs } from '../support/needs.ts';

const DRAWS = Array.from({ length: Number(process.env['DRAWS'] ?? 3) }, (_, index) => index);
const LIMIT = 300_000;

/** Each entry is an option, or several of which one is drawn. */
type Options = readonly (string | readonly string[])[];

/** @returns about a quarter of the options, and one of the scopes */
function draw(seed: string, options: Options, scopes: readonly (readonly string[])[]): string[] {
  const random = new Randomness(seed);
  const drawn = options
    .filter(() => random.below(4) === 0)
    .map((one) => (typeof one === 'string' ? one : (one[random.below(one.length)] as string)));
  return [...drawn.flatMap((one) => one.split(' ')), ...(scopes[random.below(scopes.length)] ?? [])];
}

const digest = (text: string | Buffer): string => createHash('sha256').update(text).digest('hex');

describe('mariadb-dump', needs('MariaDB', 'root'), () => {
  const SHOP = `
    CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, email VARCHAR(100) UNIQUE, note TEXT, photo BLOB) CHARSET utf8mb4;
    INSERT INTO customers (email, note, photo) VALUES ('a', 'it''s; ),(\\n\\\\ "quoted" -- no comment', x'00ff0d0a1a275c'), ('b', NULL, NULL),
      ('c', 'INSERT INTO orders VALUES (1);\\r\\nDELIMITER ;;\\n\\\\! true\\n/* Grüße', '');
    CREATE TABLE orders (id INT PRIMARY KEY, customer INT, at TIMESTAMP NULL, total DECIMAL(8,2), twice DECIMAL(9,2) AS (total * 2) STORED,
      CONSTRAINT buyer FOREIGN KEY (customer) REFERENCES customers (id));
    INSERT INTO orders (id, customer, at, total) SELECT seq, 1 + seq % 3, '2026-12-01 03:00:00' + INTERVAL seq HOUR, seq / 7 FROM seq_1_to_2000;
    CREATE TABLE \`odd \`\`name\` (number INT, \`é\` VARCHAR(9)) CHARSET latin1;
    INSERT INTO \`odd \`\`name\` VALUES (1, 'é');
    CREATE SEQUENCE numbers START WITH 17;
    CREATE FUNCTION twice(a INT) RETURNS INT DETERMINISTIC RETURN a * 2;
    CREATE VIEW recent AS SELECT id, at FROM orders WHERE at > '2026-12-20';
    CREATE TRIGGER lower_mail BEFORE INSERT ON customers FOR EACH ROW SET new.email = lower(new.email);`;
  const OPTIONS: Options = [
    ['--compact', '--skip-comments', '--skip-dump-date'],
    ['--skip-extended-insert', '--net-buffer-length=4096'],
    // With --replace, the accounts that --system writes take root its rights.
    ['--insert-ignore', '--replace', '--delayed-insert', '--system=users', '--system=users --insert-ignore'],
    [
      '--skip-opt',
      '--skip-add-drop-table',
      '--skip-add-locks',
      '--skip-disable-keys',
      '--skip-create-options',
    ],
    ['--default-character-set=latin1', '--default-character-set=binary', '--default-character-set=utf8mb3'],
    ['--single-transaction', '--lock-all-tables', '--skip-lock-tables'],
    '--allow-keywords',
    ['--skip-triggers', '--add-drop-trigger'],
    ['--skip-tz-utc', '--skip-set-charset', '--no-set-names'],
    ['--order-by-primary', '--order-by-size'],
    '--complete-insert',
    '--hex-blob',
    '--no-autocommit',
    '--routines',
    '--events',
    '--flush-privileges',
  ];
  const SCOPES = [
    ['shop'],
    // It can't dump the server's own tables so.
    ['--skip-quote-names', 'shop'],
    ['--databases', 'shop'],
    ['--add-drop-database', '--databases', 'shop'],
    ['--all-databases'],
  ];
  let server: LocalDatabase;
  const sql = (text: string): string => {
    const { status, stdout, stderr } = server.byHand(['mariadb', '--default-character-set=utf8mb4'], text);
    if (status !== 0) throw new Error(stderr);
    return String(stdout);
  };
  const rows = (): string => {
    const argv = [
      'mariadb-dump',
      '--compact',
      '--skip-extended-insert',
      '--order-by-primary',
      '--hex-blob',
      '--no-create-info',
    ];
    return digest(server.byHand([...argv, 'shop']).stdout);
  };
  const empty = (): string => sql('DROP DATABASE IF EXISTS shop; CREATE DATABASE shop');

  beforeAll(async () => {
    server = await LocalDatabase.start('mariadb');
  }, LIMIT);
  afterAll(() => server[Symbol.asyncDispose]());

  test.for(DRAWS)('draw %i', { timeout: LIMIT }, async (number) => {
    empty();
    sql(`USE shop; ${SHOP}`);
    const options = draw(`mariadb ${number}`, OPTIONS, SCOPES);
    const { status, stdout: dump, stderr } = server.byHand(['mariadb-dump', ...options]);
    expect({ options, status, stderr }).toMatchObject({ status: 0 });
    empty();
    const byHand = server.byHand(['mariadb', ...LOAD_OPTIONS, '--force', 'shop'], dump);
    const expected = { options, rows: rows(), stopsAt: byHand.stderr.match(/^ERROR.*/m)?.[0] };
    empty();
    const loaded = await loadMariadbDump(server.service, Readable.from([dump])).catch(reasonOf);
    const stopsAt =
      typeof loaded === 'string'
        ? loaded
        : loaded.codedWarnings?.find(({ code }) => code === 'dump-needs-force-option')?.text;
    expect({ options, rows: rows(), stopsAt }).toEqual({
      ...expected,
      stopsAt: expected.stopsAt && expect.stringContaining(expected.stopsAt.replace(/;.*/, '')),
    });
  });
});

describe('pg_dump', needs('Postgres', 'root'), () => {
  const SHOP = `
    CREATE SCHEMA sales;
    CREATE TABLE customers (id serial PRIMARY KEY, email text UNIQUE, note text, photo bytea);
    INSERT INTO customers (email, note, photo) VALUES ('a', E'it''s; \\\\.\\n\\\\.\\nCOPY sales.orders (id) FROM stdin;\\n\\\\\\\\ $$ "x" -- no', '\\x00ff0d0a'), ('b', NULL, NULL),
      ('c', E'-- Data for Name: orders\\r\\n\\\\connect gone\\t/* Grüße', '');
    CREATE TABLE sales.orders (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, customer int REFERENCES customers, at timestamptz, total real);
    INSERT INTO sales.orders (customer, at, total) SELECT 1 + i % 3, timestamptz '2026-12-01 03:00Z' + i * interval '1 hour', i / 7.0 FROM generate_series(1, 2000) AS i;
    CREATE TABLE "Odd ""name" ("select" int, "É" text) PARTITION BY RANGE ("select");
    CREATE TABLE odd_one PARTITION OF "Odd ""name" FOR VALUES FROM (0) TO (10);
    INSERT INTO "Odd ""name" VALUES (1, 'é');
    CREATE FUNCTION twice(a int) RETURNS int LANGUAGE sql AS $$
COPY customers FROM stdin;
SELECT a * 2 $$;
    CREATE VIEW recent AS SELECT id, at FROM sales.orders WHERE at > '2026-12-20';
    COMMENT ON TABLE customers IS E'one\\nCOPY customers FROM stdin;';
    SELECT lo_from_bytea(4711, 'large');`;
  const OPTIONS: Options = [
    ['--inserts', '--column-inserts', '--rows-per-insert=100', '--inserts --on-conflict-do-nothing'],
    ['--clean', '--clean --if-exists', '--create', '--clean --create'],
    ['--no-owner', '--use-set-session-authorization', '--no-privileges'],
    ['--encoding=LATIN1', '--encoding=UTF8'],
    ['--disable-triggers', '--disable-dollar-quoting', '--quote-all-identifiers'],
    ['--no-comments', '--no-toast-compression', '--no-table-access-method'],
    ['--serializable-deferrable', '--load-via-partition-root'],
    ['--no-blobs', '--blobs'],
    '--extra-float-digits=0',
    '--enable-row-security',
  ];
  const SCOPES = [
    ['--format=plain'],
    ['--format=plain'],
    ['--format=custom'],
    ['--format=tar'],
    ['--format=custom', '--compress=0'],
  ];
  let server: LocalDatabase;
  const psql = (database: string, input: string): void => {
    const { status, stderr } = server.byHand(
      ['psql', '-Xq', '-v', 'ON_ERROR_STOP=1', '-o', '/dev/null', '-d', database],
      input,
    );
    if (status !== 0) throw new Error(stderr);
  };
  const rows = (): string => {
    const { stdout } = server.byHand(['pg_dump', '--data-only', '--restrict-key=x', 'shop']);
    return digest(stdout);
  };
  const empty = (): void => psql('postgres', 'DROP DATABASE IF EXISTS shop;\nCREATE DATABASE shop;');

  beforeAll(async () => {
    server = await LocalDatabase.start('postgres');
  }, LIMIT);
  afterAll(() => server[Symbol.asyncDispose]());

  test.for(DRAWS)('draw %i', { timeout: LIMIT }, async (number) => {
    empty();
    psql('shop', SHOP);
    const options = draw(`postgres ${number}`, OPTIONS, SCOPES);
    const { status, stdout: dump, stderr } = server.byHand(['pg_dump', ...options, 'shop']);
    expect({ options, status, stderr }).toMatchObject({ status: 0 });
    empty();
    const client = options.includes('--format=plain') ? ['psql', '-Xq', '-o', '/dev/null'] : ['pg_restore'];
    const byHand = server.byHand([...client, '-d', 'shop'], dump);
    const expected = { options, rows: rows() };
    empty();
    const loaded = await loadPostgresDump(server.service, Readable.from([dump])).catch(reasonOf);
    expect({ options, rows: rows() }).toEqual(expected);
    expect({ options, stderr: byHand.stderr, loaded }).toMatchObject({ loaded: { tables: 3 } });
  });
});

describe('sqlite3', needs('sqlite3'), () => {
  const SHOP = `
    CREATE TABLE orders (id INTEGER PRIMARY KEY AUTOINCREMENT, at TEXT, note TEXT, photo BLOB);
    INSERT INTO orders (at, note, photo) VALUES ('2026-12-01', 'it''s; --' || char(10) || 'COMMIT;' || char(13, 10) || '/* Grüße', x'00ff0d0a'), (NULL, '', NULL);
    INSERT INTO orders (at) SELECT date('2026-01-01', '+' || value || ' days') FROM generate_series(1, 500);
    CREATE TABLE "odd ""name" ("select" REAL, key TEXT PRIMARY KEY) WITHOUT ROWID;
    INSERT INTO "odd ""name" VALUES (0.1, 'é'), (1e300, 'b');
    CREATE VIEW recent AS SELECT id, at FROM orders WHERE at > '2026-12-20';
    CREATE TRIGGER stamped AFTER INSERT ON orders BEGIN
      UPDATE orders SET at = coalesce(at, 'never') WHERE id = new.id; SELECT 1;
    END;
    CREATE VIRTUAL TABLE search USING fts5(body);
    INSERT INTO search VALUES ('a tulip');
    ANALYZE;`;
  const program = join(import.meta.dirname, '../../src/databases/sqlite/load-sqlite.py');
  const folder = mkdtempSync(join(tmpdir(), 'swarm-drill-sqlite-'));
  const sqlite = (file: string, ...commands: string[]): Buffer =>
    execFileSync('sqlite3', ['-batch', join(folder, file), ...commands]);
  afterAll(() => rmSync(folder, { recursive: true }));

  test.for(DRAWS)('draw %i', (number) => {
    const [from, byHand, loaded] = ['from', 'by-hand', 'loaded'].map((name) => `${name}-${number}.db`) as [
      string,
      string,
      string,
    ];
    sqlite(from, SHOP);
    const options = draw(
      `sqlite ${number}`,
      ['--preserve-rowids', '--newlines', '--nosys'],
      [[], ['orders']],
    );
    const dump = sqlite(from, `.dump ${options.join(' ')}`);
    spawnSync('sqlite3', [join(folder, byHand)], { input: dump });
    execFileSync('python3', [program, join(folder, loaded), 'sql', '0'], { input: dump });
    expect({ options, rows: digest(sqlite(loaded, '.dump')) }).toEqual({
      options,
      rows: digest(sqlite(byHand, '.dump')),
    });
  });
});
