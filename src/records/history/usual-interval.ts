// How often a drill usually runs, from the runs themselves: a schedule that stops is noticed although nobody wrote down how often it starts.

const DAY_MS = 86_400_000;
/** A schedule starts at the same time of day. Hosted runners may be late, but no person starts three nights at the same minute. */
const NEAR_MS = 90 * 60_000;
const SAME_MS = 5 * 60_000;
const FEW = 3;
/** A week of nights shows whether there are some on weekends. */
const WEEK = 7;
const WEEKEND = 3;
/** With as many, the longest interval may be an outage of before. */
const MANY = 10;

/** How many of the last starts tell it: three weeks of nights. */
export const STARTS = 21;

/**
 * Returns after how many seconds without a run a drill is overdue, with two hours for one that starts late. Undefined for a drill without a
 * schedule, such as one that people start.
 * @param starts UTC, newest first
 */
export function usualInterval(starts: readonly string[]): number | undefined {
  const times = starts.map((start) => Date.parse(start));
  const nights = findNights(times, NEAR_MS);
  const isKnown = nights.length >= WEEK;
  const few = isKnown ? nights : findNights(times, SAME_MS);
  if (few.length < FEW) return undefined;
  const intervals = few.slice(1).map((night, index) => night - (few[index] ?? 0));
  const [longest = 1, second = 1] = intervals.sort((a, b) => b - a);
  const days = intervals.length < MANY ? longest : second;
  return (isKnown ? days : Math.max(days, WEEKEND)) * 86_400 + 7200;
}

/** Returns how many days before the newest each start was, of as many as began at the same time of day. */
function findNights(times: readonly number[], tolerance: number): number[] {
  const isNear = (one: number, other: number): boolean => {
    const apart = Math.abs(one - other) % DAY_MS;
    return Math.min(apart, DAY_MS - apart) <= tolerance;
  };
  const groups = times.map((one) => times.filter((other) => isNear(one, other)));
  const most = groups.reduce((best, group) => (group.length > best.length ? group : best), []);
  return [...new Set(most.map((time) => Math.round(((most[0] ?? 0) - time) / DAY_MS)))];
}
