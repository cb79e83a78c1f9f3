// How old the last recovery of a drill is, and when the next one is due.
import { listIntervalStarts } from '../evidence/format/due.ts';
import { nameOfRule, parseDuration } from '../evidence/format/duration.ts';
import type { Frequency } from '../evidence/format/facts.ts';
import { endOfCounted, type Pause } from '../evidence/format/pauses.ts';
import { roundToThousandths } from '../../support/clock.ts';
import type { DrillHistory } from './drill-history.ts';
import { usualInterval } from './usual-interval.ts';

/** Returns the rules about a drill: those that name it, or one of its tags. */
export const rulesFor = <R extends { readonly tag: string } | { readonly drill: string }>(
  drill: string,
  tags: readonly string[],
  rules: readonly R[] = [],
): R[] => rules.filter((rule) => ('tag' in rule ? tags.includes(rule.tag) : rule.drill === drill));

/**
 * @param rules about the drill; without any, it has to run as often as usual
 * @param now UTC
 * @param pauses of evidence.yml: that time does not count
 */
export function judgeAge(
  history: DrillHistory,
  rules: readonly Frequency[],
  now: string,
  pauses: readonly Pause[] = [],
) {
  const { drill, recoveries, starts } = history;
  const [last] = recoveries;
  const to = Date.parse(now);
  const usual = rules.length === 0 ? usualInterval(starts) : undefined;
  const intervals =
    usual === undefined
      ? rules.map((rule) => ({ from: findIntervalStart(history, rule), seconds: parseDuration(rule.every) }))
      : [{ from: Date.parse(starts[0] ?? ''), seconds: usual }];
  const required = Math.min(...intervals.map(({ seconds }) => seconds));
  const due = Math.min(
    ...intervals.map(({ from, seconds }) => endOfCounted(pauses, drill, from, seconds * 1000)),
  );
  return {
    /** Since the start of the last run in which it recovered; null if there is none. */
    ageSeconds: last ? roundToThousandths(Math.max(0, to - Date.parse(last.run.startedAt)) / 1000) : null,
    /** The shortest interval that applies; null if nothing is required. */
    requiredSeconds: required === Infinity ? null : required,
    /** Whether no rule says so: then its last run may be as old, whatever that found. */
    isUsual: usual !== undefined,
    /** When it becomes overdue, or became so, UTC; null if nothing is due. */
    dueBy: due === Infinity ? null : new Date(due).toISOString(),
    overdue: to > due,
  };
}

/** @returns ms since 1970 */
function findIntervalStart({ recoveries, firstStart, startOfRule }: DrillHistory, rule: Frequency): number {
  const ends = recoveries.map(({ run }) => Date.parse(run.endedAt ?? run.startedAt));
  const start = { since: startOfRule(nameOfRule(rule)), perhapsSince: null };
  const begins = 'tag' in rule && firstStart !== undefined ? Date.parse(firstStart) : -Infinity;
  return Math.max(...listIntervalStarts(ends, start, begins));
}
