// swarm-drill history: lists earlier runs, or the results of one drill; writes their page, and the baseline that later runs are compared with.
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { Command } from 'commander';
import {
  buildBaseline,
  BASELINE_FILE,
  writeBaseline,
} from '../../records/nights/overview/regression/baseline.ts';
import { findDifferences } from '../../records/nights/overview/difference.ts';
import { buildRunRow } from '../../records/nights/overview/page/run-rows.ts';
import { describeDamage, NO_RUNS_HINT } from '../../records/nights/overview/status/problems.ts';
import { refreshHistory } from '../../records/nights/overview/update.ts';
import { type History, readHistory } from '../../records/history/history.ts';
import { type Occurrence, type PastRun, resultsByDrill } from '../../records/history/past-run.ts';
import { collectDrills } from '../../records/history/drill-history.ts';
import { formatLossWindow, formatMoment, formatTime } from '../../pipeline/report/view/format.ts';
import { count } from '../../support/count.ts';
import { usage } from '../../support/errors.ts';
import { DEFAULT_REPORTS } from '../../support/project.ts';
import { nearestName } from '../../support/nearest-name.ts';
import { formatSize } from '../../support/size.ts';
import { findLedger } from '../../runner/select/ledger.ts';
import type { ObserverOptions } from '../../runner/observers.ts';
import { formatTable } from '../../terminal/table.ts';
import { evidenceOption, jsonOption, ledgerBranchOption, parseWholeNumber } from './options.ts';

interface Options extends Pick<ObserverOptions, 'reports' | 'evidence' | 'json' | 'baseline'> {
  readonly last: number;
  readonly page?: true;
  readonly saveBaseline?: true;
  readonly ledgerBranch?: string;
}

const examples = `
Examples:
  swarm-drill history                    the last runs
  swarm-drill history shop               what one drill did, and what changed since it last recovered
  swarm-drill history --page             writes reports/index.html again, as each run does
  swarm-drill history --save-baseline    what \`run --fail-on-regression\` and \`status --fail-on regression\` compare with`;

export const historySubcommand = new Command('history')
  .description(
    'list earlier runs, or the results of one drill; can also save the recovery times, so that later runs can detect a slowdown',
  )
  .argument('[drill]', 'name of a drill')
  .option('--reports <directory>', 'directory of the reports', DEFAULT_REPORTS)
  .addOption(ledgerBranchOption())
  .addOption(evidenceOption())
  .addOption(jsonOption('them'))
  .option('--last <number>', 'how many runs or results to list, or recoveries to save', parseWholeNumber, 20)
  .option('--page', 'write the overview page of all runs (index.html in --reports)')
  .option('--save-baseline', 'save the recent recovery times of each drill, to detect regressions')
  .option('--baseline <file>', 'where --save-baseline writes (default: baseline.json in --reports)')
  .addHelpText('after', examples)
  .action(async (drill: string | undefined, given: Options) => {
    if (given.ledgerBranch !== undefined && (given.page || given.saveBaseline))
      throw usage(
        `${given.saveBaseline ? '--save-baseline' : '--page'} cannot be used with --ledger-branch, because that Git branch has only the list of runs, not their reports`,
        'Download the reports from CI and combine them into one directory, as in step 5 of docs/guides/5-evidence.md. Then pass `--reports <directory>` instead of --ledger-branch.',
      );
    await using place = await findLedger(given);
    const options = { ...given, reports: place.reports };
    const { reports, evidence, last } = options;
    const history = await readHistory(reports);
    if (history.damaged.size > 0) console.error(`warning: ${describeDamage(history)}`);
    if (options.saveBaseline) return await saveBaseline(history, options);
    if (options.page) {
      if (!existsSync(reports)) throw noRuns(`found no runs in the directory ${reports}`);
      const file = await refreshHistory({ reports, evidence });
      return console.log(`page: ${relative(process.cwd(), file)}`);
    }
    if (drill !== undefined) return await listResults(history, drill, options);
    const runs = history.runs().take(last).toArray();
    if (options.json) return console.log(JSON.stringify(runs, undefined, 2));
    console.log(
      runs.length === 0
        ? `found no runs in the directory ${reports}`
        : formatTable([RUN_HEAD, ...runs.map(runRow)]),
    );
  });

const RUN_HEAD = ['run', 'started', 'verdict', 'recovered', 'duration', 'commit', 'notes'];

const runRow = (run: PastRun): string[] => {
  const { word, drills, took, notes } = buildRunRow(run, []);
  return [run.directory, formatMoment(run.startedAt), word.toLowerCase(), drills, took, run.commit, notes];
};

const RESULT_HEAD = ['run', 'verdict', 'RTA', 'RPA', 'proven', 'duration', 'stored', 'engine', 'reason'];

const resultRow = ({ run, result }: Occurrence): string[] => [
  run.directory,
  result.verdict.replace('-', ' '),
  formatTime(result.rta),
  formatLossWindow(result.rpa, result.rpaIsLowerBound),
  formatTime(result.proven),
  formatTime(result.total),
  formatSize(result.bytes),
  result.engine,
  result.verdict === 'recovered' ? '' : result.reason,
];

const noRuns = (reason: string): Error => usage(reason, NO_RUNS_HINT);

async function saveBaseline(
  history: History,
  { reports, last, baseline = join(reports, BASELINE_FILE) }: Options,
): Promise<void> {
  const saved = await buildBaseline(reports, collectDrills(history, last));
  const names = Object.keys(saved.drills);
  if (names.length === 0) throw noRuns(`no run in ${reports} has a recovered drill`);
  await writeBaseline(baseline, saved);
  console.log(`saved the timings of ${count(names.length, 'drill')}: ${relative(process.cwd(), baseline)}`);
}

async function listResults(history: History, name: string, { json, last, reports }: Options): Promise<void> {
  const all = resultsByDrill(history.runs().toArray()).get(name);
  if (!all) throw unknownDrill(name, history);
  const shown = all.slice(0, last);
  const [newest] = all;
  const recovered = all.find(({ result }) => result.verdict === 'recovered');
  const differences = await findDifferences(reports, recovered, newest);
  if (json) {
    const results = shown.map(({ run, result }) => ({
      directory: run.directory,
      at: run.startedAt,
      ...result,
    }));
    console.log(JSON.stringify({ drill: name, results, differences }, undefined, 2));
    return;
  }
  console.log(formatTable([RESULT_HEAD, ...shown.map(resultRow)]));
  if (differences.length === 0) return;
  console.log(`\nchanges since the drill last recovered, in run ${recovered?.run.directory ?? ''}:`);
  console.log(
    formatTable([
      ['what', 'then', 'now'],
      ...differences.map(({ what, before, now }) => [what, before, now]),
    ]),
  );
}

function unknownDrill(name: string, { drillNames, reports }: History): Error {
  const meant = nearestName(name, [...drillNames]);
  return usage(
    `the directory "${reports}" has no results for a drill named "${name}"`,
    meant ? `Did you mean "${meant}"?` : 'List the drills with `swarm-drill list`.',
  );
}
