// What stands at the top of the page of all runs, until a later run closes it.
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { createKeyPair } from '../../../../src/records/evidence/format/keys.ts';
import { refreshHistory } from '../../../../src/records/nights/overview/update.ts';
import { SampleReports } from '../../../support/evidence/signed-run.ts';
import { addAttestation } from '../../../support/evidence/verified.ts';
import { notRecoveredSample } from '../../../support/report/samples.ts';

test('names each explained finding with its owner and its date', async () => {
  await using reports = await SampleReports.create();
  const red = await reports.addRun({ drills: [notRecoveredSample()] });
  const readPage = async () => readFile(await refreshHistory({ reports: reports.path }), 'utf8');
  expect(await readPage()).not.toContain('Open findings');
  const about = { key: createKeyPair(), finding: 'total-loss' };
  const explained = { cause: 'the disk was full', owner: 'Ada' };
  await addAttestation(reports, red.directory, {
    ...about,
    ...explained,
    role: 'exception',
    dueDate: '2098-12-31',
  });
  await addAttestation(reports, red.directory, {
    ...about,
    ...explained,
    role: 'exception',
    dueDate: '2099-01-31',
  });
  const page = await readPage();
  expect(page).toContain('Open findings');
  expect(page).toContain(
    'open, due 2099-01-31, and before that 2098-12-31 (recorded details: the disk was full, owner Ada',
  );
  const green = await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  await addAttestation(reports, red.directory, { ...about, role: 'closed-by', retest: green.directory });
  expect(await readPage()).not.toContain('Open findings');
});
