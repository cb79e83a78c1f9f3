// Which drills a run has: by tag and by what they did when they last ran.
import { afterEach, beforeEach, expect, test } from 'vitest';
import { select, type Selectors } from '../../../../src/runner/select/selection.ts';
import type { DrillResult } from '../../../../src/records/evidence/format/ledger.ts';
import { readLastResults } from '../../../../src/records/history/drill-history.ts';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import {
  daysAfter,
  directoryOf,
  drillResult,
  type Entry,
  ledgerText,
  night,
  reportsWith,
  startOf,
  writeBelow,
} from '../../../support/history/ledger.ts';
import { notRecoveredSample } from '../../../support/report/samples.ts';

const MONDAY = '2026-11-23T02:15:07.000Z';
const TUESDAY = daysAfter(MONDAY, 1);

let directory: Awaited<ReturnType<typeof reportsWith>>;
let reports: string;
beforeEach(async () => {
  directory = await reportsWith([]);
  reports = directory.path;
});
afterEach(() => directory[Symbol.asyncDispose]());

/** Writes a ledger, as it is on a machine that has no files of these runs. */
const remember = (...entries: readonly Entry[]): Promise<void> =>
  writeBelow(reports, 'ledger.jsonl', ledgerText(entries));
const recovered = (drill: string) => drillResult({ drill });
const failed = (drill: string) => drillResult({ drill, verdict: 'not-recovered' });

const selected = async (selectors: Partial<Selectors>): Promise<string[]> => {
  const { drills } = await select({ names: [], tags: [], lastFailed: false, reports, ...selectors });
  return drills.map(({ name }) => name);
};

test('a tag selects the drills that have it, several tags those that have one of them', async () => {
  const smoke = await selected({ tags: ['smoke'] });
  expect(smoke).toEqual(expect.arrayContaining(['single-manager', 'total-loss']));
  expect(smoke).not.toContain('methods.restic');
  expect(await selected({ tags: ['smoke', 'weekly'] })).toEqual(
    expect.arrayContaining(['methods.restic', 'single-manager']),
  );
});

test('names and tags restrict each other', async () => {
  expect(await selected({ names: ['methods.restic', 'single-manager'], tags: ['smoke'] })).toEqual([
    'single-manager',
  ]);
});

test('a schedule without drills selects none, unless one had the tag when it last ran', async () => {
  const selectors = { names: ['single-manager'], tags: ['weekly'], passWithNoDrills: true } as const;
  expect(await selected(selectors)).toEqual([]);
  await remember(...night(MONDAY, [drillResult({ drill: 'single-manager', tags: ['weekly'] })]));
  await expect(selected(selectors)).rejects.toThrow('none of the drills that you named has the tag weekly');
});

test('--last-failed selects what did not recover when it last ran, in any run that the ledger has', async () => {
  await remember(
    ...night(MONDAY, [failed('single-manager'), recovered('total-loss')]),
    ...night(TUESDAY, [
      recovered('single-manager'),
      drillResult({ drill: 'methods.restic', verdict: 'inconclusive' }),
    ]),
    ...night(daysAfter(MONDAY, 1.1), [failed('total-loss')]),
  );
  expect(await selected({ lastFailed: true })).toEqual(['methods.restic', 'total-loss']);
  expect(await selected({ lastFailed: true, names: ['total-loss'] })).toEqual(['total-loss']);
});

test('refuses --last-failed when everything recovered', async () => {
  await remember(...night(MONDAY, [recovered('single-manager')]));
  await expect(selected({ lastFailed: true })).rejects.toMatchObject({
    blame: 'usage',
    message: `no selected drill failed in its last run, according to the results in the directory ${reports}`,
  });
});

test('--last-failed selects what failed in a run before that was killed', async () => {
  const planned = ['total-loss', 'single-manager'];
  await remember(...night(MONDAY, planned.map(recovered)), startOf(TUESDAY, { planned }));
  await expect(selected({ lastFailed: true })).rejects.toMatchObject({ blame: 'usage' });
  const report = { ...buildReport(notRecoveredSample()), name: 'total-loss' };
  await writeBelow(reports, `${directoryOf(TUESDAY)}/total-loss/report.json`, JSON.stringify(report));
  expect(await selected({ lastFailed: true })).toEqual(['total-loss']);
});

test('a ledger that can’t be read stops --last-failed, and no other run', async () => {
  await writeBelow(reports, 'ledger.jsonl/a-directory', '');
  expect(await selected({ names: ['total-loss'] })).toEqual(['total-loss']);
  await expect(selected({ lastFailed: true })).rejects.toThrow('EISDIR');
});

test('the last results are those of the newest run of each drill, without what can’t be read', async () => {
  await remember(
    ...night(MONDAY, [recovered('total-loss'), recovered('single-manager')]),
    ...night(TUESDAY, [drillResult({ verdict: 'not-recovered', total: 104.33 })]),
    startOf(daysAfter(MONDAY, 2), { planned: ['total-loss', 'quorum-loss'] }),
  );
  await writeBelow(reports, `${directoryOf(daysAfter(MONDAY, 2))}/total-loss/report.json`, '{"name":');
  const history = await readLastResults(reports);
  expect([...history.keys()]).toEqual(['single-manager', 'total-loss']);
  expect(history.get('total-loss')?.result).toMatchObject({ verdict: 'not-recovered', total: 104.33 });
});

const SHARDED = ['methods.restic', 'single-manager', 'total-loss'];

/** Returns what the first and the second of two shards run, each after a night of its own. */
async function shardsAfter(
  nights: readonly (readonly DrillResult[])[],
  lastFailed = false,
): Promise<string[][]> {
  const parts: string[][] = [];
  for (const [at, results] of nights.entries()) {
    await remember(...night(MONDAY, results));
    parts.push(await selected({ names: SHARDED, shard: { index: at + 1, of: 2 }, lastFailed }));
  }
  return parts;
}

test('shards with different histories run every drill once', async () => {
  const first = [drillResult({ drill: 'methods.restic', total: 10 }), drillResult({ total: 900 })];
  expect(await shardsAfter([first, [recovered('single-manager')]])).toEqual([
    ['methods.restic', 'total-loss'],
    ['single-manager'],
  ]);
});

test('each shard repeats its own drills that failed', async () => {
  const first = [failed('methods.restic'), failed('total-loss')];
  expect(await shardsAfter([first, [failed('single-manager')]], true)).toEqual([
    ['methods.restic', 'total-loss'],
    ['single-manager'],
  ]);
});

test('a shard records the whole selection, so that merging can detect a drill that no shard ran', async () => {
  const shard = { index: 2, of: 3 };
  const selection = await select({ names: SHARDED, tags: [], lastFailed: false, reports, shard });
  expect(selection.shard).toEqual({ ...shard, selection: SHARDED });
});
