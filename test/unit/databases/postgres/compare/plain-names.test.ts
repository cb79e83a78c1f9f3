// Differences between two Postgres catalogs, in the words of SQL.
import { expect, test } from 'vitest';
import { withPlainNames } from '../../../../../src/databases/postgres/compare/plain-names.ts';
import { differencesBetween } from '../../../../../src/lab/swarm/differences.ts';

const compare = (before: unknown, after: unknown, key = 'pg_class public.orders'): string[] =>
  differencesBetween('access', withPlainNames({ [key]: before }), withPlainNames({ [key]: after }));

test('names the role that has lost a privilege', () => {
  expect(compare({ relacl: ['=r/shop', 'shop=ar/shop'] }, { relacl: ['shop=ar/shop'] })).toEqual([
    'access: the SELECT privilege of all roles (PUBLIC) on relation public.orders (granted by shop) is missing',
  ]);
});

test('tells the default privileges from none', () => {
  expect(compare({ relacl: null }, { relacl: [] })).not.toEqual([]);
  expect(compare({ relacl: null }, { relacl: ['web=r/shop'] })).not.toEqual([]);
});

test('names a column after its table', () => {
  expect(
    differencesBetween('schema', withPlainNames({ 'pg_attribute public.orders total': {} }), {}),
  ).toEqual(['schema: column public.orders.total is missing']);
});

test.for([
  ['the grant option', ['web=r*/shop']],
  ['the grantor', ['web=r/admin']],
  ['a second grantor', ['web=r/shop', 'web=r/admin']],
  ['a privilege of a later version', ['web=rZ/shop']],
  ['the grantee', ['"web=r/x"=r/shop']],
  ['all privileges', []],
] as const)('still finds a difference in %s', ([, relacl]) => {
  expect(compare({ relacl: ['web=r/shop'] }, { relacl })).not.toEqual([]);
});
