// The printable page about a period: the population of drills, the runs, findings with their remediation, and what is missing.
import { describeProgress } from '../../../drill/describe-part.ts';
import { buildTrend } from '../../nights/overview/page/trend.ts';
import { resultsByDrill, type RunState } from '../../history/past-run.ts';
import { summarize } from '../../history/percentile.ts';
import { EVIDENCE_LIMITS } from '../format/limits.ts';
import {
  formatLongDate,
  formatObjective,
  formatTime,
  pluralize,
} from '../../../pipeline/report/view/format.ts';
import { VERDICT_SIGNS } from '../../../pipeline/report/view/verdict-view.ts';
import type { AttestationRole } from '../../../model/approval.ts';
import type { DrillResult } from '../format/ledger.ts';
import type { EvidencePredicate } from '../format/predicate.ts';
import { describeRemoval } from '../format/removal.ts';
import { buildTrust } from './period-trust.ts';
import type { PeriodEvidence, PeriodRun } from './period.ts';
import { buildDrills, listStated } from './drill-sheet.ts';
import { listIdentity } from './identity.ts';
import { abbreviate } from './lists.ts';
import { renderTemplate } from './run-page.ts';
import { listUnproven } from './unproven.ts';

/** How many runs a sentence about several of them names. */
const NAMED_RUNS = 4;

export const renderPeriodPage = (period: PeriodEvidence): string =>
  renderTemplate('period.mustache', buildPage(period));

function buildPage(period: PeriodEvidence) {
  const { at, isOver, runs } = period;
  const newest = runs.findLast(({ view }) => view)?.view;
  const findings = runs.flatMap((run) => run.findings.map((finding) => ({ run: run.directory, ...finding })));
  const { identity } = newest?.predicate ?? {};
  // A night that could not start has tested nothing.
  const { scope } =
    (runs.findLast(({ view }) => view?.predicate.scope.objects.length)?.view ?? newest)?.predicate ?? {};
  const missing = listMissing(period, findings);
  const ended = runs.filter((run) => run.end);
  const recovered = ended.filter(({ verdict }) => verdict === 'recovered').length;
  return {
    ...period,
    system: newest?.system ?? 'a Docker Swarm',
    headline:
      missing.length === 0
        ? { ...VERDICT_SIGNS.recovered, word: `The record is complete${isOver ? '' : ' so far'}` }
        : { ...VERDICT_SIGNS.inconclusive, word: `${pluralize(missing.length, 'gap')} in the evidence` },
    summary: `${pluralize(runs.length, 'run')} started, ${ended.length} ended, ${recovered} recovered completely${isOver ? '' : `, until ${formatLongDate(at)}`}`,
    missing,
    drills: listDrills(runs),
    parts: listParts(runs),
    findings,
    identity: identity ? listIdentity(identity) : [],
    ...buildDrills(listLast(runs), { resultsTitle: 'Last results', sheetTitle: 'Last result of' }),
    inconclusive: listInconclusive(runs),
    trust: buildTrust(period),
    untested: scope ? listUntested(scope) : [],
    unproven: listUnproven(
      runs.flatMap(({ view }) => view ?? []),
      { namesRuns: true },
    ),
    unread: describeUnread(ended.filter(({ view }) => !view).length),
    compared: scope
      ? describeScope(scope)
      : runs.length === 0
        ? 'The ledger has no runs in this period.'
        : 'The table above is based on the ledger. The detailed reports of these runs are missing or have been changed, so this page cannot list what the drills checked.',
    runs: runs.map(buildRunRow),
    limits: EVIDENCE_LIMITS,
  };
}

/** Returns the last result of each drill whose statement is here. */
function listLast(runs: readonly PeriodRun[]) {
  const all = runs.flatMap(({ view }) => (view ? listStated(view) : []));
  return [...new Map(all.map((one) => [one.drill, one])).values()];
}

function describeScope({ objects, uncovered }: EvidencePredicate['scope']): string {
  const covered = new Set(
    objects.filter(({ checkedBy }) => checkedBy.length > 0).map(({ object }) => object),
  );
  const others = uncovered.map(({ object }) => object).sort();
  const checked = `The last run with check results compared these kinds of restored objects: ${[...covered].sort().join(', ') || 'none'}.`;
  return others.length === 0 ? checked : `${checked} It did not compare: ${others.join(', ')}.`;
}

/** What no check of the newest run compared, and what people have accepted. */
function listUntested({ uncovered, exclusions }: EvidencePredicate['scope']) {
  const accepted = exclusions.map((one) => ({
    ...one,
    why: uncovered.find(({ object }) => object === one.object)?.reason ?? one.reason,
  }));
  const open = uncovered.filter(({ object }) => !exclusions.some((one) => one.object === object));
  return [...open.map(({ object, reason }) => ({ object, why: reason })), ...accepted];
}

const describeUnread = (runs: number): string | null =>
  runs > 0
    ? `This page cannot list the unproven checks of ${pluralize(runs, 'run')} whose files are missing or have changed.`
    : null;

/** Why nights proved nothing, where nobody has made a finding of it: each reason once. */
function listInconclusive(runs: readonly PeriodRun[]) {
  const all = runs.flatMap(({ directory, drills, findings }) =>
    drills
      .filter(
        ({ drill, verdict }) => verdict === 'inconclusive' && !findings.some((one) => one.drill === drill),
      )
      .map(({ drill, reason }) => ({ directory, text: `${drill}: ${reason}` })),
  );
  return [...Map.groupBy(all, ({ text }) => text)].map(([text, own]) => ({
    text,
    runs: abbreviate(
      own.map(({ directory }) => directory),
      NAMED_RUNS,
    ),
  }));
}

/** How far each backup that comes back in parts had got in the last run that says so. */
const listParts = (runs: readonly PeriodRun[]): string[] =>
  [...resultsByDrill(runs)].flatMap(([drill, own]) => {
    const { run, result } = own.findLast((one) => one.result.parts?.length && !one.result.earlier) ?? {};
    return (result?.parts ?? []).map(
      (part) => `${drill}, on ${run?.startedAt.slice(0, 10)}: ${describeProgress(part)}`,
    );
  });

function listDrills(runs: readonly PeriodRun[]) {
  return [...resultsByDrill(runs)]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([drill, own]) => {
      const countOf = (verdict: DrillResult['verdict']): number =>
        own.filter(({ result }) => result.verdict === verdict).length;
      const times = own.flatMap(({ result }) => result.rta ?? []);
      const losses = own.flatMap(({ result }) => result.rpa ?? []);
      const lastRecovered = own.findLast(({ result }) => result.verdict === 'recovered');
      return {
        drill,
        hasFixtures: own.some(({ result }) => result.fixtures),
        runs: own.length,
        recovered: countOf('recovered'),
        failed: countOf('not-recovered'),
        inconclusive: countOf('inconclusive'),
        lastRecovered: lastRecovered?.run.startedAt.slice(0, 10) ?? 'never',
        median: formatTime(summarize(times)?.median ?? null),
        longest: formatTime(times.length > 0 ? Math.max(...times) : null),
        rto: formatObjective(own.at(-1)?.result.rto ?? null),
        loss: formatTime(losses.length > 0 ? Math.max(...losses) : null),
        rpo: formatObjective(own.at(-1)?.result.rpo ?? null),
        trend: own.length > 1 ? buildTrend(own)[0] : undefined,
      };
    });
}

function listMissing(
  { runs, from, begins, damaged, missingRecoveries }: PeriodEvidence,
  findings: PeriodRun['findings'],
): string[] {
  const say = (those: readonly PeriodRun[], what: string): string[] =>
    those.length === 0
      ? []
      : [
          `${pluralize(those.length, 'run')} ${what}: ${abbreviate(
            those.map(({ directory }) => directory),
            NAMED_RUNS,
          )}`,
        ];
  const ended = runs.filter((run) => run.end);
  const without = (role: AttestationRole): PeriodRun[] =>
    ended.filter((run) => signerOf(run, role) === NO_ONE);
  const inState = (state: RunState): PeriodRun[] => runs.filter((run) => run.state === state);
  const open = findings.filter(({ isClosed }) => !isClosed);
  return [
    ...(runs.length === 0 ? ['any run in this period'] : []),
    ...(begins > from ? [`any run before ${begins}: the ledger begins on this day`] : []),
    ...missingRecoveries,
    ...say(inState('did not end'), 'started and did not end'),
    ...say(inState('running'), 'still running'),
    ...say(
      ended.filter(
        ({ view, problem, removed, elsewhere }) =>
          !view && problem === null && removed === null && elsewhere === null,
      ),
      'without their files',
    ),
    ...say(
      runs.filter(({ removal }) => removal && !removal.isSigned && (removal.isEarly || !removal.promised)),
      'removed without a signature',
    ),
    ...ended.flatMap(({ problem }) => problem ?? []),
    ...say(
      ended.filter((run) => run.end?.key === null),
      'unsigned',
    ),
    ...say(without('approver'), 'not approved'),
    ...say(without('reviewer'), 'not reviewed'),
    ...(open.length > 0 ? [`${pluralize(open.length, 'finding')} open`] : []),
    ...(damaged > 0 ? [`${pluralize(damaged, 'line')} of the ledger damaged`] : []),
  ];
}

const NO_ONE = 'no one';

/** Returns who signed a run in a role. If the run's files are gone, the ledger only knows that someone did. */
const signerOf = ({ view, attested }: PeriodRun, role: AttestationRole): string =>
  view?.attestations.findLast((attestation) => attestation.role === role)?.person.name ??
  (!view && attested.includes(role) ? 'signed, but its file is gone' : NO_ONE);

function buildRunRow(run: PeriodRun) {
  const { directory, state, drills, end, view, removal, elsewhere } = run;
  const sign = VERDICT_SIGNS[end?.verdict ?? 'inconclusive'];
  return {
    run: directory,
    files: view ? '' : removal ? `${describeRemoval(removal)}: ${removal.reason}` : (elsewhere ?? ''),
    tone: sign.tone,
    verdict: end ? sign.word : state === 'running' ? 'Running' : 'Did not end',
    drills: drills.length,
    signed: end === null ? '' : end.key === null ? 'unsigned' : end.key.slice(0, 12),
    approved: signerOf(run, 'approver'),
    reviewed: signerOf(run, 'reviewer'),
    statement: end?.statement.slice(0, 12) ?? '',
  };
}
