// What the evidence says about the drills of a file with `disaster`.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { renderRunPage } from '../../../../../src/records/evidence/export/run-page.ts';
import { readRunView } from '../../../../../src/records/evidence/export/view.ts';
import { named, SampleReports } from '../../../../support/evidence/signed-run.ts';
import {
  failureSample,
  NODE_LOST,
  powerCutSample,
  TOTAL_LOSS,
  UNSYNCED,
} from '../../../../support/report/disasters.ts';
import { resultRowsOf, textOf } from '../../../../support/report/page-text.ts';
import { recoveredSample } from '../../../../support/report/samples.ts';

const drills = [failureSample(TOTAL_LOSS), failureSample(NODE_LOST), powerCutSample()];

test('the auditor’s page has the table of the run’s page, from the signed statement', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ drills });
  const { directory } = await reports.addRun({ drills, startedAt: '2026-11-24T02:15:07.120Z' });
  const view = await readRunView(directory);
  const page = renderRunPage({ ...view, run: { ...view.run, drills: [] } });
  const rows = resultRowsOf(page).map((row) => row.replace(' (fixtures)', ''));
  expect(rows).toEqual(
    resultRowsOf(await readFile(join(directory, 'index.html'), 'utf8')).map((row) =>
      row.replace(' with fixtures', ''),
    ),
  );
  expect(rows[2]).toMatch(/^shop-job.power-cut Power cut of every node Unsynced writes .* was 38.5 s$/);
  expect(textOf(page).split('the drill has only one manager')).toHaveLength(2);
});

test('describes the procedure of each failure', async () => {
  await using reports = await SampleReports.create();
  const page = textOf(renderRunPage(await readRunView((await reports.addRun({ drills })).directory)));
  const sheetOf = (drill: string): string => page.split(`Drill ${drill}: `)[1]?.split('Steps:')[0] ?? '';
  expect(sheetOf('shop-job')).toContain(
    'ran its backup job, destroyed the environment, and restored the backup',
  );
  expect(sheetOf('shop-job.data-node-lost.worker-1')).toContain(
    'simulated a failure (loss of a node with data), and recovered from it with data from the backup',
  );
  expect(sheetOf('shop-job.power-cut')).toMatch(
    /Backup None was restored .* simulated a failure \(power cut of every node\), and recovered from it\./,
  );
});

test('keeps what was not tested in a table that is truncated', async () => {
  await using reports = await SampleReports.create();
  const many = Array.from({ length: 31 }, (_, index) => named(recoveredSample(), `drill-${index}`));
  const { directory } = await reports.addRun({ drills: [...many, powerCutSample()] });
  const page = textOf(renderRunPage(await readRunView(directory)));
  expect(page).toContain(UNSYNCED);
  expect(page).toContain('The statement has 1 more drill.');
});
