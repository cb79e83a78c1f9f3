// The first screen: which backup, how much was restored, what was not checked, and what to do.
import { expect, test } from 'vitest';
import { buildReport } from '../../../../../../src/pipeline/report/build.ts';
import { renderIndex, renderReport } from '../../../../../../src/pipeline/report/html.ts';
import { buildRun } from '../../../../../../src/pipeline/report/run.ts';
import type { Report } from '../../../../../../src/pipeline/report/schema.ts';
import { buildSummary } from '../../../../../../src/pipeline/report/view/drill/summary-view.ts';
import { textOf } from '../../../../../support/report/page-text.ts';
import {
  inconclusiveSample,
  notRecoveredSample,
  recoveredSample,
} from '../../../../../support/report/samples.ts';
import { countedSample } from '../../../../../support/report/stored.ts';

const firstScreen = (report: Report): string => textOf(renderReport(report).split('</header>')[0] ?? '');
const listed = (report: Report, heading: string): string[] =>
  buildSummary(report)
    .lists.filter((list) => list.heading === heading)
    .flatMap(({ notices, more }) => [...notices, ...more].map(({ text }) => text));

test('names the backup without its credentials, both objectives, and each database and volume', () => {
  const report = buildReport(countedSample());
  const text = firstScreen(report);
  for (const expected of [
    'snapshot 1a2b3c4d 2026-12-20 02:34 UTC restic repository rest:https://backup.example/shop ',
    'Recovery time 12.0 s objective (RTO) 4 h: met',
    'Data age 26 min objective (RPO) 26 h: met',
    'db 20,120 rows 3 tables 20,090 in the previous backup 2026-12-20 02:31 UTC orders.at',
    'uploads 2.9 kB read from the backup, contents not counted',
    'volume cache: no expectation looks at it',
  ])
    expect(text).toContain(expected);
  expect(renderReport(report)).toContain('rows in the last 3 backups: 20,060; 20,090; 20,120');
});

test('a volume that the drill does not restore has a row, too', () => {
  const report = buildReport(countedSample());
  const gaps = [{ subject: 'media', detail: 'it has no restore target', isDeclared: false }];
  const restoreForecast = { refusals: [], requirements: [], warnings: [], gaps };
  const stored = { differences: [], restoreForecast };
  expect(firstScreen({ ...report, stored })).toContain('media not restored');
});

test('a failed drill says why its recovery time was not measured', () => {
  const report = buildReport(notRecoveredSample());
  const reason = 'this drill did not reach that point';
  expect(firstScreen(report)).not.toContain(reason);
  const unmeasured = { ...report, actual: { ...report.actual, rtaSeconds: null } };
  expect(firstScreen(unmeasured)).toContain(reason);
  const checks = report.checks.map((check) => ({ ...check, kind: 'something-expected' as const }));
  expect(firstScreen({ ...unmeasured, checks })).toContain('this drill has no expectations');
});

test('a red page has the command that accepts the loss', () => {
  expect(firstScreen(buildReport(countedSample(9)))).toMatch(
    /db failed 9 rows .* Failures table orders .* If that is intended, run npx swarm-drill accept shop orders/,
  );
});

test('a green run with one drill has no filter and no ranking, and speaks only of a simulated failure', () => {
  const page = renderIndex(buildRun([buildReport(countedSample())]), 'run');
  expect(page).not.toMatch(/<form|<script/);
  expect(textOf(page)).not.toMatch(/(?<!simulated )failure|is gone|by recovery time/i);
});

test('writes from after the backup are no loss, and a drill with fixtures says that it read no backup', () => {
  const report = buildReport(recoveredSample());
  expect(firstScreen(report)).toContain('written after the backup were not restored, as expected');
  expect(listed(report, 'Not checked')[0]).toBe("Production's backups: this drill uses fixtures");
  expect(buildSummary(report).next).toMatch(/^Nothing needs fixing/);
});

test('a red drill lists what failed, and says what to do', () => {
  const report = buildReport(notRecoveredSample());
  expect(listed(report, 'Failures')).toEqual([expect.stringContaining('3 of 500 rows differ')]);
  expect(buildSummary(report).next).toContain('Fix the backup job or the restore procedure');
});

test('an inconclusive drill claims no time, and blames no backup', () => {
  const { facts, next, noData } = buildSummary(buildReport(inconclusiveSample()));
  expect([facts[1].value, noData]).toEqual(['not measured', true]);
  expect(next).toMatch(/^This result says nothing about the backup/);
});

function greenWith(check: Partial<Report['checks'][number]>): Report {
  const report = buildReport(recoveredSample());
  const added = { ...(report.checks[0] as Report['checks'][number]), required: false, ...check };
  return { ...report, checks: [...report.checks, added] };
}

test('a green drill warns of what has lost more than half, and of remarks', () => {
  const change = { text: 'folder 2026: 9 files, 62 before', isLoss: false };
  const comparison = { of: 'uploads', production: false, backups: 1, last: null };
  const warningsOf = (check: Parameters<typeof greenWith>[0]) => listed(greenWith(check), 'Warnings');
  expect(warningsOf({ comparison: { ...comparison, changes: [{ ...change, isHalved: true }] } })).toEqual([
    change.text,
  ]);
  expect(warningsOf({ comparison: { ...comparison, changes: [change] } })).toEqual([]);
  expect(warningsOf({ findings: [{ text: '2 pictures are damaged', is: 'remark' }] })).toEqual([
    '2 pictures are damaged',
  ]);
});

test.each(['services-run', 'application-answers', 'services-asked'])(
  'a green drill does not say that all is well while "%s" is open',
  (kind) => {
    expect(buildSummary(greenWith({ kind, result: 'unproven', detail: 'web is the one' })).next).toMatch(
      /^No check has failed, but .*web is the one$/,
    );
  },
);

test("the checks of the lab are apart from those of the user's data", () => {
  const name = 'vault contents encrypted at rest';
  const [own, ofLab] = renderReport(greenWith({ name })).split('id="lab-checks"');
  expect(own?.split('id="checks"')[1]?.split('</section>')[0]).not.toContain(name);
  expect(ofLab).toContain(name);
});
