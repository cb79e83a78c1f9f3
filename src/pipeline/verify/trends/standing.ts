// Which later losses an acceptance covers: those of a pattern with `--recurring`, and those that 0.4.0 let pass.
import type { Accepted, Change, Contents } from '../../../model/contents.ts';
import { isFromRelease, matchesPattern } from './accepted.ts';

/** Returns the acceptance that covers one of tonight's losses. @param all tonight's losses @param last the backup before */
export function findStanding(
  accepted: readonly Accepted[],
  { kind, name, now: left }: Change,
  { all, last, now }: { readonly all: readonly Change[]; readonly last: Contents; readonly now: Contents },
): Accepted | undefined {
  const gone = all.filter((one) => one.kind === kind && one.now === null).map((one) => one.name);
  const ofKind = accepted.filter((one) => one.kind === kind);
  const isRecurring = ({ recurring = '', ofProduction, takenAt, now: leftThen }: Accepted): boolean => {
    const matches = (one: string): boolean => matchesPattern(recurring, one);
    if (ofProduction || takenAt > now.takenAt || !matches(name)) return false;
    // A purged table may not vanish. An empty folder is not listed, so it looks as if it had.
    if (leftThen !== null || (kind === 'folders' && recurring === name))
      return left !== null || kind !== 'tables';
    if (left !== null || kind === 'flaws' || kind === 'definitions') return left === null;
    // That old partitions are dropped does not cover the loss of all of them.
    return gone.filter(matches).length === 1 || Object.keys(now.amounts[kind] ?? {}).some(matches);
  };
  /** The oldest folders of a series such as `2026-02`, `2026-03`, and no more of them than were accepted in one night. */
  const isArchived = ({ takenAt }: Accepted): boolean => {
    const isOfSeries = (one: string): boolean => /\d/.test(one) && seriesOf(one) === seriesOf(name);
    const names = kind === 'folders' ? gone.filter(isOfSeries) : [];
    const then = ofKind.filter((one) => one.takenAt === takenAt && one.now === null && isOfSeries(one.name));
    const series = Object.keys(last.amounts.folders ?? {}).filter(isOfSeries);
    const oldest = series.toSorted().slice(0, names.length);
    return names.includes(name) && then.length >= names.length && names.every((one) => oldest.includes(one));
  };
  return ofKind.findLast((one) => (isFromRelease(one) ? isArchived(one) : !one.once && isRecurring(one)));
}

const seriesOf = (name: string): string => name.replaceAll(/\d+/g, '#');

/** An acceptance of 0.4.0 covers twice its share of a table or folder that is about as large as it was then. */
export function allowsDouble(one: Accepted, had: number, left: number): boolean {
  if (!isFromRelease(one) || one.kind === 'bytes' || !one.before || had < one.before / 2) return false;
  return left >= had * (1 - 2 * (1 - (one.now ?? 0) / one.before));
}
