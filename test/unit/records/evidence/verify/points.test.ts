import { mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { mergeAndSeal, rebuildRun } from '../../../../../src/runner/rebuild.ts';
import { createKeyPair, parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { sha256 } from '../../../../../src/support/sha256.ts';
import {
  atTime,
  named,
  SampleReports,
  withEarlier,
  withRto,
  withSize,
} from '../../../../support/evidence/signed-run.ts';
import { addAttestation, NOW, pin, pointOf, problemsOf } from '../../../../support/evidence/verified.ts';
import {
  inconclusiveSample,
  notRecoveredSample,
  recoveredSample,
} from '../../../../support/report/samples.ts';

const exclusions = (until: string): string =>
  `exclusions: [{ object: registry logins, reason: none in use, accepted-by: Ada, until: ${until} }]\n`;
const nightly = 'frequency: [{ tag: nightly, every: 26h }]\n';

test('accepts a run of an earlier backup, to which the planned RPO does not apply', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [withEarlier(recoveredSample(), 3600)] });
  expect(await problemsOf(directory, await pin(reports))).toEqual([]);
});

test('point 8: names the recoveries that are due and missing', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ facts: nightly });
  await reports.addRun({ facts: nightly, startedAt: '2026-11-24T02:15:07.120Z' });
  expect(await pointOf(8, reports.path, await pin(reports))).toMatchObject({ outcomes: ['passed'] });
  const later = await pointOf(8, reports.path, await pin(reports, { now: NOW + 3 * 86_400_000 }));
  expect(later.problems).toEqual([
    {
      where: 'tag nightly: total-loss',
      what: '3 due recoveries missing between 2026-11-24T02:16:51.450Z and 2026-11-27T12:00:00.000Z',
      expected: 'a recovery every 26h',
      got: 'no result',
    },
  ]);
});

test.each([
  ['inconclusive', inconclusiveSample()],
  ['not-recovered', notRecoveredSample()],
])(
  'point 8: a night that was %s is no recovery, also if only the latest run is verified',
  async (verdict, events) => {
    await using reports = await SampleReports.create();
    await reports.addRun({ facts: nightly });
    const red = await reports.addRun({
      facts: nightly,
      startedAt: '2026-11-24T02:15:07.120Z',
      drills: [events],
    });
    const { directory } = await reports.addRun({ facts: nightly, startedAt: '2026-11-25T02:15:07.120Z' });
    const pinned = await pin(reports, { now: Date.parse('2026-11-25T12:00:00Z') });
    const missing = [{ where: 'tag nightly: total-loss', got: `2026-11-24T02-15-07Z: ${verdict}` }];
    for (const target of [reports.path, directory])
      expect((await pointOf(8, target, pinned)).problems).toMatchObject(missing);
    if (verdict === 'inconclusive') return;
    const key = createKeyPair();
    await addAttestation(reports, red.directory, {
      role: 'closed-by',
      key,
      finding: 'total-loss',
      retest: directory,
    });
    expect((await pointOf(8, reports.path, pinned)).problems).toEqual([]);
  },
);

test('point 8: a drill that a rule names has to recover, also if it never ran', async () => {
  await using reports = await SampleReports.create();
  const facts = 'frequency: [{ drill: quorum-loss, every: 26h }]\n';
  await reports.addRun({ facts });
  const { directory } = await reports.addRun({ facts, startedAt: '2026-11-24T02:15:07.120Z' });
  const required = 'quorum-loss: no recovery is recorded yet; the rule for this drill requires one every 26h';
  const notDue = {
    exitCode: 0,
    outcomes: ['not shown'],
    notShown: [`${required}, and the first one is not due yet`],
  };
  expect(await pointOf(8, directory, await pin(reports))).toMatchObject(notDue);
  const inFirstPeriod = { now: Date.parse('2026-11-24T03:00:00Z') };
  expect(await pointOf(8, reports.path, await pin(reports, inFirstPeriod))).toMatchObject(notDue);
  const now = NOW + 86_400_000;
  expect(await pointOf(8, reports.path, await pin(reports, { now }))).toMatchObject({
    problems: [{ where: 'drill quorum-loss', got: 'no result' }],
    seen: [required],
  });
});

test('point 8: does not decide about a drill that later nights leave out', async () => {
  await using reports = await SampleReports.create();
  const both = [recoveredSample(), named(recoveredSample(), 'old-drill')];
  await reports.addRun({ facts: nightly, drills: both });
  for (const day of [24, 25])
    await reports.addRun({ facts: nightly, startedAt: `2026-11-${day}T02:15:07.120Z` });
  const now = Date.parse('2026-11-25T12:00:00Z');
  expect(await pointOf(8, reports.path, await pin(reports, { now }))).toMatchObject({
    problems: [],
    notShown: [expect.stringContaining('old-drill: not started since 2026-11-23')],
  });
});

test('point 8: a pause in evidence.yml explains missed nights afterwards, and a drill that was retired', async () => {
  await using reports = await SampleReports.create();
  const both = [recoveredSample(), named(recoveredSample(), 'old-drill')];
  await reports.addRun({ facts: nightly, drills: both });
  const now = Date.parse('2026-11-27T12:00:00Z');
  const judge = async (facts: string, startedAt: string) => {
    const { directory } = await reports.addRun({ facts: nightly + facts, startedAt });
    const { points, exitCode, circumstances } = await verifyEvidence(
      reports.path,
      await pin(reports, { now }),
    );
    const found = points.filter(({ point }) => point === 8);
    const told = circumstances.filter(({ run }) => directory.endsWith(run)).map(({ text }) => text);
    return { exitCode, told, where: found.flatMap(({ problems }) => problems.map((one) => one.where)) };
  };
  expect(await judge('', '2026-11-27T02:15:07.120Z')).toMatchObject({
    exitCode: 1,
    where: ['tag nightly: total-loss'],
  });
  const down = '{ from: 2026-11-24, until: 2026-11-26, reason: no power, accepted-by: Cleo }';
  expect(await judge(`pauses: [${down}]\n`, '2026-11-27T03:15:07.120Z')).toEqual({
    exitCode: 2,
    told: ['no drill has to recover from 2026-11-24 to 2026-11-26: no power (Cleo)'],
    where: [],
  });
  const gone = '{ drill: old-drill, from: 2026-11-24, reason: replaced, accepted-by: Cleo }';
  expect(await judge(`pauses: [${down}, ${gone}]\n`, '2026-11-27T04:15:07.120Z')).toEqual({
    exitCode: 0,
    told: ['old-drill need not recover from 2026-11-24 on: replaced (Cleo)'],
    where: [],
  });
  const other = '{ drill: other, from: 2026-11-24, reason: moved, accepted-by: Cleo }';
  expect((await judge(`pauses: [${other}]\n`, '2026-11-27T05:15:07.120Z')).exitCode).toBe(1);
});

test('point 8: a merged run counts when its drills ran, not when it was merged', async () => {
  await using reports = await SampleReports.create();
  await using shard = await SampleReports.create();
  await reports.addRun({ facts: nightly });
  const { directory } = await shard.addRun({ facts: nightly, startedAt: '2026-11-24T02:15:07.120Z' });
  const target = path.join(reports.path, 'merged');
  await mkdir(target);
  await atTime('2026-11-30T00:00:00Z', () =>
    mergeAndSeal([directory], target, toolsOf(reports), () => undefined),
  );
  const { problems, seen } = await pointOf(8, reports.path, await pin(reports));
  expect(problems).toEqual([]);
  expect(seen).toEqual([
    'total-loss: 2 recoveries; the rule for its tag "nightly" requires a recovery every 26h',
  ]);
  const later = await pin(reports, { now: NOW + 86_400_000 });
  expect((await pointOf(8, reports.path, later)).problems).toMatchObject([
    { what: expect.stringContaining('between 2026-11-24T02:16:51.450Z and') as string },
  ]);
  expect((await pointOf(8, target, later)).outcomes).toEqual(['passed']);
});

test('point 8: does not decide where the clock went back between two runs', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ facts: nightly, startedAt: '2026-11-24T02:15:07.120Z' });
  const { directory } = await reports.addRun({ facts: nightly });
  expect((await pointOf(8, reports.path, await pin(reports))).notShown).toEqual([
    expect.stringMatching(/^ledger.jsonl:3: the clock went back to 2026-11-23T02:15:06/),
  ]);
  await addAttestation(reports, directory, { role: 'reviewer', key: createKeyPair() });
  expect((await pointOf(8, reports.path, await pin(reports))).notShown).toEqual([]);
});

test('point 9: accepts an exclusion until its last day, and not after it', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ facts: exclusions('2026-11-23') });
  const { directory } = await reports.addRun({
    facts: exclusions('2026-11-23'),
    startedAt: '2026-11-24T02:15:07.120Z',
  });
  const pinned = await pin(reports);
  expect(await pointOf(9, path.join(reports.path, '2026-11-23T02-15-07Z'), pinned)).toMatchObject({
    outcomes: ['passed'],
  });
  expect(await problemsOf(directory, pinned)).toEqual(['9: registry logins: the exception has expired']);
});

test('point 9: finds a kind of object that nothing compares and no one excludes, if people exclude any', async () => {
  await using reports = await SampleReports.create();
  const without = await reports.addRun({ facts: 'system: Shop\n' });
  expect((await pointOf(9, without.directory, await pin(reports))).notShown).toEqual([
    expect.stringContaining('no drill checked the restore of registry logins'),
  ]);
  const { directory } = await reports.addRun({
    facts: exclusions('2027-01-01').replace('registry logins', 'plugins'),
    startedAt: '2026-11-24T02:15:07.120Z',
  });
  expect(await problemsOf(directory, await pin(reports))).toEqual([
    expect.stringContaining('9: registry logins: no check compared it'),
  ]);
});

/** Makes a run that failed, a retest, and an attestation that links the two. */
async function closeFinding(
  retest: 'recovered' | 'not recovered' | 'changed' | 'looser' | 'stricter' | 'smaller',
): Promise<string[]> {
  await using reports = await SampleReports.create();
  const approver = createKeyPair();
  const failed = await reports.addRun({
    drills: [withSize(notRecoveredSample(), retest === 'smaller' ? 'medium' : 'small')],
  });
  const rto = { looser: 900, stricter: 89 }[retest as string] ?? 90;
  const later = await reports.addRun({
    drills: [retest === 'not recovered' ? notRecoveredSample() : withRto(recoveredSample(), rto)],
    startedAt: '2026-11-24T02:15:07.120Z',
  });
  await addAttestation(reports, failed.directory, {
    role: 'closed-by',
    key: approver,
    finding: 'total-loss',
    retest: later.directory,
  });
  if (retest === 'changed')
    await writeFile(path.join(later.directory, 'total-loss/logs/m1.log'), 'another log');
  const people = { operators: [], approvers: [approver], reviewers: [] };
  return await problemsOf(failed.directory, await pin(reports, { people }));
}

test('point 10: a finding is closed by a later run that recovered and is sound', async () => {
  expect(await closeFinding('recovered')).toEqual([]);
});

test('point 10: finds a finding that was closed by a run that did not recover', async () => {
  expect(await closeFinding('not recovered')).toEqual([
    expect.stringMatching(/^10: .*closed-by.*: the finding was closed by a run that did not recover$/),
  ]);
});

test('point 10: a finding is closed only by a run that had to meet as much', async () => {
  expect(await closeFinding('stricter')).toEqual([]);
  expect(await closeFinding('looser')).toEqual([
    expect.stringMatching(/closed by a run that was less strict than the failed one \(RTO 90 s, RPO 30 s\)$/),
  ]);
});

test('point 10: a finding is not closed by a run with less data', async () => {
  expect(await closeFinding('smaller')).toEqual([
    expect.stringMatching(/closed by a run that was less strict than the failed one \(size medium\)$/),
  ]);
});

test('point 10: finds a finding that was closed by a run that was changed', async () => {
  expect(await closeFinding('changed')).toEqual([
    expect.stringMatching(/^10: .*: the run that closes the finding fails verification itself$/),
  ]);
});

test('point 10: finds a finding that was closed by an older run, which was merged later', async () => {
  await using reports = await SampleReports.create();
  await using shard = await SampleReports.create();
  const approver = createKeyPair();
  const older = await shard.addRun({ key: reports.key, startedAt: '2026-11-22T02:15:07.120Z' });
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  const retest = path.join(reports.path, 'merged');
  await mkdir(retest);
  await mergeAndSeal([older.directory], retest, toolsOf(reports), () => undefined);
  await addAttestation(reports, directory, {
    role: 'closed-by',
    key: approver,
    finding: 'total-loss',
    retest,
  });
  const people = { operators: [], approvers: [approver], reviewers: [] };
  expect(await problemsOf(directory, await pin(reports, { people }))).toEqual([
    expect.stringMatching(/^10: .*: the run that closes the finding is not later$/),
  ]);
});

test('point 10: accepts an open finding until it is due', async () => {
  await using reports = await SampleReports.create();
  const owner = createKeyPair();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  await addAttestation(reports, directory, { role: 'exception', key: owner, dueDate: '2026-11-24' });
  const people = { operators: [], approvers: [owner], reviewers: [] };
  expect(await problemsOf(directory, await pin(reports, { people }))).toEqual([]);
  expect(await problemsOf(directory, await pin(reports, { people, now: NOW + 86_400_000 }))).toEqual([
    '10: 2026-11-23T02-15-07Z/total-loss: the finding has been overdue since 2026-11-24',
  ]);
  // What is listed first says the same, whatever day it is here.
  for (const [now, outcome] of [
    [NOW, 'open, due 2026-11-24'],
    [NOW + 86_400_000, 'overdue since 2026-11-24'],
  ] as const)
    expect((await verifyEvidence(directory, await pin(reports, { people, now }))).red).toMatchObject([
      { outcome: expect.stringContaining(outcome) as string },
    ]);
});

test('point 11: accepts a reviewer of the list, with a key that runs no drills', async () => {
  await using reports = await SampleReports.create();
  const reviewer = createKeyPair();
  const { directory } = await reports.addRun();
  await addAttestation(reports, directory, { role: 'reviewer', key: reviewer });
  const people = { operators: [reports.key], approvers: [], reviewers: [reviewer] };
  expect(await pointOf(11, directory, await pin(reports, { people }))).toMatchObject({
    exitCode: 0,
    outcomes: ['passed'],
  });
});

test('point 11: finds a reviewer who ran the drills, or is not on the list', async () => {
  await using reports = await SampleReports.create();
  const stranger = createKeyPair();
  const { directory } = await reports.addRun();
  await addAttestation(reports, directory, { role: 'reviewer', key: reports.key });
  await addAttestation(reports, directory, { role: 'reviewer', key: stranger, name: 'Eve' });
  const people = { operators: [], approvers: [stranger], reviewers: [reports.key] };
  expect(await problemsOf(directory, await pin(reports, { people }))).toEqual([
    '11: attestations/001-reviewer.sigstore.json: the reviewer ran the drills',
    '11: attestations/002-reviewer.sigstore.json: Eve is not listed as reviewer',
  ]);
});

test('point 11: finds a reviewer who ran a part of a run that was merged twice', async () => {
  await using reports = await SampleReports.create();
  await using shard = await SampleReports.create();
  const reviewer = createKeyPair();
  const { directory } = await shard.addRun({ key: reviewer });
  const [half, whole] = [path.join(shard.path, 'half'), path.join(reports.path, 'whole')];
  for (const [from, to] of [
    [directory, half],
    [half, whole],
  ] as const) {
    await mkdir(to);
    await mergeAndSeal([from], to, toolsOf(reports), () => undefined);
  }
  await addAttestation(reports, whole, { role: 'reviewer', key: reviewer });
  const people = { operators: [], approvers: [], reviewers: [reviewer] };
  expect(await problemsOf(whole, await pin(reports, { people }))).toContainEqual(
    '11: attestations/001-reviewer.sigstore.json: the reviewer ran the drills',
  );
});

test('point 1: finds a person who names the key of another one', async () => {
  await using reports = await SampleReports.create();
  const [reviewer, other] = [createKeyPair(), createKeyPair()];
  const { directory } = await reports.addRun();
  await addAttestation(reports, directory, { role: 'reviewer', key: reviewer, claims: other.id });
  const people = { operators: [], approvers: [], reviewers: [reviewer, other] };
  expect(await problemsOf(directory, await pin(reports, { people }))).toContainEqual(
    '1: attestations/001-reviewer.sigstore.json: names another key than the one that signed it',
  );
});

test('point 11: finds an exception, and the closure of a finding, of someone who may not approve', async () => {
  await using reports = await SampleReports.create();
  const reviewer = createKeyPair();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  const { directory: retest } = await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  const by = { key: reviewer, name: 'Rita', finding: 'total-loss' };
  await addAttestation(reports, directory, { ...by, role: 'exception', dueDate: '2026-11-30' });
  await addAttestation(reports, directory, { ...by, role: 'closed-by', retest });
  const people = { operators: [reports.key], approvers: [createKeyPair()], reviewers: [reviewer] };
  expect(await problemsOf(directory, await pin(reports, { people }))).toEqual([
    '11: attestations/001-exception.sigstore.json: Rita is not listed as approver',
    '11: attestations/002-closed-by.sigstore.json: Rita is not listed as approver',
  ]);
});

test('points 1 and 11: do not decide about a person of whose key the list has only the id', async () => {
  await using reports = await SampleReports.create();
  const [reviewer, approver] = [createKeyPair(), createKeyPair()];
  const { directory } = await reports.addRun();
  await addAttestation(reports, directory, { role: 'reviewer', key: reviewer });
  await addAttestation(reports, directory, { role: 'approver', key: approver });
  const people = { operators: [reports.key], approvers: [approver], reviewers: [reviewer.id] };
  const pinned = await pin(reports, { people });
  expect(await problemsOf(directory, pinned)).toEqual([]);
  const file = 'attestations/001-reviewer.sigstore.json';
  for (const point of [1, 11] as const)
    expect(await pointOf(point, directory, pinned)).toMatchObject({
      exitCode: 2,
      notShown: [expect.stringMatching(new RegExp(`^${file}: .*${reviewer.id.slice(0, 16)}`)) as string],
    });
});

test('finds a dropped attestation, and one of another run', async () => {
  await using reports = await SampleReports.create();
  const reviewer = createKeyPair();
  const { directory } = await reports.addRun();
  const other = await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  const file = await addAttestation(reports, directory, { role: 'reviewer', key: reviewer });
  await addAttestation(reports, directory, { role: 'reviewer', key: reviewer });
  await writeFile(
    file,
    await readFile(await addAttestation(reports, other.directory, { role: 'reviewer', key: reviewer })),
  );
  const people = { operators: [], approvers: [], reviewers: [reviewer] };
  const problems = await problemsOf(directory, await pin(reports, { people }));
  expect(problems).toContain('4: attestations/001-reviewer.sigstore.json: is about another run');
  expect(problems).toContain(
    '4: attestations/002-reviewer.sigstore.json: does not follow the attestation before it: one was dropped or added',
  );
  expect(problems).toContain('7: 2026-11-23T02-15-07Z: an attestation is missing');
});

test('point 12: compares a file of the auditor with the artifacts of a run', async () => {
  await using reports = await SampleReports.create();
  const stored = Buffer.from('what the vault stored');
  const events = recoveredSample().map((event) =>
    event.event === 'artifact'
      ? { ...event, artifact: { ...event.artifact, sha256: sha256(stored) } }
      : event,
  );
  const { directory } = await reports.addRun({ drills: [events] });
  const file = path.join(reports.path, '..', 'backup');
  await writeFile(file, stored);
  const pinned = await pin(reports, { artifacts: [file] });
  expect((await pointOf(12, directory, pinned)).outcomes).toEqual(['passed']);
  await writeFile(file, 'what the vault stores');
  expect(await problemsOf(directory, pinned)).toEqual([`12: ${file}: no run restored from this file`]);
});

test('does not decide about a run that may still be going on, and finds one that never ended', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun();
  await reports.startRun({ startedAt: '2026-11-24T11:00:00.000Z' });
  const { exitCode, problems, notShown } = await pointOf(7, reports.path, await pin(reports));
  expect({ exitCode, problems, notShown }).toEqual({
    exitCode: 2,
    problems: [],
    notShown: [expect.stringMatching(/^2026-11-24T11-00-00Z: started at .* it may still be running$/)],
  });
  expect(await problemsOf(reports.path, await pin(reports))).toEqual([]);
  expect(await problemsOf(reports.path, await pin(reports, { now: NOW + 86_400_000 }))).toContainEqual(
    expect.stringMatching(/^1: evidence.sigstore.json: the run has no statement/),
  );
});

test('a killed run is not sealed without the key of the others, and can be sealed with it later', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun();
  const { directory } = await reports.startRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  const printed: string[] = [];
  const rebuild = (tools: Parameters<typeof rebuildRun>[1]) =>
    rebuildRun(directory, tools, (text) => printed.push(text));
  expect(await rebuild({ ...toolsOf(reports), key: undefined })).toMatchObject({ verdict: 'recovered' });
  expect(printed).toEqual([expect.stringMatching(/not sealed yet[^]*report .* --signing-key <file>/)]);
  await rebuild(toolsOf(reports));
  expect(await problemsOf(reports.path, await pin(reports))).toEqual([]);
});

test('accepts the report of a drill whose journal is empty', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.startRun();
  await writeFile(path.join(directory, 'total-loss/journal.jsonl'), '');
  await rebuildRun(directory, toolsOf(reports), () => undefined);
  expect(await problemsOf(directory, await pin(reports))).toEqual([]);
});

const toolsOf = ({ key }: SampleReports) => ({
  key: parseSigningKey(key.privatePem, 'the key of the test'),
  facts: null,
  authority: undefined,
});
