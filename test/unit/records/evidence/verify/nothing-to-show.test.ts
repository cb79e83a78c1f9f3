// A point with nothing to show for it does not pass. frequency.test.ts has point 8.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createKeyPair } from '../../../../../src/records/evidence/format/keys.ts';
import { renderVerification } from '../../../../../src/records/evidence/verify/print.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { named, SampleReports } from '../../../../support/evidence/signed-run.ts';
import { addAttestation, pin, pointOf } from '../../../../support/evidence/verified.ts';
import {
  inconclusiveSample,
  notRecoveredSample,
  recoveredSample,
} from '../../../../support/report/samples.ts';

const LATER = '2026-11-24T02:15:07.120Z';
const excluding = (...objects: string[]): string =>
  `exclusions: [${objects.map((object) => `{ object: ${object}, reason: unused, accepted-by: Ada, until: 2099-01-01 }`).join(', ')}]\n`;

async function listUnproven(reports: SampleReports): Promise<number[]> {
  const printed = renderVerification(await verifyEvidence(reports.path, await pin(reports)));
  return [...printed.matchAll(/^ ?(\d+) {2}unproven/gm)].map(([, point]) => Number(point));
}

test('leaves the points about runs unproven without a run that has ended', async () => {
  await using reports = await SampleReports.create();
  await writeFile(join(reports.path, 'ledger.jsonl'), '');
  expect(await listUnproven(reports)).toEqual([1, 2, 3, 4, 5, 6, 8, 9, 10, 11]);
  await reports.startRun({ startedAt: '2026-11-24T11:00:00.000Z' });
  expect(await listUnproven(reports)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
});

test('point 1: a run from before the first signed one needs no signature, but is no proof alone', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ key: null });
  await reports.addRun({ startedAt: LATER });
  const pinned = await pin(reports);
  expect(await pointOf(1, reports.path, pinned)).toMatchObject({
    exitCode: 0,
    outcomes: ['not applicable', 'passed'],
  });
  expect(await pointOf(1, directory, pinned)).toMatchObject({
    exitCode: 2,
    notShown: [expect.stringContaining('nothing that was verified is signed')],
  });
});

test('point 7: an empty ledger shows nothing', async () => {
  await using reports = await SampleReports.create();
  await writeFile(join(reports.path, 'ledger.jsonl'), '');
  expect((await pointOf(7, reports.path, await pin(reports, { keys: [] }))).notShown).toContain(
    'ledger.jsonl lists no run',
  );
});

test('point 9: an inconclusive drill is not covered by the others', async () => {
  await using reports = await SampleReports.create();
  const facts = excluding('registry logins');
  await reports.addRun({ facts });
  const drills = [recoveredSample(), named(inconclusiveSample(), 'wiki')];
  await reports.addRun({ facts, drills, startedAt: LATER });
  expect(await pointOf(9, reports.path, await pin(reports))).toMatchObject({
    outcomes: ['passed', 'not shown'],
    notShown: [expect.stringMatching(/: wiki$/)],
  });
});

test('point 9: exclusions alone are no coverage', async () => {
  await using reports = await SampleReports.create();
  const unchecked = recoveredSample().map((event) =>
    event.event === 'coverage'
      ? { ...event, rows: event.rows.filter(({ object }) => object === 'registry logins') }
      : event,
  );
  await reports.addRun({ facts: excluding('registry logins'), drills: [unchecked] });
  expect((await pointOf(9, reports.path, await pin(reports))).notShown).toEqual([
    'no check compared any kind of object',
  ]);
});

test('point 10: having no findings is a pass, but a run without a recorded result may have some', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun();
  const pinned = await pin(reports);
  expect((await pointOf(10, reports.path, pinned)).outcomes).toEqual(['passed']);
  const ledger = join(reports.path, 'ledger.jsonl');
  const before = await readFile(ledger);
  await reports.addRun({ drills: [notRecoveredSample()], startedAt: LATER });
  await writeFile(ledger, before);
  expect(await pointOf(10, reports.path, pinned)).toMatchObject({ outcomes: ['not shown'], seen: [] });
});

test('point 10: an exception needs a verified signature', async () => {
  await using reports = await SampleReports.create();
  const key = createKeyPair();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  await addAttestation(reports, directory, { role: 'exception', key, dueDate: '2099-01-01' });
  expect((await pointOf(10, reports.path, await pin(reports))).outcomes).toEqual(['not shown']);
  const pinned = await pin(reports, { people: { operators: [], approvers: [key], reviewers: [] } });
  expect((await pointOf(10, reports.path, pinned)).outcomes).toEqual(['passed']);
});

test('point 10: does not deny a finding whose files are gone', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()], job: 'job-1' });
  const { directory: retest } = await reports.addRun({ startedAt: LATER, job: 'job-2' });
  const key = createKeyPair();
  await addAttestation(reports, directory, { role: 'closed-by', key, finding: 'total-loss', retest });
  await rm(directory, { recursive: true });
  expect((await pointOf(10, reports.path, await pin(reports))).seen).toEqual([
    expect.stringContaining('total-loss: marked as fixed according to the ledger'),
  ]);
});

test('point 11: a run whose files are elsewhere needs a review, too', async () => {
  await using reports = await SampleReports.create();
  const key = createKeyPair();
  await rm((await reports.addRun({ job: 'job-1' })).directory, { recursive: true });
  const { directory } = await reports.addRun({ job: 'job-2', startedAt: LATER });
  await addAttestation(reports, directory, { role: 'reviewer', key });
  const pinned = await pin(reports, { people: { operators: [], approvers: [], reviewers: [key] } });
  expect((await pointOf(11, directory, pinned)).outcomes).toEqual(['passed']);
  expect((await pointOf(11, reports.path, pinned)).notShown).toEqual([
    'the ledger has no review of 1 run whose files are not here',
  ]);
});

test('point 11: a review with a forged signature is none', async () => {
  await using reports = await SampleReports.create();
  const key = createKeyPair();
  const { directory } = await reports.addRun();
  const file = await addAttestation(reports, directory, { role: 'reviewer', key });
  const forged = Buffer.alloc(64).toString('base64');
  await writeFile(file, (await readFile(file, 'utf8')).replace(/(?<="sig": ?")[^"]*/, forged));
  const pinned = await pin(reports, { people: { operators: [], approvers: [], reviewers: [key] } });
  expect((await pointOf(11, directory, pinned)).notShown).toEqual([
    expect.stringContaining('the signature is not valid'),
  ]);
});

test('point 11: the review of an unsigned run does not show that somebody else ran it', async () => {
  await using reports = await SampleReports.create();
  const key = createKeyPair();
  const { directory } = await reports.addRun();
  await addAttestation(reports, directory, { role: 'reviewer', key });
  const signed = join(directory, 'evidence.sigstore.json');
  const { dsseEnvelope } = JSON.parse(await readFile(signed, 'utf8')) as {
    dsseEnvelope: { payload: string };
  };
  await writeFile(join(directory, 'evidence.json'), Buffer.from(dsseEnvelope.payload, 'base64'));
  await rm(signed);
  const pinned = await pin(reports, { people: { operators: [], approvers: [], reviewers: [key] } });
  expect((await pointOf(11, directory, pinned)).notShown).toEqual([
    expect.stringContaining('the run is unsigned'),
  ]);
});

test('point 6: a run without a journal has no verdict that could follow from checks', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  await rm(join(directory, 'total-loss/journal.jsonl'));
  expect((await pointOf(6, directory, await pin(reports))).notShown).toEqual([
    expect.stringContaining('no drill of the run has a journal'),
  ]);
});
