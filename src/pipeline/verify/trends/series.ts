// What one number was in the backups before, such as the rows of a table, and how few of it are usual.
import type { AmountKind, Contents } from '../../../model/contents.ts';

/** A backup, with the names of what is missing from it by their kind: that is no measure for the next one. */
export interface Known extends Contents {
  readonly missing: ReadonlyMap<string, number | null>;
}
export const keyOf = (kind: string, name: string): string => `${kind} ${name}`;

interface Night {
  readonly at: string;
  readonly number: number;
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
  for (const { takenAt: at, amounts, missing: lost } of backups) {
    const numbers = amounts[kind];
    if (!numbers) continue;
    for (const name of Object.keys(numbers)) if (!all.has(name)) all.set(name, { usual: [], missing: [] });
    for (const [name, { usual, missing }] of all) {
      const night = { at, number: numbers[name] ?? 0 };
      const had = lost.size === 0 ? undefined : beforeLoss(lost, kind, name);
      if (had !== undefined) {
        // The backup that had it may no longer be known.
        if (usual.length === 0) usual.push({ at, number: had ?? 0 });
        missing.push(night);
      } else if (kind === 'tables' && !(name in numbers)) all.delete(name);
      else {
        usual.push(night);
        if (missing.length > 0) missing.length = 0;
      }
    }
  }
  return all;
}

/** The bytes of a folder that lost files are not listed as a loss of their own. */
const beforeLoss = (lost: Known['missing'], kind: AmountKind, name: string) =>
  lost.get(keyOf(kind, name)) ?? (kind === 'bytes' ? lost.get(keyOf('folders', name)) : undefined);

const DAY = 86_400_000;
const msBetween = (from: string, to: string): number => Date.parse(to) - Date.parse(from);
/** Before this many backups, nobody knows whether something only ever grows. */
export const KNOWN_AFTER = 7;
/** So many rows or files come and go anywhere. */
export const FEW = 5;

/**
 * Returns how many there have to be: fewer are a loss.
 * @param accepted parts that were missing with somebody's consent: as much may go again
 * @param isTable a table that grows fast may be a log, which is cleaned up; pictures are kept
 */
export function lowestUsual(
  { usual, missing }: Series,
  now: string,
  { accepted, isTable }: { readonly accepted: readonly number[]; readonly isTable: boolean },
): number {
  // What is missing is not back with a few more.
  const back = Math.max(0, ...missing.map(({ number }) => number + 1));
  const at = missing[0]?.at ?? now;
  const [first, last] = [usual[0], usual.at(-1)] as [Night, Night];
  const numbers = usual.map(({ number }) => number);
  const drops = numbers.slice(1).map((number, index) => 1 - number / (numbers[index] || 1));
  // What begins empty may only grow; what became empty may do so again.
  const timesEmptied = drops.filter((drop) => drop === 1).length;
  if (timesEmptied > 1 || numbers.filter((one) => one === 0).length * 3 >= numbers.length) return back;
  const { number } = last;
  // A tenth is too few.
  if (numbers.length < KNOWN_AFTER)
    return Math.max(back, Math.min(Math.floor(number / 10) + 1, number - FEW));
  const lowest = Math.min(...numbers.filter((one) => one > 0));
  const ms = msBetween(first.at, last.at);
  // Somebody will clean it up, and jobs that do so run when a month begins.
  if (isTable && number > lowest * (1 + ms / DAY / 60))
    return Math.max(back, at.slice(0, 7) === last.at.slice(0, 7) ? number * 0.1 : 0);
  // Somebody deletes a few test orders, or pictures; more in a week without a backup.
  const nights = Math.min(5, Math.max(1, (msBetween(last.at, at) * (numbers.length - 1)) / ms));
  const few = number - Math.max(number * 0.05, FEW) * nights;
  const asBefore = Math.max(
    number * (1 - 2 * Math.max(0, ...drops.filter((drop) => drop < 1))),
    lowest * 0.5,
  );
  return Math.max(back, Math.min(few, asBefore, ...accepted.map((part) => number * (1 - 2 * part))));
}

/** Returns the change from each count to the next. */
export const stepsOf = (counts: readonly number[]): number[] =>
  counts.slice(1).map((count, index) => count - (counts[index] ?? 0));
