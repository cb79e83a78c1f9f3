// Which nights the calendar marks, and how.
import { expect, test } from 'vitest';
import { buildDays, type Due, type DayState } from '../../../../src/records/nights/overview/page/calendar.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import { drillResult, type Entry, night, reportsWith, startOf } from '../../../support/history/ledger.ts';

const HOUR = 3600;

async function statesOf(
  entries: readonly Entry[],
  due: readonly Due[],
  from: string,
  to: string,
): Promise<Record<string, DayState>> {
  await using reports = await reportsWith(entries);
  const runs = [...(await readHistory(reports.path)).runs()];
  return Object.fromEntries(buildDays(runs, due, from, to).map(({ date, state }) => [date, state]));
}

test('marks each night with the worst of its runs', async () => {
  const entries = [
    ...night('2026-11-23T02:00:00.000Z', [drillResult()]),
    ...night('2026-11-24T02:00:00.000Z', [drillResult()]),
    ...night('2026-11-24T12:00:00.000Z', [drillResult({ verdict: 'inconclusive' })]),
    startOf('2026-11-25T02:00:00.000Z', { planned: ['total-loss'] }),
    ...night('2026-11-25T12:00:00.000Z', [drillResult({ verdict: 'not-recovered' })]),
    startOf('2026-11-26T02:00:00.000Z', { planned: ['total-loss'] }),
  ];
  expect(await statesOf(entries, [], '2026-11-22', '2026-11-26')).toEqual({
    '2026-11-22': 'none',
    '2026-11-23': 'recovered',
    '2026-11-24': 'inconclusive',
    '2026-11-25': 'not-recovered',
    '2026-11-26': 'did not end',
  });
});

test.each(['02:00', '23:00'])('marks a missing night between two that started at %s', async (time) => {
  const results = ['2026-11-22', '2026-11-23', '2026-11-25'].map((date) => `${date}T${time}:00.000Z`);
  const entries = results.flatMap((at) => night(at, [drillResult()]));
  const due = [{ drill: 'total-loss', requiredSeconds: 26 * HOUR, results }];
  expect(await statesOf(entries, due, '2026-11-22', '2026-11-25')).toEqual({
    '2026-11-22': 'recovered',
    '2026-11-23': 'recovered',
    '2026-11-24': 'missing',
    '2026-11-25': 'recovered',
  });
});

test('marks no night of a pause as missing', async () => {
  const results = ['2026-11-22', '2026-11-26'].map((date) => `${date}T02:00:00.000Z`);
  await using reports = await reportsWith(results.flatMap((at) => night(at, [drillResult()])));
  const runs = [...(await readHistory(reports.path)).runs()];
  const due = [{ drill: 'total-loss', requiredSeconds: 26 * HOUR, results }];
  const missing = (until: string) =>
    buildDays(runs, due, '2026-11-22', '2026-11-26', [{ from: '2026-11-23', until }]).flatMap((day) =>
      day.state === 'missing' ? day.date : [],
    );
  expect(missing('2026-11-25')).toEqual([]);
  expect(missing('2026-11-24')).toEqual(['2026-11-25']);
  expect(missing('2026-11-23')).toEqual(['2026-11-24', '2026-11-25']);
});

test('keeps the missing night of a drill that has another name since, and marks none after its last run', async () => {
  const results = ['2026-11-22', '2026-11-24'].map((date) => `${date}T02:00:00.000Z`);
  const entries = results.flatMap((at) => night(at, [drillResult()]));
  const due = [{ drill: 'total-loss', requiredSeconds: 26 * HOUR, results, isRetired: true }];
  expect(await statesOf(entries, due, '2026-11-22', '2026-11-25')).toEqual({
    '2026-11-22': 'recovered',
    '2026-11-23': 'missing',
    '2026-11-24': 'recovered',
    '2026-11-25': 'none',
  });
});

test('marks no night between two weekly runs, and each one from the day on which the next is due', async () => {
  const results = ['2026-11-02T02:00:00.000Z', '2026-11-09T02:10:00.000Z'];
  const due = [{ drill: 'total-loss', requiredSeconds: 7 * 24 * HOUR + HOUR, results }];
  const states = await statesOf(
    results.flatMap((at) => night(at, [drillResult()])),
    due,
    '2026-11-02',
    '2026-11-18',
  );
  expect(
    Object.entries(states)
      .filter(([, state]) => state === 'missing')
      .map(([date]) => date),
  ).toEqual(['2026-11-16', '2026-11-17', '2026-11-18']);
});
