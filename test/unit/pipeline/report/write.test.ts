import { cp, mkdir, mkdtemp, readdir, readFile, readlink, rm, writeFile } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { JournalEvent } from '../../../../src/drill/events.ts';
import { JOURNAL_VERSION } from '../../../../src/formats/journal/versions.ts';
import { asText, notRecoveredSample, recoveredSample } from '../../../support/report/samples.ts';
import { Report, Run } from '../../../../src/pipeline/report/schema.ts';
import { writeDrillReport, writeRunReport } from '../../../../src/pipeline/report/write.ts';

let reports: string;
beforeEach(async () => {
  reports = await mkdtemp(path.join(os.tmpdir(), 'swarm-drill-'));
});
afterEach(() => rm(reports, { recursive: true }));

async function journalOf(run: string, drill: string, text: string): Promise<string> {
  const dir = path.join(reports, run, drill);
  await mkdir(dir, { recursive: true });
  await writeFile(path.join(dir, 'journal.jsonl'), text);
  return dir;
}
const named = (events: JournalEvent[], name: string): string =>
  asText(events.map((event) => (event.event === 'plan' ? { ...event, name } : event)));

test('writes an index, run.json and junit.xml for a run, a report for each drill, and leaves no temporary file', async () => {
  await journalOf('2026-11-23T02-15-07Z', 'quorum-loss', named(recoveredSample(), 'quorum-loss'));
  const dir = await journalOf(
    '2026-11-23T02-15-07Z',
    'total-loss',
    named(notRecoveredSample(), 'total-loss'),
  );
  const runDir = path.dirname(dir);

  const run = await writeRunReport(runDir);

  expect(run).toMatchObject({ verdict: 'not-recovered', exitCode: 1 });
  expect(await readdir(path.join(runDir, 'by-failure'))).toEqual([
    'total-loss-the-ledger-comes-back-from-the-off-site-backup.html',
  ]);
  expect((await readdir(runDir)).sort()).toEqual([
    'by-failure',
    'index.html',
    'junit.xml',
    'quorum-loss',
    'run.json',
    'total-loss',
  ]);
  expect((await readdir(dir)).sort()).toEqual(['journal.jsonl', 'report.html', 'report.json']);
  expect(Run.parse(JSON.parse(await readFile(path.join(runDir, 'run.json'), 'utf8')))).toEqual(run);
  const report = Report.parse(JSON.parse(await readFile(path.join(dir, 'report.json'), 'utf8')));
  expect(run.drills).toContainEqual(report);
});

test('points `latest` at the newest run, never at an older one', async () => {
  const text = asText(recoveredSample());
  const [first, second] = ['2026-11-23T02-15-07Z', '2026-11-24T02-15-07Z'];
  for (const run of [first, second, first]) {
    await journalOf(run, 'total-loss', text);
    await writeRunReport(path.join(reports, run));
  }
  expect(await readlink(path.join(reports, 'latest'))).toBe(second);

  // Merging an old run makes a new directory, and nothing newer.
  const merged = '2026-11-25T09-00-00Z';
  await cp(path.join(reports, first), path.join(reports, merged), { recursive: true });
  await writeRunReport(path.join(reports, merged));
  expect(await readlink(path.join(reports, 'latest'))).toBe(second);

  await rm(path.join(reports, second), { recursive: true });
  await writeRunReport(path.join(reports, first));
  expect(await readlink(path.join(reports, 'latest'))).toBe(first);
});

test('writes a report for an empty journal, named after its directory', async () => {
  const dir = await journalOf('run', 'total-loss', '');
  expect(await writeDrillReport(dir)).toMatchObject({ name: 'total-loss', verdict: 'inconclusive' });
});

/** What a function of a drill returned, as the journal has it: JSON has no NaN. */
const misfit: [string, object, string][] = [
  [
    'a check that compared NaN, of an older program',
    { event: 'check', check: { name: 'orders', result: 'pass', required: true, compared: null } },
    'no report can show what it recorded as "check": checks: 0: compared: ',
  ],
  [
    'a disaster without proof of what it was before',
    { event: 'proof', rows: [{ what: 'manager-1', id: '1', after: 'gone' }] },
    'no report can show what it recorded as "proof": disaster: 0: before: ',
  ],
  ['proof that is no list', { event: 'proof', rows: null }, 'what it recorded as "proof"'],
  [
    'a timing that is NaN',
    { event: 'baseline-timing', bytes: null, seconds: 1, unpackSeconds: 1 },
    'what it recorded as "baseline-timing": baselineTiming: bytes: ',
  ],
];

test.for(misfit)(
  'costs only the drill with %s its result, and all drills have their reports',
  async ([, event, reason]) => {
    await journalOf('run', 'good', named(recoveredSample(), 'good'));
    const [plan, ...rest] = recoveredSample();
    const events = [plan, { t: 0, ...event }, ...rest] as JournalEvent[];
    const dir = await journalOf('run', 'broken', named(events, 'broken'));

    const run = await writeRunReport(path.dirname(dir));

    expect(run).toMatchObject({ verdict: 'inconclusive', exitCode: 2 });
    expect(Run.parse(run)).toEqual(run);
    const [good, broken] = ['good', 'broken'].map((name) => run.drills.find((drill) => drill.name === name));
    expect(good?.verdict).toBe('recovered');
    expect(broken).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining(reason) as string,
      failure: {
        hint: expect.stringContaining('Correct the return value, and run the drill again') as string,
      },
    });
    // All else that is known of it is there.
    expect(broken?.checks).toEqual(good?.checks);
    expect(broken?.steps.length).toBe(good?.steps.length);
    expect(await readFile(path.join(dir, 'report.html'), 'utf8')).toContain('no report can show');
  },
);

test('still finds a drill not recovered of whose journal a part has no place in a report', async () => {
  const events = [...notRecoveredSample(), { t: 999, event: 'proof', rows: null }] as JournalEvent[];
  const dir = await journalOf('run', 'total-loss', asText(events));
  expect(await writeDrillReport(dir)).toMatchObject({
    verdict: 'not-recovered',
    reason: 'check "rows match" failed: 3 of 500 rows differ',
  });
});

test('has a report for a drill whose journal can’t be read', async () => {
  await journalOf('run', 'good', named(recoveredSample(), 'good'));
  await mkdir(path.join(reports, 'run', 'broken', 'journal.jsonl'), { recursive: true });
  const { drills } = await writeRunReport(path.join(reports, 'run'));
  expect(drills.map(({ name, verdict }) => [name, verdict])).toEqual([
    ['broken', 'inconclusive'],
    ['good', 'recovered'],
  ]);
  expect(drills[0]?.reason).toContain("journal.jsonl can't be read: EISDIR");
});

test('rejects a journal of version 1 and says what to do', async () => {
  const old = asText(recoveredSample()).replace(`"journal":${JOURNAL_VERSION}`, '"journal":1');
  const dir = await journalOf('run', 'total-loss', old);
  await expect(writeDrillReport(dir)).rejects.toMatchObject({
    blame: 'usage',
    message: `${path.join(dir, 'journal.jsonl')}: the journal is in format 1, but this swarm-drill reads only formats 3 and 4`,
  });
  await expect(writeRunReport(path.dirname(dir))).rejects.toMatchObject({ blame: 'usage' });
});

test('rejects a directory without journals', async () => {
  await expect(writeDrillReport(reports)).rejects.toMatchObject({ blame: 'usage' });
  await expect(writeRunReport(reports)).rejects.toMatchObject({ blame: 'usage' });
  await expect(writeRunReport(path.join(reports, 'nowhere'))).rejects.toMatchObject({ blame: 'usage' });
});
