// A check that had nothing to compare is shown as "not checked" with its reason, and never counts as passed.
import { expect, test } from 'vitest';
import { endMessage } from '../../../../src/records/nights/notify/message.ts';
import { toMarkdown } from '../../../../src/records/nights/notify/text.ts';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { renderIndex, renderReport } from '../../../../src/pipeline/report/html.ts';
import { renderJunit } from '../../../../src/pipeline/report/junit.ts';
import { buildRun } from '../../../../src/pipeline/report/run.ts';
import { adviseOn } from '../../../../src/pipeline/report/view/advice.ts';
import { createPalette } from '../../../../src/terminal/palette.ts';
import { formatDrill } from '../../../../src/terminal/summary.ts';
import { writeTests } from '../../../../src/vitest/write-tests.ts';
import { NO_WEB_SERVER, storedSample, storedSampleWith } from '../../../support/report/stored.ts';

const report = buildReport(storedSampleWith(NO_WEB_SERVER));
const run = buildRun([report]);
const message = endMessage({ system: 'Shop', link: null }, 'run', run, new Map([['shop', 'recovered']]));
const textOf = (html: string): string => html.replaceAll(/<style>[^]*?<\/style>|<[^>]+>/g, ' ');

test.for<[string, string, string]>([
  ['the report page', textOf(renderReport(report)), '2 of 2'],
  ['the run page', textOf(renderIndex(run, 'run')), '2 checks '],
  [
    'the terminal',
    formatDrill(report, createPalette()).join('\n'),
    'checks: 2 passed, 1 not checked (3 in total)',
  ],
  ['JUnit', renderJunit(run), '<skipped message="not checked: '],
  ['vitest', writeTests('shop.drill.yml', [report]), 'context.skip("not checked: '],
  ['a notification', toMarkdown(message), '2 checks '],
])('%s shows it with its reason', ([, text, expected]) => {
  expect(text).toMatch(/not checked/i);
  expect(text).toContain(NO_WEB_SERVER.detail);
  expect(text).toContain(expected);
  expect(text).not.toMatch(/(?<!0 )unproven/i);
});

test('changes neither verdict nor advice, and triggers no notification', () => {
  expect(message).toMatchObject({ verdict: 'recovered', changed: false });
  expect(adviseOn(report)).toBe(adviseOn(buildReport(storedSample())));
  expect(renderReport(report)).toContain('<tr class="neutral">');
});

test('still counts as unproven in run.json', () => {
  expect(run.failures[0]?.rows[0]?.checks).toEqual({ passed: 2, failed: 0, unproven: 1, notChecked: 1 });
});

test('stays a warning if the check saw a problem', () => {
  const detail = 'web answers with status 500';
  const seen = buildReport(
    storedSampleWith({ ...NO_WEB_SERVER, detail, findings: [{ text: detail, is: 'remark' }] }),
  );
  expect(adviseOn(seen)).toContain(`a page fails: ${detail}`);
  expect(renderReport(seen)).toContain('<tr class="open">');
});

test('is an error if the check is required', () => {
  const required = buildReport(storedSampleWith({ ...NO_WEB_SERVER, required: true }));
  expect(required.verdict).toBe('inconclusive');
  expect(renderJunit(buildRun([required]))).toContain('<error message="not checked: ');
  expect(formatDrill(required, createPalette()).join('\n')).toContain('not checked (required): ');
});
