// Reads a database with more tables than its server has room for locks.
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { POSTGRES_SERVER } from '../../src/databases/postgres/sql-server.ts';
import { LocalDatabase } from '../support/local-database.ts';
import { needs } from '../support/needs.ts';

const TABLES = 1500;
/** Room for some 200 locks. */
const SETTINGS = 'max_connections = 5\nmax_locks_per_transaction = 10\n';
const CREATE = `SELECT 'CREATE TABLE t' || n || ' AS SELECT ' || n || ' AS id' FROM generate_series(1, ${TABLES}) AS n \\gexec`;

test('keeps no lock on a table that it has read', needs('root', 'unshare', 'Postgres'), async () => {
  await using server = await LocalDatabase.start('postgres');
  await server.restart((data) => appendFile(join(data, 'postgresql.conf'), SETTINGS));
  expect(server.byHand(['psql', '-Xq', 'shop'], CREATE).stderr).toBe('');

  const source = await POSTGRES_SERVER.openData(server.service);
  const reading = await source.read('shop', { users: ['owner'] });
  expect(reading?.items.filter(({ rows }) => rows?.count === 1)).toHaveLength(TABLES);
  expect(reading?.objects?.schema).toHaveProperty(['pg_class public.t7']);
});
