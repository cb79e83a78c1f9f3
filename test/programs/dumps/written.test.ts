// Right after a load, the rows that the server counted while it wrote them are those that are there, whatever was done to the table.
import { expect, test } from 'vitest';
import { countDatabase } from '../../../src/databases/postgres/counted.ts';
import { SELECT_COUNTS, SELECT_WRITTEN } from '../../../src/databases/postgres/dump-contents.ts';
import { findServer } from '../../../src/databases/postgres/server.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const TABLES = `
  CREATE TABLE kept AS SELECT generate_series(1, 1000) AS i; DELETE FROM kept WHERE i < 100; UPDATE kept SET i = i + 1;
  CREATE TABLE undone (i int); BEGIN; INSERT INTO undone SELECT generate_series(1, 50); ROLLBACK; INSERT INTO undone VALUES (1);
  CREATE TABLE emptied AS SELECT generate_series(1, 77) AS i; TRUNCATE emptied; INSERT INTO emptied VALUES (1), (2);
  CREATE TABLE "odd ""name" AS SELECT generate_series(1, 100000) AS i; ANALYZE "odd ""name"; CREATE TABLE none (i int);
  CREATE TABLE parts (i int) PARTITION BY RANGE (i); CREATE TABLE part PARTITION OF parts FOR VALUES FROM (0) TO (100); INSERT INTO parts VALUES (7);`;

test('as a count of each table says', needs('Postgres', 'root'), async () => {
  await using database = await LocalDatabase.start('postgres');
  const server = await findServer(database.service);
  const psql = (sql: string) => database.byHand(['psql', '-XAtqw', '-v', 'ON_ERROR_STOP=1', 'shop'], sql);
  expect(psql(TABLES).stderr).toBe('');
  const counted = await countDatabase(server, 'shop', { counts: SELECT_COUNTS });
  expect(counted.amounts.tables).toEqual({
    kept: 901,
    undone: 1,
    emptied: 2,
    'odd "name': 100_000,
    none: 0,
    part: 1,
  });
  expect(await countDatabase(server, 'shop', { counts: SELECT_WRITTEN })).toEqual(counted);
});
