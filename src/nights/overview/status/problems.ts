// What is wrong with a drill, in words for a monitor.
import { formatObjective, formatTime } from '../../../report/view/format.ts';
import { asReachedHere } from '../../../support/project.ts';
import type { History } from '../../../history/history.ts';
import { formatAge } from '../../../support/clock.ts';
import { count } from '../../../support/count.ts';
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

export const describeDamage = ({ damaged }: History): string =>
  asReachedHere(
    `the ledger was changed or damaged in line ${[...damaged].sort((a, b) => a - b).join(', ')}: check it with \`swarm-drill verify\``,
  );

export function describeDrillProblems(status: DrillStatus): Problem[] {
  const { drill, state, reason, last, overdue, unreported } = status;
  if (state === 'retired') return [];
  const problems: Problem[] = [];
  if (state !== 'recovered' && state !== 'never ran') {
    const where = `in ${last?.directory ?? ''}`;
    const because = state === 'did not end' ? '' : `: ${reason}`;
    problems.push(
      wrong(
        drill,
        unreported === null
          ? `${state.replace('-', ' ')} ${where}${because}`
          : `has no report ${where}: ${unreported}`,
      ),
    );
  }
  if (overdue) problems.push(wrong(drill, describeOverdue(status)));
  else if (state === 'never ran') problems.push({ kind: 'unknown', drill, text: 'never ran to completion' });
  return problems;
}

function describeOverdue({ ageSeconds, requiredSeconds, isUsual, last }: DrillStatus): string {
  if (isUsual)
    return `overdue: no run since ${last?.at.slice(0, 10)}, although it ran on a schedule: restart the schedule, or set \`frequency\` for the drill in evidence.yml`;
  const actual =
    ageSeconds === null ? 'it has never recovered' : `it last recovered ${formatAge(ageSeconds)} ago`;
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
        `the 95th percentile of its ${measure.toUpperCase()} is ${formatTime(summary.p95)}, which is over the limit of ${formatObjective(most)} (based on ${count(summary.count, 'recovery', 'recoveries')})`,
      );
    });
  });
