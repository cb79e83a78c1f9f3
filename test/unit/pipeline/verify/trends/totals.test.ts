// The row of a database or volume in the report.
import { expect, test } from 'vitest';
import { totalsOf } from '../../../../../src/pipeline/verify/trends/totals.ts';
import type { Contents } from '../../../../../src/model/contents.ts';

const backup = (day: number, amounts: Contents['amounts']): Contents => ({
  takenAt: `2026-12-${day}T02:00:00.000Z`,
  backup: '',
  release: '',
  amounts,
  flaws: {},
});
const now = backup(20, { tables: { orders: 30, items: 70 } });
const before = [backup(18, { tables: { orders: 90 } }), backup(19, { bytes: { '/dump': 5000 } })];
const compared = { of: 'db', now, before, accepted: [], production: undefined };

test('expects what the last counted backup had, and leaves out one of which only the size is known', () => {
  expect(totalsOf(compared, undefined)).toEqual({
    name: 'db',
    unit: 'rows',
    restored: 100,
    tables: 2,
    expected: { count: 90, from: 'previous backup' },
    history: [{ takenAt: before[0]?.takenAt, count: 90 }],
  });
});

test("prefers production's count", () => {
  const production = { amounts: { tables: { orders: 31, items: 70 } }, flaws: {} };
  expect(totalsOf({ ...compared, production }, undefined)?.expected).toEqual({
    count: 101,
    from: 'production',
  });
});
