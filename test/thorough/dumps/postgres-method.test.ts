// The backup method for Postgres with a server of this machine: what pg_dump leaves out of a database comes back, too.
import { expect, test } from 'vitest';
import { postgresDump } from '../../../src/pipeline/backup/methods/postgres/dump.ts';
import { connectionTo } from '../../../src/databases/postgres/server.ts';
import { InMemoryArtifact } from '../../support/in-memory-swarm.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const PROPERTIES = `
  CREATE ROLE "müller" LOGIN;
  CREATE ROLE clerk;
  ALTER DATABASE shop OWNER TO "müller";
  GRANT CONNECT ON DATABASE shop TO clerk WITH GRANT OPTION;
  REVOKE ALL ON DATABASE shop FROM PUBLIC;
  COMMENT ON DATABASE shop IS 'of two
lines';
  ALTER DATABASE shop SET shop.greeting = 'a
\\\\connect b';
  ALTER ROLE clerk IN DATABASE shop SET work_mem = '7MB';
  ALTER DATABASE shop SET search_path = public, "Other";
  ALTER DATABASE shop CONNECTION LIMIT 7;`;

const READ = `
  SELECT pg_get_userbyid(datdba), datacl, datconnlimit, pg_encoding_to_char(encoding), datcollate, shobj_description(oid, 'pg_database'),
    (SELECT json_agg(json_build_array(setrole::regrole, setconfig) ORDER BY setrole::regrole::text) FROM pg_db_role_setting WHERE setdatabase = d.oid)
  FROM pg_database d WHERE datname = `;

test('restores a database with its properties, under any name', needs('Postgres', 'root'), async () => {
  await using server = await LocalDatabase.start('postgres');
  const sql = (input: string, database = 'postgres'): string => {
    const { status, stdout, stderr } = server.byHand(
      ['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', database],
      input,
    );
    expect(status, stderr).toBe(0);
    return String(stdout);
  };
  sql(PROPERTIES);
  sql('CREATE TABLE words AS SELECT 1 AS id', 'shop');
  const before = sql(`${READ}'shop'`);
  expect(before).toContain('of two\nlines');
  const artifact = new InMemoryArtifact();
  const metadata = await postgresDump().backup(server.service, artifact.writer);
  sql('DROP DATABASE shop');
  for (const database of ['shop', `a=b 'c' "d"`]) {
    // What the image or the application has set up.
    if (database === 'shop') sql('CREATE DATABASE shop IS_TEMPLATE true');
    await postgresDump().restore(artifact.reader(metadata), { ...server.service, database });
    expect(sql(`${READ}'${database.replaceAll("'", "''")}'`)).toBe(before);
    expect(sql('SELECT id FROM words', connectionTo(database))).toBe('1\n');
  }
});
