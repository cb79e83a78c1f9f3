// What the page of a backup job drill says if its failure is no total loss.
import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../../src/drill/events.ts';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../../src/pipeline/report/html.ts';
import { adviseOn } from '../../../../src/pipeline/report/view/advice.ts';
import {
  failureSample,
  NODE_LOST,
  powerCutSample,
  TOTAL_LOSS,
  UNSYNCED,
} from '../../../support/report/disasters.ts';
import { jobSample, LOST_ROWS } from '../../../support/report/job.ts';
import { textOf } from '../../../support/report/page-text.ts';

const firstScreen = (events: readonly JournalEvent[]): string =>
  textOf(renderReport(buildReport(events)).split('</header>')[0] ?? '');
const adviceFor = (events: readonly JournalEvent[]): string => adviseOn(buildReport(events));

test('says what the lab did not test, and which failures do not apply', () => {
  expect(firstScreen(powerCutSample())).toContain(`Not checked ${UNSYNCED}`);
  expect(textOf(renderReport(buildReport(powerCutSample())))).toContain('the drill has only one manager');
});

test('calls nothing restored if the recovery read no backup', () => {
  const text = firstScreen(powerCutSample(LOST_ROWS));
  expect(text).toContain('Backup None was restored');
  expect(text).toMatch(/Found Expected db failed 50 rows 53 in the fixtures \(3 missing, 2 changed/);
  expect(firstScreen(failureSample(NODE_LOST))).toContain('Backup Made by your backup job');
});

test('blames the backup job for missing data only as far as the recovery used the backup', () => {
  expect(adviceFor(powerCutSample(LOST_ROWS))).toMatch(
    /^The recovery restored nothing.* placement constraint/,
  );
  expect(adviceFor(powerCutSample(LOST_ROWS))).not.toContain('backup job');
  expect(adviceFor(failureSample(NODE_LOST, LOST_ROWS))).toMatch(/backup job save it.* placement constraint/);
  expect(adviceFor(failureSample(TOTAL_LOSS, LOST_ROWS))).toBe(adviceFor(jobSample(LOST_ROWS)));
});

test.for([
  ['services-run', /restart policy/],
  ['expectation', /does not work after this failure/],
  ['own-check', /Fix the compose files or the recovery procedure/],
] as const)('advises on the application if the check %s fails without a restore', ([kind, advice]) => {
  expect(adviceFor(powerCutSample({ result: 'fail', ...(kind !== 'own-check' && { kind }) }))).toMatch(
    advice,
  );
});

test('does not excuse lost writes with a backup that was not restored', () => {
  const lossy = failureSample({ name: 'power-cut', failure: 'power cut', restores: true })
    .filter(({ event }) => event !== 'artifact')
    .map((event) =>
      event.event === 'plan' ? { ...event, objectives: { rtoSeconds: 90, rpoSeconds: 1 } } : event,
    );
  expect(firstScreen(lossy)).toContain('20 of 520 markers lost');
  expect(adviceFor(lossy)).toContain('save its data to disk more often');
  expect(firstScreen(failureSample(NODE_LOST))).toContain(
    'written after the backup were not restored, as expected',
  );
});
