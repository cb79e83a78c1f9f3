// The page of all runs. It contains everything that it needs.
import type { Pause } from '../../../evidence/format/pauses.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderPage } from '../../../../pipeline/report/html.ts';
import type { Difference } from '../difference.ts';
import type { OpenFinding } from '../open-findings.ts';
import { listCircumstances } from '../../../evidence/format/circumstances.ts';
import type { LedgerEntry } from '../../../evidence/format/ledger.ts';
import { capitalize, formatLossWindow, pluralize } from '../../../../pipeline/report/view/format.ts';
import { VERDICT_SIGNS, type Sign } from '../../../../pipeline/report/view/verdict-view.ts';
import { type PastRun, type Occurrence, resultsByDrill } from '../../../history/past-run.ts';
import { formatAge } from '../../../../support/clock.ts';
import type { DrillState, DrillStatus } from '../status/drill-status.ts';
import type { Status } from '../status/status.ts';
import { buildCalendar } from './calendar.ts';
import { buildTrend, RESULTS_DRAWN } from './trend.ts';
import { buildRunRow, linkToDrill, linkToRun } from './run-rows.ts';

interface IndexFacts {
  /** Newest first. */
  readonly runs: readonly PastRun[];
  /** Of the ledger. */
  readonly entries?: readonly LedgerEntry[];
  readonly status: Status;
  /** What is drilled, from evidence.yml. */
  readonly system: string | undefined;
  /** Of evidence.yml. Default none. */
  readonly pauses?: readonly Pause[] | undefined;
  /** By drill, of those whose last result is not a recovery. */
  readonly differences: ReadonlyMap<string, readonly Difference[]>;
  /** That somebody has explained. Default none. */
  readonly findings?: readonly OpenFinding[];
}

const OPEN: Sign = { ...VERDICT_SIGNS.inconclusive, word: '' };
/** From bad to good. */
const STATE_SIGNS: Readonly<Record<DrillState, Sign>> = {
  'not-recovered': VERDICT_SIGNS['not-recovered'],
  'did not end': { ...OPEN, word: 'Did not end' },
  inconclusive: VERDICT_SIGNS.inconclusive,
  'never ran': { ...OPEN, word: 'Never ran' },
  recovered: VERDICT_SIGNS.recovered,
  retired: { ...OPEN, word: 'Retired' },
};
const HEADLINES: Readonly<Record<Status['exitCode'], Sign>> = {
  0: { ...VERDICT_SIGNS.recovered, word: 'All drills recovered in time' },
  1: { ...VERDICT_SIGNS['not-recovered'], word: 'Not all drills recovered in time' },
  2: { ...VERDICT_SIGNS.inconclusive, word: 'Not known' },
};

const template = readFileSync(join(import.meta.dirname, 'history.mustache'), 'utf8');

export const renderHistory = (facts: IndexFacts): string => renderPage(template, buildIndexView(facts));

function buildIndexView(facts: IndexFacts) {
  const { runs, entries = [], status, system, differences, findings = [], pauses = [] } = facts;
  const [newest] = runs;
  const dueBy = findDue(status.drills);
  const byDrill = resultsByDrill(runs);
  const ended = runs.filter(({ state }) => state === 'ended').reverse();
  const circumstances = listCircumstances(ended, entries);
  return {
    title: system === undefined ? 'Restore drills' : `Restore drills of ${system}`,
    headline: HEADLINES[status.exitCode],
    at: status.at,
    // What the page says instead of a green headline when a drill became overdue since.
    stopped: status.exitCode === 0 &&
      dueBy !== null && { ...VERDICT_SIGNS.inconclusive, word: 'A run is overdue', dueBy, at: status.at },
    summary: describeCounts(status),
    runCount: pluralize(runs.length, 'run'),
    lastRun: status.lastRun && {
      ...linkToRun(status.lastRun.directory, runs),
      word: status.lastRun.verdict.replace('-', ' '),
      at: status.lastRun.at,
    },
    notStarted: newest?.state === 'withdrawn' && { reason: newest.removed, at: newest.startedAt },
    lastRecoveredRun: status.lastRecoveredRun && linkToRun(status.lastRecoveredRun.directory, runs),
    problems: status.problems,
    findings: findings.map(({ drill, directory, outcome }) => ({
      ...linkToDrill(directory, drill, runs),
      drill,
      outcome,
    })),
    calendar: buildCalendar(runs, status, byDrill, pauses),
    drills: status.drills
      .toSorted((a, b) => rankOf(a) - rankOf(b))
      .map((drill) => ({
        ...buildDrill(drill, problemsOf(status, drill), runs),
        circumstances: (circumstances.get(drill.last?.directory ?? '') ?? [])
          .filter((one) => one.drill === null || one.drill === drill.drill)
          .map(({ text }) => capitalize(text)),
        ...buildResults(byDrill.get(drill.drill) ?? []),
        differences: differences.get(drill.drill) ?? [],
      })),
    drawn: RESULTS_DRAWN,
    runs: runs.map((run) => buildRunRow(run, circumstances.get(run.directory) ?? [])),
  };
}

/** What is overdue comes before what recovered in time. */
const rankOf = ({ state, overdue }: DrillStatus): number =>
  Object.keys(STATE_SIGNS).indexOf(state) - (overdue ? 0.5 : 0);

const problemsOf = ({ problems }: Status, { drill }: DrillStatus): string[] =>
  problems.flatMap((problem) => (problem.drill === drill ? problem.text : []));

/** Counts a drill as in time only if nothing is wrong with it, as the headline does. */
function describeCounts(status: Status): string {
  const active = status.drills.filter(({ state }) => state !== 'retired');
  const fresh = active.filter((drill) => problemsOf(status, drill).length === 0).length;
  return `${fresh} of ${pluralize(active.length, 'drill')} recovered in time`;
}

/** Returns when the first drill that is in time becomes overdue, UTC: no one may write this page again until then. */
const findDue = (drills: readonly DrillStatus[]): string | null =>
  drills.flatMap(({ dueBy, overdue }) => (overdue ? [] : (dueBy ?? []))).sort()[0] ?? null;

function buildDrill(drill: DrillStatus, problems: readonly string[], runs: readonly PastRun[]) {
  const { last, lastRecovered, requiredSeconds } = drill;
  const isTroubled = drill.state === 'recovered' && problems.length > 0;
  return {
    ...STATE_SIGNS[drill.state],
    // No green tick at a drill that the headline is about.
    ...(isTroubled && { ...VERDICT_SIGNS['not-recovered'], word: 'Recovered' }),
    name: drill.drill,
    id: `drill-${drill.drill.replaceAll(/\W+/g, '-')}`,
    problems,
    last: last && linkToDrill(last.directory, drill.drill, runs),
    lastRecovered: lastRecovered && {
      ...linkToDrill(lastRecovered.directory, drill.drill, runs),
      at: lastRecovered.at,
    },
    required: requiredSeconds === null ? null : `every ${formatAge(requiredSeconds)}`,
  };
}

/** Results in the table below the charts, with their verdicts: for people who can't see the charts, and to get to the reports. */
const ROWS = 30;

/** @param occurrences newest first */
function buildResults(occurrences: readonly Occurrence[]) {
  return {
    charts: occurrences.length > 0 ? buildTrend(occurrences.toReversed()) : [],
    results: occurrences.slice(0, ROWS).map(({ run, result }) => ({
      ...result,
      ...VERDICT_SIGNS[result.verdict],
      ...linkToDrill(run.directory, result.drill, [run]),
      rpa: formatLossWindow(result.rpa, result.rpaIsLowerBound),
    })),
    shown:
      occurrences.length > ROWS
        ? `The last ${ROWS} of ${occurrences.length} results`
        : pluralize(occurrences.length, 'result'),
  };
}
