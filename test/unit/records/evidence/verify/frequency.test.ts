// Point 8 passes only with recoveries to show, and the page of the same period says the same.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { renderPeriodPage } from '../../../../../src/records/evidence/export/period-page.ts';
import { readPeriod } from '../../../../../src/records/evidence/export/period.ts';
import { parseSigningKey } from '../../../../../src/records/evidence/format/keys.ts';
import { mergeAndSeal } from '../../../../../src/runner/rebuild.ts';
import {
  named,
  type SampleRun,
  SampleReports,
  withEarlier,
} from '../../../../support/evidence/signed-run.ts';
import { pin, pointOf } from '../../../../support/evidence/verified.ts';
import { inconclusiveSample, recoveredSample } from '../../../../support/report/samples.ts';

const NIGHTLY = 'frequency: [{ tag: nightly, every: 26h }]\n';
const UNUSED = 'frequency: [{ tag: weekly, every: 26h }]\n';
const pause = (fields: string): string => `pauses: [{ ${fields}, reason: moved, accepted-by: Cleo }]\n`;

const night = (reports: SampleReports, day: number, facts: string, more: SampleRun = {}) =>
  reports.addRun({ facts, startedAt: `2026-11-${day}T02:15:07.120Z`, ...more });

/** Returns what point 8 says at noon of a day, and what the page of the days from `first` on misses of recoveries. */
async function judge(reports: SampleReports, day: number, first = 10) {
  const at = `2026-11-${day}T12:00:00.000Z`;
  const point = await pointOf(8, reports.path, await pin(reports, { now: Date.parse(at) }));
  const html = renderPeriodPage(await readPeriod(reports.path, `2026-11-${first}`, '2026-11-30', at));
  const [missing = ''] = /id="missing"[^]*?<\/section>/.exec(html) ?? [];
  const page = [...missing.matchAll(/<li>(.*?)<\/li>/g)].flatMap(([, line = '']) =>
    /recover|frequency/.test(line) ? line : [],
  );
  return { ...point, outcome: point.outcomes.join(), page };
}

test('a rule that matches no drill is unproven at first, and fails once a recovery is due', async () => {
  await using reports = await SampleReports.create();
  await night(reports, 20, UNUSED);
  expect(await judge(reports, 20)).toMatchObject({
    outcome: 'not shown',
    exitCode: 2,
    notShown: [expect.stringContaining('tag weekly: no drill with this tag has run')],
    page: ['a first recovery of any drill: tag weekly every 26h'],
  });
  expect(await judge(reports, 25)).toMatchObject({
    exitCode: 1,
    problems: [{ where: 'tag weekly', what: expect.stringMatching(/^4 due recoveries missing/) as string }],
    page: ['4 due recoveries of any drill between 2026-11-20 and 2026-11-25: tag weekly every 26h'],
  });
});

test('a drill that gets the tag later does not make up for the time in which none had it', async () => {
  await using reports = await SampleReports.create();
  const tagged = named(recoveredSample(), 'late').map((event) =>
    event.event === 'plan' ? { ...event, tags: ['weekly'] } : event,
  );
  await night(reports, 20, UNUSED);
  await night(reports, 25, UNUSED, { drills: [tagged] });
  expect(await judge(reports, 25)).toMatchObject({
    problems: [{ where: 'tag weekly' }],
    page: [expect.stringContaining('4 due recoveries of any drill')],
  });
  await night(reports, 26, UNUSED + pause('from: 2026-11-20, until: 2026-11-24'), { drills: [tagged] });
  expect(await judge(reports, 26)).toMatchObject({ outcome: 'passed', page: [] });
});

test('a drill that has never recovered is no pass, also beside one that has', async () => {
  await using reports = await SampleReports.create();
  await night(reports, 20, NIGHTLY, { drills: [recoveredSample(), named(inconclusiveSample(), 'wiki')] });
  expect(await judge(reports, 20)).toMatchObject({
    outcome: 'not shown',
    exitCode: 0,
    page: ['a first recovery of wiki: tag nightly every 26h'],
  });
  const { directory } = await night(reports, 21, NIGHTLY);
  const later = await night(reports, 22, NIGHTLY);
  expect(await pointOf(8, directory, await pin(reports))).toMatchObject({ outcomes: ['not shown'] });
  expect(await pointOf(8, later.directory, await pin(reports))).toMatchObject({ exitCode: 2 });
});

test('the time of a killed first run counts', async () => {
  await using reports = await SampleReports.create();
  await reports.startRun({ facts: NIGHTLY, startedAt: '2026-11-20T02:15:07.120Z' });
  await night(reports, 25, NIGHTLY);
  expect(await judge(reports, 25)).toMatchObject({
    outcome: 'failed',
    page: [expect.stringContaining('4 due recoveries of total-loss')],
  });
});

test('a retired drill passes beside one that recovers, but not alone', async () => {
  await using reports = await SampleReports.create();
  const rules = 'frequency: [{ tag: nightly, every: 26h }, { drill: old, every: 7d }]\n';
  await night(reports, 20, rules + pause('drill: old, from: 2026-11-01'));
  expect(await judge(reports, 20)).toMatchObject({ outcome: 'passed', page: [] });
  await night(reports, 21, rules + pause('from: 2026-11-01, until: 2099-01-01'));
  expect(await judge(reports, 29)).toMatchObject({
    outcome: 'not shown',
    exitCode: 0,
    page: ['a recent recovery: every drill that has a rule is paused or retired'],
  });
});

test('a past time is judged by the rules of that time, and one before the first run is unproven', async () => {
  await using reports = await SampleReports.create();
  await night(reports, 20, NIGHTLY);
  await night(reports, 28, 'frequency: [{ drill: total-loss, every: 30d }]\n');
  expect(await judge(reports, 15)).toMatchObject({
    outcome: 'not shown',
    exitCode: 2,
    page: [expect.stringContaining('a required frequency')],
  });
  expect(await judge(reports, 25)).toMatchObject({
    outcome: 'failed',
    page: [expect.stringContaining('4 due recoveries')],
  });
});

test('nothing is due before a rule was added, and an old recovery shows nothing for it', async () => {
  await using reports = await SampleReports.create();
  await night(reports, 12, 'system: Shop\n');
  await night(reports, 20, NIGHTLY, { drills: [inconclusiveSample()] });
  expect(await judge(reports, 20)).toMatchObject({
    outcome: 'not shown',
    page: ['a first recovery of total-loss: tag nightly every 26h'],
  });
  await night(reports, 21, NIGHTLY);
  expect(await judge(reports, 21)).toMatchObject({ outcome: 'passed', page: [] });
});

test('a gap stays visible when the files of the runs around it are gone', async () => {
  await using reports = await SampleReports.create();
  for (const day of [15, 20])
    await rm((await night(reports, day, NIGHTLY, { job: `job-${day}` })).directory, { recursive: true });
  await night(reports, 21, NIGHTLY, { job: 'job-21' });
  const doubt = expect.stringMatching(/4 due recoveries .*if the rule applied then/) as string;
  expect(await judge(reports, 21)).toMatchObject({ exitCode: 0, notShown: [doubt], page: [doubt] });
});

test('the page misses what was due in its period, also after a recovery before that period', async () => {
  await using reports = await SampleReports.create();
  const weekly = 'frequency: [{ tag: nightly, every: 7d }]\n';
  for (const day of [15, 25]) await night(reports, day, weekly);
  expect(await judge(reports, 26, 20)).toMatchObject({
    outcome: 'failed',
    page: ['1 due recovery of total-loss between 2026-11-15 and 2026-11-25: tag nightly every 7d'],
  });
  expect((await judge(reports, 26, 24)).page).toEqual([]);
});

test('the restore of an earlier backup is no recovery on the page either', async () => {
  await using reports = await SampleReports.create();
  await night(reports, 20, NIGHTLY);
  await night(reports, 21, NIGHTLY, { drills: [withEarlier(recoveredSample(), 3600)] });
  await night(reports, 22, NIGHTLY);
  expect(await judge(reports, 22)).toMatchObject({
    outcome: 'failed',
    page: [expect.stringContaining('1 due recovery')],
  });
});

test('a merged run does not count the recovery of its part again', async () => {
  await using reports = await SampleReports.create();
  const { directory } = await night(reports, 20, NIGHTLY);
  const target = join(reports.path, 'merged');
  await mkdir(target);
  const key = parseSigningKey(reports.key.privatePem, 'the key of the test');
  await mergeAndSeal([directory], target, { key, facts: null, authority: undefined }, () => undefined);
  expect((await judge(reports, 20)).seen).toEqual([expect.stringMatching(/^total-loss: 1 recovery;/)]);
});
