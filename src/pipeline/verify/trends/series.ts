// What one number was in the backups before, such as the rows of a table, and whether tonight's number is a loss.
import { allowsDouble } from '../../../formats/wide-acceptances.ts';
import type { Accepted, AmountKind, Change, Contents, Loss } from '../../../model/contents.ts';
import { BECAUSE } from './wording/because.ts';

export interface Known extends Contents {
  /** Its open losses, by `keyOf`. They are no measure for the next backup. */
  readonly missing: ReadonlyMap<string, Loss>;
}
export const keyOf = (kind: string, name: string): string => `${kind} ${name}`;

interface Night {
  readonly at: string;
  readonly number: number;
  readonly isDoubt?: true | undefined;
}

export interface Series {
  /** Of the backups from which none was missing, the oldest first; at least one. */
  readonly usual: readonly Night[];
  /** Of the backups since then. */
  readonly missing: readonly Night[];
}

/** Returns those of a kind by name. A folder that is not listed has no files; a table that is not there is forgotten. */
export function readSeries(kind: AmountKind, backups: readonly Known[]): ReadonlyMap<string, Series> {
  const all = new Map<string, Record<keyof Series, Night[]>>();
  for (const { takenAt: at, amounts, missing: lost, losses, belowProduction } of backups) {
    const numbers = amounts[kind];
    if (!numbers) continue;
    for (const name of Object.keys(numbers)) if (!all.has(name)) all.set(name, { usual: [], missing: [] });
    for (const [name, { usual, missing }] of all) {
      const night = { at, number: numbers[name] ?? 0 };
      const loss = lost.size === 0 ? undefined : lossOf(lost, kind, name);
      // A fall that only the comparison with production has reported is no measure either.
      const isReported = belowProduction?.includes(name) && !losses?.some((one) => one.name === name);
      if (loss) {
        // The backup that had it may no longer be known.
        if (usual.length === 0) usual.push({ at, number: loss.before ?? 0 });
        missing.push({ ...night, isDoubt: loss.isDoubt });
      } else if (kind === 'tables' && !(name in numbers)) all.delete(name);
      else if (!isReported || night.number >= (usual.at(-1)?.number ?? 0)) {
        // A doubtful fall that is over shows what is usual. A red one may have been a faulty backup.
        usual.push(...missing.splice(0).filter(({ isDoubt }) => isDoubt), night);
      }
    }
  }
  return all;
}

/** The bytes of a folder that lost files are not listed as a loss of their own. */
const lossOf = (lost: Known['missing'], kind: AmountKind, name: string) =>
  lost.get(keyOf(kind, name)) ?? (kind === 'bytes' ? lost.get(keyOf('folders', name)) : undefined);

const DAY = 86_400_000;
const msBetween = (from: string, to: string): number => Date.parse(to) - Date.parse(from);
/** A week of backups has seen a weekend. Before that, nobody knows whether something only ever grows. */
export const KNOWN_AFTER = 7;
/** So many rows or files come and go anywhere, but a table that has never lost a row does not lose its last one. */
export const FEW = 5;

interface FallOptions {
  /** The acceptances of this name. */
  readonly accepted: readonly Accepted[];
  /** A table that grows fast may be a log, which is cleaned up. Pictures are kept. */
  readonly isTable: boolean;
  /** Whether the repository has earlier backups that would lengthen the series, but were not counted. */
  readonly hasUncounted: boolean;
}

interface Fall extends Pick<Change, 'isEmptied' | 'hasShortHistory'> {
  readonly isRed: boolean;
  readonly isMajor: boolean;
  /** Why it is only a doubt, unless it is red. */
  readonly cause: string;
}

/** Judges a number that is below the last usual one. Returns undefined if the fall is ordinary. */
export function judgeFall(
  { usual, missing }: Series,
  now: Night,
  { accepted, isTable, hasUncounted }: FallOptions,
): Fall | undefined {
  const [first, last, fell] = [usual[0], usual.at(-1), missing[0] ?? now] as [Night, Night, Night];
  const [had, left, numbers] = [last.number, now.number, usual.map(({ number }) => number)];
  const isDecimated = left * 10 <= had;
  // A table that is emptied has a day's rows again by the time of the backup, so a fall to a fifth counts as emptying.
  const refills = hasRefilled(numbers, isDecimated ? 5 : 2);
  // A loss that was accepted once does not make the next one usual.
  const drops = stepsOf(numbers).map((step, index) =>
    refills || !accepted.some(({ once, before }) => once && before === numbers[index])
      ? -step / (numbers[index] || 1)
      : 0,
  );
  const lowest = Math.min(...numbers.filter((one) => one > 0));
  const ms = msBetween(first.at, last.at);
  // Somebody deletes a few test orders, or pictures; more in a week without a backup.
  const nights = Math.min(5, Math.max(1, (msBetween(last.at, fell.at) * drops.length) / (ms || 1)));
  const few = had - Math.max(had * 0.05, FEW) * nights;
  const asBefore = Math.max(had * (1 - 2 * Math.max(0, ...drops.filter((drop) => drop < 1))), lowest / 2);
  const isAllowed = accepted.some((one) => allowsDouble(one, had, left));
  const hasNeverFallen = stepsOf(numbers).every((step) => step >= 0);
  // Rows that only the last of several backups had were passing through, as in a queue.
  const isEmptied = isTable && left === 0 && hasNeverFallen && numbers.at(-2) !== 0 && !isAllowed;
  const isUnusual = isEmptied || (!isAllowed && left < Math.min(few, asBefore));
  // What is missing is not back with a few more.
  const isOpen = missing.some(({ number }) => left <= (isUnusual && !refills ? 2 * number : number));
  const isHalved = ({ number }: Night): boolean => number * 2 < had && had - number > FEW;
  const isMajor = !refills && !isAllowed && (isHalved(now) || (isOpen && isHalved(fell)));
  const judged = (isRed: boolean, cause: string, isSuspect = false): Fall | undefined =>
    isRed || isMajor || isOpen || isSuspect || isEmptied
      ? { isRed, isMajor, cause, ...(isEmptied && { isEmptied }) }
      : undefined;

  const zeros = numbers.filter((one) => one === 0).length;
  if (drops.filter((drop) => drop === 1).length > 1 || zeros * 3 >= numbers.length)
    return judged(false, BECAUSE.varies);
  const growsSlowly = had <= lowest * (1 + ms / DAY / 60);
  if (numbers.length < KNOWN_AFTER) {
    // Once all backups are counted, they have to decide: otherwise sessions and caches would raise alarms all through the first week.
    const isUnlikeThem = hasNeverFallen && (left < had * 0.6 || (growsSlowly && numbers.length > 1));
    const isSuspect = isUnusual && (hasUncounted || isUnlikeThem);
    const fall = judged(isDecimated && had - left > FEW, BECAUSE.shortHistory(numbers.length), isSuspect);
    return fall && !fall.isRed ? { ...fall, hasShortHistory: true } : fall;
  }
  if (!isTable || growsSlowly) return judged(isUnusual, BECAUSE.varies);
  // Clean-up jobs often run when a month begins. That lowers red to a doubt: only the history can make it green.
  const isSameMonth = fell.at.slice(0, 7) === last.at.slice(0, 7);
  return judged(isDecimated && isSameMonth, BECAUSE.growsFast, isUnusual && !refills);
}

/** Whether the number has fallen and risen again by this factor. Both peaks must be of one magnitude: a test row says nothing of a full table. */
function hasRefilled(numbers: readonly number[], factor: number): boolean {
  let peak = 0;
  return numbers.some((low, index) => {
    peak = Math.max(peak, low);
    const isDeep = low * factor < peak && peak * 10 >= (numbers.at(-1) ?? 0);
    return isDeep && numbers.slice(index).some((later) => later > low * factor && later * 10 >= peak);
  });
}

/** Returns the change from each count to the next. */
export const stepsOf = (counts: readonly number[]): number[] =>
  counts.slice(1).map((count, index) => count - (counts[index] ?? 0));
