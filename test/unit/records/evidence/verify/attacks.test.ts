import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { rebuildRun } from '../../../../../src/runner/rebuild.ts';
import { appendEntry } from '../../../../../src/records/evidence/ledger/append.ts';
import { sealRun } from '../../../../../src/records/evidence/seal-run.ts';
import { createKeyPair, parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { Run } from '../../../../../src/pipeline/report/schema.ts';
import { writeRunReport } from '../../../../../src/pipeline/report/write.ts';
import { type MadeRun, SampleReports } from '../../../../support/evidence/signed-run.ts';
import { renderVerification } from '../../../../../src/records/evidence/verify/print.ts';
import { verifyEvidence } from '../../../../../src/records/evidence/verify/verify.ts';
import { pin, pointOf, problemsOf } from '../../../../support/evidence/verified.ts';
import { powerCutSample } from '../../../../support/report/disasters.ts';
import { notRecoveredSample, recoveredSample } from '../../../../support/report/samples.ts';

interface Scene {
  readonly reports: SampleReports;
  readonly first: MadeRun;
  readonly second: MadeRun;
  /** Path of a file of the second run. */
  readonly at: (file: string) => string;
  readonly ledger: string;
}

let intact: Pick<Scene, 'reports' | 'first' | 'second'>;
beforeAll(async () => {
  const reports = await SampleReports.create();
  const first = await reports.addRun();
  const second = await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  expect(await problemsOf(reports.path, await pin(reports))).toEqual([]);
  intact = { reports, first, second };
});
afterAll(() => intact.reports[Symbol.asyncDispose]());

/** Breaks something in a copy of two runs of one drill, and returns what the verifier says. */
async function findProblems(breakIt: (scene: Scene) => Promise<unknown>): Promise<string[]> {
  await using reports = await intact.reports.copy();
  const inCopy = (run: MadeRun): MadeRun => ({
    ...run,
    directory: path.join(reports.path, path.basename(run.directory)),
  });
  const [first, second] = [inCopy(intact.first), inCopy(intact.second)];
  const ledger = path.join(reports.path, 'ledger.jsonl');
  await breakIt({ reports, first, second, ledger, at: (file) => path.join(second.directory, file) });
  return await problemsOf(reports.path, await pin(reports));
}

const edit = async (file: string, change: (text: string) => string): Promise<void> => {
  const text = await readFile(file, 'utf8');
  const changed = change(text);
  expect(changed).not.toBe(text);
  await writeFile(file, changed);
};
const editLines = (file: string, change: (lines: string[]) => string[]): Promise<void> =>
  edit(file, (text) => `${change(text.trimEnd().split('\n')).join('\n')}\n`);

test.each<[string, (scene: Scene) => Promise<unknown>, string]>([
  [
    'a changed log',
    ({ at }) => edit(at('total-loss/logs/m1.log'), (text) => `${text}!`),
    '4: total-loss/logs/m1.log: was changed',
  ],
  ['a removed log', ({ at }) => rm(at('total-loss/logs/m1.log')), '4: total-loss/logs/m1.log: is missing'],
  [
    'an added file',
    ({ at }) => writeFile(at('note.txt'), 'all is well'),
    '4: note.txt: not listed in the statement: the file was added after the run',
  ],
  [
    'a verdict that was edited in a report',
    ({ at }) => edit(at('total-loss/report.json'), (text) => text.replace('"recovered"', '"not-recovered"')),
    '5: total-loss/report.json: is not what the journal says',
  ],
  [
    'a verdict that was edited in a page, which was signed again with the right key',
    async ({ at, reports, second }) => {
      await edit(at('total-loss/report.html'), (text) => text.replaceAll('Recovered', 'Not recovered'));
      await rm(at('evidence.sigstore.json'));
      await sealRun({
        authority: undefined,
        directory: second.directory,
        run: await readRun(at('run.json')),
        key: signingKey(reports.key),
      });
    },
    '5: total-loss/report.html: the verdict on the page does not match the journals',
  ],
  [
    'a cut journal',
    ({ at }) => editLines(at('total-loss/journal.jsonl'), (lines) => lines.slice(0, -3)),
    '5: total-loss/report.json: is not what the journal says',
  ],
  [
    'a drill that was removed with its directory',
    ({ at }) => rm(at('total-loss'), { recursive: true }),
    '6: total-loss: was planned and has no journal: it was removed or never started',
  ],
  [
    'a plan that was edited',
    ({ at }) => edit(at('plan.json'), (text) => text.replace('"rtoSeconds":90', '"rtoSeconds":900')),
    '7: 2026-11-24T02-15-07Z/plan.json: not the plan that was recorded at the start',
  ],
  [
    'a statement without its signature',
    async ({ at }) => {
      const { dsseEnvelope } = JSON.parse(await readFile(at('evidence.sigstore.json'), 'utf8')) as {
        dsseEnvelope: { payload: string };
      };
      await writeFile(at('evidence.json'), Buffer.from(dsseEnvelope.payload, 'base64'));
      await rm(at('evidence.sigstore.json'));
    },
    '1: evidence.json: the run is unsigned',
  ],
  [
    'a removed statement',
    ({ at }) => rm(at('evidence.sigstore.json')),
    '1: evidence.sigstore.json: the run has no statement: it never ended, or its statement was removed',
  ],
  [
    'a line of the ledger that was dropped',
    ({ ledger }) => editLines(ledger, (lines) => lines.toSpliced(1, 1)),
    '7: ledger.jsonl:2: a line was dropped, added or moved',
  ],
  [
    'two lines of the ledger that were swapped',
    ({ ledger }) => editLines(ledger, ([a = '', b = '', ...rest]) => [b, a, ...rest]),
    '7: ledger.jsonl:1: a line was dropped, added or moved',
  ],
  [
    'a line of the ledger that was changed',
    ({ ledger }) => edit(ledger, (text) => text.replace('"exitCode":0', '"exitCode":1')),
    '7: ledger.jsonl:3: the line before it was changed, dropped or moved',
  ],
  [
    'a ledger whose end was cut off',
    ({ ledger }) => editLines(ledger, (lines) => lines.slice(0, 2)),
    '7: ledger.sigstore.json: the ledger was truncated',
  ],
  [
    'a run whose lines were cut off the ledger',
    ({ ledger }) => editLines(ledger, (lines) => lines.slice(0, 2)),
    '7: 2026-11-24T02-15-07Z: the ledger does not have this run: its entries were removed, or it was made elsewhere',
  ],
  ['a ledger that is gone', ({ ledger }) => rm(ledger), '7: ledger.jsonl: is missing'],
  [
    'a run whose directory was removed',
    ({ first }) => rm(first.directory, { recursive: true }),
    '7: ledger.jsonl:2: the run 2026-11-23T02-15-07Z is hidden: the ledger lists it, but its files are missing',
  ],
  [
    'a run of another branch of the ledger',
    async ({ reports, second }) => {
      await using branch = await SampleReports.create();
      const sameKey = { key: reports.key };
      await branch.addRun({ ...sameKey, startedAt: '2026-11-22T02:15:07.120Z' });
      await branch.addRun({ ...sameKey, startedAt: '2026-11-24T02:15:07.120Z' });
      await rm(second.directory, { recursive: true });
      await cp(path.join(branch.path, '2026-11-24T02-15-07Z'), second.directory, { recursive: true });
    },
    '7: 2026-11-24T02-15-07Z/plan.json: fork: the run began on a different ledger',
  ],
  [
    'the test result of another run',
    ({ first, at }) =>
      cp(path.join(first.directory, 'test-result.sigstore.json'), at('test-result.sigstore.json')),
    '1: test-result.sigstore.json: lists different files than the statement: it is the result of another run',
  ],
  [
    'a run that was signed again with another key',
    async ({ at, second }) => {
      await rm(at('evidence.sigstore.json'));
      await sealRun({
        authority: undefined,
        directory: second.directory,
        run: await readRun(at('run.json')),
        key: signingKey(createKeyPair()),
      });
    },
    '1: evidence.sigstore.json: signed with another key',
  ],
  [
    'an edited verdict that was hashed and signed again with the right key',
    async ({ at, reports, second }) => {
      for (const file of ['run.json', 'total-loss/report.json'])
        await edit(at(file), (text) =>
          text.replaceAll('"verdict": "recovered"', '"verdict": "inconclusive"'),
        );
      await rm(at('evidence.sigstore.json'));
      await sealRun({
        authority: undefined,
        directory: second.directory,
        run: await readRun(at('run.json')),
        key: signingKey(reports.key),
      });
    },
    '6: evidence.sigstore.json: its verdict does not match the journals',
  ],
  [
    'a run that started and never ended',
    async ({ reports }) => reports.startRun({ startedAt: '2026-11-23T20:00:00.000Z' }),
    '7: ledger.jsonl:5: the run 2026-11-23T20-00-00Z started and never ended: it was killed, or its result was withheld',
  ],
  [
    'a result that was replaced, and sealed again with the right key',
    async ({ at, reports, second }) => {
      await edit(at('total-loss/journal.jsonl'), (text) => text.replace('"pass"', '"unproven"'));
      for (const file of ['evidence.sigstore.json', 'test-result.sigstore.json']) await rm(at(file));
      const tools = { key: signingKey(reports.key), facts: null, authority: undefined };
      await rebuildRun(second.directory, tools, () => undefined);
    },
    '7: ledger.jsonl:5: the run 2026-11-24T02-15-07Z ended twice: it was sealed again when its result was known',
  ],
  [
    'the journals of an earlier run in a new one',
    async ({ reports, first }) => {
      const { directory } = await reports.startRun({ startedAt: '2026-11-24T08:00:00.000Z' });
      await cp(path.join(first.directory, 'total-loss'), path.join(directory, 'total-loss'), {
        recursive: true,
      });
      const run = await writeRunReport(directory);
      await sealRun({ authority: undefined, directory, run, key: signingKey(reports.key) });
    },
    '7: ledger.jsonl:6: the drills of 2026-11-24T08-00-00Z began before the run: their journals belong to another run',
  ],
  [
    'an entry of the ledger with tags that its drill does not have',
    async ({ reports }) => {
      const { directory } = await reports.startRun({ startedAt: '2026-11-24T08:00:00.000Z' });
      const run = await writeRunReport(directory);
      const request = { authority: undefined, directory, key: signingKey(reports.key) };
      await sealRun({
        ...request,
        run: { ...run, drills: run.drills.map((drill) => ({ ...drill, tags: ['weekly'] })) },
      });
    },
    '6: ledger: its drills, tags or times differ from those in the journals',
  ],
  [
    'a statement that leaves out what a drill did not test',
    async ({ reports }) => {
      const { directory } = await reports.startRun({
        startedAt: '2026-11-24T08:00:00.000Z',
        drills: [powerCutSample()],
      });
      const run = await writeRunReport(directory);
      for (const { job } of run.drills) delete job?.disaster?.notTested;
      await sealRun({ authority: undefined, directory, run, key: signingKey(reports.key) });
    },
    '6: evidence.sigstore.json: its results for shop-job.power-cut do not match the journal',
  ],
  [
    'an entry that was added without the key',
    async ({ reports, ledger }) => {
      const head = await readFile(path.join(reports.path, 'ledger.sigstore.json'), 'utf8');
      await appendEntry(
        reports.path,
        { event: 'removed', run: '0'.repeat(16), directory: 'gone', statement: null, reason: 'space' },
        signingKey(createKeyPair()),
      );
      expect(head).not.toBe('');
      expect(await readFile(ledger, 'utf8')).toContain('"removed"');
    },
    '7: ledger.sigstore.json: not signed with a pinned key, or changed',
  ],
])('finds %s', async (_title, breakIt, problem) => {
  expect(await findProblems(breakIt)).toContainEqual(problem);
});

test('finds an edited journal that was rendered, hashed and signed again, by the ledger', async () => {
  const problems = await findProblems(async ({ at, reports, second }) => {
    const swapped = recoveredSample().filter((event) => event.event !== 'written');
    await writeFile(
      at('total-loss/journal.jsonl'),
      swapped.map((event) => `${JSON.stringify(event)}\n`).join(''),
    );
    const before = await readFile(path.join(reports.path, 'ledger.jsonl'));
    const head = await readFile(path.join(reports.path, 'ledger.sigstore.json'));
    const run = await writeRunReport(second.directory);
    await sealRun({ authority: undefined, directory: second.directory, run, key: signingKey(reports.key) });
    await writeFile(path.join(reports.path, 'ledger.jsonl'), before);
    await writeFile(path.join(reports.path, 'ledger.sigstore.json'), head);
  });
  expect(problems).toContainEqual(
    '7: 2026-11-24T02-15-07Z: not the statement that the ledger recorded: the run was signed again after it ended',
  );
});

test.each<[string, (reports: string) => Promise<unknown>, string]>([
  ['', async () => undefined, 'ledger.sigstore.json: the ledger was truncated'],
  [
    ' with its signed head',
    (reports) => rm(path.join(reports, 'ledger.sigstore.json')),
    'ledger.sigstore.json: the signed head of the ledger is missing',
  ],
])('finds a run that was cut off the ledger%s, also after the next run', async (_, more, problem) => {
  let sealed: MadeRun | undefined;
  const problems = await findProblems(async ({ reports, second, ledger }) => {
    await editLines(ledger, (lines) => lines.slice(0, 2));
    await rm(second.directory, { recursive: true });
    await more(reports.path);
    sealed = await reports.addRun({ startedAt: '2026-11-24T08:00:00.000Z' });
  });
  expect(problems).toContainEqual(`7: ${problem}`);
  expect(sealed?.begun.warnings).toEqual([
    expect.stringMatching(/^this run is not in the ledger: .*ledger.jsonl[^]*what to do: /),
  ]);
});

test('finds that the ledger is not the one whose head the auditor kept', async () => {
  await using reports = await SampleReports.create();
  await using other = await SampleReports.create();
  await reports.addRun();
  await other.addRun({ key: reports.key, startedAt: '2026-11-22T02:15:07.120Z' });
  const earlierHead = path.join(other.path, 'ledger.sigstore.json');
  expect(await problemsOf(reports.path, await pin(reports, { earlierHead }))).toEqual([
    `7: ${earlierHead}: the ledger was changed, or is another branch`,
  ]);
});

test('accepts a ledger that continues the head that the auditor kept', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun();
  const earlierHead = path.join(reports.path, '..', 'kept.json');
  await cp(path.join(reports.path, 'ledger.sigstore.json'), earlierHead);
  await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  const { outcomes, seen } = await pointOf(7, reports.path, await pin(reports, { earlierHead }));
  expect(outcomes).toEqual(['passed']);
  expect(seen).toContainEqual(expect.stringContaining('continues the head of'));
});

test('does not decide about a run without a key, and says why', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ key: null });
  const { exitCode, notShown } = await pointOf(1, reports.path, await pin(reports, { keys: [] }));
  expect({ exitCode, notShown }).toEqual({
    exitCode: 2,
    notShown: [
      'the run is unsigned: anyone who can write the directory could have made it\nwhat to do: Run the drills again with `--signing-key <private key>`.',
    ],
  });
});

test('a team may begin to sign: only a run that is unsigned after that is a problem', async () => {
  await using reports = await SampleReports.create();
  await reports.addRun({ key: null });
  await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  const pinned = await pin(reports);
  const { exitCode, circumstances } = await verifyEvidence(reports.path, pinned);
  expect({ exitCode, circumstances }).toEqual({
    exitCode: 0,
    circumstances: [
      {
        run: '2026-11-23T02-15-07Z',
        text: 'unsigned, from before the first signed run: its files could be changed until then',
      },
    ],
  });
  await reports.addRun({ key: null, startedAt: '2026-11-25T02:15:07.120Z' });
  expect((await pointOf(1, reports.path, pinned)).problems).toMatchObject([{ what: 'the run is unsigned' }]);
});

test('accepts a run that did not recover: the evidence of a failure is evidence', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  const problems = await problemsOf(directory, await pin(reports));
  expect(problems).toEqual([
    '10: 2026-11-23T02-15-07Z/total-loss: the drill failed, and nobody has marked it as fixed',
  ]);
});

test('says how to close a failed drill, apart from what it found', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [notRecoveredSample()] });
  expect(renderVerification(await verifyEvidence(directory, await pin(reports)))).toMatch(
    /got no such statement\n +what to do: Fix the cause.* --as closed-by --finding total-loss /,
  );
});

const signingKey = ({ privatePem }: { privatePem: string }) =>
  parseSigningKey(privatePem, 'the key of the test');
const readRun = async (file: string): Promise<Run> => Run.parse(JSON.parse(await readFile(file, 'utf8')));

test('names a dropped line of the ledger once, and judges the lines after it', async () => {
  await using reports = await SampleReports.create();
  for (const day of [23, 24, 25]) await reports.addRun({ startedAt: `2026-11-${day}T02:15:07.120Z` });
  await editLines(path.join(reports.path, 'ledger.jsonl'), (lines) => lines.toSpliced(1, 1));
  expect(await problemsOf(reports.path, await pin(reports))).toEqual([
    '7: ledger.jsonl:2: a line was dropped, added or moved',
    '7: ledger.jsonl:1: the run 2026-11-23T02-15-07Z started and never ended: it was killed, or its result was withheld',
  ]);
});
