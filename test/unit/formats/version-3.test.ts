// The sentences here were signed by releases up to 0.4.0. Never change one.
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { parseJournal } from '../../../src/formats/journal/reader.ts';
import { upgradeReport } from '../../../src/formats/journal/upgrade.ts';
import type { CheckResult } from '../../../src/model/check.ts';
import { buildReport } from '../../../src/pipeline/report/build.ts';
import { buildRun } from '../../../src/pipeline/report/run.ts';
import { toJson } from '../../../src/pipeline/report/write.ts';
import { openReleasedProject } from '../../support/released.ts';
import { storedSample, storedSampleWith } from '../../support/report/stored.ts';

test.for([
  '5cb3cbe',
  '31c85e4',
  '3849aa63',
  '3110a09c',
  '1b8b5ce4',
  'ad511642',
  'e35e4509',
  '5554c7c5',
] as const)('builds each report.json and run.json of %s again, byte for byte', async (commit) => {
  await using project = await openReleasedProject(commit);
  const read = (file: string): string => readFileSync(project.path(file), 'utf8');
  const runs = globSync('**/run.json', { cwd: project.path('.'), exclude: ['**/latest'] });
  expect(runs).not.toEqual([]);
  for (const run of runs) {
    const journals = globSync(join(dirname(run), '*/journal.jsonl'), { cwd: project.path('.') }).sort();
    const reports = journals.map((journal) => buildReport(parseJournal(read(journal)).events));
    expect(reports.map(toJson)).toEqual(journals.map((one) => read(join(dirname(one), 'report.json'))));
    expect(toJson(buildRun(reports))).toBe(read(run));
  }
});

const withPlan = (events: readonly JournalEvent[], fields: object): JournalEvent[] =>
  events.map((event) => (event.event === 'plan' ? { ...event, ...fields } : event));
const without = (...names: string[]): JournalEvent[] =>
  storedSample().filter(({ event }) => !names.includes(event));
const leaked = { before: {}, after: {}, leaked: ['volume x', 'volume y'], errors: [] };
const failed = {
  t: 34,
  event: 'failed',
  phase: 'disaster',
  blame: 'harness',
  reason: 'no engine',
  detail: '',
} as const;

test.for<[string, string, JournalEvent[]]>([
  [
    'the harness stopped in disaster: no engine',
    'the drill could not finish its disaster phase: no engine',
    withPlan([...storedSample(), failed], { stored: undefined }),
  ],
  [
    'not proven that mail: no server',
    'required check "mail" is unproven: no server',
    storedSampleWith({ name: 'mail', result: 'unproven', detail: 'no server' }),
  ],
  [
    'a.jpg is missing (and 2 more)',
    'a.jpg is missing (and 2 more problems)',
    storedSampleWith({ result: 'fail', mismatched: 3, differences: ['a.jpg is missing'] }),
  ],
  [
    'the disaster did not take hold: there is no proof of it',
    'the simulated failure did not take effect: there is no proof of it',
    without('proof'),
  ],
  ['no check has run to its end', 'no check finished', without('check')],
  [
    'the journal stops in restore, in the step "restore uploads"',
    'the drill did not finish: the journal stops in restore, in the step "restore uploads"',
    storedSample().filter(({ t }) => t < 20),
  ],
  [
    'clean-up left 2 objects, first volume x',
    'the clean-up could not remove volume x and 1 other Docker object from the lab',
    [...storedSample(), { t: 34, event: 'cleanup', cleanup: leaked }],
  ],
  [
    'RPO of 26 h 0 min is open: RPA was not measured',
    'RPO of 26 h could not be checked: RPA was not measured',
    without('artifact'),
  ],
  [
    'RPO missed: RPA is 26 min 0.0 s, 15 min 0.0 s allowed',
    'RPO missed: RPA is 26 min, 15 min allowed',
    withPlan(storedSample(), { objectives: { rtoSeconds: null, rpoSeconds: 900 } }),
  ],
])('keeps the sentences of 0.2.0 and of 0.4.0: %s', ([of020, of040, events]) => {
  expect(buildReport(withPlan(events, { journal: 3 })).reason).toBe(of020);
  expect(buildReport(withPlan(events, { journal: 3, namesBasis: true })).reason).toBe(of040);
});

test('keeps the basis of 0.4.0, to which an unproven comparison added nothing', () => {
  const comparison = { backups: 3 } as NonNullable<CheckResult['comparison']>;
  const events = storedSampleWith({ kind: 'has-all', subject: 'db', result: 'unproven', comparison });
  expect(buildReport(withPlan(events, { journal: 3, namesBasis: true })).basis?.comparedWith).toBe('nothing');
  expect(buildReport(events).basis?.comparedWith).toBe('earlier-backups');
});

test('gives a check of version 3 the kind of its name, and leaves a user’s check of version 4 alone', () => {
  const events = storedSampleWith({ name: 'db: the dump is loaded' });
  const checkIn = (journal: readonly JournalEvent[]) =>
    upgradeReport(buildReport(journal)).checks.find(({ name }) => name.startsWith('db: '));
  expect(checkIn(withPlan(events, { journal: 3 }))).toMatchObject({ kind: 'dump-loaded', subject: 'db' });
  expect(checkIn(events)).toMatchObject({ result: 'pass' });
  expect(checkIn(events)).not.toHaveProperty('kind');
});
