import { expect, test } from 'vitest';
import { asWritten, nameOf } from '../../../../src/project/compose/names.ts';
import { readFiles } from './files.ts';

const compose = JSON.stringify({
  services: { db: { image: 'postgres' }, 'db-admin': { image: 'pgadmin' } },
  volumes: { data: {} },
});

test('messages have the names of the compose file', async () => {
  const stack = await readFiles({ 'shop.yml': compose });
  expect(asWritten('shop_db and shop_db-admin use shop_data, not shop_database.', [stack])).toBe(
    'db and db-admin use data, not shop_database.',
  );
});

test('with several stacks, a name alone could mean two things', async () => {
  const stacks = [await readFiles({ 'shop.yml': compose }), await readFiles({ 'other.yml': compose })];
  const service = { name: 'db', fullName: 'shop_db' };
  expect(asWritten('shop_db is missing', stacks)).toBe('shop_db is missing');
  expect([nameOf(service, stacks), nameOf(service, stacks.slice(1))]).toEqual(['shop_db', 'db']);
});
