// What changed since the backups before: the first thing that the page of a stored backup and the terminal show.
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
  const counted = comparisons.filter(({ production }) => production).map(({ of }) => of);
  const production =
    counted.length === comparisons.length ? 'production' : `production (${counted.join(', ')})`;
  const backups = Math.max(...comparisons.map((one) => one.backups));
  const days = [...new Set(comparisons.flatMap(({ last }) => last?.slice(0, 10) ?? []))].sort();
  const sources = [
    ...(backups > 0 ? [pluralize(backups, 'earlier backup')] : []),
    ...(counted.length > 0 ? [production] : []),
  ];
  if (sources.length === 0 && rows.length === 0) return null;
  const reference = counted.length > 0 ? "production's data was counted" : undefined;
  return {
    rows: rows.slice(0, MOST),
    more: rows.length > MOST && pluralize(rows.length - MOST, 'more change'),
    /** Undefined if there is nothing to compare with: the rows are then problems that the backup has by itself. */
    since: days.length > 0 ? `the backup of ${days.at(-1)}` : reference,
    basis: sources.join(' and '),
  };
}
