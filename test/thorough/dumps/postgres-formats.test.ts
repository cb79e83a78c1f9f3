// Dumps that people have, made by Postgres' own programs, loaded into a new server.
import { gzipSync } from 'node:zlib';
import { Readable } from 'node:stream';
import { beforeAll, describe, expect, test } from 'vitest';
import { findTask } from '../../../src/lab/containers/task.ts';
import { loadPostgresDump } from '../../../src/databases/postgres/load-dump.ts';
import { queryDatabase, type DatabaseRef } from '../../../src/databases/query.ts';
import { seconds } from '../../../src/support/clock.ts';
import type { PostgresService } from '../../../src/databases/postgres/server.ts';
import { failureOf, finding } from '../../support/method-lab.ts';
import { needs } from '../../support/needs.ts';
import { useLocalPostgres } from './local-postgres.ts';

const SHOP = `
  CREATE TABLE orders (id int PRIMARY KEY, at timestamptz DEFAULT now(), customer text);
  INSERT INTO orders SELECT i, now(), 'Jane ' || i FROM generate_series(1, 20000) AS i;
  CREATE TABLE notes (body text);
  INSERT INTO notes VALUES (E'COPY orders FROM stdin;\\n\\\\.\\n'), ('größe');
  SELECT lo_from_bytea(0, 'large');
  ALTER TABLE orders OWNER TO reporting;`;
/** What may be in no message: rows, and passwords of roles. */
const PRIVATE = /Jane|größe|secret-of|only-here|SCRAM/;

const FORMATS = {
  'plain SQL': 'pg_dump shop',
  'plain SQL with INSERT': 'pg_dump --rows-per-insert=500 shop',
  'plain SQL that removes and creates': 'pg_dump --clean shop',
  'custom format': 'pg_dump --format=custom shop',
  'tar format': 'pg_dump --format=tar shop',
  'a tar of the directory format':
    'd=$(mktemp -d) && pg_dump --format=directory --file="$d/shop" shop && tar -cC "$d" shop && rm -r "$d"',
} as const;

describe('a dump of Postgres', needs('Postgres', 'root'), () => {
  const server = useLocalPostgres();
  let dumps: Readonly<Record<keyof typeof FORMATS, Buffer>>;
  let roles: Buffer;
  let all: Buffer;
  let query: DatabaseRef;

  const load = (service: PostgresService, dump: Buffer | string, options?: { roles?: Readable }) =>
    loadPostgresDump(service, Readable.from([Buffer.from(dump)], { objectMode: false }), options);

  beforeAll(async () => {
    await server.sql("CREATE ROLE reporting LOGIN PASSWORD 'secret-of-reporting'");
    await server.createDatabase('shop', SHOP);
    const taken = Object.entries(FORMATS).map(([format, line]) => [format, server.shell(line)]);
    dumps = Object.fromEntries(taken) as typeof dumps;
    roles = server.shell('pg_dumpall --roles-only');
    all = server.shell('pg_dumpall');
    query = { kind: 'postgres', swarm: server.source().swarm, service: 'shop_db' };
    await server.sql('DROP DATABASE shop');
    await server.sql('DROP ROLE reporting');
  });

  test.for(Object.keys(FORMATS) as (keyof typeof FORMATS)[])(
    'loads %s, and without its roles the first error names one',
    async (format) => {
      const service = await server.createDatabase('target');
      const error = await failureOf(load(service, gzipSync(dumps[format])));
      expect(error).toMatchObject({
        ...finding('dump-failed'),
        message: 'service shop_db: role "reporting" does not exist',
        output: expect.stringMatching(/^loaded: 2 tables with 20002 rows\n/),
        hint: expect.stringContaining('pg_dumpall --roles-only'),
      });
      expect(JSON.stringify(error)).not.toMatch(PRIVATE);
      await server.createDatabase('target');
      const loaded = await load(service, dumps[format], { roles: Readable.from([roles]) });
      expect(loaded).toMatchObject({
        tables: 2,
        rows: 20_002,
        counted: {
          amounts: { tables: { orders: 20_000, notes: 2 }, objects: { 'large objects': 1 } },
          flaws: {},
        },
        warnings: [],
      });
      expect(await server.sql(`SELECT count(*) FROM pg_largeobject_metadata`, 'target')).toBe('1');
      await server.sql('DROP DATABASE target');
      await server.sql('DROP ROLE reporting');
    },
  );

  /** The dump, loaded into a new database; the error of it. */
  const failureWith = async (dump: string | Buffer): Promise<unknown> =>
    failureOf(load(await server.createDatabase('target'), dump));

  test('loads a dump of all databases with their roles, and finds the one that has the tables', async () => {
    expect(await load(await server.createDatabase('target'), all)).toMatchObject({
      tables: 2,
      rows: 20_002,
      counted: { amounts: { tables: { 'shop.public.orders': 20_000, 'shop.public.notes': 2 } } },
      warnings: [],
    });
    expect(await server.sql(`SELECT tableowner FROM pg_tables WHERE tablename = 'orders'`, 'shop')).toBe(
      'reporting',
    );
    await server.sql('DROP DATABASE shop');
    await server.sql('DROP ROLE reporting');
  });

  test('never runs rows as statements when their table is missing, and loads the rest', async () => {
    const begin = '-- PostgreSQL database dump\n-- Data for Name: gone; Type: TABLE DATA\n';
    const rows = `COPY public.gone (body) FROM stdin;\n; CREATE TABLE public.injected (id int);\n\\.\n`;
    const end = '-- PostgreSQL database dump complete\n';
    const error = await failureWith(
      `${begin}${rows}${end}CREATE TABLE kept (id int);\nCOPY kept (id) FROM stdin;\n1\n\\.\n`,
    );
    expect(error).toMatchObject({
      message: 'service shop_db: relation "public.gone" does not exist',
      output: expect.stringMatching(/^loaded: 1 tables with 1 rows\n/),
    });
  });

  test.for([
    [
      'an extension that the image lacks',
      'CREATE EXTENSION postgis;',
      /: extension "postgis" is not available$/,
    ],
    [
      'a value that does not fit',
      `CREATE TABLE t (n int);\nCOPY t (n) FROM stdin;\nJane\n\\.\n`,
      /integer: "…"$/,
    ],
    [
      'an unknown role with a password',
      `CREATE ROLE x PASSWORD 'secret-of-x' IN ROLE gone;`,
      /role "gone" does not exist$/,
    ],
    ['a database that is not there', '\\connect gone\nSELECT 1;', /database "gone" does not exist$/],
    [
      'no table',
      '-- PostgreSQL database dump\n-- PostgreSQL database dump complete\n',
      /the dump has no table$/,
    ],
  ] as const)('names %s', async ([, dump, message]) => {
    const error = await failureWith(dump);
    expect(error).toMatchObject({ blame: 'finding', message: expect.stringMatching(message) });
    expect(JSON.stringify(error)).not.toMatch(PRIVATE);
  });

  test.for(['plain SQL', 'custom format', 'tar format'] as const)(
    'sees that a dump in %s ends too early',
    async (format) => {
      const error = await failureWith(dumps[format].subarray(0, dumps[format].length / 2));
      expect(error).toMatchObject({
        blame: 'finding',
        message: expect.stringMatching(/ends too early|end of file|incomplete tar archive/),
      });
    },
  );

  test('leaves no row in the log of the server', async () => {
    const { node, id } = await findTask(server.source());
    expect(await node.engine.containers.logs(id, { tail: 10_000 })).not.toMatch(PRIVATE);
  });

  test.for([
    ['SELECT count(*) FROM shop', '3'],
    ['SELECT max(at) FROM shop', '2026-12-20T09:30:00Z'],
    ['SELECT max(at)::timestamp FROM shop', '2026-12-20T09:30:00Z'],
    ['SELECT max(at)::date FROM shop', '2026-12-20'],
    ['SELECT extract(epoch FROM max(at))::bigint FROM shop', '1797759000'],
    [`SELECT E'a\\tb\\n'`, 'a\tb\n'],
    ['SELECT NULL', null],
    ['SELECT at FROM shop WHERE false', null],
  ] as const)('answers %s', async ([sql, answer]) => {
    await server.sql(
      `CREATE TABLE IF NOT EXISTS shop AS SELECT timestamptz '2026-12-20 10:30+01' AS at FROM generate_series(1, 3)`,
    );
    await server.sql(`ALTER DATABASE postgres SET TimeZone TO 'Asia/Tokyo'`);
    expect(await queryDatabase({ ...query, database: 'postgres' }, sql)).toBe(answer);
  });

  test.for([
    ['SELECT count(*) FROM gone', 'finding', 'service shop_db: relation "gone" does not exist'],
    ['DELETE FROM shop', 'finding', 'service shop_db: cannot execute DELETE in a read-only transaction'],
    ['SELECT pg_sleep(60)', 'finding', 'service shop_db: canceling statement due to statement timeout'],
    ['SELECT 1, 2', 'usage', 'the query "SELECT 1, 2" returned more than one value'],
    ['SELEC 1', 'usage', 'SELEC 1: syntax error at or near "SELEC"'],
  ] as const)('refuses %s', async ([sql, blame, message]) => {
    const answer = queryDatabase({ ...query, database: 'postgres', limit: seconds(1) }, sql);
    expect(await failureOf(answer)).toMatchObject({ blame, message });
  });
});
