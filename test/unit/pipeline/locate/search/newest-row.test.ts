// Which table `init` queries for the age of the newest row.
import { expect, test } from 'vitest';
import { DAY_MS, newestColumn, TableTimes } from '../../../../../src/pipeline/locate/search/newest-row.ts';

/** @param tables the age of each row, in days */
function choose(tables: Readonly<Record<string, readonly number[]>>): string | undefined {
  const columns = Object.entries(tables).flatMap(([name, ages]) => {
    const times = new TableTimes({ name, database: undefined }, ['created_at']);
    for (const age of ages) times.add([new Date(Date.UTC(2024, 5) - age * DAY_MS).toISOString()]);
    return times.columns();
  });
  return newestColumn(columns)?.table;
}

test.for([[0], [0, 1], [0, 1, 2, 3]])('prefers a long history to rows that may expire (%#)', (requests) => {
  expect(choose({ requests, events: [2, 4, 6, 8, 10, 12] })).toBe('events');
});

test('chooses neither a table with one day of history nor one that is no longer written', () => {
  expect(choose({ requests: [0, 1], migrations: [90, 200, 400] })).toBeUndefined();
});

test('chooses the busiest table of a new application', () => {
  expect(choose({ users: [0, 3], orders: [0, 1, 2, 3] })).toBe('orders');
});
