// The readers and comparisons that a workload of one's own imports, on a real Postgres server.
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { connectPg } from '../../src/databases/postgres/pg-client.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import { baselines, checks } from '../../src/index.ts';
import { compareDatabases, readDatabaseObjects, type SqlQuery, STABLE_SESSION } from '../../src/workload.ts';
import { LocalDatabase } from '../support/local-database.ts';
import { needs } from '../support/needs.ts';

/** Postgres prints the constraint, the index and the view differently after a restore. */
const SHOP = `CREATE TABLE orders (id serial PRIMARY KEY, status varchar(9) CONSTRAINT known CHECK (status IN ('new', 'paid')));
  CREATE INDEX open_orders ON orders (id) WHERE status IN ('new', 'paid');
  CREATE VIEW recent AS SELECT * FROM orders WHERE status IN ('new', 'paid');
  INSERT INTO orders (status) VALUES ('new'), ('paid'); GRANT SELECT ON orders TO PUBLIC;`;

describe('a Postgres database', { ...needs('root', 'unshare', 'Postgres'), timeout: 120_000 }, () => {
  let server: LocalDatabase;
  beforeAll(async () => {
    server = await LocalDatabase.start('postgres');
  });
  afterAll(() => server[Symbol.asyncDispose]());

  const run = (argv: readonly string[], input = ''): string => {
    const { status, stdout, stderr } = server.byHand(argv, input);
    expect(status, stderr).toBe(0);
    return String(stdout);
  };
  const sql = (text: string, database = 'shop'): string =>
    run(['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', database], text);
  const create = (script: string): void => {
    sql('DROP DATABASE shop; CREATE DATABASE shop;', 'postgres');
    sql(script);
  };
  const dumpAndRestore = (): void => create(run(['pg_dump', 'shop']));

  async function inSession<T>(use: (query: SqlQuery) => Promise<T>): Promise<T> {
    const socket = connect(`${sql('SHOW unix_socket_directories').trim()}/.s.PGSQL.5432`);
    await once(socket, 'connect');
    const client = await connectPg(server.service, async () => socket, { password: 'unused' });
    try {
      return await use(async <Row>(text: string) => (await client.query(text)).rows as Row[]);
    } finally {
      await client.end();
    }
  }

  test('has the same objects after a restore, although its expressions are printed differently', async () => {
    create(SHOP);
    const before = await inSession(readDatabaseObjects);
    dumpAndRestore();
    const restored = await inSession(readDatabaseObjects);
    expect(restored.schema).not.toEqual(before.schema);
    expect(compareDatabases(before, restored)).toEqual({ schema: [], grants: [] });

    sql(`ALTER TABLE orders DROP CONSTRAINT known, ADD CONSTRAINT known CHECK (status IN ('new', 'paid', 'x'));
      DROP VIEW recent; REVOKE SELECT ON orders FROM PUBLIC;`);
    const { schema, grants } = compareDatabases(before, await inSession(readDatabaseObjects));
    expect(schema).toContain('schema: pg_class public.recent is missing');
    expect(schema.filter((one) => !one.includes('recent'))).toEqual([
      expect.stringMatching(/^schema: pg_constraint public\.orders known\.conbin: was/),
    ]);
    expect(grants).toEqual([expect.stringMatching(/^access: pg_class public\.orders\.relacl: was/)]);
  });

  test('is not changed by the reading, and keeps the open transaction of the session', async () => {
    create(`${SHOP} CREATE TABLE log (tag text);
      CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.log VALUES (tg_tag); END';
      CREATE EVENT TRIGGER noted ON ddl_command_end EXECUTE FUNCTION note(); ALTER EVENT TRIGGER noted ENABLE ALWAYS;`);
    await inSession(async (query) => {
      await query(`BEGIN; INSERT INTO orders (status) VALUES ('new')`);
      await readDatabaseObjects(query);
      await query('COMMIT');
    });
    expect(sql('SELECT count(*) FROM orders; SELECT count(*) FROM log')).toBe('3\n0\n');
  });

  test('is also read in a read-only transaction, and by a function that starts psql for each SELECT', async () => {
    create(SHOP);
    const before = await inSession(readDatabaseObjects);
    const byPsql: SqlQuery = async <Row>(text: string) =>
      JSON.parse(
        sql(`${STABLE_SESSION} \\g /dev/null\nSELECT coalesce(json_agg(q), '[]') FROM (${text}) AS q`),
      ) as Row[];
    const readOnly = await inSession((query) =>
      query('BEGIN READ ONLY').then(() => readDatabaseObjects(query)),
    );
    for (const now of [readOnly, await readDatabaseObjects(byPsql)])
      expect(compareDatabases(before, now)).toEqual({ schema: [], grants: [] });
    sql('DROP INDEX open_orders');
    expect(compareDatabases(before, await readDatabaseObjects(byPsql)).schema).toContain(
      'schema: pg_index public.open_orders is missing',
    );
  });

  test.for([
    ['SELECT', []],
    [`INSERT INTO notes (text) VALUES ('100% own')`, []],
    [`INSERT INTO notes (text) VALUES ('other')`, ['rows match']],
    [`UPDATE notes SET text = 'changed'`, ['rows match']],
    [`SELECT setval('notes_id_seq', 1, false)`, ['sequences continue']],
    [`COMMENT ON TABLE notes IS 'new'`, ['schema matches']],
    ['GRANT SELECT ON notes TO PUBLIC', ['roles and grants match']],
  ] as const)('is restored, and `%s` fails the checks %j', async ([change, failing]) => {
    create(
      `CREATE TABLE notes (id serial PRIMARY KEY, text text); INSERT INTO notes (text) VALUES ('first')`,
    );
    const database = { ...server.service, kind: 'postgres' } as const;
    const baseline = await baselines.database(database, { own: /100% own/ });
    dumpAndRestore();
    sql(change);
    const results = await Promise.all(checks.databaseMatches(database, baseline).map((one) => runCheck(one)));
    expect(results).toHaveLength(4);
    expect(results.filter(({ result }) => result !== 'pass')).toMatchObject(
      failing.map((name) => ({ name, result: 'fail' })),
    );
  });
});
