// What changed since the backups before: the first thing that the page of a stored backup and the terminal show.
import type { Comparison } from '../../../../model/contents.ts';
import type { Report } from '../../schema.ts';
import { pluralize } from '../format.ts';

/** All changes on the first screen. */
const MOST = 10;

const differsFromProduction = ({ kind, result, reasons = [] }: Report['checks'][number]): boolean =>
  kind === 'matches-production' &&
  (result === 'fail' || reasons.some(({ code }) => code === 'files-assumed-deleted'));

/** Null if nothing was compared. Losses come first, then the largest change of each database and volume. */
export function buildChanges({ checks }: Pick<Report, 'checks'>) {
  const comparisons = checks.flatMap(({ comparison }) => comparison ?? []);
  if (comparisons.length === 0) return null;
  const all = comparisons.flatMap(({ changes }) => changes.map((change, rank) => ({ ...change, rank })));
  // "Nothing changed" would contradict the losses and deletions that the comparison with production lists.
  if (all.length === 0 && checks.some(differsFromProduction)) return null;
  const rows = all.toSorted((a, b) => Number(b.isLoss) - Number(a.isLoss) || a.rank - b.rank);
  const withEarlier = comparisons.filter((one) => countedOf(one) > 0).map(({ of }) => of);
  // Only an earlier backup shows that nothing has changed. Production may have other counts, although nothing is missing.
  if (rows.length === 0 && withEarlier.length === 0) return null;
  const withProduction = comparisons.filter(({ production }) => production).map(({ of }) => of);
  const subjects = checks.filter(({ kind, comparison }) => kind === 'has-all' || comparison).length;
  const nameIfPartial = (names: readonly string[]): string =>
    names.length < subjects ? ` (${names.join(', ')})` : '';
  const days = [...new Set(comparisons.flatMap(({ last }) => last?.slice(0, 10) ?? []))].sort();
  const sources = [
    ...[
      ...Map.groupBy(
        comparisons.filter(({ backups }) => backups > 0),
        describeEarlier,
      ),
    ].map(([words, own]) => words + nameIfPartial(own.map(({ of }) => of))),
    ...(withProduction.length > 0 ? [`production${nameIfPartial(withProduction)}`] : []),
  ];
  const reference = withProduction.length > 0 ? "production's data was counted" : undefined;
  return {
    rows: rows.slice(0, MOST),
    more: rows.length > MOST && pluralize(rows.length - MOST, 'more change'),
    /** Undefined if there is nothing to compare with: the rows are then problems that the backup has by itself. */
    since: days.length > 0 ? `the backup of ${days.at(-1)}` : reference,
    basis: sources.join(' and '),
    /** What to say if there are no rows. */
    unchanged: `no row or file count${nameIfPartial(withEarlier)} has changed`,
  };
}

/** Journals of 0.5.0 don't say how many were counted. */
const countedOf = ({ backups, counted = backups }: Comparison): number => counted;

/** `1 earlier backup, plus only the size of 7 more`. */
function describeEarlier(comparison: Comparison): string {
  const counted = countedOf(comparison);
  const others = comparison.backups - counted;
  if (counted === 0) return `only the size of ${pluralize(others, 'earlier backup')}`;
  return pluralize(counted, 'earlier backup') + (others > 0 ? `, plus only the size of ${others} more` : '');
}
