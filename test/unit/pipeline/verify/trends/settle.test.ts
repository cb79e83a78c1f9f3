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

describe('a table that production has purged', () => {
  const growing = history((day) => ({ tables: { orders: 1000 + day } }));
  const left = (orders: number, before = growing, day = 11) =>
    comparing(before, night(day, { tables: { orders } }), { tables: { orders } });

  test('is red only if it normally grows and most of it has vanished', () => {
    expect(lossesOf(left(600))).toEqual([]);
    expect(lossesOf(left(10))).toEqual(['orders']);
    expect(lossesOf(left(10, growing.slice(-4)))).toEqual([]);
  });

  test('stays red the next night', () => {
    const red = withFindings(left(10), listChanges(left(10)));
    expect(lossesOf(left(11, [...growing, red], 12))).toEqual(['orders']);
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

test('a dropped table takes its definitions along; triggers, roles and uncounted databases still count', () => {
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

  test('may replace directories with generated names, which take one line', () => {
    const blocks = (...ids: string[]) => ({
      folders: Object.fromEntries(ids.map((id) => [id.repeat(13), 9])),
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
  ['it is another installation', { remote: 15, users: 1 }, 165, ['users', 'remote', 'store']],
] as const)('without production: %s', ([, tables, store, expected]) => {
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
  expect(both.flatMap((one) => lossesOf({ ...one, deletions }))).toEqual(expected);
});

test('an excluded table that looks like a queue is red after a week', () => {
  const before: Contents[] = [];
  for (let day = 1; day <= 9; day++) {
    const compared = {
      ...comparing(before, night(day, { tables: { jobs: 0 } }), { tables: { jobs: 90 } }),
      inManifest: [],
    };
    before.push(withFindings(compared, listChanges(compared)));
  }
  expect(before.map(({ losses }) => losses?.length)).toEqual([0, 0, 0, 0, 0, 0, 0, 1, 1]);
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
