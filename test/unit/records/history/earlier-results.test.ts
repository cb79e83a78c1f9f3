// The earlier results from which the pages of a run draw each drill's trend.
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { mergeRuns } from '../../../../src/pipeline/report/merge.ts';
import { createKeyPair } from '../../../../src/records/evidence/format/keys.ts';
import { collectEarlierResults } from '../../../../src/records/history/earlier-results.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import { SampleReports } from '../../../support/evidence/signed-run.ts';
import { addAttestation } from '../../../support/evidence/verified.ts';
import { daysAfter, drillResult, night, reportsWith } from '../../../support/history/ledger.ts';
import { resultRowsOf } from '../../../support/report/page-text.ts';
import { notRecoveredSample } from '../../../support/report/samples.ts';

async function timesAfter(results: readonly Parameters<typeof drillResult>[0][]) {
  const nights = results.flatMap((one, day) =>
    night(daysAfter('2026-06-01T02:00:00.000Z', day), [
      drillResult({ drill: 'shop', size: 'small', ...one }),
    ]),
  );
  await using reports = await reportsWith(nights);
  const found = collectEarlierResults(await readHistory(reports.path), ['shop', 'new'], 'small');
  expect([...found.keys()]).toEqual(['shop']);
  return found.get('shop')?.map(({ rta }) => rta);
}

test('are the last 13, oldest first', async () => {
  const times = Array.from({ length: 20 }, (_, index) => index + 1);
  expect(await timesAfter(times.map((rta) => ({ rta })))).toEqual(times.slice(-13));
});

test('leave out an earlier backup and another amount of data', async () => {
  expect(
    await timesAfter([{ rta: 1 }, { rta: 2, earlier: true }, { rta: 3, size: 'large' }, { rta: 4 }]),
  ).toEqual([1, 4]);
});

test('stay the same if the page is written again after later runs, by an attestation or a merge', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ drills: [notRecoveredSample()] });
  const { directory } = await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  await reports.addRun({ startedAt: '2026-11-25T02:15:07.120Z' });
  await addAttestation(reports, directory, { role: 'reviewer', key: createKeyPair(), name: 'Rita' });
  const merged = join(reports.path, 'merged');
  await mkdir(merged);
  await mergeRuns([directory], merged);
  for (const run of [directory, merged])
    expect(resultRowsOf(await readFile(join(run, 'index.html'), 'utf8'))).toEqual([
      expect.stringMatching(/ was not recovered$/),
    ]);
});
