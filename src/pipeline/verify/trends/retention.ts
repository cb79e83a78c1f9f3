// Notices that a repository has lost most of its backups. Retention thins them out or drops the oldest few, and is no finding.
import type { Accepted, Change, Retained } from '../../../model/contents.ts';
import { BECAUSE } from './wording/because.ts';

/** The name of the finding in `*.accepted.json`. */
export const OLDER_BACKUPS = 'older backups';

/** Fewer backups are not taken for the result of a retention policy. */
const FEWEST_KEPT = 3;

/** @param times when each backup in the repository was made, in ms since 1970; at least one @param last what the previous drill has recorded */
export function compareRetained(
  { source, times }: { readonly source: string; readonly times: readonly number[] },
  last: Retained | undefined,
  accepted: readonly Accepted[],
): Retained {
  const sorted = times.toSorted((a, b) => a - b).map((time) => new Date(time).toISOString());
  const now = { source, backups: sorted.length, oldestAt: sorted[0] ?? '', newestAt: sorted.at(-1) ?? '' };
  if (last?.source !== source) return now;
  const consents = accepted.filter(({ kind, name }) => kind === 'flaws' && name === OLDER_BACKUPS);
  const countUntil = (end: string): number => sorted.filter((time) => time <= end).length;
  const { lost } = last;
  // New backups do not replace the lost ones.
  if (
    lost &&
    countUntil(lost.until) * 2 < lost.had &&
    !consents.some(({ takenAt }) => takenAt === lost.until)
  )
    return { ...now, lost };
  const isMostGone = now.backups * 2 < last.backups && last.backups - now.backups > FEWEST_KEPT;
  const isPolicy =
    now.backups >= FEWEST_KEPT &&
    (spanOf(now) * 2 >= spanOf(last) ||
      consents.some(({ now: left }) => left !== null && left >= FEWEST_KEPT && now.backups >= left));
  if (!isMostGone || isPolicy) return now;
  const gone = last.backups - countUntil(last.newestAt);
  return { ...now, lost: { had: last.backups, left: now.backups, gone, until: last.newestAt } };
}

const spanOf = ({ oldestAt, newestAt }: Retained): number => Date.parse(newestAt) - Date.parse(oldestAt);

/** As `accept` records it. */
export const lossOfOlder = ({ had, left }: NonNullable<Retained['lost']>) =>
  ({ kind: 'flaws', name: OLDER_BACKUPS, before: had, now: left }) as const;

export function changesOfRetained(retained: Retained | undefined): Change[] {
  if (!retained?.lost) return [];
  const { lost, oldestAt } = retained;
  const because = BECAUSE.backupsDisappeared(lost.gone, oldestAt);
  return [{ ...lossOfOlder(lost), since: lost.until, isLoss: true, because }];
}
