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
  /** The acceptance's series in that backup, in order, if it has names that may be unknown by now. */
  readonly span: readonly string[];
}

/** Whether it covers the oldest folders of a series such as `2026-02`, `2026-03`: no more of them than were accepted in one night. */
export function coversArchived(
  consent: Accepted,
  name: string,
  { accepted, gone, last, span }: Tonight,
): boolean {
  const model = span.includes(name) ? consent.name : name;
  const ordered = span.includes(name) ? span : [];
  const names = consent.kind === 'folders' ? listSeries(model, gone, ordered) : [];
  const then = accepted.filter(
    (one) => one.takenAt === consent.takenAt && one.now === null && isOfSeries(model, one.name),
  );
  const oldest = listSeries(model, Object.keys(last.amounts.folders ?? {}), ordered).slice(0, names.length);
  return names.includes(name) && then.length >= names.length && names.every((one) => oldest.includes(one));
}

/** Returns those of `names` that are in the series of `model`, the oldest first. @param span its members in order, if those were stored */
export function listSeries(model: string, names: readonly string[], span: readonly string[]): string[] {
  const others = names.filter((one) => !span.includes(one) && isOfSeries(model, one));
  return [...span.filter((one) => names.includes(one)), ...others.toSorted()];
}

const isOfSeries = (model: string, name: string): boolean =>
  /\d/.test(name) && seriesOf(name) === seriesOf(model);

const seriesOf = (name: string): string => name.replaceAll(/\d+/g, '#');
