// Ways to make a bad month look better: each is named next to the results, or fails.
import { readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { rebuildRun } from '../../../../../src/runner/rebuild.ts';
import type { JournalEvent } from '../../../../../src/drill/events.ts';
import { appendEntry } from '../../../../../src/records/evidence/ledger/append.ts';
import { listCircumstances } from '../../../../../src/records/evidence/format/circumstances.ts';
import { createKeyPair, parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { isEnd } from '../../../../../src/records/evidence/format/ledger.ts';
import type { EvidencePredicate } from '../../../../../src/records/evidence/format/predicate.ts';
import { readRunView } from '../../../../../src/records/evidence/export/view.ts';
import { renderVerification } from '../../../../../src/records/evidence/verify/print.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { readHistory } from '../../../../../src/records/history/history.ts';
import { parseLedger } from '../../../../../src/records/history/ledger.ts';
import { signRemovals } from '../../../../../src/records/nights/overview/retention.ts';
import { named, SampleReports, withRto } from '../../../../support/evidence/signed-run.ts';
import { addAttestation, pin, pointOf } from '../../../../support/evidence/verified.ts';
import {
  daysAfter,
  drillResult,
  type Entry,
  ledgerText,
  mergeOf,
  night,
  startOf,
} from '../../../../support/history/ledger.ts';
import {
  inconclusiveSample,
  notRecoveredSample,
  recoveredSample,
} from '../../../../support/report/samples.ts';
import { storedSample } from '../../../../support/report/stored.ts';

const LATER = '2026-11-24T02:15:07.120Z';
const signing = (reports: SampleReports) => parseSigningKey(reports.key.privatePem, 'the key of the test');

const textsOf = async (target: string, reports: SampleReports): Promise<string[]> =>
  (await verifyEvidence(target, await pin(reports))).circumstances.map(({ text }) => text);

/** Gives what a stored drill expects another text. */
const expecting = (events: readonly JournalEvent[], from: string, to: string): JournalEvent[] =>
  JSON.parse(JSON.stringify(events).replaceAll(from, to)) as JournalEvent[];

test('a killed run that is sealed later is no pass', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.startRun({ drills: [recoveredSample()] });
  await rebuildRun(directory, { key: signing(reports), facts: null, authority: undefined }, () => undefined);
  const verification = await verifyEvidence(reports.path, await pin(reports));
  expect(verification.exitCode).toBe(2);
  expect(renderVerification(verification)).toMatch(
    /know about these results:\n {2}2026-\S+: sealed late, on 2\S+, and could/,
  );
});

test('less than the night before is named with the result, also in exports', async () => {
  await using reports = await SampleReports.create();
  const facts = 'retention: { keep: 400d }\nfrequency: [{ tag: nightly, every: 26h }]\n';
  await reports.addRun({ facts });
  const { directory } = await reports.addRun({
    drills: [withRto(recoveredSample(), 900)],
    facts: 'retention: { keep: 10d }\nfrequency: [{ tag: nightly, every: 7d }]\n',
    startedAt: LATER,
  });
  const expected = [
    'total-loss was less strict than before: RTO 900 s, RPO 30 s, previously RTO 90 s, RPO 30 s',
    'tag nightly has to recover every 7d, before every 26h',
    'files are kept for 10d, before for 400d',
  ];
  expect(await textsOf(reports.path, reports)).toEqual(expected);
  expect((await readRunView(directory)).circumstances).toEqual(expected);
});

test('so is an expectation that was dropped or is weaker, and not one that is stronger', async () => {
  await using reports = await SampleReports.create();
  const counted = expecting(storedSample(), 'at least 20000', 'at least 500');
  const day = (number: number): string => `2026-11-${number}T02:15:07.120Z`;
  await reports.addRun({ drills: [counted], startedAt: day(23) });
  await reports.addRun({ drills: [expecting(counted, 'at least 500', 'at least 900')], startedAt: day(24) });
  expect(await textsOf(reports.path, reports)).toEqual([]);
  await reports.addRun({ drills: [expecting(counted, 'at least 500', 'at least 1')], startedAt: day(25) });
  expect(await textsOf(reports.path, reports)).toEqual([
    expect.stringMatching(
      /was less strict than before: select count.*: at least 1, previously select count.*: at least 900$/,
    ),
  ]);
});

test('so is a built-in drill that makes fewer checks, and not one that ended before them', async () => {
  await using reports = await SampleReports.create();
  const day = (number: number): string => `2026-11-${number}T02:15:07.120Z`;
  const fewer = recoveredSample().filter(
    (event) => event.event !== 'check' || event.check.name !== 'rows match',
  );
  await reports.addRun({ startedAt: day(23) });
  await reports.addRun({ drills: [inconclusiveSample()], startedAt: day(24) });
  expect(await textsOf(reports.path, reports)).toEqual([]);
  const { directory } = await reports.addRun({ drills: [fewer], startedAt: day(25) });
  const expected = ['total-loss no longer made these checks: rows match'];
  expect(await textsOf(reports.path, reports)).toEqual(expected);
  expect((await readRunView(directory)).circumstances).toEqual(expected);
  // From now on, that is usual.
  await reports.addRun({ drills: [fewer], startedAt: day(26) });
  expect(await textsOf(reports.path, reports)).toEqual(expected);
});

test('what the part of a machine asked less than before is named with the run that it was merged into', () => {
  const monday = '2026-11-23T02:00:00.000Z';
  const tuesday = daysAfter(monday, 1);
  const part = night(tuesday, [drillResult({ expected: ['rows match'] })]);
  const text = ledgerText([
    ...night(monday, [drillResult({ expected: ['rows match', 'files match'] })]),
    ...part,
    mergeOf(daysAfter(monday, 2), [tuesday], part),
  ]);
  const { entries } = parseLedger(text);
  const found = listCircumstances(entries.filter(isEnd), entries);
  expect([...found]).toEqual([
    ['2026-11-25T02-00-00Z', [{ drill: 'total-loss', text: 'no longer made these checks: files match' }]],
  ]);
});

test('a list of what is not compared may go, since everything is compared then', async () => {
  await using reports = await SampleReports.create();
  const listing = { name: 'other data', doesNotProve: '', required: false, result: 'unproven' } as const;
  const before = recoveredSample().flatMap((event) =>
    event.event === 'check' && event.check.name === 'rows match'
      ? [event, { ...event, check: { ...event.check, ...listing } }]
      : event,
  );
  await reports.addRun({ drills: [before] });
  await reports.addRun({ startedAt: LATER });
  expect(await textsOf(reports.path, reports)).toEqual([]);
});

test.for([
  ['without the check that failed', []],
  ['in which that check compared nothing', [{ result: 'unproven', required: false }]],
  ['in which that check was not checked', [{ result: 'unproven', required: false, notChecked: true }]],
] as const)('a finding is not closed by a run %s', async ([, made]) => {
  await using reports = await SampleReports.create();
  const red = await reports.addRun({ drills: [notRecoveredSample()] });
  const less = recoveredSample().flatMap((event) =>
    event.event === 'check' && event.check.name === 'rows match'
      ? made.map((result) => ({ ...event, check: { ...event.check, ...result } }))
      : event,
  );
  const retest = await reports.addRun({ drills: [less], startedAt: LATER });
  await addAttestation(reports, red.directory, {
    role: 'closed-by',
    key: createKeyPair(),
    finding: 'total-loss',
    retest: retest.directory,
  });
  const { problems } = await pointOf(10, reports.path, await pin(reports));
  expect(problems).toMatchObject([{ got: '2026-11-24T02-15-07Z: without "rows match"' }]);
});

test('a run that is called the latest, and is not', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  expect(await textsOf(directory, reports)).toEqual([]);
  await reports.addRun({ drills: [notRecoveredSample()], startedAt: LATER });
  expect(await textsOf(directory, reports)).toEqual([
    'not the newest: the ledger has 1 later run, the last 2026-11-24T02-15-07Z: not-recovered',
  ]);
});

test('a night that is removed without the key is open until the key has signed that, which it does for old runs only', async () => {
  await using reports = await SampleReports.create();
  const red = await reports.addRun({ drills: [notRecoveredSample()] });
  await rm(red.directory, { recursive: true });
  const { run, directory } = red.begun.plan;
  await appendEntry(reports.path, { event: 'removed', run, directory, statement: null, reason: 'disk full' });
  // The next night signs the head of the ledger, and with it this line.
  await reports.addRun({ startedAt: LATER });
  const pinned = await pin(reports);
  const open = await pointOf(7, reports.path, pinned);
  expect(open.problems).toEqual([]);
  expect(open.notShown.join()).toContain(`nobody signed the removal of 1 run: ${directory} (not-recovered)`);
  const now = '2026-12-24T00:00:00.000Z';
  expect(await signRemovals(reports.path, 400 * 86_400, now, signing(reports))).toEqual([]);
  expect(await signRemovals(reports.path, 10 * 86_400, now, signing(reports))).toEqual([directory]);
  expect(await signRemovals(reports.path, 10 * 86_400, now, signing(reports))).toEqual([]);
  expect((await pointOf(7, reports.path, pinned)).notShown).toEqual([]);
});

test('files that were removed before the time that was promised for them', async () => {
  await using reports = await SampleReports.create();
  const old = await reports.addRun({ facts: 'retention: { keep: 400d }\n' });
  await reports.addRun({ facts: 'retention: { keep: 2h }\n', startedAt: LATER });
  await rm(old.directory, { recursive: true });
  const { run, directory } = old.begun.plan;
  const at = '2026-11-24T04:15:07.120Z';
  await appendEntry(
    reports.path,
    { event: 'removed', run, directory, statement: null, reason: 'old', at },
    signing(reports),
  );
  expect(await textsOf(reports.path, reports)).toEqual([
    'its files were removed after 1 days, but 400d were promised when it ran',
  ]);
});

test('one closed finding does not close the other of the same run', async () => {
  await using reports = await SampleReports.create();
  const facts = 'frequency: [{ tag: nightly, every: 26h }]\n';
  const both = (sample: () => JournalEvent[]) => [named(sample(), 'one'), named(sample(), 'two')];
  await reports.addRun({ facts, drills: both(recoveredSample) });
  const red = await reports.addRun({ facts, drills: both(notRecoveredSample), startedAt: LATER });
  const green = await reports.addRun({
    facts,
    drills: both(recoveredSample),
    startedAt: '2026-11-25T02:15:07.120Z',
  });
  const pinned = await pin(reports, { now: Date.parse('2026-11-25T12:00:00Z') });
  const key = createKeyPair();
  await addAttestation(reports, red.directory, {
    role: 'closed-by',
    key,
    finding: 'one',
    retest: green.directory,
  });
  const { problems } = await pointOf(8, reports.path, pinned);
  expect(problems.map(({ where }) => where)).toEqual(['tag nightly: two']);
  const runs = (await readHistory(reports.path)).runs().toArray();
  expect(runs.map(({ closed }) => closed)).toContainEqual(['one']);
});

test('what did not recover comes first, with what became of it', async () => {
  await using reports = await SampleReports.create();
  const red = await reports.addRun({ drills: [notRecoveredSample()] });
  const outcomes = async () =>
    (await verifyEvidence(reports.path, await pin(reports))).red.map(({ outcome }) => outcome);
  expect(await outcomes()).toEqual(['open, and no cause has been recorded']);
  const key = createKeyPair();
  await addAttestation(reports, red.directory, {
    role: 'exception',
    key,
    finding: 'total-loss',
    dueDate: '2027-01-31',
  });
  expect(await outcomes()).toEqual(['open, due 2027-01-31']);
  const green = await reports.addRun({ startedAt: LATER });
  await addAttestation(reports, red.directory, {
    role: 'closed-by',
    key,
    finding: 'total-loss',
    retest: green.directory,
  });
  expect(await outcomes()).toEqual([
    'marked as fixed by Ada on 2026-11-24, because the drill recovered in the run 2026-11-24T02-15-07Z (comment: “seen”)',
  ]);
});

test('nothing is exported of a run whose result was edited', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  const file = path.join(directory, 'run.json');
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll('not-recovered', 'recovered'));
  await expect(readRunView(directory)).rejects.toThrow('changed since its evidence was recorded: run.json');
});

const MONDAY = '2026-11-23T02:00:00.000Z';

test('what is dropped in a night that is red anyway is named with the next one that recovers', () => {
  const less = { expected: ['files match'] };
  const { entries } = parseLedger(
    ledgerText([
      ...night(MONDAY, [drillResult({ expected: ['rows match', 'files match'] })]),
      ...night(daysAfter(MONDAY, 1), [drillResult({ ...less, verdict: 'not-recovered' })]),
      ...night(daysAfter(MONDAY, 2), [drillResult(less)]),
    ]),
  );
  expect([...listCircumstances(entries.filter(isEnd), entries)]).toEqual([
    ['2026-11-25T02-00-00Z', [{ drill: 'total-loss', text: 'no longer made these checks: rows match' }]],
  ]);
});

test('so is somebody new who may close findings', () => {
  const { entries } = parseLedger(
    ledgerText([0, 1, 2].flatMap((day) => night(daysAfter(MONDAY, day), [drillResult()]))),
  );
  const cleo = { name: 'Cleo Chen', key: 'a'.repeat(64) };
  const dan = { name: 'Dan Doe', key: 'b'.repeat(64) };
  const people = [{ approvers: [cleo] }, { approvers: [cleo, dan] }, { approvers: [dan] }];
  const told = entries.filter(isEnd).map((end, index) => ({ ...end, people: people[index] }));
  expect([...listCircumstances(told, entries)]).toEqual([
    ['2026-11-24T02-00-00Z', [{ drill: null, text: 'evidence.yml has a new approver, Dan Doe' }]],
  ]);
});

test('so is a list of earlier backups that has changed, also where older versions recorded only its file', () => {
  const [left, other] = ['1', '2'].map((digit) => digit.repeat(64));
  const [first = [], second = []] = [0, 1].map((day) => night(daysAfter(MONDAY, day), [drillResult()]));
  const judge = (found: string | undefined, { between = [] as Entry[], start = {} } = {}) => {
    const { entries: plain } = parseLedger(ledgerText([...first, ...between, ...second]));
    const entries = plain.map((entry, index): typeof entry =>
      entry.event === 'end'
        ? { ...entry, contents: { 'total-loss': left ?? '' } }
        : { ...entry, ...(index > 0 && start) },
    );
    const predicate = {
      plan: { drills: [{ name: 'total-loss', contents: found }] },
      scope: { exclusions: [] },
      identity: { frequency: [] },
      integrity: { retention: null },
    } as unknown as EvidencePredicate;
    const told = entries.filter(isEnd).map((end) => ({ ...end, predicate }));
    return listCircumstances(told, entries).get('2026-11-24T02-00-00Z')?.[0]?.text;
  };
  expect(judge(left)).toBeUndefined();
  expect(judge(other)).toMatch(/had changed since the run before$/);
  expect(judge(undefined)).toMatch(/^had no list/);
  const killed = startOf('2026-11-23T12:00:00.000Z', { planned: ['total-loss'] });
  expect(judge(other, { between: [killed] })).toMatch(/which was killed, may have written it$/);
  // The first night after an upgrade, and a branch that brought the fields back in another order.
  expect(judge(left, { start: { lists: { 'total-loss': other } } })).toBeUndefined();
  expect(judge(other, { start: { files: 'https://ci.example/2' } })).toBeUndefined();
});

test('so are another store and a service that is left out, compared with the last night that recovered', () => {
  const nights = ['recovered', 'not-recovered', 'recovered', 'recovered'] as const;
  const scopes = [
    { stores: '1', leftOut: [] },
    { stores: '2', leftOut: ['mail'] },
    { stores: '2', leftOut: ['mail'] },
    { stores: '2', leftOut: ['mail'] },
  ];
  const { entries } = parseLedger(
    ledgerText(nights.flatMap((verdict, day) => night(daysAfter(MONDAY, day), [drillResult({ verdict })]))),
  );
  const told = entries.filter(isEnd).map((end, index) => ({
    ...end,
    predicate: {
      plan: { drills: [{ name: 'total-loss', ...scopes[index] }] },
      scope: { exclusions: [] },
      identity: { frequency: [] },
      integrity: { retention: null },
    } as unknown as EvidencePredicate,
  }));
  expect([...listCircumstances(told, entries)]).toEqual([
    [
      '2026-11-25T02-00-00Z',
      [
        { drill: 'total-loss', text: 'read its backups from another place than before' },
        { drill: 'total-loss', text: 'left out mail, which ran before' },
      ],
    ],
  ]);
});
