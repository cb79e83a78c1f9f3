import { expect, test } from 'vitest';
import { listAbsent } from '../../../src/records/evidence/verify/absent.ts';
import { readReports } from '../../../src/records/evidence/verify/reports.ts';
import { readHistory } from '../../../src/records/history/history.ts';
import { NOTHING_STARTED } from '../../../src/formats/released-words.ts';
import { cleanJournal } from '../../../src/formats/journal/secrets.ts';
import { shownReason } from '../../../src/records/older-runs/secrets.ts';
import { listLeftOut } from '../../../src/support/redaction/left-out.ts';
import { forgetKnown, isKnownName, knowNames } from '../../../src/support/redaction/names.ts';
import { drillResult, reportsWith, startOf } from '../../support/history/ledger.ts';

const shown = (reason: string): string =>
  shownReason('/no/such/run', drillResult({ verdict: 'not-recovered', reason }));

test('keeps the name of a failed check in a reason of the ledger, and hides what the check found', () => {
  expect(shown('check "rows match" failed: no row for Anna Sample')).toBe(
    'check "rows match" failed: no row for …',
  );
});

test('gives the same text whatever the process knows, and leaves nothing for a terminal to fill in', () => {
  knowNames(['xq7-zebra']);
  try {
    expect(shown('the server refused xq7-zebra')).toBe('the server refused …');
    expect([isKnownName('xq7-zebra'), isKnownName('total-loss')]).toEqual([true, false]);
    expect(JSON.stringify(listLeftOut())).not.toContain('xq7-zebra');
  } finally {
    forgetKnown();
  }
});

test('hides all of a damaged event', () => {
  const events = [
    { t: 0, event: 'plan', name: 'shop', file: 'shop.drill.yml', text: '', stored: true },
    { t: 1, event: 'failed', raisin: 'xq7-zebra' },
    { t: 2, event: 'check', cheque: 'xq7-zebra' },
  ];
  const cleaned = cleanJournal(events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  expect(cleaned?.text.split('\n').slice(1)).toEqual(['…', '…', '']);
});

test('filters the error that kept a run of an older release from starting', async () => {
  const start = startOf('2026-11-23T02:00:00.000Z', {});
  const { at, run, directory } = start;
  const reason = `${NOTHING_STARTED}the server refused xq7-zebra`;
  await using reports = await reportsWith([
    start,
    { event: 'removed', at, run, directory, statement: null, reason },
  ]);
  const filtered = `${NOTHING_STARTED}the server refused …`;
  expect((await readHistory(reports.path)).runs().toArray()).toMatchObject([{ removed: filtered }]);
  expect(listAbsent(readReports(reports.path))).toMatchObject([{ files: filtered }]);
});
