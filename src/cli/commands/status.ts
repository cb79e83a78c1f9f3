// swarm-drill status: the state of all drills, for a person and for a monitor. It must answer quickly, so what takes long to load is
// loaded only where it is needed.
import { join } from 'node:path';
import { Command, Option } from 'commander';
import { describeProgress } from '../../drill/describe-part.ts';
import { TAGS } from '../../drill/tags.ts';
import type { Comparison } from '../../records/nights/overview/regression/compare.ts';
import { readHistory } from '../../records/history/history.ts';
import type { DrillHistory } from '../../records/history/drill-history.ts';
import type { DrillStatus } from '../../records/nights/overview/status/drill-status.ts';
import { findDeclared } from '../../records/history/declared.ts';
import { exitCodeOf, NO_RUNS_HINT, wrong } from '../../records/nights/overview/status/problems.ts';
import { loadRules, type Rules } from '../../records/nights/overview/status/rules.ts';
import { buildStatus, type Status } from '../../records/nights/overview/status/status.ts';
import { formatLossWindow, formatTime } from '../../pipeline/report/view/format.ts';
import { formatAge, type Seconds, utcNow } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import { DEFAULT_REPORTS, PROJECT } from '../../support/project.ts';
import { findLedger } from '../../runner/select/ledger.ts';
import type { ObserverOptions } from '../../runner/observers.ts';
import {
  evidenceOption,
  jsonOption,
  ledgerBranchOption,
  metricsOption,
  parseSeconds,
  parseWholeNumber,
} from './options.ts';

interface Options extends Pick<ObserverOptions, 'reports' | 'evidence' | 'json' | 'baseline' | 'metrics'> {
  readonly last?: number;
  readonly p95Rta?: Seconds;
  readonly p95Rpa?: Seconds;
  readonly failOn?: 'regression';
  readonly ledgerBranch?: string;
}

const examples = `
Examples:
  swarm-drill status                               a line for each drill, and what is wrong
  swarm-drill status --json                        for a monitor
  swarm-drill status --ledger-branch swarm-drill-ledger
                                                   nightly CI runs, from any checkout
  swarm-drill status --metrics drills.prom         for the textfile collector of node_exporter
  swarm-drill status --fail-on regression          also fails if recoveries got slower than the saved timings
  swarm-drill status --p95-rta 90                  also fails if the 95th percentile of the last recovery times is longer

How often drills have to recover, and their objectives over time, are in evidence.yml: see docs/reference/history.md.

Exit codes: 0 all drills recovered and none is overdue, 1 a drill did not recover, is overdue or is over a limit, 2 unknown, 64 usage error.`;

export const statusSubcommand = new Command('status')
  .description('print the state of all drills: last result, last recovery, what is overdue')
  .option('--reports <directory>', 'directory of the reports', DEFAULT_REPORTS)
  .addOption(ledgerBranchOption())
  .addOption(evidenceOption())
  .addOption(jsonOption('the state'))
  .option('--last <number>', 'how many recoveries the percentiles cover (default: 20)', parseWholeNumber)
  .option('--p95-rta <seconds>', 'limit for the 95th percentile of the last recovery times', parseSeconds)
  .option('--p95-rpa <seconds>', 'limit for the 95th percentile of the last data loss windows', parseSeconds)
  .addOption(
    new Option(
      '--fail-on <what>',
      'also exit with code 1 if recoveries are slower than the saved timings',
    ).choices(['regression']),
  )
  .option('--baseline <file>', 'what --fail-on compares with (default: baseline.json in --reports)')
  .addOption(metricsOption())
  .addHelpText('after', examples)
  .action(async (options: Options) => {
    const { json } = options;
    await using place = await findLedger(options);
    const history = await readHistory(place.reports);
    const built = buildStatus(history, {
      now: utcNow(),
      rules: addObjectives(await loadRules(history, options.evidence), options),
      isDeclared: findDeclared(PROJECT, history),
      samples: options.last,
    });
    const regressions = options.failOn ? await findRegressions(options, built.drills) : [];
    const problems = [
      ...built.status.problems,
      ...regressions
        .filter(({ outcome }) => outcome === 'slower')
        .map(({ drill, detail }) =>
          wrong(
            drill,
            `slower than before. The p95 of the recent runs is over the limit: ${detail}. ${SLOWER_HINT}`,
          ),
        ),
    ];
    const status: Status = { ...built.status, problems, exitCode: exitCodeOf(problems) };
    if (options.metrics) {
      const { writeMetrics } = await import('../../records/nights/overview/metrics/write.ts');
      await writeMetrics(options.metrics, history, status);
    }
    if (json) console.log(JSON.stringify({ ...status, regressions }, undefined, 2));
    else await printStatus(status, regressions);
    process.exitCode = status.exitCode;
  });

/** An option is an objective for every drill. */
function addObjectives(rules: Rules, { p95Rta, p95Rpa, last }: Options): Rules {
  if (p95Rta === undefined && p95Rpa === undefined) return rules;
  const added = TAGS.map((tag) => ({
    tag,
    ...(p95Rta !== undefined && { 'rta-p95-seconds': p95Rta }),
    ...(p95Rpa !== undefined && { 'rpa-p95-seconds': p95Rpa }),
    ...(last !== undefined && { 'of-last': last }),
  }));
  return { ...rules, 'objectives-over-time': [...(rules['objectives-over-time'] ?? []), ...added] };
}

async function findRegressions(
  { reports, baseline = join(reports, 'baseline.json'), last }: Options,
  drills: readonly DrillHistory[],
): Promise<Comparison[]> {
  const { readBaseline } = await import('../../records/nights/overview/regression/baseline.ts');
  const { compareRecoveries } = await import('../../records/nights/overview/regression/judge.ts');
  return compareRecoveries(reports, drills, await readBaseline(baseline), last);
}

const SLOWER_HINT =
  'Find the slow phase in the reports. If the slowdown is expected, save new timings for all drills with `swarm-drill history --save-baseline`, using the same --reports and --baseline';

const NOT_RECOVERED_HINT =
  'For each drill that did not recover, follow the advice in its report: <run>/<drill>/report.html in the reports directory.';

const HEADLINES = {
  0: 'status: ok. All drills recovered, and none is overdue',
  1: 'status: failed (see the problems above)',
  2: 'status: unknown (see the reason above)',
} as const;

async function printStatus(
  { drills, problems, lastRun, exitCode }: Status,
  regressions: readonly Comparison[],
): Promise<void> {
  const { formatTable } = await import('../../terminal/table.ts');
  if (drills.length > 0) console.log(formatTable([HEAD, ...drills.map(toRow)]));
  for (const { drill, state, parts = [] } of drills)
    for (const part of state === 'retired' ? [] : parts)
      console.log(await withNames(`${drill}: note (does not affect the status): ${describeProgress(part)}`));
  for (const { drill, text } of problems) console.log(drill === undefined ? text : `${drill}: ${text}`);
  for (const { drill, openFinding } of drills)
    if (openFinding)
      console.log(
        `${drill}: did not recover in its last run, ${openFinding.directory}: the finding is still open`,
      );
  for (const { drill, outcome, detail } of regressions)
    if (outcome === 'unproven') console.log(`${drill}: not compared with the saved timings: ${detail}`);
  if (drills.length === 0) console.log(`what to do: ${NO_RUNS_HINT}`);
  if (drills.some(({ state }) => state === 'not-recovered' || state === 'inconclusive'))
    console.log(`what to do: ${NOT_RECOVERED_HINT}`);
  const hasNoReport = drills.some(
    ({ last, unreported }) => unreported !== null && last?.directory === lastRun?.directory,
  );
  const verdict = hasNoReport ? 'no report' : lastRun?.verdict.replace('-', ' ');
  console.log(`last run: ${lastRun ? `${lastRun.directory}, ${verdict}` : 'none'}`);
  console.log(HEADLINES[exitCode]);
}

/** In a terminal, names the directories that a drill on this machine has seen. */
async function withNames(text: string): Promise<string> {
  const { recallDirectories } = await import('../../support/redaction/kept-directories.ts');
  const { audienceOf } = await import('../../terminal/audience.ts');
  await recallDirectories();
  return audienceOf(process.stdout).show(text);
}

const HEAD = [
  'drill',
  'last result',
  'last recovered',
  'required frequency',
  'RTA',
  'p95 of RTA',
  'RPA',
  'run',
];

const toRow = (drill: DrillStatus): string[] => [
  drill.drill,
  drill.unreported === null ? drill.state.replace('-', ' ') : 'no report',
  drill.ageSeconds === null
    ? 'never'
    : `${formatAge(drill.ageSeconds)} ago${drill.overdue ? ', overdue' : ''}`,
  drill.requiredSeconds === null
    ? 'not set'
    : `every ${formatAge(drill.requiredSeconds)}${drill.isUsual ? ' (inferred)' : ''}`,
  formatTime(drill.rtaSeconds),
  drill.rta ? `${formatTime(drill.rta.p95)} (${count(drill.rta.count, 'recovery', 'recoveries')})` : '',
  formatLossWindow(drill.rpaSeconds, drill.rpaIsLowerBound),
  drill.last?.directory ?? '',
];
