import { expect, test } from 'vitest';
import { compareRows, type DatabaseRows } from '../../../../../src/databases/common/contents.ts';

const before: DatabaseRows = {
  tables: { orders: { count: 500, hash: '17', own: 0 }, 'log.events': { count: 9e7, hash: null, own: 0 } },
  sequences: { orders_id_seq: 500 },
};

test('the same rows are no difference, and a sequence may have gone on', () => {
  expect(compareRows(before, { ...before, sequences: { orders_id_seq: 533 } })).toEqual([]);
});

test('names the table that lacks rows, has others, or is missing', () => {
  const { orders, 'log.events': events } = before.tables;
  const compare = (tables: object): string[] =>
    compareRows(before, { ...before, tables: tables as DatabaseRows['tables'] });
  expect(compare({ orders: { ...orders, count: 499, hash: '16' }, 'log.events': events })).toEqual([
    'table orders: expected 500 rows, got 499',
  ]);
  expect(compare({ orders: { ...orders, hash: '18' }, 'log.events': { ...events, count: 3 } })).toEqual([
    'table orders has the expected 500 rows, but some values have changed',
    'table log.events: expected 90000000 rows, got 3',
  ]);
  expect(compare({ 'log.events': events })).toEqual(['table orders is missing: it had 500 rows']);
});

test('a sequence that went back would give numbers twice', () => {
  expect(compareRows(before, { ...before, sequences: { orders_id_seq: 1 } })).toEqual([
    'sequence orders_id_seq: expected at least 500, got 1',
  ]);
  expect(compareRows(before, { ...before, sequences: {} })).toEqual([
    'sequence orders_id_seq: expected at least 500, got none',
  ]);
});
