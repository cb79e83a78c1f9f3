// What production or the same run explains is listed; what they cannot know stays a loss.
import { describe, expect, test } from 'vitest';
import type { Compared } from '../../../../../src/pipeline/verify/trends/compared.ts';
import { findDeletedTogether } from '../../../../../src/pipeline/verify/trends/deleted-together.ts';
import { describeChanges } from '../../../../../src/pipeline/verify/trends/change-facts.ts';
import { kindsIn, listChanges, withFindings } from '../../../../../src/pipeline/verify/trends/judge.ts';
import type { Contents } from '../../../../../src/model/contents.ts';

type Amounts = Contents['amounts'];
const night = (day: number, amounts: Amounts, more: Partial<Contents> = {}): Contents => ({
  takenAt: new Date(Date.UTC(2026, 2, day)).toISOString(),
  backup: `snapshot ${day}`,
  release: 'a',
  amounts,
  flaws: {},
  ...more,
});
const history = (amounts: (day: number) => Amounts, more: Partial<Contents> = {}): Contents[] =>
  Array.from({ length: 10 }, (_, index) => night(index + 1, amounts(index + 1), more));
const comparing = (before: readonly Contents[], now: Contents, amounts?: Amounts): Compared => ({
  of: 'data',
  now,
  before,
  accepted: [],
  production: amounts && { amounts, flaws: {} },
  inManifest: Object.keys(amounts ?? {}),
});
const lossesOf = (compared: Compared): string[] =>
  listChanges(compared).flatMap(({ name, isLoss }) => (isLoss ? name : []));

describe('a small table that is empty', () => {
  const before = history(() => ({ tables: { users: 4 } }));
  const now = night(11, { tables: { users: 0 } });

  test('is no loss if it is empty in production too', () => {
    expect(lossesOf(comparing(before, now, { tables: { users: 0 } }))).toEqual([]);
  });

  test('is a doubt if production had rows, also if the server has counted as many deletions', () => {
    const production = { amounts: { tables: { users: 4 } }, flaws: {}, tables: { users: { deleted: 9 } } };
    expect(listChanges({ ...comparing(before, now), production, inManifest: ['tables'] })).toMatchObject([
      { name: 'users', isLoss: true, isDoubt: true },
    ]);
  });
});

describe('a table that production has purged', () => {
  const growing = history((day) => ({ tables: { orders: 1000 + day } }));
  const left = (orders: number, before = growing, day = 11) =>
    comparing(before, night(day, { tables: { orders } }), { tables: { orders } });

  test('is a doubt if over half has vanished, however short the history', () => {
    expect(lossesOf(left(600))).toEqual([]);
    for (const before of [growing, growing.slice(-1)])
      expect(listChanges(left(400, before))).toMatchObject([{ name: 'orders', isLoss: true, isDoubt: true }]);
  });

  test('stays a doubt the next night', () => {
    const open = withFindings(left(490), listChanges(left(490)));
    expect(lossesOf(left(520, [...growing, open], 12))).toEqual(['orders']);
  });

  test('is no loss if the server has seen it emptied and filled since the previous backup', () => {
    const before = [night(10, { tables: { orders: 1000 } }, { deleted: { orders: 500 } })];
    const deleting = (deleted: number): Compared => ({
      ...left(10, before),
      production: { amounts: { tables: { orders: 10 } }, flaws: {}, tables: { orders: { deleted } } },
    });
    expect(lossesOf(deleting(5500))).toEqual([]);
    expect(lossesOf(deleting(1490))).toEqual(['orders']);
  });

  test('is not made usual by a backup that lacked its rows', () => {
    const faulty = comparing(growing, night(11, { tables: { orders: 0 } }), { tables: { orders: 1011 } });
    const before = [...growing, withFindings(faulty, listChanges(faulty))];
    expect(lossesOf(left(0, before, 12))).toEqual(['orders']);
    expect(lossesOf(left(0, [...before, night(12, { tables: { orders: 1012 } })], 13))).toEqual(['orders']);
  });

  test('is not settled by an estimate', () => {
    const production = {
      amounts: { tables: { orders: 1000 } },
      flaws: {},
      tables: { orders: { isEstimate: true } },
    };
    expect(lossesOf({ ...left(600), production })).toEqual(['orders']);
  });
});

test('a shortfall against the manifest is remembered, but not reported twice', () => {
  const amounts = { tables: { orders: 1000 } };
  const compared = comparing(
    history(() => amounts),
    night(11, { tables: { orders: 0 } }),
    amounts,
  );
  expect(lossesOf(compared)).toEqual([]);
  expect(withFindings(compared, []).belowProduction).toEqual(['orders']);
});

test('counts without definitions settle no missing definition, role or uncounted database', () => {
  const definitions = {
    'sequence carts_id_seq': 'a',
    'trigger audit of orders': 'a',
    'role app': 'a',
    'view sales': 'a',
  };
  const before = history(() => ({ tables: { orders: 90, carts: 50, 'wiki.pages': 70 } }), { definitions });
  const now = night(11, { tables: { orders: 90 } }, { definitions: { 'role app': 'b', 'view sales': 'b' } });
  expect(lossesOf(comparing(before, now, now.amounts))).toEqual([
    'wiki.pages',
    'carts',
    'sequence carts_id_seq',
    'trigger audit of orders',
    'role app',
  ]);
});

describe('a volume', () => {
  const folders = { media: 100 };
  const usual = { folders, bytes: { media: 9000 }, owners: { '33:33': 100 } };
  const before = history(() => usual, { flaws: { 'empty files': 0 } });
  const smaller = { folders, bytes: { media: 5000 } };

  test('has its sizes settled by a manifest, but not by a counts file, which has none', () => {
    const now = night(11, smaller, { flaws: { 'empty files': 3 } });
    expect(lossesOf(comparing(before, now, smaller))).toEqual([]);
    expect(lossesOf(comparing(before, now, { folders }))).toEqual(['empty files', 'media']);
  });

  test('may lose the bytes that edits removed', () => {
    expect(lossesOf(comparing(before, night(11, smaller, { edited: { media: 4000 } })))).toEqual([]);
    expect(lossesOf(comparing(before, night(11, smaller, { edited: { media: 40 } })))).toEqual(['media']);
  });

  test('must keep its owners', () => {
    const now = night(11, { ...usual, owners: { '0:0': 100 } });
    expect(lossesOf(comparing(before, now, { folders, bytes: usual.bytes }))).toEqual(['33:33']);
  });

  test('may replace small directories with generated names, which take one line', () => {
    const blocks = (...ids: string[]) => ({
      folders: Object.fromEntries(ids.map((id) => [id.repeat(13), 4])),
      bytes: {},
    });
    const compared = comparing(
      history(() => blocks('0J', '1J')),
      night(11, blocks('2J')),
      blocks('2J'),
    );
    expect(describeChanges(compared, listChanges(compared), String)).toMatchObject([
      {
        finding: {
          code: 'generated-folders-changed',
          subject: 'data',
          params: { folders: 3, added: 1, gone: 2, earlierDate: '2026-03-10' },
        },
        isLoss: false,
      },
    ]);
  });
});

test.for([
  ['files went with their rows', { remote: 15, users: 150 }, 165, []],
  ['only the files are gone', { remote: 60, users: 150 }, 165, ['store']],
  ['more files are gone than rows', { remote: 15, users: 150 }, 100, ['remote', 'store']],
  ['the rows name no files', { remote: 60, users: 105 }, 165, ['users', 'store']],
  ['it is another installation', { remote: 15, users: 1 }, 165, ['users']],
] as const)(
  'without production, a doubt takes the place of red where rows went with files: %s',
  ([, tables, store, expected]) => {
    const both = [
      comparing(
        history(() => ({ tables: { remote: 60, users: 150 } })),
        night(11, { tables }),
      ),
      comparing(
        history(() => ({ folders: { store: 210 } })),
        night(11, { folders: { store } }),
      ),
    ];
    const deletions = findDeletedTogether(both, (table) => table === 'remote');
    const losses = both.flatMap((one) => listChanges({ ...one, deletions })).filter(({ isLoss }) => isLoss);
    expect(losses).not.toEqual([]);
    expect(losses.flatMap(({ name, isDoubt }) => (isDoubt ? [] : name))).toEqual(expected);
  },
);

test('an excluded table that looks like a queue is a doubt, and red after a week', () => {
  const before: Contents[] = [];
  for (let day = 1; day <= 9; day++) {
    const compared = {
      ...comparing(before, night(day, { tables: { jobs: 0 } }), { tables: { jobs: 90 } }),
      inManifest: [],
    };
    before.push(withFindings(compared, listChanges(compared)));
  }
  expect(before.map(({ losses }) => losses?.map(({ isDoubt }) => isDoubt ?? 'red'))).toEqual([
    ...Array(7).fill([true]),
    ['red'],
    ['red'],
  ]);
});

describe("with production's definitions", () => {
  const definitions = { 'role app': 'a', 'grants to app of orders': 'a', 'trigger audit of orders': 'a' };
  const tables = (migrations: number) => ({ tables: { orders: 100, migrations } });
  const changed = (inBackup: object, inProduction: object, migrations = 5) => {
    const merged = (changes: object) =>
      JSON.parse(JSON.stringify({ ...definitions, ...changes })) as Record<string, string>;
    const production = { amounts: tables(migrations), flaws: {}, definitions: merged(inProduction) };
    const now = night(11, tables(migrations), { definitions: merged(inBackup) });
    return lossesOf({
      ...comparing(
        history(() => tables(5), { definitions }),
        now,
      ),
      production,
      inManifest: kindsIn(production),
    });
  };

  test('what production has dropped or changed is no loss', () => {
    const changes = { 'trigger audit of orders': undefined, 'role app': 'b' };
    expect(changed(changes, changes)).toEqual([]);
  });

  test('a role that only the backup has changed is a loss', () => {
    expect(changed({ 'role app': 'b' }, {})).toEqual(['role app']);
  });

  test('a migration does not explain a grant that production still has', () => {
    expect(changed({ 'grants to app of orders': undefined }, {}, 6)).toEqual(['grants to app of orders']);
  });
});
