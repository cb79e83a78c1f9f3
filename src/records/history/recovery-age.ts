// How old the last recovery of a drill is, against how often evidence.yml wants one. It counts from the start of one run to the start of
// another, so that a rule of 26 hours leaves a night two hours to start late, however long drills take.
import { parseDuration } from '../evidence/format/duration.ts';
import { countedTime, isPaused, type Pause } from '../evidence/format/pauses.ts';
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
 * @param rules about the drill: the shortest counts; without any, it has to run as often as usual
 * @param now UTC
 * @param pauses of evidence.yml: that time does not count
 */
export function judgeAge(
  { drill, recoveries: [last], starts }: DrillHistory,
  rules: readonly { readonly every: string }[],
  now: string,
  pauses: readonly Pause[] = [],
) {
  const to = Date.parse(now);
  const ageOf = (at: string): number => Math.max(0, to - Date.parse(at)) / 1000;
  /** How long nothing happened that should have. */
  const waited = (at: string | undefined): number => {
    if (at === undefined) return isPaused(pauses, drill, to) ? 0 : Infinity;
    return countedTime(pauses, drill, { from: Date.parse(at), to }) / 1000;
  };
  const usual = rules.length === 0 ? usualInterval(starts) : undefined;
  const required = usual ?? Math.min(...rules.map(({ every }) => parseDuration(every)));
  return {
    /** Since the last recovery; null if there is none. */
    ageSeconds: last ? roundToThousandths(ageOf(last.run.startedAt)) : null,
    /** How old it may be; null if nothing is required. */
    requiredSeconds: required === Infinity ? null : required,
    /** Whether no rule says so: then its last run may be as old, whatever that found. */
    isUsual: usual !== undefined,
    /** Also if a recovery is required, and there is none. */
    overdue: waited(usual === undefined ? last?.run.startedAt : starts[0]) > required,
  };
}
