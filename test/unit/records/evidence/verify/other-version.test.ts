// A run of another version: its reports can't be built again byte by byte, which says nothing about the run.
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { sealRun } from '../../../../../src/records/evidence/seal-run.ts';
import { parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { writeRunReport } from '../../../../../src/pipeline/report/write.ts';
import { renderVerification } from '../../../../../src/records/evidence/verify/print.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { SampleReports } from '../../../../support/evidence/signed-run.ts';
import { pin } from '../../../../support/evidence/verified.ts';

const LATER = 'swarm-drill 9.0.0, commit 0123456789ab';

/** Makes a run in which a file differs from what this program writes, as that of another version does, and signs it. */
async function makeOldRun(reports: SampleReports, file: string, change: (text: string) => string) {
  const { directory } = await reports.startRun();
  const run = await writeRunReport(directory);
  const text = await readFile(path.join(directory, file), 'utf8');
  expect(change(text)).not.toBe(text);
  await writeFile(path.join(directory, file), change(text));
  const key = parseSigningKey(reports.key.privatePem, 'the key of the test');
  await sealRun({ directory, run, key, authority: undefined });
  return directory;
}

test.each<[string, string, (text: string) => string]>([
  ['a report with other fields', 'total-loss/report.json', (text) => text.replace('{', '{\n  "old": true,')],
  [
    'a journal of an earlier version',
    'total-loss/journal.jsonl',
    (text) =>
      text
        .replace('"journal":4', '"journal":2')
        .replaceAll('"phase"', '"stage"')
        .replaceAll('"check"', '"verified"'),
  ],
])('says who wrote %s, and what to do', async (_name, file, change) => {
  await using reports = await SampleReports.create();
  const directory = await makeOldRun(reports, file, change);
  const verification = await verifyEvidence(directory, await pin(reports), LATER);
  const printed = renderVerification(verification);
  expect(verification.exitCode, printed).toBe(2);
  expect(printed).toMatch(/^ 5 {2}unproven /m);
  expect(printed).toMatch(/the run was written by swarm-drill \d+\.\d+\.\d+, commit /);
  expect(printed).toContain(`this is ${LATER}`);
  expect(printed).toContain('Only the version that wrote it can show that its reports were not changed.');
  expect(printed).toContain('what to do: Run the same command with that version');
  expect(printed).toMatch(/^not decided: /m);
});

test('the version that wrote the run finds the same difference as a change', async () => {
  await using reports = await SampleReports.create();
  const directory = await makeOldRun(reports, 'total-loss/report.json', (text) =>
    text.replace('{', '{\n  "old": true,'),
  );
  const { exitCode, points } = await verifyEvidence(directory, await pin(reports));
  expect(exitCode).toBe(1);
  expect(points.flatMap(({ problems }) => problems)).toMatchObject([
    { where: 'total-loss/report.json', what: 'is not what the journal says' },
  ]);
});

test('a run of another version that gives the same reports is verified', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  expect((await verifyEvidence(directory, await pin(reports), LATER)).exitCode).toBe(0);
});

test('a file that was changed without the key fails, by any version', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  const report = path.join(directory, 'total-loss/report.json');
  await writeFile(report, (await readFile(report, 'utf8')).replace('"recovered"', '"not-recovered"'));
  expect((await verifyEvidence(directory, await pin(reports), LATER)).exitCode).toBe(1);
});
