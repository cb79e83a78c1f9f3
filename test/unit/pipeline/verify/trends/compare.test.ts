// What is a loss and what is none, one rule a test, on a database or a volume with few numbers.
import { expect, test } from 'vitest';
import { compareContents } from '../../../../../src/pipeline/verify/trends/compare.ts';
import type { Accepted, Change, Contents, Numbers } from '../../../../../src/model/contents.ts';
import { BECAUSE } from '../../../../../src/pipeline/verify/trends/wording/because.ts';

const takenAt = (night: number): string => new Date(Date.UTC(2026, 2, night, 2)).toISOString();

/** The backup of a night in March 2026. */
const backup = (night: number, more: Partial<Contents>): Contents => ({
  amounts: {},
  flaws: {},
  takenAt: takenAt(night),
  backup: `night ${night}`,
  release: 'first',
  ...more,
});
const tables = (night: number, numbers: Numbers, more: Partial<Contents> = {}): Contents =>
  backup(night, { amounts: { tables: numbers }, ...more });
const folders = (night: number, numbers: Numbers): Contents =>
  backup(night, { amounts: { folders: numbers } });

/** One table, a night each. */
const orders = (...rows: readonly number[]): Contents[] =>
  rows.map((of, index) => tables(index + 1, { orders: of }));
const ten = <Item>(night: (index: number) => Item): Item[] =>
  Array.from({ length: 10 }, (_, index) => night(index));
const growing = orders(...ten((index) => 1000 + index * 10));

/** What the last backup has lost. */
function lossesOf(backups: readonly Contents[], accepted: readonly Accepted[] = []): string[] {
  const now = backups.at(-1);
  if (now === undefined) throw new Error('expected a backup');
  return compareContents(backups.slice(0, -1), now, accepted)
    .filter(({ isLoss }) => isLoss)
    .map(({ name }) => name);
}
/** Drills one backup after the other. Returns the verdict of the last. */
function verdictOf(backups: readonly Contents[], accepted: readonly Accepted[] = []): string {
  const drilled: Contents[] = [];
  for (const one of backups)
    drilled.push({ ...one, losses: compareContents(drilled, one, accepted).filter(({ isLoss }) => isLoss) });
  const losses = drilled.at(-1)?.losses ?? [];
  return losses.length === 0 ? 'green' : losses.every(({ isDoubt }) => isDoubt) ? 'inconclusive' : 'red';
}

/** As 0.4.0 stored it. */
const accept = (change: Pick<Change, 'kind' | 'name' | 'before' | 'now'>, night: number): Accepted => ({
  ...change,
  of: 'db',
  takenAt: takenAt(night),
  because: 'moved',
  by: 'somebody',
  at: takenAt(night),
});

test('what only ever grew may not shrink, except for a few rows', () => {
  expect(compareContents(growing, tables(11, { orders: 900 }))).toEqual([
    { kind: 'tables', name: 'orders', before: 1090, now: 900, since: takenAt(10), isLoss: true },
  ]);
  expect(lossesOf([...growing, tables(11, { orders: 1085 })])).toEqual([]);
});

test.for([
  ['inconclusive', [60_000, 7000]],
  ['red', [1000, 1010, 90]],
  ['green', [5, 2]],
  ['inconclusive', [9, 3]],
] as const)('a short history excuses no loss of over half above the floor: %s for %j', ([verdict, rows]) => {
  expect(verdictOf(orders(...rows))).toBe(verdict);
});

test.for([
  ['inconclusive', [6000, 3100]],
  ['inconclusive', [5980, 5990, 6000, 5000]],
  ['inconclusive', [6000, 3100, 3110]],
  ['green', [6000, 3100, 6010]],
  ['green', [5990, 6000, 5800]],
  ['green', [900, 700]],
  ['green', [900, 700, 950, 550]],
] as const)(
  'all backups of a short history excuse a fall only if they are not steady: %s for %j',
  ([verdict, rows]) => {
    expect(verdictOf(orders(...rows))).toBe(verdict);
  },
);

test('a short history excuses no unusual fall while other backups are uncounted, and the doubt has its length', () => {
  const fallTo = (rows: number) =>
    compareContents(orders(900), tables(2, { orders: rows }), [], { hasUncounted: true });
  expect(fallTo(700)).toMatchObject([{ isLoss: true, isDoubt: true, because: BECAUSE.shortHistory(1) }]);
  expect(fallTo(880)).toEqual([]);
});

test('a fall between the first backups that no drill has judged only shows what is usual', () => {
  expect(lossesOf(orders(900, 550, 700, 600, 800, 650, 750, 700, 620))).toEqual([]);
});

test.for([
  ['red', [4, 4, 4, 4, 4, 4, 4, 0]],
  ['red', [1, 1, 1, 1, 1, 1, 1, 0, 0]],
  ['red', [1, 1, 2, 2, 3, 4, 4, 0]],
  ['red', [4, 4, 4, 4, 4, 4, 4, 0, 4, 0]],
  ['inconclusive', [4, 0]],
  ['inconclusive', [4, 0, 0]],
  ['inconclusive', [0, 0, 0, 2, 2, 0]],
  ['green', [4, 4, 4, 4, 4, 4, 4, 0, 4]],
  ['green', [4, 4, 4, 4, 4, 4, 4, 1]],
  ['green', [3, 1, 4, 2, 2, 3, 1, 0]],
  ['green', [0, 0, 0, 2, 0]],
] as const)(
  'a table that has never lost a row may not be empty, however small: %s for %j',
  ([verdict, rows]) => {
    expect(verdictOf(orders(...rows))).toBe(verdict);
  },
);

test('an emptied small table can be accepted, and a small directory may be emptied', () => {
  const consent = {
    ...accept({ kind: 'tables', name: 'orders', before: 4, now: 0 }, 3),
    once: true,
  } as const;
  expect(verdictOf(orders(4, 4, 0, 0), [consent])).toBe('green');
  expect(verdictOf([...ten((index) => folders(index + 1, { tmp: 4 })), folders(11, {})])).toBe('green');
});

test.for([
  ['the same count', [60_000, 7000, 7000]],
  ['new rows', [60_000, 7000, 7100, 7200, 7300, 7400, 7500, 7600, 7700]],
  ['just over half', [60_000, 29_000, 30_100]],
] as const)('an open doubt does not become normal with %s', ([, rows]) => {
  expect(verdictOf(orders(...rows))).toBe('inconclusive');
  expect(verdictOf(orders(...rows, 60_100))).toBe('green');
});

test('a table that was empty for long may not lose what it has got since', () => {
  expect(verdictOf(orders(0, 0, 0, 0, 0, 0, 60_000, 0))).toBe('inconclusive');
  expect(verdictOf(orders(0, 1, 0, 0, 0, 0, 60_000, 0))).toBe('inconclusive');
});

test('the first of a month excuses nothing, unless the table was emptied and filled before', () => {
  const log = Array.from({ length: 31 }, (_, day) => 1000 * (day + 1));
  expect(verdictOf(orders(...log, 0))).toBe('inconclusive');
  expect(verdictOf(orders(...log.slice(0, 20), 0))).toBe('red');
  expect(verdictOf(orders(...log.slice(0, 20), 14_000))).toBe('inconclusive');
  const purge = {
    ...accept({ kind: 'tables', name: 'orders', before: 31_000, now: 1000 }, 32),
    once: true,
  } as const;
  expect(verdictOf(orders(...log, ...log.slice(0, 30), 500), [purge])).toBe('green');
});

test('a backup job that loses a table on some nights is red on each of them', () => {
  expect(verdictOf(orders(9000, 0, 9010, 0, 9020, 0))).toBe('red');
});

test('an acceptance covers one loss; one of 0.4.0 still covers twice as much', () => {
  const released = accept({ kind: 'tables', name: 'orders', before: 1090, now: 763 }, 11);
  const nights = (left: number) => [...growing, tables(11, { orders: 763 }), tables(12, { orders: left })];
  expect(verdictOf(nights(763), [{ ...released, once: true }])).toBe('green');
  expect(verdictOf(nights(600), [{ ...released, once: true }])).toBe('red');
  expect(verdictOf(nights(330), [released])).toBe('green');
  expect(verdictOf(nights(250), [released])).toBe('red');
});

test('a recurring acceptance covers partitions that are dropped later, and nothing else', () => {
  const first = accept({ kind: 'tables', name: 'events_01', before: 900, now: null }, 2);
  const kept = { orders: 900, events_03: 900, events_04: 900 };
  const after = (left: Numbers, consent: Accepted = { ...first, recurring: 'events_*' }): string =>
    verdictOf(
      [
        tables(1, { ...kept, events_01: 900, events_02: 900 }),
        tables(2, { ...kept, events_02: 900 }),
        tables(3, left),
      ],
      [consent],
    );
  expect(after(kept)).toBe('green');
  expect(after(kept, { ...first, once: true })).toBe('red');
  expect(after({ ...kept, events_04: 0 })).toBe('red');
  expect(after({ events_03: 900, events_04: 900 })).toBe('red');
  expect(after({ orders: 900 })).toBe('red');
});

test('a recurring acceptance of an emptied folder covers any later fall of it', () => {
  const emptied = accept({ kind: 'folders', name: 'cache', before: 900, now: null }, 2);
  const nights = [{ cache: 900 }, {}, { cache: 80 }, { cache: 10 }].map((one, day) => folders(day + 1, one));
  expect(verdictOf(nights, [{ ...emptied, recurring: 'cache' }])).toBe('green');
  expect(verdictOf(nights, [{ ...emptied, once: true }])).toBe('inconclusive');
});

test('a loss is found again each night, until it comes back', () => {
  const lost = [11, 12, 13].map((night) => tables(night, { orders: night }));
  expect(lossesOf([...growing, ...lost])).toEqual(['orders']);
  expect(lossesOf([...growing, ...lost, tables(14, { orders: 1100 })])).toEqual([]);
});

test('a table that was empty in a single night is no table that is emptied', () => {
  // Production had as many.
  const nights = (isEmpty: (index: number) => boolean): Contents[] =>
    ten((index) => tables(index + 1, { orders: isEmpty(index) ? 0 : 8000 }, { losses: [] }));
  const now = tables(11, { orders: 100 });
  expect(lossesOf([...nights((index) => index === 5), now])).toEqual(['orders']);
  expect(lossesOf([...nights((index) => index % 4 === 3), now])).toEqual([]);
});

test('consent to some smaller files covers no more of them; the number before has its own date', () => {
  const cut = (night: number, smaller: number): Contents =>
    backup(night, { flaws: { 'smaller files': smaller } });
  const one = { kind: 'flaws', name: 'smaller files', before: 0, now: 1 } as const;
  const consent = { ...accept(one, 3), at: takenAt(9) };
  expect(lossesOf([cut(1, 0), cut(2, 0), cut(3, 1)], [consent])).toEqual([]);
  expect(lossesOf([cut(1, 0), cut(2, 0), cut(3, 1), cut(4, 5)], [consent])).toEqual(['smaller files']);
  expect(compareContents([cut(1, 3), cut(2, 0)], cut(4, 30))).toMatchObject([
    { before: 3, since: takenAt(1), now: 30 },
  ]);
});

test('a loss that a drill found is known when the backups before it are no longer kept', () => {
  const losses = [{ kind: 'tables', name: 'orders', before: 1090, now: 0 }] as const;
  expect(lossesOf([tables(11, { orders: 0 }, { losses }), tables(12, { orders: 0 })])).toEqual(['orders']);
  expect(lossesOf([tables(11, { orders: 0 }), tables(12, { orders: 0 })])).toEqual([]);
});

test('an accepted loss is what the next backup is compared with, and covers no later loss', () => {
  const accepted = [accept({ kind: 'tables', name: 'orders', before: 1090, now: 800 }, 11)];
  const after = [...growing, tables(11, { orders: 800 })];
  expect(lossesOf(after)).toEqual(['orders']);
  expect(lossesOf(after, accepted)).toEqual([]);
  expect(lossesOf([...after, tables(12, { orders: 800 })], accepted)).toEqual([]);
  expect(lossesOf([...after, tables(12, { orders: 100 })], accepted)).toEqual(['orders']);
});

test('a queue may be empty again; sessions may have less, but not next to none', () => {
  expect(lossesOf(orders(0, 120, 0, 0, 90, 0, 0, 0, 150, 0))).toEqual([]);
  const sessions = [900, 300, 700, 400, 1000, 350, 800, 500, 950];
  expect(lossesOf(orders(...sessions, 250))).toEqual([]);
  expect(lossesOf(orders(...sessions, 20))).toEqual(['orders']);
});

test('more may go in a week without a backup than in a night', () => {
  expect(lossesOf([...growing, tables(11, { orders: 980 })])).toEqual(['orders']);
  expect(lossesOf([...growing, tables(17, { orders: 980 })])).toEqual([]);
});

test('a backup is compared only with those before it, in the order in which they were made', () => {
  const [first, ...later] = growing;
  expect(lossesOf([...later, ...(first ? [first] : [])])).toEqual([]);
  expect(lossesOf([...growing, tables(12, { orders: 0 }), tables(11, { orders: 1100 })])).toEqual([]);
  expect(lossesOf([...growing.toReversed(), tables(11, { orders: 900 })])).toEqual(['orders']);
});

const definitions = { 'column id of carts': 'a', 'column at of carts': 'b', 'role app': 'c' };
const shop = ten((index) =>
  tables(index + 1, { carts: 50, orders: 900, schema_migrations: 7 }, { definitions }),
);

test('a table that is gone is a loss, and what belongs to it is not listed', () => {
  const now = tables(11, { orders: 900, schema_migrations: 7 }, { definitions: { 'role app': 'c' } });
  expect(compareContents(shop, now)).toMatchObject([
    { kind: 'tables', name: 'carts', now: null, isLoss: true },
  ]);
});

test.for([
  ['new definitions', { definitions: { 'role app': 'c', 'column id of banners': 'd' } }],
  [
    'a longer list of migrations',
    { definitions: { 'role app': 'c' }, amounts: { tables: { orders: 900, schema_migrations: 8 } } },
  ],
  ['a new image', { definitions: { 'role app': 'c' }, release: 'second' }],
] as const)('with %s, it is a doubt each night until somebody accepts it', ([, more]) => {
  const migrated = (night: number): Contents => tables(night, { orders: 900, schema_migrations: 7 }, more);
  expect(compareContents(shop, migrated(11))).toMatchObject([
    { name: 'carts', isLoss: true, isDoubt: true, because: BECAUSE.mayBeMigration },
  ]);
  const nights = [...shop, migrated(11), migrated(12)];
  expect(verdictOf(nights)).toBe('inconclusive');
  const consent = accept({ kind: 'tables', name: 'carts', before: 50, now: null }, 12);
  expect(verdictOf([...nights, migrated(13)], [{ ...consent, once: true }])).toBe('green');
});

test('definitions stay exactly as they are', () => {
  const now = (hashes: Record<string, string>) =>
    compareContents(
      shop,
      tables(11, { carts: 50, orders: 900, schema_migrations: 7 }, { definitions: hashes }),
    );
  const { 'role app': _, ...withoutRole } = definitions;
  expect(now(withoutRole)).toMatchObject([
    { kind: 'definitions', name: 'role app', now: null, isLoss: true },
  ]);
  expect(now({ ...definitions, 'role app': 'x' })).toMatchObject([
    { name: 'role app', now: 1, isLoss: true },
  ]);
  expect(now(definitions)).toEqual([]);
});

test('one empty file is a loss where there was none, and none where there are some', () => {
  const empty = (...files: readonly number[]) =>
    files.map((of, index) => backup(index + 1, { flaws: { 'empty files': of } }));
  expect(lossesOf(empty(0, 0, 0, 1))).toEqual(['empty files']);
  expect(lossesOf(empty(3, 3, 3, 4))).toEqual([]);
});

test('pictures that moved one directory level are missing from their folders', () => {
  const before = ten((index) => folders(index + 1, { '2026-01': 400, '2026-02': 300 + index }));
  expect(lossesOf([...before, folders(11, { _data: 709 })])).toEqual(['2026-01', '2026-02']);
});

test('the oldest folder may go to the archive if somebody accepted that with 0.4.0', () => {
  const months = { '2025-12': 90, '2026-01': 400, '2026-02': 300 };
  const before = ten((index) => folders(index + 1, months));
  const accepted = [accept({ kind: 'folders', name: '2025-11', before: 80, now: null }, -20)];
  const without = (month: string): Contents =>
    folders(11, Object.fromEntries(Object.entries(months).filter(([name]) => name !== month)));
  expect(lossesOf([...before, without('2025-12')])).toEqual(['2025-12']);
  expect(lossesOf([...before, without('2025-12')], accepted)).toEqual([]);
  const once = accepted.map((one) => ({ ...one, once: true as const }));
  expect(lossesOf([...before, without('2025-12')], once)).toEqual(['2025-12']);
  expect(lossesOf([...before, without('2026-02')], accepted)).toEqual(['2026-02']);
});

test('files with another owner are a loss, and files that are gone are one only of their folder', () => {
  const owned = (night: number, files: number, owners: Numbers): Contents =>
    backup(night, { amounts: { folders: { pictures: files }, owners } });
  const before = ten((index) => owned(index + 1, 500, { '33:33': 500 }));
  expect(lossesOf([...before, owned(11, 500, { '0:0': 500 })])).toEqual(['33:33']);
  expect(lossesOf([...before, owned(11, 200, { '33:33': 200 })])).toEqual(['pictures']);
});

test('a kind that one of two backups did not count is not compared', () => {
  const listed = ten((index) => folders(index + 1, { pictures: 500 }));
  expect(lossesOf([...listed, backup(11, { amounts: { owners: { '33:33': 500 } } })])).toEqual([]);
});

test('a volume that is counted as a whole one night is compared as a whole', () => {
  const before = ten((index) => folders(index + 1, { a: 400, b: 300 }));
  expect(lossesOf([...before, folders(11, { '*': 700 })])).toEqual([]);
  expect(lossesOf([...before, folders(11, { '*': 500 })])).toEqual(['*']);
  // So few folders are left that they are counted one by one.
  const whole = ten((index) => folders(index + 1, { '*': 700 }));
  expect(lossesOf([...whole, folders(11, { a: 400 })])).toEqual(['*']);
  expect(lossesOf([...whole, folders(11, {})])).toEqual(['*']);
  expect(lossesOf([...whole, folders(11, { a: 400, b: 300 }), folders(12, { '*': 700 })])).toEqual([]);
});

test('a folder that is back has to have its bytes again', () => {
  const pictures = (night: number, files: number, bytes: number): Contents =>
    backup(night, { amounts: { folders: { a: files }, bytes: { a: bytes } } });
  const before = [...ten((index) => pictures(index + 1, 500, 9000)), pictures(11, 0, 0)];
  expect(lossesOf(before)).toEqual(['a']);
  expect(lossesOf([...before, pictures(12, 500, 9000)])).toEqual([]);
  expect(lossesOf([...before, pictures(12, 500, 100)])).toEqual(['a']);
});

test('a table that is back has to have its definitions again, which explain no other loss', () => {
  const now = (night: number, numbers: Numbers, hashes: Record<string, string>): Contents =>
    tables(night, { orders: 900, schema_migrations: 7, ...numbers }, { definitions: hashes });
  const { 'column at of carts': _, ...withoutColumn } = definitions;
  const lost = [...shop, now(11, {}, { 'role app': 'c' })];
  expect(lossesOf([...lost, now(12, { carts: 50 }, definitions)])).toEqual([]);
  expect(lossesOf([...lost, now(12, { carts: 50 }, withoutColumn)])).toEqual(['column at of carts']);
  expect(lossesOf([...lost, tables(12, { carts: 50, orders: 900 }, { definitions })])).toEqual([
    'schema_migrations',
  ]);
});

test('a loss of several nights is accepted with the last of them', () => {
  const withoutRole = { 'column id of carts': 'a', 'column at of carts': 'b' };
  const night = (number: number): Contents =>
    tables(number, { carts: 50, orders: 900, schema_migrations: 7 }, { definitions: withoutRole });
  const nights = [...shop, night(11), night(12), night(13)];
  expect(lossesOf(nights)).toEqual(['role app']);
  const accepted = accept({ kind: 'definitions', name: 'role app', before: null, now: null }, 12);
  expect(lossesOf(nights, [accepted])).toEqual([]);
});

test('what was accepted of a backup that is not known here is accepted of the next one', () => {
  const accepted = [accept({ kind: 'tables', name: 'carts', before: 50, now: null }, 12)];
  const withoutCarts = (night: number): Contents => tables(night, { orders: 900, schema_migrations: 7 });
  expect(lossesOf([...shop, withoutCarts(14)])).toEqual(['carts']);
  expect(lossesOf([...shop, withoutCarts(14)], accepted)).toEqual([]);
  const later = tables(13, { carts: 50, orders: 900, schema_migrations: 7 });
  expect(lossesOf([...shop, later, withoutCarts(14)], accepted)).toEqual(['carts']);
});

test('that most of a table may go says nothing about what is left', () => {
  const accepted = [accept({ kind: 'tables', name: 'orders', before: 1090, now: 300 }, 11)];
  expect(lossesOf([...growing, tables(11, { orders: 300 }), tables(12, { orders: 0 })], accepted)).toEqual([
    'orders',
  ]);
});
