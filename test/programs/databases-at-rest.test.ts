// The databases of real servers, from their files alone or by a query.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { listTablesByDatabase } from '../../src/databases/list-tables.ts';
import { sqlServerOf } from '../../src/databases/recognise.ts';
import { LocalDatabase } from '../support/local-database.ts';
import { needs } from '../support/needs.ts';

async function listAtRest(server: LocalDatabase): Promise<string[]> {
  const { script, read } = sqlServerOf(server.kind).listAtRest;
  let printed = '';
  await server.restart(async (cwd) => {
    printed = (await execa('bash', ['-euo', 'pipefail', '-c', script], { cwd })).stdout;
  });
  return read(printed).sort();
}

test('lists those of Postgres', needs('Postgres', 'root'), async () => {
  await using server = await LocalDatabase.start('postgres');
  const sql = `CREATE DATABASE gone; CREATE DATABASE old; CREATE DATABASE "Bücher 2"; DROP DATABASE gone; ALTER DATABASE old RENAME TO ledger;`;
  expect(server.byHand(['psql', '-v', 'ON_ERROR_STOP=1', 'shop'], sql).status).toBe(0);
  expect(await listAtRest(server)).toEqual(['Bücher 2', 'ledger', 'shop']);
});

test(
  'queries those of Postgres whose tables have no columns, or only arrays',
  needs('Postgres', 'root'),
  async () => {
    await using server = await LocalDatabase.start('postgres');
    const sql =
      'CREATE TABLE tags (names text[]); CREATE DATABASE ledger;\n\\connect ledger\nCREATE TABLE entries ();';
    expect(server.byHand(['psql', '-v', 'ON_ERROR_STOP=1', 'shop'], sql).status).toBe(0);
    expect(Object.fromEntries(await listTablesByDatabase({ ...server.service, kind: 'postgres' }))).toEqual({
      ledger: new Set(['entries']),
      shop: new Set(['tags']),
    });
  },
);

test('lists those of MariaDB that have tables', needs('MariaDB', 'root'), async () => {
  await using server = await LocalDatabase.start('mariadb');
  const sql =
    'CREATE DATABASE `old-ledger`; CREATE TABLE `old-ledger`.entries (id int); CREATE DATABASE unused; CREATE TABLE shop.orders (id int);';
  expect(server.byHand(['mariadb'], sql).status).toBe(0);
  expect(await listAtRest(server)).toEqual(['old-ledger', 'shop']);
});
