// A sample of every page that the program writes, as HTML.
import { renderPlanPage } from '../../src/operations/plan/render.ts';
import { renderHistory } from '../../src/records/nights/overview/page/index-view.ts';
import { readHistory } from '../../src/records/history/history.ts';
import { buildStatus } from '../../src/records/nights/overview/status/status.ts';
import type { Rules } from '../../src/records/nights/overview/status/rules.ts';
import { buildReport } from '../../src/pipeline/report/build.ts';
import { renderFailure, renderIndex, renderReport } from '../../src/pipeline/report/html.ts';
import { buildRun } from '../../src/pipeline/report/run.ts';
import { catalogue } from './report/catalogue.ts';
import { EARLIER, failureSamples, powerCutSample } from './report/disasters.ts';
import { jobSample, LOST_ROWS } from './report/job.ts';
import { PLAN } from './report/plan.ts';
import { rehearsedSamples } from './report/rehearsed.ts';
import {
  continuousWritesSample,
  inconclusiveSample,
  notRecoveredSample,
  recoveredSample,
} from './report/samples.ts';
import { countedSample, NO_WEB_SERVER, storedSampleWith } from './report/stored.ts';
import { sampleEvidencePages } from './evidence/pages.ts';
import { daysAfter, drillResult, night, reportsWith, startOf } from './history/ledger.ts';
import type { Accounting } from '../../src/model/accounting.ts';

const ACCOUNTING: Accounting = {
  schema: 'swarm-drill/accounting@1',
  backups: [
    {
      name: 'snapshot 35d92d7d of web-1 (restic repository /srv/restic)',
      restored: { files: 4512, bytes: 2.4e9, drills: ['shop'] },
      items: [
        {
          kind: 'compose file',
          path: '/opt/stacks/mail/compose.yaml',
          bytes: 0,
          status: 'unreadable',
          note: 'is empty',
        },
        {
          kind: 'directory',
          path: '/var/lib/docker/volumes/paperless_media_of_the_old_installation',
          bytes: 8.1e9,
          status: 'unclaimed',
          note: '12,004 files',
        },
        { kind: 'dump', path: '/srv/dumps/<crm>-*.sql.gz', bytes: 4.3e7, status: 'unclaimed' },
        {
          kind: 'directory',
          path: '/opt/stacks/shop/pg',
          bytes: 9e8,
          status: 'excluded',
          note: 'live files of shop_db, which is restored from its dump',
        },
      ],
    },
  ],
};

const START = '2026-06-01T02:00:00.000Z';
const NIGHTS = 120;

/** Returns each page by what it is. */
export async function samplePages(): Promise<ReadonlyMap<string, string>> {
  const run = buildRun(catalogue().map((events) => buildReport(events)));
  const [failure] = run.failures;
  if (!failure) throw new Error('expected a kind of failure');
  const failures = failureSamples().map((events) => buildReport(events));
  return new Map([
    ['a run', renderIndex(run, '2026-11-23T02-15-07Z')],
    [
      'a run whose backup has unclaimed data',
      renderIndex(run, '2026-11-23T02-15-07Z', { accounting: ACCOUNTING }),
    ],
    ['a kind of failure', renderFailure(failure, run, '2026-11-23T02-15-07Z')],
    ['a run of every failure', renderIndex(buildRun(failures), 'run', { earlier: EARLIER })],
    ['a drill of a power cut', renderReport(buildReport(powerCutSample()))],
    ['a drill that recovered', renderReport(buildReport(recoveredSample()))],
    ['a drill that did not recover', renderReport(buildReport(notRecoveredSample()))],
    ['a drill whose backup job printed an error', renderReport(buildReport(jobSample(LOST_ROWS)))],
    ['a drill with a check that does not apply', renderReport(buildReport(storedSampleWith(NO_WEB_SERVER)))],
    ['a drill of a stored backup', renderReport(buildReport(countedSample()))],
    ['a run with one drill that lost rows', renderIndex(buildRun([buildReport(countedSample(9))]), 'run')],
    ['an inconclusive drill', renderReport(buildReport(inconclusiveSample()))],
    ['a drill with continuous writes', renderReport(buildReport(continuousWritesSample()))],
    ...Object.entries(rehearsedSamples()).map(
      ([name, events]) => [name, renderReport(buildReport(events))] as const,
    ),
    ['a recovery plan', renderPlanPage(PLAN)],
    ['all runs', await renderNights()],
    ...(await sampleEvidencePages()),
  ]);
}

/** Four months of nights with everything that a night can be. */
async function renderNights(): Promise<string> {
  const entries = Array.from({ length: NIGHTS }, (_, i) => {
    const at = daysAfter(START, i);
    if (i % 31 === 20) return [];
    if (i % 29 === 10) return [startOf(at, { planned: ['total-loss', 'quorum-loss'] })];
    return night(at, [
      drillResult({ rta: 38 + (i % 7), verdict: i % 23 === 3 ? 'inconclusive' : 'recovered' }),
      drillResult({
        drill: 'quorum-loss',
        rta: i % 5 ? 60 + (i % 11) : null,
        verdict: i > 115 ? 'not-recovered' : 'recovered',
      }),
    ]);
  }).flat();
  await using reports = await reportsWith(entries);
  const history = await readHistory(reports.path);
  const rules: Rules = { system: 'Shop', frequency: [{ tag: 'nightly', every: '26h' }] };
  const { status } = buildStatus(history, { now: daysAfter(START, NIGHTS + 2), rules });
  const differences = new Map([
    [
      'quorum-loss',
      [{ what: 'image for postgres', before: 'postgres:17.6-alpine', now: 'postgres:18-alpine' }],
    ],
  ]);
  return renderHistory({ runs: history.runs().toArray(), status, system: rules.system, differences });
}
