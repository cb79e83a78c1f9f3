// Whether drills recover as often as they have to: a run's statement, `status` and `verify` say the same, from a ledger without the files
// of its runs.
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { payloadOf } from '../../../../src/records/evidence/format/bundle.ts';
import { EvidencePredicate } from '../../../../src/records/evidence/format/predicate.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import { buildStatus } from '../../../../src/records/nights/overview/status/status.ts';
import { parseFacts } from '../../../../src/records/evidence/load-facts.ts';
import { notRecoveredSample, recoveredSample } from '../../../support/report/samples.ts';
import { SampleReports } from '../../../support/evidence/signed-run.ts';
import { pin, pointOf } from '../../../support/evidence/verified.ts';
import { daysAfter, drillResult, ledgerText, night, writeBelow } from '../../../support/history/ledger.ts';

const TONIGHT = '2026-11-24T02:15:07.120Z';
const EVERY = '50h';

/** Which of the two nightly drills recovered: three nights ago, two nights ago and last night. */
type Nights = readonly (readonly ('total-loss' | 'single-manager')[])[];

/** Makes tonight's run after these nights. */
async function judge(nights: Nights) {
  await using reports = await SampleReports.create();
  const entries = nights.flatMap((recovered, index) =>
    night(
      daysAfter(TONIGHT, index - nights.length),
      (['total-loss', 'single-manager'] as const).map((drill) =>
        drillResult({ drill, verdict: recovered.includes(drill) ? 'recovered' : 'not-recovered' }),
      ),
    ),
  );
  await writeBelow(reports.path, 'ledger.jsonl', ledgerText(entries));
  const rules = { frequency: [{ tag: 'nightly' as const, every: EVERY }] };
  const { status } = buildStatus(await readHistory(reports.path), { now: TONIGHT, rules });
  const facts = `frequency: [{ tag: nightly, every: ${EVERY} }]\n`;
  const { directory } = await reports.addRun({ startedAt: TONIGHT, facts });
  const bundle = await readFile(join(directory, 'evidence.sigstore.json'), 'utf8');
  const { predicate } = JSON.parse(payloadOf(bundle)) as { predicate: unknown };
  const { problems } = await pointOf(8, directory, await pin(reports));
  return {
    cadence: EvidencePredicate.parse(predicate).integrity.cadence,
    overdue: status.drills.flatMap(({ drill, overdue }) => (overdue ? drill : [])),
    missing: problems.map(({ where }) => where),
  };
}

test('two drills that recovered on different nights are in time', async () => {
  const both = ['total-loss', 'single-manager'] as const;
  expect(await judge([both, ['total-loss'], ['single-manager']])).toEqual({
    cadence: [
      {
        of: 'tag nightly',
        every: EVERY,
        drill: 'total-loss',
        previous: daysAfter(TONIGHT, -2),
        ageSeconds: 2 * 86_400,
        overdue: false,
      },
    ],
    overdue: [],
    missing: [],
  });
});

test('a drill is overdue although another one with its tag recovers each night', async () => {
  const both = ['total-loss', 'single-manager'] as const;
  expect(await judge([both, ['single-manager'], ['single-manager']])).toMatchObject({
    cadence: [{ drill: 'total-loss', previous: daysAfter(TONIGHT, -3), overdue: true }],
    overdue: ['total-loss'],
    missing: ['tag nightly: total-loss'],
  });
});

test('a drill that never recovered is overdue after one interval, and one without a result is not known', async () => {
  expect(await judge([['single-manager']])).toMatchObject({ cadence: [{ overdue: false }], overdue: [] });
  expect(await judge([['single-manager'], ['single-manager'], ['single-manager']])).toMatchObject({
    cadence: [{ drill: 'total-loss', previous: null, ageSeconds: null, overdue: true }],
    overdue: ['total-loss'],
  });
  expect(await judge([])).toMatchObject({ cadence: [{ drill: null, previous: null, overdue: null }] });
});

describe('`status` and `verify` let a recovery become due at the same moment', () => {
  const BY_NAME = 'frequency: [{ drill: total-loss, every: 7d }]\n';
  const BY_TAG = 'frequency: [{ tag: nightly, every: 7d }]\n';
  const OF_OTHER = 'frequency: [{ drill: quorum-loss, every: 7d }]\n';
  const [GREEN, RED] = [recoveredSample(), notRecoveredSample()];

  const statusAt = async ({ path }: SampleReports, facts: string, now: string, ledger?: string) =>
    buildStatus(await readHistory(path, ledger), { now, rules: parseFacts(facts, 'evidence.yml') }).status;

  /** The night after it is red. @param facts of both @param before the facts of a run that recovered a month ago */
  async function runTonight(sample: typeof GREEN, facts: string, before?: string): Promise<SampleReports> {
    const reports = await SampleReports.create();
    if (before !== undefined) await reports.addRun({ startedAt: daysAfter(TONIGHT, -30), facts: before });
    await reports.addRun({ startedAt: TONIGHT, drills: [sample], facts });
    await reports.addRun({ startedAt: daysAfter(TONIGHT, 1), drills: [RED], facts });
    return reports;
  }

  test.for([
    ['after a recovery', GREEN, BY_NAME, undefined],
    ['for a drill with a tag that has never recovered', RED, BY_TAG, undefined],
    ['for a drill that has never run', GREEN, OF_OTHER, undefined],
    ['for a rule that is newer than the ledger', GREEN, OF_OTHER, BY_TAG],
    ['for a rule that is newer than the last recovery', RED, BY_NAME, BY_TAG],
  ] as const)('%s', async ([, sample, facts, before]) => {
    await using reports = await runTonight(sample, facts, before);
    const { drills } = await statusAt(reports, facts, TONIGHT);
    const due = Date.parse(drills.find(({ dueBy }) => dueBy !== null)?.dueBy ?? '');
    expect((due - Date.parse(TONIGHT)) / 86_400_000).toBeCloseTo(7, 1);
    const judgeAt = async (now: number) => ({
      status: (await statusAt(reports, facts, new Date(now).toISOString())).drills.some((one) => one.overdue),
      verify: (await pointOf(8, reports.path, await pin(reports, { now }))).problems.length > 0,
    });
    expect(await judgeAt(due - 1000)).toEqual({ status: false, verify: false });
    expect(await judgeAt(due + 1000)).toEqual({ status: true, verify: true });
  });

  test('`status` dates a rule by the ledger or by the plans, and without both by the oldest run', async () => {
    await using reports = await runTonight(GREEN, OF_OTHER, BY_TAG);
    const isOverdue = async (ledger?: string): Promise<boolean> =>
      (await statusAt(reports, OF_OTHER, daysAfter(TONIGHT, 1), ledger)).drills.some((one) => one.overdue);
    const ledger = await readFile(join(reports.path, 'ledger.jsonl'), 'utf8');
    const withoutRules = ledger.replaceAll(/"rules":\[.*?\],/g, '');
    expect(await isOverdue(withoutRules)).toBe(false);
    const oldest = (await readHistory(reports.path)).runs().toArray().at(-1);
    await rm(join(reports.path, oldest?.directory ?? 'none'), { recursive: true });
    expect(await isOverdue()).toBe(false);
    expect(await isOverdue(withoutRules)).toBe(true);
  });
});
