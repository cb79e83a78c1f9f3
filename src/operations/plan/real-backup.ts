// What the drills of the stored backup show about some restore targets: how long they take, and how much they may lack.
import type { Report, Step } from '../../pipeline/report/schema.ts';

/** So many days of drills are searched for the longest gap between two backups. */
export const HISTORY_DAYS = 30;

/** Selects restore targets by their names in a report. */
export type IsAffected = (target: string) => boolean;

/** The entry of a server stands for each of its databases, such as `db/shop`. */
export const isSameTarget = (one: string, other: string): boolean =>
  one === other || one.startsWith(`${other}/`) || other.startsWith(`${one}/`);

const withParts = (step: Step): Step[] => [step, ...step.parts.flatMap(withParts)];

/**
 * Returns the seconds in which the drill restored any of the targets. Of a target that it restored only in part, its
 * own estimate for all files counts. Undefined if it has measured none.
 */
export function restoreSeconds({ steps, stored }: Report, isAffected: IsAffected): number | undefined {
  const spans = steps
    .flatMap(withParts)
    .filter(({ target }) => target !== undefined && isAffected(target))
    .sort((a, b) => a.offset - b.offset);
  const estimates = (stored?.parts ?? []).filter(({ of }) => isAffected(of)).map(({ estimate }) => estimate);
  if (spans.length + estimates.length === 0 || estimates.includes(null)) return undefined;
  let [sum, end] = [0, 0];
  for (const { offset, seconds } of spans) {
    sum += Math.max(0, offset + seconds - Math.max(offset, end));
    end = Math.max(end, offset + seconds);
  }
  return estimates.reduce((all, one) => all + (one?.seconds ?? 0), sum);
}

export interface Gap {
  readonly seconds: number;
  /** Whether no drill has seen two backups of a target. `seconds` is then the age of the only one. */
  readonly isLowerBound: boolean;
}

/**
 * Returns the longest time that any of the targets went without a backup. Where the storage shows no earlier backup,
 * the one that the previous drill found counts.
 * @param reports newest first
 */
export function longestGap(reports: readonly Report[], isAffected: IsAffected): Gap | undefined {
  const seen = reports.flatMap(({ startedAt, stored }) =>
    (stored?.intervals ?? [])
      .filter(({ target }) => isAffected(target))
      .map((one) => ({ ...one, startedAt })),
  );
  if (seen.length === 0) return undefined;
  const between = (later: string, earlier: string): number =>
    (Date.parse(later) - Date.parse(earlier)) / 1000;
  const gaps = [...Map.groupBy(seen, ({ target }) => target).values()].map((own) =>
    own.flatMap(({ seconds, savedAt }) => {
      const before = own.find((one) => one.savedAt < savedAt);
      return seconds ?? (before ? between(savedAt, before.savedAt) : []);
    }),
  );
  // The gap after the newest backup has lasted at least until the drill.
  const ages = seen.map(({ startedAt, savedAt }) => between(startedAt, savedAt));
  return {
    seconds: Math.max(0, ...gaps.flat(), ...ages),
    isLowerBound: gaps.some(({ length }) => length === 0),
  };
}
