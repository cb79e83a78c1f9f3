// What psql prints about a dump: what is a failure, and what of it may be shown.
import { expect, test } from 'vitest';
import { Problems } from '../../../../../src/databases/postgres/load/problems.ts';

function read(error: string, statement: string) {
  const problems = new Problems();
  problems.take(`psql:<stdin>:7: ERROR:  ${error}`);
  problems.take('LOCATION:  somewhere, file.c:1');
  for (const line of `psql:<stdin>:7: STATEMENT:  ${statement}`.split('\n')) problems.take(line);
  return { failures: problems.list({ isHarmless: false }), warnings: problems.listWarnings() };
}

test.for([
  ['42710: role "postgres" already exists', 'CREATE ROLE postgres;'],
  ['42P04: database "shop" already exists', 'CREATE DATABASE shop;'],
  ['42P06: schema "public" already exists', 'CREATE SCHEMA public;'],
  ['42P01: table "orders" does not exist', 'DROP TABLE public.orders;'],
  [
    '42P01: relation "public.orders" does not exist',
    'ALTER TABLE ONLY public.orders DROP CONSTRAINT orders_pkey;',
  ],
])('does not count what a new server has, or has not: %s', ([error = '', statement = '']) => {
  expect(read(error, statement)).toEqual({ failures: [], warnings: [] });
});

test.for([
  ['42704: unrecognized configuration parameter "transaction_timeout"', 'SET transaction_timeout = 0;'],
  ['22023: invalid value for parameter "default_tablespace": "fast"', 'SET default_tablespace = fast;'],
])('warns of settings that the server does not have: %s', ([error = '', statement = '']) => {
  expect(read(error, statement)).toMatchObject({ failures: [], warnings: [expect.any(String)] });
});

test('names the rule that rows break, and a view that another server has to fill', () => {
  const index = 'CREATE UNIQUE INDEX users_mail ON public.users USING btree (mail);';
  expect(read('23505: could not create unique index "users_mail"', index).failures).toEqual([
    `could not create unique index "users_mail" (${index.slice(0, -1)})`,
  ]);
  const row = `INSERT INTO public.users VALUES (1, 'Jane');`;
  expect(read('23505: duplicate key value violates unique constraint "k"', row).failures).toEqual([
    'duplicate key value violates unique constraint "k"',
  ]);
  const refresh = 'REFRESH MATERIALIZED VIEW public.near_tools;';
  expect(read('08001: could not connect to server "hq"', refresh)).toMatchObject({
    failures: [],
    warnings: [
      {
        code: 'materialized-view-not-refreshed',
        params: { view: 'public.near_tools', error: 'could not connect to server "hq"' },
      },
    ],
  });
  expect(read('42883: function slug(text) does not exist', refresh).failures).toEqual([
    'the materialized view public.near_tools could not be refreshed: function slug(text) does not exist',
  ]);
});

test.for([
  ['42704: role "reporting" does not exist', 'role "reporting" does not exist'],
  ['42P07: relation "orders" already exists', 'relation "orders" already exists'],
  [
    '23505: duplicate key value violates unique constraint "k"',
    'duplicate key value violates unique constraint "k"',
  ],
  ['22P02: invalid input syntax for type integer: "Jane"', 'invalid input syntax for type integer: "…"'],
  ['42601: syntax error at or near "Jane"', 'syntax error at or near "…"'],
  // The value goes on in the next line.
  ['22P02: invalid input syntax for type integer: "Jane', 'invalid input syntax for type integer: "…"'],
  [`42601: unterminated quoted string at or near "'Jane`, 'unterminated quoted string at or near "…"'],
  ['P0001: order of Jane is wrong', 'a function of the database raised an error (P0001)'],
  [
    '22021: invalid byte sequence for encoding "UTF8": 0xe4 0x74',
    'invalid byte sequence for encoding "UTF8"',
  ],
])('shows no value of a row: %s', ([error = '', shown = '']) => {
  expect(read(error, 'CREATE INDEX i ON t (a);')).toEqual({ failures: [shown], warnings: [] });
});

test('judges the statement after a comment, and not the comment', () => {
  const error = '42P01: relation "t" does not exist';
  const header = '/*\nNavicat\nDROP nothing\n*/\n\n-- Table structure\n';
  expect(read(error, `${header}DROP TABLE t;`).failures).toEqual([]);
  expect(read(error, `${header}INSERT INTO t VALUES (1);`).failures).toEqual(['relation "t" does not exist']);
  expect(read(error, '/* never closed').failures).toHaveLength(1);
});
