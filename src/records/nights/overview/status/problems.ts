// What is wrong with a drill, in words for a monitor.
import { splitReason } from '../../../../drill/verdict/verdict.ts';
import { formatObjective, formatTime } from '../../../../pipeline/report/view/format.ts';
import { asReachedHere } from '../../../../support/project.ts';
import type { History } from '../../../history/history.ts';
import { formatAge } from '../../../../support/clock.ts';
import { count } from '../../../../support/count.ts';
import type { DrillHistory } from '../../../history/drill-history.ts';
import type { DrillStatus } from './drill-status.ts';
import { DEFAULT_SAMPLES, summarize } from '../../../history/percentile.ts';
import { rulesFor } from '../../../history/recovery-age.ts';
import type { Rules } from './rules.ts';

export interface Problem {
  /** `wrong`: exit code 1; `unknown`: exit code 2. */
  readonly kind: 'wrong' | 'unknown';
  readonly drill?: string;
  readonly text: string;
}

export const wrong = (drill: string, text: string): Problem => ({ kind: 'wrong', drill, text });

/** What is wrong has priority over what is not known. */
export const exitCodeOf = (problems: readonly Problem[]): 0 | 1 | 2 =>
  problems.some(({ kind }) => kind === 'wrong') ? 1 : problems.length > 0 ? 2 : 0;

export const NO_RUNS_HINT = 'Run a drill first, or pass the reports directory with --reports.';

export const describeDamage = ({ damaged }: History): string =>
  asReachedHere(
    `the ledger was changed or damaged in line ${[...damaged].sort((a, b) => a - b).join(', ')}, so results may be missing here. A drill that has run and recovered may therefore be shown as "never ran" or "overdue". Check the ledger with \`swarm-drill verify <reports directory>\``,
  );

export function describeDrillProblems(status: DrillStatus): Problem[] {
  const { drill, state, overdue, dueBy } = status;
  if (state === 'retired') return [];
  const problems: Problem[] = [];
  if (state !== 'recovered' && state !== 'never ran') problems.push(wrong(drill, describeLastRun(status)));
  if (overdue) problems.push(wrong(drill, describeOverdue(status)));
  else if (state === 'never ran') {
    const due =
      dueBy === null ? '' : `. Its first recovery is due by ${dueBy.slice(0, 16).replace('T', ' ')} UTC`;
    problems.push({ kind: 'unknown', drill, text: `never ran to completion${due}` });
  }
  return problems;
}

function describeLastRun({ state, reason, last, unreported }: DrillStatus): string {
  const run = `the run ${last?.directory ?? ''}`;
  if (unreported !== null) return `has no report in ${run}: ${unreported}`;
  const { first, more } = splitReason(reason);
  return state === 'did not end'
    ? `${run} started but recorded no result, so it was probably killed or has hung. Read the output of the cron or CI job that started it, and run the drill again`
    : `${state.replace('-', ' ')} in ${run}: ${first}${more === undefined ? '' : `. The report of that run lists ${more}`}`;
}

function describeOverdue({ ageSeconds, requiredSeconds, isUsual, last }: DrillStatus): string {
  if (isUsual)
    return `overdue: no run since ${last?.at.slice(0, 10)}. No frequency is configured, so swarm-drill has inferred one from the earlier runs: a run at least every ${formatAge(requiredSeconds ?? 0)}. Check the cron or CI job that starts the drill. If it should now run less often, set \`frequency\` in evidence.yml`;
  const actual =
    ageSeconds === null ? 'no recovery of it is recorded' : `it last recovered ${formatAge(ageSeconds)} ago`;
  return `overdue: ${actual}, but evidence.yml requires a successful run every ${formatAge(requiredSeconds ?? 0)}. Run the drill, and check its schedule`;
}

/** Returns a problem for each objective over time that the drill's last recoveries miss. A drill without a recovery misses none: it has other problems. */
export const judgeObjectives = ({ drill, last, recoveries }: DrillHistory, rules: Rules): Problem[] =>
  rulesFor(drill, last?.result.tags ?? [], rules['objectives-over-time']).flatMap((rule) => {
    const counted = recoveries.slice(0, rule['of-last'] ?? DEFAULT_SAMPLES);
    return (['rta', 'rpa'] as const).flatMap((measure) => {
      const most = rule[`${measure}-p95-seconds`];
      const summary = summarize(counted.flatMap(({ result }) => result[measure] ?? []));
      if (most === undefined || !summary || summary.p95 <= most) return [];
      return wrong(
        drill,
        `the 95th percentile of its ${measure.toUpperCase()} (from ${count(summary.count, 'recovery', 'recoveries')}) is ${formatTime(summary.p95)}, which is over your limit of ${formatObjective(most)}. Find the cause in the reports, or raise the limit`,
      );
    });
  });
