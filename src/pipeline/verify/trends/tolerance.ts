// Decides whether production's own writes, between its count and the backup, explain why the backup has fewer rows or files.
import type { Accepted, AmountKind, Change, Contents } from '../../../model/contents.ts';
import { matchesPattern } from './accepted.ts';
import { KNOWN_AFTER, stepsOf } from './series.ts';
import { BECAUSE } from './wording/because.ts';

export interface TableFacts {
  readonly isEstimate?: boolean;
  readonly isUnknown?: boolean;
  /** About how many rows were ever deleted from the table. */
  readonly deleted?: number;
}

export interface Timing {
  /** Seconds from the count to the backup; negative if the dump is older. */
  readonly gap?: number;
  /** Production wrote nothing in between: no tolerance. */
  readonly isExact?: boolean;
}

interface Shortfall extends TableFacts {
  readonly kind: AmountKind;
  readonly name: string;
  /** In production. */
  readonly had: number;
  /** In the backup. */
  readonly has: number;
}

/** What earlier backups show of the table, oldest first. */
interface Past {
  readonly counts: readonly number[];
  /** The rows that production deleted from each manifest to the next; undefined until a week of them is known. */
  readonly deletions: readonly number[] | undefined;
}

/** Rows that a worker or a clean-up job may remove at any moment. */
const BATCH = 1000;
const DAY = 86_400;
/** A table gets no tolerance if one of its deletions is expected in the gap less often than in one backup of so many: twenty years of nights. */
const RARE = 20 * 365;
/** Not every database counts deletions. A name like these is then the only hint of a drained queue, and lowers red to a doubt. */
const TRANSIENT = /cache|queue|(?:^|[._])(?:job|session|lock)s?$/i;

/** @param before earlier backups, oldest first @param accepted of this service or volume */
export function judgeShortfall(
  shortfall: Shortfall,
  { gap, isExact }: Timing,
  before: readonly Contents[],
  accepted: readonly Accepted[],
): Pick<Change, 'isLoss' | 'isDoubt' | 'because'> {
  const { kind, name, had, has, isEstimate, deleted } = shortfall;
  const history = before
    .filter(({ losses }) => !losses?.some((loss) => loss.kind === kind && loss.name === name))
    .filter(({ belowProduction }) => !belowProduction?.includes(name));
  const counts = history.flatMap(({ amounts }) => countIn(amounts, shortfall) ?? []);
  // Statistics lag behind by about a tenth, which is when autovacuum and InnoDB renew them. They can also be far off.
  if (isEstimate)
    return has >= 0.9 * Math.min(had, counts.at(-1) || had)
      ? { isLoss: false, because: BECAUSE.estimated }
      : { isLoss: true, isDoubt: true, because: BECAUSE.unconfirmedEstimate };
  if (isExact || (has === 0 && isAlwaysMissing(shortfall, before))) return { isLoss: true };
  const past = { counts, deletions: deletionsOf(shortfall, before) };
  if (had - has <= drainable(shortfall, past, history)) return { isLoss: false, because: BECAUSE.drains };
  // An excluded table is empty, and a fresh installation has a row or two: however small the table is, ordinary writes leave half of it.
  if (has * 2 >= had && had - has <= writable(shortfall, past, gap))
    return { isLoss: false, because: BECAUSE.writtenBetween };
  const mayBeQueue = TRANSIENT.test(name) && had - has <= BATCH && (has > 0 || deleted !== 0);
  if (!mayBeQueue) return { isLoss: true };
  const purge = accepted.findLast((one) => isPurgeOf(shortfall, one));
  return purge
    ? { isLoss: false, because: BECAUSE.accepted(purge.because) }
    : { isLoss: true, isDoubt: true, because: BECAUSE.namedLikeQueue };
}

/** Somebody has accepted that the table loses its rows again and again. That confirms what its name suggests. */
const isPurgeOf = ({ kind, name }: Shortfall, { recurring, ...consent }: Accepted): boolean =>
  kind === 'tables' &&
  consent.kind === kind &&
  consent.now !== null &&
  recurring !== undefined &&
  matchesPattern(recurring, name);

/** A queue does not drain just before every backup of a week: such a table is excluded. */
const isAlwaysMissing = ({ name }: Shortfall, before: readonly Contents[]): boolean =>
  before.length >= KNOWN_AFTER &&
  before.slice(-KNOWN_AFTER).every(({ belowProduction }) => belowProduction?.includes(name));

/** A directory without files is not listed. */
const countIn = (amounts: Contents['amounts'], { kind, name }: Shortfall): number | undefined =>
  amounts[kind]?.[name] ?? (kind === 'folders' && amounts.folders ? 0 : undefined);

/** The server's counter starts again after a crash, and that counts as a deletion. */
function deletionsOf({ name, deleted }: Shortfall, before: readonly Contents[]): Past['deletions'] {
  const totals = before.flatMap((one) => one.deleted?.[name] ?? []);
  return deleted === undefined || totals.length < KNOWN_AFTER
    ? undefined
    : stepsOf([...totals, deleted]).map(Math.abs);
}

const median = (numbers: readonly number[]): number =>
  numbers.toSorted((one, other) => one - other)[Math.floor(numbers.length / 2)] ?? 0;

/** Returns how much may go at once, even if nothing is left. */
function drainable(shortfall: Shortfall, { counts, deletions }: Past, history: readonly Contents[]): number {
  const { had, deleted = 0 } = shortfall;
  const steps = stepsOf(counts);
  const isOftenEmpty = counts.filter((count) => count === 0).length * 3 > counts.length;
  const emptiedAt = steps.findIndex((step, index) => step < 0 && counts[index + 1] === 0);
  if (isOftenEmpty && emptiedAt >= 0 && steps.slice(emptiedAt).some((step) => step > 0)) return Infinity;
  // An excluded table is empty in every backup too, so production must have confirmed it.
  const isIdle = history.some((one) => one.belowProduction && countIn(one.amounts, shortfall) === 0);
  if (isOftenEmpty && isIdle && counts.slice(-3).includes(0) && shortfall.deleted !== 0) return BATCH;
  const turnsOver = deletions
    ? median(deletions) >= Math.max(1, Math.min(had, median(counts)))
    : deleted >= had;
  if (!turnsOver) return 0;
  if (counts.length < KNOWN_AFTER || isOftenEmpty) return BATCH;
  // A backlog above the usual level may go, and a small table may go entirely.
  return Math.min(BATCH, Math.max(20, had - Math.min(...counts) / 2));
}

/** Returns how much ordinary writes can change in the gap. A gap of more than a day excuses nothing more: the dump is stale. */
function writable({ had, deleted }: Shortfall, { counts, deletions }: Past, gap: number | undefined): number {
  const days = Math.min(1, Math.abs(gap ?? 0) / DAY);
  // If the count came first, only deletions make the backup smaller.
  const isCountFirst = gap !== undefined && gap >= 0;
  const daily = Math.max(0, ...stepsOf(counts).map((step) => (isCountFirst ? -step : Math.abs(step))));
  // Most of a day's writes may fall into a few hours.
  const usual = daily * Math.min(2, 0.02 + 6 * days);
  if (counts.length < KNOWN_AFTER)
    return Math.max(gap === undefined ? 3 : 10, had * (0.01 + days / 4), usual, Math.min(deleted ?? 0, 100));
  if (!isCountFirst || !deletions) return Math.max(3, had * 0.001, usual);
  // One more than were seen, because a table without deletions may have its first.
  const share = (deletions.filter((rows) => rows > 0).length + 1) / (deletions.length + 1);
  if (median(deletions) === 0 && share * days * RARE < 1) return 0;
  // A daily clean-up job may run at the same time as the backup.
  return Math.max(3, had * 0.001, usual, Math.min(BATCH, 1.5 * median(deletions)));
}
