// What `init` reads in the dumps that the real programs write: the column that was written to last, and the options that were left out.
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { readDump } from '../../../src/pipeline/locate/search/read-dump.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

const tablesWith = (time: string): string => `
  CREATE TABLE countries (name text, created_at ${time});
  INSERT INTO countries VALUES ('a', '2020-01-01 10:00:00'), ('b', '2020-01-01 10:00:00'), ('c', '2020-01-01 10:00:00');
  CREATE TABLE orders (note text, total decimal(5, 2), expires_at ${time}, created_at ${time});
  INSERT INTO orders VALUES ('it''s (a), b', 1.5, '2024-06-01 10:00:00', '2024-02-23 10:00:00'), (NULL, -2, NULL, '2024-03-04 10:00:00');`;

const NEWEST = {
  table: 'orders',
  column: 'created_at',
  written: { lastDay: Date.parse('2024-03-04') / 86_400_000, pause: 10 },
};

function read(database: LocalDatabase, ...argv: string[]) {
  const { stdout, stderr } = database.byHand([...argv, 'shop']);
  expect(stderr).toBe('');
  return readDump(async () => Readable.from([stdout]), 'dump');
}

test('of pg_dump', needs('Postgres', 'root'), async () => {
  await using database = await LocalDatabase.start('postgres');
  expect(database.byHand(['psql', '-Xq', 'shop'], tablesWith('timestamptz')).stderr).toBe('');
  for (const options of [[], ['--inserts'], ['--column-inserts']])
    expect((await read(database, 'pg_dump', ...options))?.times, String(options)).toMatchObject([NEWEST]);
  for (const format of ['-Fc', '-Ft'])
    expect((await read(database, 'pg_dump', format))?.times, format).toMatchObject([
      { table: 'countries', column: 'created_at' },
      { table: 'orders', column: 'created_at' },
    ]);
});

test('of mariadb-dump', needs('MariaDB', 'root'), async () => {
  await using database = await LocalDatabase.start('mariadb');
  expect(database.byHand(['mariadb', 'shop'], tablesWith('datetime')).stderr).toBe('');
  const lacking: [options: string[], lacks: string[]][] = [
    [[], ['--routines', '--events']],
    [['--routines', '--skip-extended-insert'], ['--events']],
    [['--routines', '--events', '--complete-insert', '--databases'], []],
  ];
  for (const [options, lacksOptions] of lacking) {
    const dump = await read(database, 'mariadb-dump', ...options);
    expect(dump, String(options)).toMatchObject({
      times: [{ ...NEWEST, table: '`orders`', column: '`created_at`' }],
      lacksOptions,
    });
  }
});
