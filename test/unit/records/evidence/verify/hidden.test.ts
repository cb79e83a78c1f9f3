// Runs that the ledger has and the directory lacks.
import { cp, mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { NOTHING_STARTED } from '../../../../../src/formats/released-words.ts';
import { mergeAndSeal } from '../../../../../src/runner/rebuild.ts';
import { appendEntry } from '../../../../../src/records/evidence/ledger/append.ts';
import { parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { listAbsent } from '../../../../../src/records/evidence/verify/absent.ts';
import { renderVerification } from '../../../../../src/records/evidence/verify/print.ts';
import type { Reports } from '../../../../../src/records/evidence/verify/reports.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { SampleReports } from '../../../../support/evidence/signed-run.ts';
import { pin, problemsOf } from '../../../../support/evidence/verified.ts';
import { notRecoveredSample } from '../../../../support/report/samples.ts';

const RED = '2026-11-23T02-15-07Z';
const LATER = '2026-11-24T02:15:07.120Z';

test('finds a night that was deleted, also if only the latest run is verified', async () => {
  await using reports = await SampleReports.create();
  const red = await reports.addRun({ drills: [notRecoveredSample()] });
  const { directory } = await reports.addRun({ startedAt: LATER });
  const intact = await verifyEvidence(directory, await pin(reports));
  expect(intact).toMatchObject({ exitCode: 0, absent: [] });
  expect(renderVerification(intact)).toContain('hidden runs: none. The ledger lists 2 runs');

  await rm(red.directory, { recursive: true });
  const verification = await verifyEvidence(directory, await pin(reports));
  expect(verification).toMatchObject({
    exitCode: 1,
    absent: [{ run: RED, verdict: 'not-recovered', findings: ['total-loss'], state: 'hidden' }],
  });
  const printed = renderVerification(verification);
  expect(printed).toContain(`hidden runs (1): ${RED}`);
  expect(printed).toMatch(
    /^what to do: Ask whoever keeps these reports to explain each problem under points? 7\b/m,
  );
  expect(printed).toContain(
    `2026-11-24T02-15-07Z: recovered, started ${LATER}, key ${reports.key.id.slice(0, 16)}`,
  );
});

test('says why it is not known whether a run was hidden', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun();
  const verification = await verifyEvidence(reports.path, await pin(reports, { keys: [] }));
  const printed = renderVerification(verification);
  expect(printed).toMatch(
    / 7 {2}unproven .* \[essential\]\n +ledger.sigstore.json: the signature cannot be checked without the public key that has the ID [0-9a-f]{16}\n +what to do: Get the public key from whoever runs the drills, and pass it with `--key <file>`\.\n/,
  );
  expect(printed).toMatch(/ 2 {2}unproven .* \[optional\]\n/);
  expect(printed).not.toContain('hidden runs: none');
  // Point 1 has two signatures.
  expect(printed.match(/what to do: Get the public key/g)).toHaveLength(2);
  expect(printed.split('\n').slice(-2)).toEqual([
    'what to do: Resolve what is listed under points 1 and 7, and verify again. Optional points may stay unproven.',
    'not decided: the evidence could not be fully verified. No point failed, but the essential points 1 and 7 are unproven',
  ]);
});

test('names the runs of other CI jobs with their verdicts, those first that did not recover, and passes', async () => {
  await using reports = await SampleReports.create();
  const jobs = ['https://ci.example/1', 'https://ci.example/2', 'https://ci.example/3'];
  const nights = [
    await reports.addRun({ job: jobs[0] ?? '', drills: [notRecoveredSample()] }),
    await reports.addRun({ job: jobs[1] ?? '', startedAt: LATER }),
    // A job that was cancelled.
    await reports.startRun({ job: jobs[1] ?? '', startedAt: '2026-11-24T03:15:07.120Z' }),
  ];
  const { directory } = await reports.addRun({ job: jobs[2] ?? '', startedAt: '2026-11-25T02:15:07.120Z' });
  for (const night of nights) await rm(night.directory, { recursive: true });
  const now = Date.parse('2026-11-26T02:15:07.120Z');
  await using alone = await reports.copy();
  await rm(path.join(alone.path, path.basename(directory)), { recursive: true });
  const ledgerOnly = await verifyEvidence(alone.path, await pin(alone, { now }));
  expect(ledgerOnly.exitCode).toBe(2);
  expect(renderVerification(ledgerOnly)).toContain('hidden runs: none. The ledger lists 4 runs');
  for (const target of [directory, reports.path]) {
    const verification = await verifyEvidence(target, await pin(reports, { now }));
    const printed = renderVerification(verification);
    expect(verification.exitCode, printed).toBe(0);
    expect(verification.absent).toMatchObject([
      { run: RED, verdict: 'not-recovered', state: 'elsewhere', files: jobs[0] },
      { verdict: 'did not end', state: 'elsewhere', files: jobs[1] },
      { verdict: 'recovered', state: 'elsewhere', files: jobs[1] },
    ]);
    expect(printed).toContain(
      'hidden runs: none. The ledger lists 4 runs, and each is accounted for: 1 in the reports directory, 3 stored elsewhere',
    );
  }
});

test.each([
  ['2026-12-01T00:00:00.000Z', [`7: ledger.jsonl:5: the files of ${RED} were removed too early`]],
  ['2026-12-24T00:00:00.000Z', []],
])('compares a removal at %s with what evidence.yml promised', async (at, problems) => {
  await using reports = await SampleReports.create();
  const facts = 'retention: { keep: 30d }\n';
  const old = await reports.addRun({ facts });
  const { directory } = await reports.addRun({ facts, startedAt: LATER });
  await rm(old.directory, { recursive: true });
  await appendEntry(
    reports.path,
    { event: 'removed', run: old.begun.plan.run, directory: RED, statement: null, reason: 'old', at },
    parseSigningKey(reports.key.privatePem, 'the key of the test'),
  );
  const found = await problemsOf(directory, await pin(reports));
  expect(found.filter((problem) => problem.startsWith('7'))).toEqual(problems);
});

type Place = readonly [host: string, files?: string];
const start = ([host, files]: Place, index: number) => ({
  event: 'start',
  run: String(index),
  directory: String(index),
  at: LATER,
  host,
  ...(files !== undefined && { files }),
});

test.each<[string, { here: Place[]; gone: Place }, string]>([
  ['files that should be next to the ledger', { here: [['a', 'here']], gone: ['b', 'here'] }, 'hidden'],
  ['files of a CI job', { here: [['a', 'https://ci/2']], gone: ['a', 'https://ci/1'] }, 'elsewhere'],
  ['files of another machine that shares the ledger', { here: [['a', 'a']], gone: ['b', 'b'] }, 'elsewhere'],
  ['files of this machine, which shares the ledger', { here: [['a', 'a']], gone: ['a', 'a'] }, 'hidden'],
  ['a run from before files had a place, by the same machine', { here: [['a']], gone: ['a'] }, 'hidden'],
  ['such a run by the machine of another CI job', { here: [['b']], gone: ['a'] }, 'elsewhere'],
  [
    'such a run in a ledger that a CI job continued',
    { here: [['a', 'https://ci/2']], gone: ['a'] },
    'elsewhere',
  ],
  ['such a run, if nothing else is here', { here: [], gone: ['a'] }, 'hidden'],
])('decides about %s', (_title, { here, gone }, state) => {
  const entries = [...here, gone].map(start);
  const reports = {
    ledger: { entries },
    directories: here.map((_, index) => String(index)),
    find: () => null,
  };
  expect(listAbsent(reports as unknown as Reports)).toMatchObject([{ run: String(here.length), state }]);
});

test('knows a run whose folder was renamed, or copied as `latest` by an archive', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  const latest = path.join(reports.path, 'latest');
  await rm(latest);
  await cp(directory, latest, { recursive: true });
  for (const target of [latest, reports.path])
    expect(await verifyEvidence(target, await pin(reports))).toMatchObject({ exitCode: 0, absent: [] });
  await rm(directory, { recursive: true });
  expect(await verifyEvidence(reports.path, await pin(reports))).toMatchObject({ exitCode: 0, absent: [] });
});

test('misses no run whose evidence is in a merged one, and one whose evidence is not', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  const merged = path.join(reports.path, 'merged');
  await mkdir(merged);
  const key = parseSigningKey(reports.key.privatePem, 'the key of the test');
  await mergeAndSeal([directory], merged, { key, facts: null, authority: undefined }, () => undefined);
  await rm(directory, { recursive: true });
  expect(await verifyEvidence(reports.path, await pin(reports))).toMatchObject({ exitCode: 0, absent: [] });
  await rm(path.join(merged, 'merged-runs'), { recursive: true });
  expect(await verifyEvidence(reports.path, await pin(reports))).toMatchObject({
    exitCode: 1,
    absent: [{ run: path.basename(directory), state: 'hidden' }],
  });
});

test('says of a withdrawn run why nothing was started, not that it did not end', async () => {
  await using reports = await SampleReports.create();
  const { begun, directory } = await reports.startRun();
  await rm(directory, { recursive: true });
  const reason = `${NOTHING_STARTED}drills/shop.drill.ts:3:1: wrong type`;
  const removal = { event: 'removed', run: begun.plan.run, directory: RED, statement: null, reason } as const;
  await appendEntry(reports.path, removal, parseSigningKey(reports.key.privatePem, 'test'));
  const printed = renderVerification(await verifyEvidence(reports.path, await pin(reports)));
  expect(printed).toContain(`\n  ${RED}: removed: ${reason}\n`);
});
