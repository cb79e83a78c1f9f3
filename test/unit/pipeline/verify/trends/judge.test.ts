// What a drill says about a backup, from the numbers of this one, of those before, and of production.
import { describe, expect, test } from 'vitest';
import type { Compared } from '../../../../../src/pipeline/verify/trends/compared.ts';
import { parseCounts } from '../../../../../src/pipeline/verify/trends/counts-file.ts';
import { acceptCommand } from '../../../../../src/pipeline/verify/trends/accepted.ts';
import { listChanges, observeChanges } from '../../../../../src/pipeline/verify/trends/judge.ts';
import type { Accepted, Contents } from '../../../../../src/model/contents.ts';
import { BECAUSE } from '../../../../../src/pipeline/verify/trends/wording/because.ts';
import { findingOf, reasonsOf } from '../../../../support/findings.ts';

const night = (day: number, tables: Record<string, number>, more: Partial<Contents> = {}): Contents => ({
  takenAt: `2026-12-${String(day).padStart(2, '0')}T02:00:00.000Z`,
  backup: `snapshot ${day}`,
  release: 'abc',
  amounts: { tables },
  flaws: {},
  ...more,
});
const nights = Array.from({ length: 10 }, (_, index) =>
  night(index + 1, { orders: 20_000 + index, items: 59_850 }),
);

const DATES = { earlierDate: '2026-12-10', date: '2026-12-11' };
const ITEMS_LOST = { table: 'items', before: 59_850, now: 0, ...DATES };

function judge(now: Contents, more: Partial<Compared> = {}) {
  const compared: Compared = { of: 'db', now, before: nights, accepted: [], production: undefined, ...more };
  return observeChanges((name) => acceptCommand('shop', name), compared, listChanges(compared));
}

test('only backups with row counts are said to be counted, and the changes are those since the last of them', () => {
  const size = { amounts: { bytes: { '/dump': 9000 } } };
  const before = [night(8, {}, size), night(9, { orders: 1520 }), night(10, {}, size)];
  const now = night(11, { orders: 1644 });
  expect(judge(now, { before })).toMatchObject({
    comparison: { backups: 1, counted: 1, last: before[1]?.takenAt },
    reasons: [{ code: 'table-grew', params: { before: 1520, now: 1644 } }],
  });
  const withSize = { ...now, amounts: { ...now.amounts, ...size.amounts } };
  expect(judge(withSize, { before })).toMatchObject({ comparison: { backups: 3, counted: 1 } });
});

test('a loss names the table, both numbers, both dates, and the command that accepts it', () => {
  const observed = judge(night(11, { orders: 20_010, items: 0 }));
  expect(observed).toMatchObject({
    reasons: [
      { code: 'table-lost-rows', subject: 'db', is: 'fault', params: ITEMS_LOST },
      {
        code: 'table-grew',
        subject: 'db',
        is: 'remark',
        params: { table: 'orders', before: 20_009, now: 20_010, ...DATES },
      },
    ],
    comparison: { backups: 10, last: nights.at(-1)?.takenAt, production: false },
  });
  expect('comparison' in observed && observed.comparison?.changes).toEqual([
    {
      text: findingOf(observed, 'table-lost-rows').text,
      isLoss: true,
      accept: expect.stringMatching(/ accept shop db\/items --because "<reason>"$/) as string,
    },
    { text: findingOf(observed, 'table-grew').text, isLoss: false },
  ]);
});

test('without an earlier backup there is nothing to compare with', () => {
  expect(judge(night(11, { orders: 1 }), { before: [] })).toMatchObject({
    reasons: [{ code: 'no-earlier-counts' }],
    isOpen: true,
  });
});

test('what is wrong by itself needs no earlier backup, and somebody may accept it', () => {
  const name = 'sequence orders_id_seq is behind orders.id';
  const now = night(11, { orders: 1 }, { flaws: { [name]: 1 } });
  expect(judge(now, { before: [] })).toMatchObject({
    reasons: [{ code: 'database-has-flaw', subject: 'db', is: 'fault', params: { flaw: name } }],
  });
  const accepted: Accepted = {
    of: 'db',
    kind: 'flaws',
    name,
    before: 0,
    now: 1,
    takenAt: now.takenAt,
    because: 'ids come from elsewhere',
    by: 'Ada',
    at: now.takenAt,
  };
  expect(judge(now, { accepted: [accepted], before: [] })).toHaveProperty('unproven');
});

describe('with the counts of production', () => {
  const counts = (text: string) =>
    parseCounts(text, { file: 'shop.dump.counts', service: 'db', volumes: ['uploads'] }).counted;

  test('a volume that the drill does not restore is no table', () => {
    expect(counts('931 pgdata/base\n3 pgdata\n7 /srv/app/cache\n12 public.orders\n')).toEqual({
      db: { amounts: { tables: { orders: 12 } }, flaws: {} },
    });
  });

  test('what the backup leaves out on purpose is accepted once', () => {
    const production = counts('20010 orders\n59850 items\n4000 sessions\n')['db'];
    const now = night(11, { orders: 20_010, items: 59_850, sessions: 0 });
    const before = nights.map((one) =>
      night(Number(one.takenAt.slice(8, 10)), { ...one.amounts.tables, sessions: 3900 }),
    );
    const [loss] = listChanges({ of: 'db', now, before, accepted: [], production });
    expect(loss).toMatchObject({ name: 'sessions', before: 4000, now: 0, ofProduction: true });
    const accepted = [
      {
        ...(loss as unknown as Accepted),
        of: 'db',
        takenAt: now.takenAt,
        because: 'not dumped',
        by: 'Ada',
        at: now.takenAt,
      },
    ];
    const later = night(12, { orders: 20_020, items: 59_850, sessions: 0 });
    const compare = (text: string) =>
      listChanges({
        of: 'db',
        now: later,
        before: [...before, now],
        accepted,
        production: counts(text)['db'],
      });
    expect(compare('20020 orders\n59850 items\n9000 sessions\n')).toEqual([]);
    expect(compare('30020 orders\n59850 items\n9000 sessions\n')).toMatchObject([{ name: 'orders' }]);
  });

  test('rows that are missing there, too, are no loss, unless they are over half', () => {
    const now = night(11, { orders: 20_010, items: 100 });
    expect(reasonsOf(judge(now)).filter(({ is }) => is === 'fault')).toMatchObject([
      { code: 'table-lost-rows', params: { table: 'items' } },
    ]);
    const withLeft = (items: number) =>
      judge(night(11, { orders: 20_010, items }), {
        production: counts(`20010 orders\n${items} items\n`)['db'],
      });
    expect(withLeft(40_000)).toMatchObject({ differences: [], comparison: { production: true } });
    expect(findingOf(withLeft(100), 'table-lost-rows')).toMatchObject({
      is: 'doubt',
      params: { because: BECAUSE.lostInProduction },
    });
  });

  test('a table that production had and the backup lacks is one, on the first night', () => {
    const production = counts('20010 public.orders\n59850 public.items\n')['db'];
    expect(judge(night(11, { orders: 20_010, items: 0 }), { before: [], production })).toMatchObject({
      reasons: [
        {
          code: 'fewer-rows-than-production',
          subject: 'db',
          is: 'fault',
          params: { table: 'items', before: 59_850, now: 0 },
        },
      ],
    });
  });

  test('are read as psql, mariadb, find and Windows write them, and a line that is none is named', () => {
    expect(
      counts('  451 uploads/2026\r\n\r\n      3 uploads\r\n12\torder items\r\n7 sales.orders\r\n'),
    ).toEqual({
      uploads: { amounts: { folders: { 2026: 451, '.': 3 } }, flaws: {} },
      db: { amounts: { tables: { 'order items': 12, 'sales.orders': 7 } }, flaws: {} },
    });
    expect(() => counts('\n')).toThrow('shop.dump.counts is empty');
    expect(() => counts('12 orders\nERROR: no such table\n')).toThrow('shop.dump.counts, line 2');
  });
});

test('a backup that nobody has counted is not taken for an empty one, and a new table is called new', () => {
  const sized: Contents = { ...night(10, {}), amounts: { bytes: { '/dump': 100 } } };
  const changesSince = (before: readonly Contents[]) =>
    reasonsOf(judge(night(11, { orders: 5 }), { before })).filter(({ is }) => is !== 'not-checked');
  expect(changesSince([sized])).toEqual([]);
  expect(changesSince([night(10, {}, { flaws: { 'invalid indexes': 0 } })])).toMatchObject([
    { code: 'table-grew', subject: 'db', params: { table: 'orders', before: null, now: 5, ...DATES } },
  ]);
});

test('an accepted change says why it was accepted', () => {
  const now = night(11, { orders: 20_010, items: 0 });
  const accepted: Accepted = {
    of: 'db',
    kind: 'tables',
    name: 'items',
    before: 59_850,
    now: 0,
    takenAt: now.takenAt,
    because: 'moved to the archive',
    by: 'Ada',
    at: now.takenAt,
  };
  const observed = judge(now, { accepted: [accepted] });
  expect(observed).toMatchObject({ differences: [] });
  const change = findingOf(observed, 'table-lost-rows');
  expect(change).toMatchObject({
    subject: 'db',
    is: 'remark',
    params: { ...ITEMS_LOST, because: BECAUSE.accepted('moved to the archive') },
  });
  expect('comparison' in observed && observed.comparison?.changes[0]?.text).toBe(change.text);
});

test('a doubt leaves the check unproven, and has the command that accepts it', () => {
  expect(judge(night(2, { orders: 9 }), { before: [night(1, { orders: 62 })] })).toMatchObject({
    unproven: expect.stringContaining('orders') as string,
    reasons: [{ code: 'table-lost-rows', is: 'doubt', params: { before: 62, now: 9 } }],
    findings: [{ is: 'doubt', accept: expect.stringContaining(' accept shop db/orders ') as string }],
  });
});

test('counts only what could have been lost', () => {
  const now = night(11, { orders: 20_010, items: 59_850, added: 5 });
  expect(judge(now)).toMatchObject({ compared: 2, differences: [] });
  const ofFiles = night(10, {}, { amounts: { folders: { base: 900 } } });
  expect(judge(now, { before: [ofFiles] })).toMatchObject({ isOpen: true });
});

test('a cache whose purges are accepted may be purged between the manifest and the backup', () => {
  const purged = (name: string, accepted: boolean) => {
    const consent = {
      of: 'db',
      kind: 'tables',
      name,
      recurring: name,
      before: 55,
      now: 7,
      takenAt: '2026-12-01',
    };
    const compared = {
      of: 'db',
      now: night(11, { [name]: 7 }),
      before: [],
      accepted: accepted ? [consent] : [],
      production: { amounts: { tables: { [name]: 19 } } },
    };
    return listChanges(compared as unknown as Compared).some(({ isLoss }) => isLoss);
  };
  expect([purged('objectcache', false), purged('objectcache', true), purged('orders', true)]).toEqual([
    true,
    false,
    true,
  ]);
});
