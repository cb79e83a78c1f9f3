// The state of all drills for a monitor, from ledgers of some nights.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { notStartedEntry } from '../../../../src/records/nights/unstarted.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import type { Rules } from '../../../../src/records/nights/overview/status/rules.ts';
import { buildStatus, type Status } from '../../../../src/records/nights/overview/status/status.ts';
import { ownerOf } from '../../../../src/support/owner.ts';
import {
  daysAfter,
  drillResult,
  type Entry,
  ledgerText,
  mergeOf,
  night,
  reportsWith,
  startOf,
  writeBelow,
} from '../../../support/history/ledger.ts';

const MONDAY = '2026-11-23T02:00:00.000Z';
const nightly: Rules = { frequency: [{ tag: 'nightly', every: '26h' }] };

async function statusOf(
  entries: readonly Entry[],
  rules: Rules,
  now: string,
  isDeclared?: (drill: string) => boolean,
): Promise<Status> {
  await using reports = await reportsWith(entries);
  return buildStatus(await readHistory(reports.path), { now, rules, isDeclared }).status;
}

const failed = drillResult({
  verdict: 'not-recovered',
  reason: 'check "rows match" failed: 3 of 500 rows differ',
});
const other = drillResult({ drill: 'quorum-loss' });

test('is 0 if the last run of each drill recovered in time', async () => {
  const status = await statusOf(night(MONDAY, [drillResult()]), nightly, '2026-11-24T03:00:00.000Z');
  expect(status).toMatchObject({ exitCode: 0, problems: [], lastRun: { verdict: 'recovered' } });
  expect(status.drills).toMatchObject([
    {
      drill: 'total-loss',
      state: 'recovered',
      ageSeconds: 25 * 3600,
      requiredSeconds: 26 * 3600,
      overdue: false,
    },
  ]);
});

test('is 1 after a run that could not even record its plan, until the drill has a later result', async () => {
  const statusAfter = async (directory: string) => {
    await using reports = await reportsWith(night(MONDAY, [drillResult()]));
    await mkdir(join(reports.path, directory));
    return buildStatus(await readHistory(reports.path), { now: daysAfter(MONDAY, 1), rules: {} }).status;
  };
  expect(await statusAfter('2026-11-23T12-00-00Z')).toMatchObject({
    exitCode: 1,
    drills: [{ state: 'did not end' }],
  });
  expect(await statusAfter('2026-11-22T12-00-00Z')).toMatchObject({ exitCode: 0 });
});

test('is 1 if the last recovery of a drill is older than allowed', async () => {
  const status = await statusOf(night(MONDAY, [drillResult()]), nightly, '2026-11-24T05:00:00.000Z');
  expect(status.exitCode).toBe(1);
  expect(status.problems).toEqual([
    {
      kind: 'wrong',
      drill: 'total-loss',
      text: 'overdue: it last recovered 27 h ago, but evidence.yml requires a successful run every 26 h. Run the drill, and check its schedule',
    },
  ]);
});

test('does not count the days of a pause', async () => {
  const entries = night(MONDAY, [drillResult()]);
  const at = async (now: string, pause: object) => {
    const pauses = [{ reason: 'no power', 'accepted-by': 'Cleo', ...pause }] as Rules['pauses'];
    return (await statusOf(entries, { ...nightly, pauses }, now)).exitCode;
  };
  const tuesday = { from: '2026-11-24', until: '2026-11-24' };
  expect(await at('2026-11-25T03:00:00.000Z', tuesday)).toBe(0);
  expect(await at('2026-11-25T05:00:00.000Z', tuesday)).toBe(1);
  expect(await at('2026-11-25T03:00:00.000Z', { ...tuesday, drill: 'other' })).toBe(1);
  expect(await at('2027-11-25T03:00:00.000Z', { drill: 'total-loss', from: '2026-11-24' })).toBe(0);
});

test('is 1 if nights stop that nobody asked for in evidence.yml', async () => {
  const nights = Array.from({ length: 7 }, (_, day) => daysAfter(MONDAY, day)).flatMap((at, day) =>
    night(at, [day === 6 ? failed : drillResult()]),
  );
  const tomorrow = await statusOf(nights, {}, '2026-11-30T03:30:00.000Z');
  expect(tomorrow.drills).toMatchObject([{ overdue: false, requiredSeconds: 26 * 3600, isUsual: true }]);
  const later = await statusOf(nights, {}, '2026-11-30T05:00:00.000Z');
  expect(later.exitCode).toBe(1);
  expect(later.problems.at(-1)?.text).toMatch(
    /^overdue: no run since 2026-11-29\. .* a run at least every 26 h\./,
  );
});

test.each<Rules>([
  { frequency: [{ drill: 'total-los', every: '26h' }] },
  { 'objectives-over-time': [{ drill: 'total-los', 'rta-p95-seconds': 90 }] },
  { frequency: [{ drill: 'quorum-loss', every: '26h' }] },
])('is 1 if a rule names a drill that never existed, or was removed: %j', async (rules) => {
  await using reports = await reportsWith(night(MONDAY, [drillResult(), other]));
  const { status } = buildStatus(await readHistory(reports.path), {
    now: MONDAY,
    rules,
    isDeclared: (drill) => drill === 'total-loss',
  });
  expect(status.exitCode).toBe(1);
  expect(status.problems).toMatchObject([
    { kind: 'wrong', text: expect.stringContaining('the drill does not exist') as string },
  ]);
});

test('uses the shortest of the rules for a drill', async () => {
  const rules: Rules = {
    frequency: [
      { tag: 'nightly', every: '26h' },
      { drill: 'total-loss', every: '7d' },
    ],
  };
  const status = await statusOf(night(MONDAY, [drillResult()]), rules, daysAfter(MONDAY, 2));
  expect(status.drills[0]).toMatchObject({ requiredSeconds: 26 * 3600, overdue: true });
});

test('is 1 if the last run of a drill did not recover, and names the last recovered one', async () => {
  const entries = [...night(MONDAY, [drillResult()]), ...night(daysAfter(MONDAY, 1), [failed])];
  const status = await statusOf(entries, {}, daysAfter(MONDAY, 1));
  expect(status).toMatchObject({
    exitCode: 1,
    lastRun: { directory: '2026-11-24T02-00-00Z', verdict: 'not-recovered' },
    lastRecoveredRun: { directory: '2026-11-23T02-00-00Z' },
  });
  expect(status.problems.map(({ text }) => text)).toEqual([
    'not recovered in the run 2026-11-24T02-00-00Z: check "rows match" failed: 3 of 500 rows differ',
  ]);
});

test('says where the further problems of a drill are listed', async () => {
  const entries = night(MONDAY, [{ ...failed, reason: 'a is missing (and 2 more problems)' }]);
  const { problems } = await statusOf(entries, {}, MONDAY);
  expect(problems[0]?.text).toMatch(/: a is missing\. The report of that run lists 2 more problems$/);
});

test('is 1 after a run that started and did not end', async () => {
  const entries = [
    ...night(MONDAY, [drillResult()]),
    startOf(daysAfter(MONDAY, 1), { planned: ['total-loss'] }),
  ];
  const status = await statusOf(entries, {}, daysAfter(MONDAY, 1));
  expect(status).toMatchObject({
    exitCode: 1,
    lastRun: { verdict: 'did not end' },
    drills: [{ state: 'did not end', lastRecovered: { directory: '2026-11-23T02-00-00Z' } }],
  });
});

test('ignores a run that did not end if a later one recovered', async () => {
  const entries = [
    startOf(MONDAY, { planned: ['total-loss'] }),
    ...night(daysAfter(MONDAY, 1), [drillResult()]),
  ];
  expect(await statusOf(entries, {}, daysAfter(MONDAY, 1))).toMatchObject({
    exitCode: 0,
    drills: [{ state: 'recovered' }],
  });
});

test('takes a run for running while its process is there', async () => {
  const now = new Date().toISOString();
  const entries = [startOf(now, { planned: ['total-loss'], owner: ownerOf(process.pid) })];
  const status = await statusOf(entries, {}, now);
  expect(status.lastRun).toMatchObject({ verdict: 'running' });
  expect(status.drills).toMatchObject([{ state: 'never ran' }]);
});

test('does not take a killed run for running because another process has its id now', async () => {
  const now = new Date().toISOString();
  const owner = `${ownerOf(process.pid)}1`;
  const status = await statusOf([startOf(now, { planned: ['total-loss'], owner })], {}, now);
  expect(status).toMatchObject({ exitCode: 1, drills: [{ state: 'did not end' }] });
});

test('is 2 without any run', async () => {
  const status = await statusOf([], nightly, MONDAY);
  expect(status.exitCode).toBe(2);
  expect(status.problems.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^found no runs in the directory /),
    'no drill of this project with the tag nightly ever ran to completion',
  ]);
});

test('is 2 for a drill that a rule names and that never ran, and 1 once its first recovery is due', async () => {
  const rules: Rules = { frequency: [{ drill: 'quorum-loss', every: '7d' }] };
  expect(await statusOf(night(MONDAY, [drillResult()]), rules, daysAfter(MONDAY, 7))).toMatchObject({
    exitCode: 2,
    problems: [{ text: 'never ran to completion. Its first recovery is due by 2026-11-30 02:00 UTC' }],
  });
  const status = await statusOf(night(MONDAY, [drillResult()]), rules, daysAfter(MONDAY, 7.1));
  expect(status.exitCode).toBe(1);
  expect(status.problems).toMatchObject([
    {
      drill: 'quorum-loss',
      text: 'overdue: no recovery of it is recorded, but evidence.yml requires a successful run every 7 d. Run the drill, and check its schedule',
    },
  ]);
});

test('is 2 if the verdict of a night was changed by hand', async () => {
  await using reports = await reportsWith([
    ...night(MONDAY, [failed]),
    ...night(daysAfter(MONDAY, 1), [drillResult()]),
  ]);
  const file = join(reports.path, 'ledger.jsonl');
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll('not-recovered', 'recovered'));
  const { status } = buildStatus(await readHistory(reports.path), { now: daysAfter(MONDAY, 1), rules: {} });
  expect(status).toMatchObject({
    exitCode: 2,
    problems: [{ text: expect.stringContaining('changed or damaged in line 2') }],
  });
});

test('is 2 for a damaged line, and still finds what the others say', async () => {
  await using reports = await reportsWith([]);
  const text = ledgerText([
    ...night(MONDAY, [drillResult()]),
    ...night(daysAfter(MONDAY, 1), [drillResult()]),
  ]);
  const lines = text.split('\n');
  await writeBelow(
    reports.path,
    'ledger.jsonl',
    [lines[0], lines[1]?.slice(9), lines[2], lines[3], ''].join('\n'),
  );
  const { status } = buildStatus(await readHistory(reports.path), { now: MONDAY, rules: {} });
  expect(status).toMatchObject({ exitCode: 2, drills: [{ state: 'recovered' }] });
  expect(status.problems.map(({ text: words }) => words)).toEqual([
    'the ledger was changed or damaged in line 2, so results may be missing here. A drill that has run and recovered may therefore be shown as "never ran" or "overdue". Check the ledger with `node src/cli/start.mjs verify <reports directory>`',
  ]);
});

test('ignores half a line at the end', async () => {
  await using reports = await reportsWith(night(MONDAY, [drillResult()]));
  const { appendFile } = await import('node:fs/promises');
  await appendFile(`${reports.path}/ledger.jsonl`, '{"at":"2026-11-24T02:0');
  const { status } = buildStatus(await readHistory(reports.path), { now: MONDAY, rules: {} });
  expect(status.exitCode).toBe(0);
});

test('does not count a drill twice that was merged from shards', async () => {
  const shard = night(MONDAY, [drillResult({ verdict: 'inconclusive', shard: '1/2' })]);
  const merge = mergeOf(daysAfter(MONDAY, 0.1), [MONDAY], night(MONDAY, [drillResult()]));
  const status = await statusOf([...shard, merge], {}, MONDAY);
  expect(status).toMatchObject({ exitCode: 0, drills: [{ rta: { count: 1 } }] });
});

test('finds a failure that is newer than the shards of a run that was merged after it', async () => {
  const old = night(MONDAY, [drillResult()]);
  const entries = [...old, ...night(daysAfter(MONDAY, 1), [failed]), ...night(daysAfter(MONDAY, 2), [other])];
  const status = await statusOf([...entries, mergeOf(daysAfter(MONDAY, 3), [MONDAY], old)], {}, MONDAY);
  expect(status).toMatchObject({
    exitCode: 1,
    lastRun: { directory: '2026-11-25T02-00-00Z' },
    drills: [{ drill: 'quorum-loss' }, { state: 'not-recovered', rta: { count: 1 } }],
  });
});

test('finds runs of which the ledger has no start: merged from other machines, or started on a full disk', async () => {
  const [, end] = night(daysAfter(MONDAY, 1), [failed]);
  const merge = mergeOf(daysAfter(MONDAY, 2), [MONDAY], night(MONDAY, [drillResult(), other]));
  if (!end) throw new Error('expected an end');
  expect(await statusOf([end], {}, MONDAY)).toMatchObject({
    exitCode: 1,
    lastRun: { at: daysAfter(MONDAY, 1) },
  });
  expect(await statusOf([merge], {}, MONDAY)).toMatchObject({ exitCode: 0, drills: [{}, {}] });
  // Older and newer runs that have a start must not hide the failure.
  const around = [...night(MONDAY, [drillResult()]), end, ...night(daysAfter(MONDAY, 2), [other])];
  expect(await statusOf(around, {}, MONDAY)).toMatchObject({
    exitCode: 1,
    drills: [{ state: 'recovered' }, { state: 'not-recovered' }],
  });
});

test('finds a failure whose start is damaged in the ledger', async () => {
  await using reports = await reportsWith([]);
  const entries = [...night(MONDAY, [drillResult()]), ...night(daysAfter(MONDAY, 1), [failed])];
  const lines = ledgerText(entries).split('\n');
  await writeBelow(reports.path, 'ledger.jsonl', lines.with(2, lines[2]?.slice(9) ?? '').join('\n'));
  const { status } = buildStatus(await readHistory(reports.path), { now: MONDAY, rules: {} });
  expect(status).toMatchObject({ exitCode: 1, drills: [{ state: 'not-recovered' }] });
});

test('has no problem with a drill that the project no longer has', async () => {
  const now = daysAfter(MONDAY, 30);
  await using reports = await reportsWith([
    ...night(MONDAY, [drillResult({ rta: 500 })]),
    ...night(daysAfter(MONDAY, 1), [failed]),
    ...night(now, [other]),
  ]);
  const { status, drills } = buildStatus(await readHistory(reports.path), {
    now,
    rules: { ...nightly, 'objectives-over-time': [{ tag: 'nightly', 'rta-p95-seconds': 90 }] },
    isDeclared: (drill) => drill === 'quorum-loss',
  });
  expect(status).toMatchObject({ exitCode: 0, drills: [{}, { state: 'retired', overdue: false }] });
  expect(drills).toMatchObject([{ drill: 'quorum-loss' }]);
});

test('names the finding of a drill that was renamed before anybody closed it', async () => {
  const failed = drillResult({ drill: 'shop', verdict: 'not-recovered' });
  const entries = [
    ...night(MONDAY, [failed]),
    ...night(daysAfter(MONDAY, 1), [drillResult({ drill: 'store' })]),
  ];
  const status = await statusOf(entries, {}, daysAfter(MONDAY, 1), (drill) => drill === 'store');
  expect(status.drills).toMatchObject([
    { drill: 'shop', state: 'retired', openFinding: { directory: '2026-11-23T02-00-00Z' } },
    { drill: 'store', openFinding: null },
  ]);
});

test('is 2 if the project no longer has any drill with the tag of a rule', async () => {
  await using reports = await reportsWith(night(MONDAY, [drillResult()]));
  const history = await readHistory(reports.path);
  const { status } = buildStatus(history, { now: MONDAY, rules: nightly, isDeclared: () => false });
  expect(status).toMatchObject({
    exitCode: 2,
    problems: [{ text: 'no drill of this project with the tag nightly ever ran to completion' }],
  });
});

test('measures objectives over the last recoveries at their 95th percentile', async () => {
  const entries = Array.from({ length: 30 }, (_, i) =>
    night(daysAfter(MONDAY, i), [drillResult({ rta: i < 10 ? 500 : 30 + i })]),
  ).flat();
  const within = await statusOf(
    entries,
    { 'objectives-over-time': [{ tag: 'nightly', 'rta-p95-seconds': 58 }] },
    daysAfter(MONDAY, 30),
  );
  expect(within).toMatchObject({ exitCode: 0, drills: [{ rta: { count: 20, median: 49, p95: 58 } }] });
  const missed = await statusOf(
    entries,
    { 'objectives-over-time': [{ drill: 'total-loss', 'rta-p95-seconds': 57 }] },
    daysAfter(MONDAY, 30),
  );
  expect(missed.exitCode).toBe(1);
  expect(missed.problems.map(({ text }) => text)).toEqual([
    'the 95th percentile of its RTA (from 20 recoveries) is 58.0 s, which is over your limit of 57 s. Find the cause in the reports, or raise the limit',
  ]);
});

test('does not count a run that was withdrawn because its request was wrong', async () => {
  const [start] = night(daysAfter(MONDAY, 1), [drillResult()]);
  if (start?.event !== 'start') throw new Error('expected a start');
  const { run, directory } = start;
  const withdrawn = {
    event: 'removed',
    run,
    directory,
    statement: null,
    reason: 'nothing was started: a wrong option',
  } as const;
  const entries = [
    ...night(MONDAY, [drillResult()]),
    start,
    { ...withdrawn, at: new Date(Date.parse(start.at) + 2000).toISOString() },
  ];
  expect(await statusOf(entries, {}, daysAfter(MONDAY, 1))).toMatchObject({
    exitCode: 0,
    lastRun: { directory: '2026-11-23T02-00-00Z' },
    drills: [{ state: 'recovered' }],
  });
});

test('takes the newest run for the last one, where the ledger of two machines has them in another order', async () => {
  const [monday, tuesday] = [MONDAY, daysAfter(MONDAY, 1)];
  await using reports = await reportsWith([
    ...night(tuesday, [drillResult()]),
    ...night(monday, [drillResult({ verdict: 'not-recovered' })]),
  ]);
  const runs = [...(await readHistory(reports.path)).runs()];
  expect(runs.map(({ startedAt }) => startedAt)).toEqual([tuesday, monday]);
});

test('is 2 if the last night started nothing, until a run starts', async () => {
  const at = daysAfter(MONDAY, 1);
  const missed = { ...notStartedEntry('2026-11-24T02-00-00Z', 'evidence.yml, line 3: unknown field'), at };
  const first = [...night(MONDAY, [drillResult()]), missed];
  const status = await statusOf(first, {}, at);
  expect(status).toMatchObject({
    exitCode: 2,
    problems: [{ text: 'the last night: nothing was started: evidence.yml, line 3: unknown field' }],
  });
  const next = night(daysAfter(MONDAY, 2), [drillResult()]);
  expect((await statusOf([...first, ...next], {}, daysAfter(MONDAY, 2))).exitCode).toBe(0);
});
