// A backup must have what production had, except for what was written in that minute.
import { describe, expect, test } from 'vitest';
import {
  compareWithProduction,
  type Production,
} from '../../../../../src/pipeline/verify/trends/production.ts';
import type { Contents, Counted, Numbers } from '../../../../../src/model/contents.ts';
import { parseCounts } from '../../../../../src/pipeline/verify/trends/counts-file.ts';

const counted = (tables: Numbers): Counted => ({ amounts: { tables }, flaws: {} });
const backup = (tables: Numbers, night = 20): Contents => ({
  ...counted(tables),
  takenAt: `2026-03-${night}T02:00:00.000Z`,
  backup: 'last',
  release: 'first',
});
const before = Array.from({ length: 10 }, (_, index) =>
  backup({ orders: 1000 + index, jobs: index % 5 ? 0 : 90 }, 10 + index),
);
const missing = (production: Numbers, restored: Numbers): string[] =>
  compareWithProduction(counted(production), backup(restored), before)
    .filter(({ isLoss }) => isLoss)
    .map(({ name }) => name);

test('rows that production had are a loss, also on the first night', () => {
  expect(missing({ orders: 1010 }, { orders: 990 })).toEqual(['orders']);
  expect(compareWithProduction(counted({ orders: 1010 }), backup({ orders: 900 }))).toMatchObject([
    { kind: 'tables', name: 'orders', before: 1010, now: 900, isLoss: true },
  ]);
});

test('what was written between the count and the dump is none, and neither is a queue that emptied', () => {
  expect(missing({ orders: 1010 }, { orders: 1008 })).toEqual([]);
  expect(missing({ orders: 1010 }, { orders: 1500 })).toEqual([]);
  expect(missing({ jobs: 80 }, { jobs: 0 })).toEqual([]);
});

test('a table that a backup once lacked is no queue, also in the first week', () => {
  const nights = [8000, 8100, 0, 8300].map((items, index) => backup({ items }, 10 + index));
  expect(compareWithProduction(counted({ items: 8400 }), backup({ items: 0 }), nights)).toHaveLength(1);
});

test('a table that is gone is a loss, even an empty one', () => {
  expect(missing({ orders: 1010, jobs: 0 }, { orders: 1010 })).toEqual(['jobs']);
});

test('folders are compared together where the drill counted them so', () => {
  const folders = (numbers: Numbers): Counted => ({ amounts: { folders: numbers }, flaws: {} });
  const restored = (files: number): Contents => ({ ...backup({}), ...folders({ '*': files }) });
  const production = folders({ a: 400, b: 600 });
  expect(compareWithProduction(production, restored(1000))).toEqual([]);
  expect(compareWithProduction(production, restored(600))).toMatchObject([
    { name: '*', before: 1000, now: 600 },
  ]);
});

test('routines that production has, and no dump ever had, are a loss, however few they are', () => {
  const counts = '5 orders\n2 (routines)\n1 (triggers)\n0 (events)\n';
  const { db } = parseCounts(counts, { file: 'dump.counts', service: 'db', volumes: [] }).counted;
  const missingWith = (...names: string[]) =>
    compareWithProduction(db ?? { amounts: {}, flaws: {} }, {
      takenAt: '2026-12-20T02:00:00.000Z',
      backup: '',
      release: '',
      flaws: {},
      amounts: { tables: { orders: 5 } },
      definitions: Object.fromEntries(names.map((name) => [name, 'hash'])),
    }).map(({ name, before, now }) => [name, before, now]);
  expect(missingWith('trigger audit of orders', 'procedure tidy')).toEqual([['routines', 2, 1]]);
  expect(missingWith('procedure tidy', 'function total')).toEqual([['triggers', 1, 0]]);
  expect(missingWith('trigger audit of orders', 'procedure tidy', 'function total')).toEqual([]);
});

/** Compares one table with a manifest that was written a minute before the dump. */
const isLost = (
  [name, had, has]: readonly [string, number, number],
  more: Partial<Production> = {},
  history: readonly Contents[] = [],
): boolean =>
  compareWithProduction(
    { ...counted({ [name]: had }), gap: 60, ...more },
    backup({ [name]: has }),
    history,
  ).some(({ isLoss }) => isLoss);

test('an excluded small table and a fresh installation are losses on the first night', () => {
  expect(isLost(['keys', 1, 0])).toBe(true);
  expect(isLost(['blocks', 10, 0], { tables: { blocks: { deleted: 2 } } })).toBe(true);
  expect(isLost(['users', 3, 1])).toBe(true);
  expect(isLost(['users', 30, 28])).toBe(false);
});

test('a small queue may drain on the first night, unless production wrote nothing', () => {
  const tables = { outbox: { deleted: 90_000 } };
  expect(isLost(['outbox', 40, 0])).toBe(true);
  expect(isLost(['outbox', 40, 0], { tables })).toBe(false);
  expect(isLost(['outbox', 40_000, 0], { tables })).toBe(true);
  expect(isLost(['outbox', 40, 39], { tables, isExact: true })).toBe(true);
  expect(isLost(['filecache', 900, 0], { tables: { filecache: { deleted: 0 } } })).toBe(true);
});

test('a table that is empty in every backup is a queue only if production had it empty too', () => {
  const history = (more: Partial<Contents>) =>
    [10, 11, 12].map((night) => ({ ...backup({ outbox: 0 }, night), ...more }));
  expect(isLost(['outbox', 9, 0], {}, history({}))).toBe(true);
  expect(isLost(['outbox', 9, 0], {}, history({ belowProduction: ['outbox'] }))).toBe(true);
  expect(isLost(['outbox', 9, 0], {}, history({ belowProduction: [] }))).toBe(false);
});

test('an older dump may lack the rows of some hours, but not those of weeks', () => {
  expect(isLost(['orders', 1000, 950])).toBe(true);
  expect(isLost(['orders', 1000, 950], { gap: -6 * 3600 })).toBe(false);
  expect(isLost(['orders', 1030, 1009], { gap: -21 * 86_400 }, before)).toBe(true);
});

/** Returns how a table with fewer rows than in the manifest is judged. */
function judged(name: string, had: number, has: number, facts = {}, history: readonly Contents[] = []) {
  const production = { ...counted({ [name]: had }), gap: 60, tables: { [name]: facts } };
  const [change] = compareWithProduction(production, backup({ [name]: has }), history);
  return change?.isLoss ? (change.isDoubt ? 'inconclusive' : 'red') : 'green';
}

test('a name excuses no missing rows', () => {
  expect(judged('print_jobs', 900, 0)).toBe('inconclusive');
  expect(judged('print_jobs', 900, 0, { deleted: 0 })).toBe('red');
  expect(judged('print_jobs', 900, 0, { deleted: 90_000 })).toBe('green');
});

test('more than a tenth below an estimate, earlier restored counts decide, and never for red', () => {
  const against = (has: number, ...history: Contents[]) =>
    judged('orders', 40e6, has, { isEstimate: true }, history);
  expect(against(37e6)).toBe('green');
  expect(against(20e6)).toBe('inconclusive');
  expect(against(0)).toBe('inconclusive');
  expect(against(20e6, backup({ orders: 19.9e6 }, 19))).toBe('green');
  expect(against(20e6, backup({ orders: 39e6 }, 19))).toBe('inconclusive');
  expect(against(20e6, { ...backup({ orders: 20e6 }, 19), belowProduction: ['orders'] })).toBe(
    'inconclusive',
  );
  expect(judged('orders', 1000, 0, { isUnknown: true })).toBe('green');
});

test('the keys of a data store have the tolerance of rows', () => {
  const keys = (number: number): Contents => ({ ...backup({}), amounts: { objects: { keys: number } } });
  expect(compareWithProduction(keys(500), keys(499))).toMatchObject([{ isLoss: false }]);
  expect(compareWithProduction(keys(500), keys(100))).toMatchObject([{ isLoss: true }]);
});

describe("with a week of production's deletion counters", () => {
  /** @param daily the rows that were deleted on each of ten days */
  const isLostAfter = (daily: (day: number) => number, had: number, has: number, gap = 60): boolean => {
    let deleted = 5000;
    const history = Array.from({ length: 10 }, (_, day) => ({
      ...backup({ items: had }, 10 + day),
      deleted: { items: (deleted += daily(day)) },
    }));
    const tables = { items: { deleted: deleted + daily(10) } };
    return isLost(['items', had, has], { tables, gap }, history);
  };

  test('a table without recent deletions may lack no row, unless the gap is long', () => {
    expect(isLostAfter(() => 0, 40, 39)).toBe(true);
    expect(isLostAfter(() => 0, 40, 39, 3600)).toBe(false);
  });

  test('one purge does not make a table a queue', () => {
    expect(isLostAfter((day) => (day === 3 ? 4000 : 0), 800, 450)).toBe(true);
  });

  test("a daily clean-up job may run in the gap, and delete about a day's rows", () => {
    expect(isLostAfter(() => 200, 6000, 5750)).toBe(false);
    expect(isLostAfter(() => 200, 6000, 5999, 2)).toBe(false);
    expect(isLostAfter(() => 200, 6000, 5500)).toBe(true);
  });

  test('a table whose rows are replaced every day drains like a queue', () => {
    expect(isLostAfter(() => 900, 15, 0)).toBe(false);
  });
});

test('a definition that production had is a loss on the first night, unless it is a privilege or part of a missing table', () => {
  const names = [
    'view sales',
    'index day of orders',
    'role app',
    'grants to app of orders',
    'index id of carts',
    'sequence carts_id_seq',
  ];
  const production = {
    ...counted({ orders: 5, carts: 0 }),
    definitions: Object.fromEntries(names.map((name) => [name, 'a'])),
  };
  const now = { ...backup({ orders: 5 }), definitions: { 'view sales': 'printed differently' } };
  expect(compareWithProduction(production, now).map(({ name }) => name)).toEqual([
    'carts',
    'index day of orders',
  ]);
});
