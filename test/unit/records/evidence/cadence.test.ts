// Whether drills recover as often as they have to: a run's statement, `status` and `verify` say the same, from a ledger without the files
// of its runs.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { payloadOf } from '../../../../src/records/evidence/format/bundle.ts';
import { EvidencePredicate } from '../../../../src/records/evidence/format/predicate.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import { buildStatus } from '../../../../src/records/nights/overview/status/status.ts';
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

test('a drill that ran and never recovered is overdue, and one without a result is not known', async () => {
  expect(await judge([['single-manager']])).toMatchObject({
    cadence: [{ drill: 'total-loss', previous: null, ageSeconds: null, overdue: true }],
    overdue: ['total-loss'],
  });
  expect(await judge([])).toMatchObject({ cadence: [{ drill: null, previous: null, overdue: null }] });
});
