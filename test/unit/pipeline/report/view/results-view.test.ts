// The table with which the page of a run opens.
import { expect, test } from 'vitest';
import { buildReport } from '../../../../../src/pipeline/report/build.ts';
import { renderIndex } from '../../../../../src/pipeline/report/html.ts';
import { buildRun } from '../../../../../src/pipeline/report/run.ts';
import type { Report } from '../../../../../src/pipeline/report/schema.ts';
import { EARLIER, failureSamples, powerCutSample, UNSYNCED } from '../../../../support/report/disasters.ts';
import { resultRowsOf, textOf } from '../../../../support/report/page-text.ts';
import { recoveredSample } from '../../../../support/report/samples.ts';
import { countedSample } from '../../../../support/report/stored.ts';

const pageOf = (...reports: Report[]): string => renderIndex(buildRun(reports), 'run', { earlier: EARLIER });
const page = pageOf(...failureSamples().map((events) => buildReport(events)));
const rows = resultRowsOf(page);

test('has one row for each drill, the worst first, even if its kind of failure has green drills too', () => {
  expect(rows).toHaveLength(9);
  expect(rows.slice(0, 3)).toEqual([
    'shop-job.data-node-lost.worker-1 Loss of a node with data Table orders: 3 rows are missing. Not recovered 38.5 s of 90 s with fixtures 20 of 520 data age 19.8 s of 30 s was 23.0 s',
    expect.stringMatching(
      /^shop-job.node-cut-off.worker-2 .* The drill did not finish: .* Inconclusive not measured – –$/,
    ),
    'shop-job Loss of every node after the backup job Recovered 38.5 s of 90 s with fixtures 20 of 520 data age 19.8 s of 30 s was 37.0 s',
  ]);
});

test('comes first, and repeats no first screen', () => {
  expect(page).toMatch(/<main>\s*<section aria-labelledby="failures"/);
  expect(textOf(page)).not.toMatch(/What to do:|Compared with/);
});

test('has a row for the only drill of a run, with the data age of a stored backup', () => {
  expect(resultRowsOf(pageOf(buildReport(countedSample(9))))).toEqual([
    expect.stringMatching(
      /^shop Restore from a stored backup Table orders .* Not recovered 12.0 s of 4 h – data age 26 min of 26 h –$/,
    ),
  ]);
});

test('marks each objective that was missed', () => {
  const report = buildReport(recoveredSample());
  const rowWith = (rtoSeconds: number, rpoSeconds: number) =>
    resultRowsOf(pageOf({ ...report, objectives: { rtoSeconds, rpoSeconds } }))[0];
  expect(rowWith(10, 30)).toContain(
    '38.5 s of 10 s missed with fixtures 20 of 520 data age 19.8 s of 30 s –',
  );
  expect(rowWith(90, 5)).toContain('38.5 s of 90 s with fixtures 20 of 520 data age 19.8 s of 5 s missed');
});

test('says that a time is that of a partial restore, or of an earlier backup', () => {
  const stored = { differences: [], inParts: ['uploads'], earlier: 'that of 2026-12-18' };
  expect(resultRowsOf(pageOf({ ...buildReport(countedSample()), stored }))[0]).toMatch(
    /Not the newest backup, but that of 2026-12-18\. .*12.0 s of 4 h partial restore/,
  );
});

test('draws the earlier results and this one, and names them for those who see no colour', () => {
  expect(page).toMatch(
    /The last 4 results: 12.0 s; 14.0 s; not recovered; 38.5 s<\/title><rect x[^>]*><rect x[^>]*><rect class="bad"[^>]*><rect class="last"/,
  );
});

test('says what the lab did not test in the row of that drill only', () => {
  expect(rows.filter((row) => row.includes(UNSYNCED))).toEqual([
    expect.stringMatching(/^shop-job.power-cut /),
  ]);
});

test('lists the failures that do not apply once for each drill file', () => {
  const line =
    'manager-lost, quorum-lost : the drill has only one manager. To test this, set nodes: { managers: 3 } .';
  expect(textOf(page).split(line)).toHaveLength(2);
  expect(textOf(page)).toContain('volume-removed.cache : no service writes to this volume. Not checked');
  const shop = buildReport(powerCutSample());
  const twoFiles = textOf(pageOf(shop, { ...shop, name: 'wiki', file: 'drills/wiki.drill.yml' }));
  expect(twoFiles.split(line)).toHaveLength(3);
  expect(pageOf(buildReport(recoveredSample()))).not.toContain('do not apply');
});
