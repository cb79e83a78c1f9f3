// Which table `init` queries for the age of the newest row.
import { expect, test } from 'vitest';
import {
  DAY_MS,
  newestColumn,
  quietDaysOf,
  TableTimes,
} from '../../../../../src/pipeline/locate/search/newest-row.ts';

/** @param tables the age of each row, in days */
function columnOf(tables: Readonly<Record<string, readonly number[]>>) {
  const columns = Object.entries(tables).flatMap(([name, ages]) => {
    const times = new TableTimes({ name, database: undefined }, ['created_at']);
    for (const age of ages) times.add([new Date(Date.UTC(2024, 5) - age * DAY_MS).toISOString()]);
    return times.columns();
  });
  return newestColumn(columns);
}

const choose = (tables: Parameters<typeof columnOf>[0]) => columnOf(tables)?.table;

test.for([[0], [0, 1], [0, 1, 2, 3]])('prefers a long history to rows that may expire (%#)', (requests) => {
  expect(choose({ requests, events: [2, 4, 6, 8, 10, 12] })).toBe('events');
});

test('chooses neither a table with one day of history nor one that is no longer written', () => {
  expect(choose({ requests: [0, 1], migrations: [90, 200, 400] })).toBeUndefined();
});

test('chooses no table of a new application, whose pauses nobody knows yet', () => {
  expect(choose({ users: [0, 3], orders: [0, 1, 2, 3] })).toBeUndefined();
});

const DAYS = Array.from({ length: 400 }, (_, day) => day);

test.for<[string, number[], number]>([
  ['daily', DAYS, 4],
  ['daily, but only for ten days', DAYS.slice(0, 10), 21],
  ['on working days', DAYS.filter((day) => day % 7 < 5), 21],
  ['daily, except in the summer holidays', DAYS.filter((day) => day < 200 || day > 227), 58],
])('allows the pauses of a table that is written %s', ([, orders, days]) => {
  const { written } = columnOf({ orders }) ?? {};
  expect(written && quietDaysOf(written)).toBe(days);
});
