// An acceptance of 0.4.0 or earlier has neither `once` nor `recurring`, and covers more than its own loss. It keeps that meaning, or drills
// would turn red for losses that somebody has explained.
import type { Accepted, Contents } from '../model/contents.ts';

export const isWide = ({ once, recurring }: Accepted): boolean => !once && recurring === undefined;

/**
 * Returns the smallest number with which it covers a difference from production: twice the loss is covered, and an exclusion of any size.
 * @param size the missing files, or the missing share of a table in percent
 */
export const leastToCover = (size: number, { isExclusion = false } = {}): number =>
  isExclusion ? 1 : size / 2;

/** Whether it covers twice its share of a table or folder that is about as large as it was then. */
export function allowsDouble(one: Accepted, had: number, left: number): boolean {
  if (!isWide(one) || one.kind === 'bytes' || !one.before || had < one.before / 2) return false;
  return left >= had * (1 - 2 * (1 - (one.now ?? 0) / one.before));
}

interface Tonight {
  /** All acceptances of the same kind. */
  readonly accepted: readonly Accepted[];
  /** Names of all of that kind that are gone. */
  readonly gone: readonly string[];
  /** The backup before. */
  readonly last: Contents;
}

/** Whether it covers the oldest folders of a series such as `2026-02`, `2026-03`: no more of them than were accepted in one night. */
export function coversArchived(
  { kind, takenAt }: Accepted,
  name: string,
  { accepted, gone, last }: Tonight,
): boolean {
  const isOfSeries = (one: string): boolean => /\d/.test(one) && seriesOf(one) === seriesOf(name);
  const names = kind === 'folders' ? gone.filter(isOfSeries) : [];
  const then = accepted.filter((one) => one.takenAt === takenAt && one.now === null && isOfSeries(one.name));
  const series = Object.keys(last.amounts.folders ?? {}).filter(isOfSeries);
  const oldest = series.toSorted().slice(0, names.length);
  return names.includes(name) && then.length >= names.length && names.every((one) => oldest.includes(one));
}

const seriesOf = (name: string): string => name.replaceAll(/\d+/g, '#');
