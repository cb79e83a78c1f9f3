// A drill with another name goes on with its history.
import { expect, test } from 'vitest';
import { listCircumstances } from '../../../../src/records/evidence/format/circumstances.ts';
import { isEnd } from '../../../../src/records/evidence/format/ledger.ts';
import { laterName, listRenames } from '../../../../src/records/evidence/format/renames.ts';
import { parseLedger } from '../../../../src/records/history/ledger.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import { buildStatus } from '../../../../src/records/nights/overview/status/status.ts';
import { daysAfter, drillResult, ledgerText, night, reportsWith } from '../../../support/history/ledger.ts';

const MONDAY = '2026-11-23T02:00:00.000Z';
const day = (number: number): string => daysAfter(MONDAY, number);
const result = (drill: string, more = {}) => drillResult({ drill, ...more });

/** `shop` became `store`, then `market`; another `shop` is new. */
const ENTRIES = [
  ...night(day(0), [result('shop', { verdict: 'not-recovered' })]),
  ...night(day(1), [result('store')], { formerly: { store: 'shop' } }),
  ...night(day(2), [result('store'), result('shop')], { formerly: { store: 'shop' } }),
  ...night(day(3), [result('market'), result('shop')], { formerly: { market: 'store' } }),
];

test('finds the name that it had later, or has today', () => {
  const renames = listRenames(parseLedger(ledgerText(ENTRIES)).entries);
  expect(laterName(renames, 'shop', day(0))).toBe('market');
  expect(laterName(renames, 'shop', day(0), day(2))).toBe('store');
  expect(laterName(renames, 'store', day(2))).toBe('market');
  // It has the old name, and is another drill.
  expect(laterName(renames, 'shop', day(2))).toBe('shop');
});

test('has one history under its new name, whose reports are where they were', async () => {
  await using reports = await reportsWith(ENTRIES);
  const history = await readHistory(reports.path);
  expect([...history.drillNames].sort()).toEqual(['market', 'shop']);
  const [, , , first] = history.runs().toArray();
  expect(first?.drills).toMatchObject([{ drill: 'market', then: 'shop', verdict: 'not-recovered' }]);
  const { status } = buildStatus(history, {
    now: day(3),
    rules: {},
    isDeclared: (drill) => drill !== 'store',
  });
  expect(status).toMatchObject({ exitCode: 0, drills: [{ drill: 'market' }, { drill: 'shop' }] });
});

test('is named with the first result under its new name, and has to meet as much', () => {
  const { entries } = parseLedger(
    ledgerText([
      ...night(day(0), [result('shop', { expected: ['rows match', 'files match'] })]),
      ...night(day(1), [result('store', { expected: ['rows match'] })], { formerly: { store: 'shop' } }),
    ]),
  );
  expect([...listCircumstances(entries.filter(isEnd), entries).values()].flat()).toEqual([
    { drill: 'store', text: 'was renamed: the old name of this drill is "shop"' },
    { drill: 'store', text: 'no longer made these checks: files match' },
  ]);
});
