// What `verify` derives again from a journal of version 4, and what it leaves to the hashes of the files.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { writeRunReport } from '../../../src/pipeline/report/write.ts';
import { parseSigningKey } from '../../../src/records/evidence/format/keys.ts';
import { sealRun } from '../../../src/records/evidence/seal-run.ts';
import { verifyEvidence } from '../../../src/records/evidence/verify/verify.ts';
import { SampleReports } from '../../support/evidence/signed-run.ts';
import { pin, pointOf, problemsOf } from '../../support/evidence/verified.ts';
import { notRecoveredSample, recoveredSample } from '../../support/report/samples.ts';

type Change = (text: string) => string;

const REPORT = 'total-loss/report.json';
const BOTH = [REPORT, 'run.json'];
const DIFFERS = 'is not what the journal says';

async function edit(file: string, change: Change): Promise<void> {
  const text = await readFile(file, 'utf8');
  expect(change(text), file).not.toBe(text);
  await writeFile(file, change(text));
}

/** Makes a run whose files were changed before they were signed, as the holder of the key can. */
async function signChanged(
  reports: SampleReports,
  drills: JournalEvent[][],
  files: string[],
  change: Change,
) {
  const { directory } = await reports.startRun({ drills });
  const run = await writeRunReport(directory);
  for (const file of files) await edit(join(directory, file), change);
  const key = parseSigningKey(reports.key.privatePem, 'the key of the test');
  await sealRun({ directory, run, key, authority: undefined });
  return directory;
}

/** Two drills with a different load beside them, so that the run has a warning. */
const sideBySide = (...plans: object[]): JournalEvent[][] =>
  plans.map((plan, index) => [
    { t: 0, event: 'others', names: index === 0 ? [] : ['total-loss'] },
    ...recoveredSample().map((event) =>
      event.event === 'plan' ? { ...event, ...plan, ...(index > 0 && { name: 'second' }) } : event,
    ),
  ]);
const VERSION_3 = { journal: 3, onlyHarmless: true, namesBasis: true };

/** The verdict's sentence follows the verdict in a report and in a row of the run. */
const reword: Change = (text) =>
  text.replaceAll(/("verdict": "[a-z-]+",\s+"reason": ")/g, '$1in other words: ');
const rewordWarning: Change = (text) => text.replace(/("warnings": \[\s+")/, '$1in other words: ');

test.for<[string, JournalEvent[][], string[], Change]>([
  ['the sentence of a verdict', [recoveredSample()], BOTH, reword],
  ['a warning', sideBySide({}, {}), ['run.json'], rewordWarning],
  ['a warning about journals of both versions', sideBySide(VERSION_3, {}), ['run.json'], rewordWarning],
])('verifies a run that was signed with %s in other words', async ([, drills, files, change]) => {
  await using reports = await SampleReports.create();
  const directory = await signChanged(reports, drills, files, change);
  const later = 'swarm-drill 9.0.0, commit 0123456789ab';
  expect(await verifyEvidence(directory, await pin(reports), later)).toMatchObject({ exitCode: 0 });
});

const withCode = notRecoveredSample().map((event) =>
  event.event === 'check'
    ? {
        ...event,
        check: {
          ...event.check,
          reasons: [{ code: 'rows-missing', is: 'remark' as const, text: 'a row', params: {} }],
        },
      }
    : event,
);

test.for<[string, Change]>([
  ['verdict', (text) => text.replaceAll('"not-recovered"', '"recovered"')],
  ['result of a check', (text) => text.replaceAll('"result": "fail"', '"result": "pass"')],
  ['code', (text) => text.replaceAll('rows-missing', 'rows-added')],
  ['number', (text) => text.replaceAll(/"rtaSeconds": [\d.]+/g, '"rtaSeconds": 1')],
  ['basis', (text) => text.replaceAll('"comparedWith": "fixtures"', '"comparedWith": "production"')],
  ['text that the journal has', (text) => text.replaceAll('"detail": "', '"detail": "harmless: ')],
  ['version', (text) => text.replaceAll('"journal": 4', '"journal": 3')],
  ['second verdict', (text) => text.replace('{', '{\n  "verdict": "recovered",')],
])('finds a forged %s, although it was signed', async ([, change]) => {
  await using reports = await SampleReports.create();
  const directory = await signChanged(reports, [withCode], BOTH, change);
  const { exitCode, problems } = await pointOf(5, directory, await pin(reports));
  expect(problems).toMatchObject(BOTH.map((where) => ({ where, what: DIFFERS })));
  expect(exitCode).toBe(1);
});

test('finds a run that gives another reason than the report of its drill', async () => {
  await using reports = await SampleReports.create();
  const directory = await signChanged(reports, [recoveredSample()], ['run.json'], reword);
  expect(await problemsOf(directory, await pin(reports))).toEqual([`5: run.json: ${DIFFERS}`]);
});

test.for<[string, string[], Change]>([
  ['the sentence of a verdict', BOTH, reword],
  ['a warning', ['run.json'], rewordWarning],
])('still derives %s of version 3', async ([, files, change]) => {
  await using reports = await SampleReports.create();
  const directory = await signChanged(reports, sideBySide(VERSION_3, VERSION_3), files, change);
  expect(await problemsOf(directory, await pin(reports))).toEqual(
    files.map((file) => `5: ${file}: ${DIFFERS}`),
  );
});

test.for<[string, Change]>([
  ['index.html', (text) => text.replace('<h1', '<h2')],
  ['total-loss/report.html', (text) => text.replace('<h1', '<h2')],
  ['total-loss/journal.jsonl', (text) => text.replace('"pid":4711', '"pid":4712')],
  [REPORT, (text) => text.replace(/"reason": "./, '"reason": "X')],
])('finds one byte of %s that was changed after the signature', async ([file, change]) => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  expect(await problemsOf(directory, await pin(reports))).toEqual([]);
  await edit(join(directory, file), change);
  expect(await problemsOf(directory, await pin(reports))).toContain(`4: ${file}: was changed`);
});

test.for(['names', 'text', 'at', 'differences', 'rows'])(
  'names a journal in which a changed byte has renamed the field "%s"',
  async (field) => {
    await using reports = await SampleReports.create();
    const { directory } = await reports.addRun({ drills: sideBySide({}) });
    const journal = 'total-loss/journal.jsonl';
    await edit(join(directory, journal), (text) => text.replace(`"${field}":`, `"X${field.slice(1)}":`));
    expect(await problemsOf(directory, await pin(reports))).toContain(`4: ${journal}: was changed`);
  },
);
