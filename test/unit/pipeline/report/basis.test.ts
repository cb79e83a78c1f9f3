// A verdict names what the restored data was compared with.
import { expect, test } from 'vitest';
import { advised } from '../../../support/findings.ts';
import { buildChanges } from '../../../../src/pipeline/report/view/drill/changes-view.ts';
import type { CheckResult } from '../../../../src/model/check.ts';
import type { Comparison } from '../../../../src/model/contents.ts';
import type { ProductionFact } from '../../../../src/model/production.ts';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { renderReport } from '../../../../src/pipeline/report/html.ts';
import { createPalette } from '../../../../src/terminal/palette.ts';
import { formatDrill } from '../../../../src/terminal/summary.ts';
import { recoveredSample } from '../../../support/report/samples.ts';
import { storedSample, storedSampleWith } from '../../../support/report/stored.ts';

type Part = Partial<CheckResult>;
const NOT_CHECKED = { result: 'unproven', notChecked: true, required: false, compared: 0 } as const;
const matches = (subject: string, more: Part = {}): Part => ({
  kind: 'matches-production',
  subject,
  ...more,
});
const hasAll = (subject: string, production = false): Part => ({
  kind: 'has-all',
  subject,
  comparison: { of: subject, production, backups: 2, last: null, changes: [] },
});
const reportOf = (checks: readonly Part[], production: Partial<ProductionFact> = {}) =>
  buildReport(
    storedSample().toSpliced(
      -3,
      0,
      ...checks.flatMap((one) => storedSampleWith(one).findLast(({ event }) => event === 'check') ?? []),
      { t: 30, event: 'production', manifests: [], otherImages: [], ...production },
    ),
  );
const outputsOf = (report: ReturnType<typeof reportOf>): string[] => [
  renderReport(report),
  formatDrill(report, createPalette(process.stdout)).join('\n'),
];

test.for<[string, Part[], string, boolean]>([
  [
    'not compared with production or earlier backups',
    [{ kind: 'has-all', subject: 'db', ...NOT_CHECKED }],
    'nothing',
    false,
  ],
  [
    'compared with earlier backups, not compared with production',
    [hasAll('db'), matches('db', NOT_CHECKED), matches('manifest')],
    'earlier-backups',
    false,
  ],
  ['compared with production', [matches('db'), hasAll('db'), hasAll('uploads', true)], 'production', false],
  [
    'compared with production (except uploads)',
    [matches('db'), hasAll('db'), hasAll('uploads')],
    'production',
    true,
  ],
  [
    'compared with production',
    [{ kind: 'runbook-works' }, hasAll('/srv/backup'), matches('manifest'), matches('uploads')],
    'production',
    false,
  ],
])('a stored backup: %s', ([sentence, checks, comparedWith, isPartial]) => {
  const { reason, basis } = reportOf(checks);
  expect(reason.slice(-sentence.length - 2)).toBe(`; ${sentence}`);
  expect(basis).toMatchObject({ comparedWith, isPartial });
});

test('a comparison that ends with a doubt was still made, and its advice is about the data', () => {
  const findings = [{ is: 'doubt', text: 'table orders is gone', accept: 'accept shop db/orders' }] as const;
  const report = reportOf([{ ...hasAll('db'), result: 'unproven', compared: 0, findings }]);
  expect(report.basis).toMatchObject({ comparedWith: 'earlier-backups' });
  for (const output of outputsOf(report)) expect(output).toContain('--last-good');
});

test('a partial listing and a node without a manifest make the basis partial', () => {
  const checks = [matches('uploads', { excluded: [{ what: 'timed out', count: 1 }] }), hasAll('uploads')];
  const { reason, basis } = reportOf(checks, { nodesWithoutManifest: ['web-2'] });
  expect(reason).toContain('compared with production (except part of uploads, node web-2)');
  expect(basis?.isPartial).toBe(true);
});

test('a drill that seeds its data compares with fixtures', () => {
  expect(buildReport(recoveredSample()).basis).toEqual({ comparedWith: 'fixtures', isPartial: false });
});

test('a red result shows its basis, the finding and its accept command', () => {
  const text = 'uploads lacks the directory avatars';
  const report = reportOf([
    matches('uploads', {
      result: 'fail',
      mismatched: 1,
      differences: [text],
      findings: [{ is: 'fault', text, accept: 'accept shop avatars' }],
    }),
  ]);
  expect(report.reason).toBe(text);
  for (const output of outputsOf(report)) {
    expect(output).toMatch(/(?<!not )compared with production|Compared with<\/dt><dd><b>Production/);
    expect(output).toContain('accept shop avatars');
  }
  expect(renderReport(report)).toContain('Does the backup have what production had?');
  expect(renderReport(report)).not.toContain('Can the application use its data?');
});

test('another image is only a warning', () => {
  const report = reportOf([matches('db')], {
    manifests: [{ node: 'web-1', path: '/manifest.json.gz', recordedAt: '2026-12-20T02:30:00Z' }],
    otherImages: [{ service: 'db', production: 'sha256:aa', lab: 'sha256:bb' }],
  });
  expect(report.verdict).toBe('recovered');
  for (const output of outputsOf(report))
    expect(output).toContain('db ran a different image in the drill than in production (bb instead of aa)');
});

test('keeps the line to add out of the terminal summary of a red drill', () => {
  const advice = { command: 'swarm-drill manifest --output here', note: '' };
  const report = { ...reportOf([hasAll('db')], { advice }), verdict: 'not-recovered' } as const;
  expect(formatDrill(report, createPalette()).join('\n')).not.toContain(advice.command);
});

test('gives the line to add, unless the job already counts production', () => {
  const advice = { command: 'swarm-drill manifest --output here', note: '' };
  for (const output of outputsOf(reportOf([hasAll('db')], { advice })))
    expect(output).toContain(advice.command);
  for (const output of outputsOf(reportOf([hasAll('db', true)], { advice })))
    expect(output).not.toContain(advice.command);
});

test('the page shows the advice of a finding below it, and not in the headline', () => {
  const report = reportOf([
    matches('db', {
      result: 'fail',
      mismatched: 2,
      differences: [advised('a is lost', 'Save a'), 'b is lost'],
    }),
  ]);
  expect(report.reason).toBe('a is lost. What to do: Save a (and 1 more problem)');
  const page = renderReport(report);
  expect(page).toContain('<p class="reason">A is lost (and 1 more problem).</p>');
  expect(page).toContain('<li>a is lost<small>Save a</small></li>');
});

test('does not say that no count has changed if files are assumed to have been deleted', () => {
  const deleted = {
    code: 'files-assumed-deleted',
    params: { files: 11 },
    is: 'remark',
    text: '11 files',
  } as const;
  const changesWith = (more: Part) =>
    buildChanges(reportOf([hasAll('uploads', true), matches('uploads', more)]));
  expect(changesWith({})).toMatchObject({ rows: [] });
  expect(changesWith({ reasons: [deleted] })).toBeNull();
});

const compared = (subject: string, more: Partial<Comparison>): Part => ({
  kind: 'has-all',
  subject,
  comparison: { of: subject, production: false, backups: 0, last: null, changes: [], ...more },
});
const EARLIER = { backups: 8, counted: 8, last: '2026-12-21T02:00:00.000Z' };

test('says that no count has changed only of what an earlier backup shows it for', () => {
  const db = compared('db', { production: true });
  for (const output of outputsOf(reportOf([db]))) expect(output).not.toContain('no row or file count');
  for (const output of outputsOf(reportOf([db, compared('uploads', EARLIER)])))
    expect(output).toContain('no row or file count (uploads) has changed');
  for (const output of outputsOf(reportOf([compared('db', EARLIER), compared('uploads', EARLIER)])))
    expect(output).toContain('no row or file count has changed');
});

test('says how many earlier backups were counted of each database and volume', () => {
  const checks = [compared('db', { ...EARLIER, counted: 1 }), compared('uploads', EARLIER)];
  expect(buildChanges(reportOf(checks))?.basis).toBe(
    '1 earlier backup, plus only the size of 7 more (db) and 8 earlier backups (uploads)',
  );
});
