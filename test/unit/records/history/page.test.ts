// The page of all runs.
import { expect, test } from 'vitest';
import { toDrillResults } from '../../../../src/records/evidence/format/drill-results.ts';
import { renderHistory } from '../../../../src/records/nights/overview/page/index-view.ts';
import { refreshHistory } from '../../../../src/records/nights/overview/update.ts';
import { readHistory } from '../../../../src/records/history/history.ts';
import { findDifferences } from '../../../../src/records/nights/overview/difference.ts';
import { notStartedEntry } from '../../../../src/records/nights/unstarted.ts';
import { collectDrills } from '../../../../src/records/history/drill-history.ts';
import type { Rules } from '../../../../src/records/nights/overview/status/rules.ts';
import { buildStatus } from '../../../../src/records/nights/overview/status/status.ts';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { buildRun } from '../../../../src/pipeline/report/run.ts';
import { readFile } from 'node:fs/promises';
import { recoveredSample } from '../../../support/report/samples.ts';
import {
  daysAfter,
  directoryOf,
  drillResult,
  type Entry,
  night,
  reportsWith,
  startOf,
  writeBelow,
} from '../../../support/history/ledger.ts';

const MONDAY = '2026-11-23T02:00:00.000Z';
const NIGHTLY: Rules = { system: 'Shop', frequency: [{ tag: 'nightly', every: '26h' }] };
const HOSTILE = `<script>alert(1)</script>"onload='x' {{name}} </style>`;

async function pageOf(entries: readonly Entry[], now: string, rules: Rules = NIGHTLY): Promise<string> {
  await using reports = await reportsWith(entries);
  const history = await readHistory(reports.path);
  const { status } = buildStatus(history, { now, rules });
  return renderHistory({
    runs: history.runs().toArray(),
    status,
    system: rules.system,
    differences: new Map(),
  });
}

const failed = drillResult({
  drill: 'quorum-loss',
  verdict: 'not-recovered',
  reason: 'check "rows match" failed: 3 of 500 rows differ',
  rta: null,
});

test('shows the state of all drills first, then what is wrong', async () => {
  const entries = [
    ...night(MONDAY, [drillResult(), drillResult({ drill: 'quorum-loss' })]),
    ...night(daysAfter(MONDAY, 1), [drillResult(), failed]),
  ];
  const html = await pageOf(entries, daysAfter(MONDAY, 1.9));
  expect(html).toContain('<h1>Restore drills of Shop</h1>');
  expect(html).toContain('1 of 2 drills recovered in time.');
  expect(html).toContain(
    '<strong>quorum-loss</strong>: not recovered in the run 2026-11-24T02-00-00Z: check &quot;rows match&quot; failed',
  );
  expect(html.indexOf('id="drill-quorum-loss"')).toBeLessThan(html.indexOf('id="drill-total-loss"'));
});

test('agrees with itself where a drill recovers, and is too slow over time', async () => {
  const rules: Rules = { ...NIGHTLY, 'objectives-over-time': [{ tag: 'nightly', 'rta-p95-seconds': 60 }] };
  const slow = drillResult({ drill: 'quorum-loss', rta: 80 });
  // Slower ones, so long ago that they count no more.
  const earlier = Array.from({ length: 3 }, (_, i) =>
    night(daysAfter(MONDAY, i - 23), [drillResult({ drill: 'quorum-loss', rta: 88 })]),
  );
  const entries = Array.from({ length: 20 }, (_, i) =>
    night(daysAfter(MONDAY, i - 20), [drillResult(), slow]),
  );
  const html = await pageOf([...earlier, ...entries].flat(), MONDAY, rules);
  expect(html).toContain('Not all drills recovered in time');
  expect(html).toContain('1 of 2 drills recovered in time.');
  expect(html).toMatch(/<article class="bad" aria-labelledby="drill-quorum-loss">/);
  const problem =
    'the 95th percentile of its RTA (from 20 recoveries) is 1 min 20 s, which is over your limit of 60 s. Find the cause in the reports, or raise the limit';
  expect(html.split(problem)).toHaveLength(3);
  expect(html).toContain('p95 1 min 20 s, RTO 90 s');
});

test('says that the last night started nothing, and why', async () => {
  const at = daysAfter(MONDAY, 1);
  const { directory, ...entry } = notStartedEntry(directoryOf(at), 'no selected drill has the tag nihgtly');
  const html = await pageOf([...night(MONDAY, [drillResult()]), { ...entry, directory, at }], at);
  expect(html).toContain('<dt>Last night</dt><dd>nothing was started: no selected drill has the tag nihgtly');
});

test('lists runs newest first, and links to those that have a page', async () => {
  const entries = [
    ...night(MONDAY, [drillResult()]),
    startOf(daysAfter(MONDAY, 1), { planned: ['total-loss'] }),
    ...night(daysAfter(MONDAY, 2), [drillResult()]),
    {
      event: 'removed' as const,
      at: daysAfter(MONDAY, 3),
      run: 'x',
      directory: directoryOf(MONDAY),
      statement: null,
      reason: 'older than 400 d',
    },
  ];
  const html = await pageOf(entries, daysAfter(MONDAY, 3));
  const rows = [
    ...html.matchAll(
      /<tr class="\w+"><th scope="row">(.*?)<\/th><td class="result">(.*?)<\/td><td class="num">(\d of \d)/g,
    ),
  ];
  expect(rows.map(([, name, word, recovered]) => [name, word, recovered])).toEqual([
    ['<a href="2026-11-25T02-00-00Z&#x2F;index.html">2026-11-25 02:00:00 UTC</a>', 'Recovered', '1 of 1'],
    ['2026-11-24 02:00:00 UTC', 'Did not end', '0 of 1'],
    ['2026-11-23 02:00:00 UTC', 'Recovered', '1 of 1'],
  ]);
  expect(html).toContain('files removed');
});

test('says of a run that did not recover that its finding is closed', async () => {
  const [start, end] = night(MONDAY, [failed]);
  if (end?.event !== 'end') throw new Error('expected the end of the night');
  const { run, directory, statement } = end;
  const closed: Entry = {
    event: 'attest',
    at: daysAfter(MONDAY, 1),
    run,
    directory,
    role: 'closed-by',
    statement: 'c'.repeat(64),
    of: statement,
    key: 'd'.repeat(64),
  };
  const entries = [start, end].filter((entry) => entry !== undefined);
  expect(await pageOf(entries, daysAfter(MONDAY, 2))).not.toContain('finding closed');
  expect(await pageOf([...entries, closed], daysAfter(MONDAY, 2))).toContain('finding closed');
});

test('draws values that follow each other as a line, and leaves a gap for what was not measured', async () => {
  const rtas = [30, 40, null, 45, null, 90];
  const entries = rtas.flatMap((rta, i) => night(daysAfter(MONDAY, i), [drillResult({ rta })]));
  const html = await pageOf(entries, daysAfter(MONDAY, 6));
  const chart = /Recovery time \(RTA\).*?<\/figure>/.exec(html)?.[0] ?? '';
  expect(/class="trend" d="(.*?)"/.exec(chart)?.[1]).toBe('M0 70.0H167V60.0H333M500 55.0H667M833 10.0H1000');
  expect(/class="objective" d="(.*?)"/.exec(chart)?.[1]).toMatch(/^M0 10\.0H167V10\.0H333/);
  expect(chart).toContain('of the last 4 results: 30.0 s to 1 min 30 s, median 40.0 s');
});

test('never shows an RPO as met when the first write was lost', async () => {
  const everyWriteLost = recoveredSample().map((event) =>
    event.event === 'surviving' ? { ...event, ids: [] } : event,
  );
  const results = toDrillResults(buildRun([buildReport(everyWriteLost)]));
  const html = await pageOf(night(MONDAY, results), MONDAY);
  expect(html).toContain(
    '<figure class="missed"><figcaption>Recovery point (RPA) <strong>at least 21.4 s</strong> <small>with fixtures, RPO 30 s',
  );
  expect(html).toContain('<td class="num">at least 21.4 s</td>');
});

test('marks a night without a run as missing only if one was due', async () => {
  const entries = [...night(MONDAY, [drillResult()]), ...night(daysAfter(MONDAY, 2), [drillResult()])];
  expect(await pageOf(entries, daysAfter(MONDAY, 2))).toContain(
    '<title>2026-11-24: no run, although one was due: total-loss</title>',
  );
  expect(await pageOf(entries, daysAfter(MONDAY, 2), {})).toContain('<title>2026-11-24: no run</title>');
});

test('shows every text as text', async () => {
  const hostile = drillResult({ drill: HOSTILE, reason: HOSTILE, verdict: 'inconclusive', engine: HOSTILE });
  const html = await pageOf(night(MONDAY, [hostile], { commit: HOSTILE, tool: HOSTILE }), MONDAY, {
    ...NIGHTLY,
    system: HOSTILE,
  });
  expect(html).toContain('&lt;script&gt;');
  expect(html).not.toMatch(/<script>alert|onload='/);
});

test('needs no network, and allows only its own script, without which ages are dates', async () => {
  const html = await pageOf(night(MONDAY, [drillResult()]), MONDAY);
  expect(html).not.toMatch(/<script src|<link|<img|https?:|@import|url\(/);
  expect(html).toMatch(
    /content="default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-[\w+/=]+'"/,
  );
  expect(html).toContain(`datetime="${MONDAY}">on 23 November 2026, 02:00 UTC</time>`);
  expect(html).not.toMatch(/NaN|undefined|Infinity/);
});

test('can be written before the first run', async () => {
  const html = await pageOf([], MONDAY);
  expect(html).toContain('Not known');
  expect(html).not.toMatch(/NaN|undefined|Infinity/);
});

test('has what changed since the last recovery, from ledger and reports', async () => {
  const now = daysAfter(MONDAY, 1);
  await using reports = await reportsWith([
    ...night(MONDAY, [drillResult()], { commit: 'aaaa' }),
    ...night(now, [drillResult({ verdict: 'not-recovered', rta: 95, size: 'medium' })], { commit: 'bbbb' }),
  ]);
  const report = buildReport(recoveredSample());
  const images = report.environment?.images ?? [];
  const changed = {
    ...report,
    environment: {
      ...report.environment,
      images: images.map((image) =>
        image.role === 'postgres' ? { ...image, reference: 'postgres:18-alpine' } : image,
      ),
    },
  };
  await writeBelow(reports.path, `${directoryOf(MONDAY)}/total-loss/report.json`, JSON.stringify(report));
  await writeBelow(reports.path, `${directoryOf(now)}/total-loss/report.json`, JSON.stringify(changed));
  const [drill] = collectDrills(await readHistory(reports.path));
  if (!drill?.last || !drill.recoveries[0]) throw new Error('expected two results');
  const differences = await findDifferences(reports.path, drill.recoveries[0], drill.last);
  expect(differences.map(({ what }) => what)).toEqual([
    'commit',
    'amount of data',
    'image for postgres',
    'recovery time',
  ]);
  expect(differences[0]).toEqual({ what: 'commit', before: 'aaaa', now: 'bbbb' });
  expect(differences[2]?.now).toMatch(/^postgres:18-alpine sha256:/);
  const html = await readFile(await refreshHistory({ reports: reports.path }), 'utf8');
  expect(html).toContain('<tr><th scope="row">commit</th><td>aaaa</td><td>bbbb</td></tr>');
});

test('includes runs that are not in the ledger', async () => {
  await using reports = await reportsWith(night(MONDAY, [drillResult()]));
  const run = buildRun([buildReport(recoveredSample())]);
  const older = '2026-11-01T02-00-00Z';
  await writeBelow(reports.path, `${older}/run.json`, JSON.stringify(run));
  await writeBelow(reports.path, '2026-11-02T02-00-00Z/total-loss/journal.jsonl', '');
  const runs = [...(await readHistory(reports.path)).runs()];
  expect(runs.map(({ directory, state, inLedger }) => [directory, state, inLedger]).toSorted()).toEqual([
    [older, 'ended', false],
    ['2026-11-02T02-00-00Z', 'did not end', false],
    ['2026-11-23T02-00-00Z', 'ended', true],
  ]);
});
