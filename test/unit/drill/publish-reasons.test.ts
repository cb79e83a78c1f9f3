// A finding on its way from a check to the journal, the page and the webhook.
import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../src/drill/events.ts';
import { reasonsOfError } from '../../../src/drill/publish-reasons.ts';
import { rewordEvent } from '../../../src/drill/reword-event.ts';
import { runCheck } from '../../../src/drill/run-check.ts';
import { detailOf } from '../../../src/model/check-messages.ts';
import type { Check, Observation } from '../../../src/model/check.ts';
import { defineFindings } from '../../../src/model/finding.ts';
import { observed, unproven } from '../../../src/model/observation.ts';
import { buildReport } from '../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../src/pipeline/report/html.ts';
import { buildRun } from '../../../src/pipeline/report/run.ts';
import { endMessage } from '../../../src/records/nights/notify/message.ts';
import { finding, reworded } from '../../../src/support/errors.ts';
import { codesOf } from '../../support/findings.ts';
import { recoveredSample } from '../../support/report/samples.ts';

const found = defineFindings({
  'files-lost': ({ subject, files }: { subject: string; files: readonly string[] }) => ({
    text: `${subject} lacks ${files.length} files, first ${files[0]}`,
    advice: 'Save them',
  }),
});
const lost = found('files-lost', { subject: 'shop_uploads', files: ['logo.png', 'customer-smith.pdf'] });
const failing = observed({ compared: 9, differences: [lost] });

const checkOf = (seen: Observation, more: Partial<Check> = {}): Check => ({
  name: 'files exist',
  required: true,
  doesNotProve: '',
  covers: [],
  observe: async () => seen,
  ...more,
});

test('records the code and the parameters beside the text, without a string that the text hides', async () => {
  const result = await runCheck(checkOf(failing));
  expect(result.differences).toEqual(['shop_uploads lacks 2 files, first logo.png. What to do: Save them']);
  expect(result.reasons).toMatchObject([
    { code: 'files-lost', subject: 'shop_uploads', params: { files: ['logo.png', '…'] }, is: 'fault' },
  ]);
  expect(JSON.stringify(result)).not.toContain('smith');
});

test('drops a finding whose text a wrapping check has hidden', async () => {
  const result = await runCheck(checkOf({ ...failing, differences: ['files are lost'] }));
  expect(JSON.stringify(result)).not.toContain('logo.png');
});

test('records no fault for a check that has to differ, and a code if all is equal', async () => {
  expect(codesOf(await runCheck(checkOf(failing, { mustDiffer: true })))).toEqual([]);
  const equal = checkOf({ compared: 9, differences: [] }, { mustDiffer: true });
  expect(codesOf(await runCheck(equal))).toEqual(['equal-but-must-differ']);
});

test('ignores `reasons` and `message` of another shape in a drill’s own check', async () => {
  const own = { compared: 1, differences: ['x'], reasons: ['x', null], message: 'x' } as never;
  const result = await runCheck(checkOf(own));
  expect(result.result).toBe('fail');
  expect(Object.keys(result)).not.toContain('reasons');
});

test('takes the advice from the finding, whatever a name contains', async () => {
  const odd = { ...found('files-lost', { subject: 'a. What to do: b', files: ['c'] }), advice: undefined };
  expect(detailOf(await runCheck(checkOf(observed({ compared: 1, differences: [odd] }))))).toEqual({
    text: odd.text,
  });
});

test('adds the advice of a check to its doubts', async () => {
  const result = await runCheck(checkOf(unproven(lost), { adviceIfUnproven: 'Use `files()`' }));
  expect(detailOf(result).advice).toEqual(['Save them. Use `files()`']);
  expect(result.reasons?.[0]?.advice).toEqual(['Save them. Use `files()`']);
});

test('rewords the subject and the parameters with the text, and never the code', async () => {
  const event = { event: 'check', check: await runCheck(checkOf(failing)) };
  const { check } = rewordEvent(event, (text) => text.replaceAll(/shop_|logo|files-/g, ''));
  expect(check.reasons).toMatchObject([
    { code: 'files-lost', subject: 'uploads', params: { files: ['.png', '…'] } },
  ]);
  expect(detailOf(check).text).toBe('uploads lacks 2 files, first .png');
});

test('records the findings of an error that its reason shows, also after it was reworded', () => {
  const hidden = found('files-lost', { subject: 'secrets', files: ['key'] });
  const error = reworded(
    finding(lost.text, { code: 'stopped', findings: [lost, hidden] }),
    `first: ${lost.text}`,
  );
  expect(reasonsOfError(error, { reason: error.message, blame: 'finding' }).reasons).toMatchObject([
    { code: 'files-lost', is: 'fault', params: { files: ['logo.png', '…'] } },
  ]);
});

test('gives the page and the webhook each code, and that of an error', async () => {
  const check = await runCheck(
    checkOf(
      observed({
        compared: 9,
        differences: [lost, found('files-lost', { subject: 'shop_uploads', files: ['a'] })],
      }),
    ),
  );
  const events = recoveredSample();
  const t = events.at(-1)?.t ?? 0;
  const added: JournalEvent[] = [
    { t, event: 'check', check },
    { t, event: 'failed', phase: 'verify', blame: 'finding', code: 'dump-refused', reason: 'no', detail: '' },
  ];
  const report = buildReport(events.toSpliced(-1, 0, ...added));
  expect(renderReport(report)).toContain('<em>Codes</em> <code>files-lost</code></p>');
  const { drills } = endMessage({ system: undefined, link: null }, 'run', buildRun([report]), new Map());
  expect(drills[0]?.codes).toEqual([
    { code: 'dump-refused', is: 'fault' },
    { code: 'files-lost', subject: 'shop_uploads', is: 'fault', check: 'files exist' },
  ]);
});
