// Sorts the rows that lack their file: those written after the files were copied, the newest ones that should have it, and old gaps.
import { FEW } from '../../trends/series.ts';
import { HOUR } from '../../../../support/dates-in-names.ts';
import type { Matched } from './match-column.ts';

export interface Missing {
  /** The backup can't have these files, and need not. */
  readonly late: number;
  /** The files have stopped coming, and the rows have not. */
  readonly newest: number;
  readonly gaps: number;
}

export interface BackupTimes {
  /** Of the newest part of the backup, in ms since 1970. */
  readonly backupAt: number;
  /** How much older the files may be, in ms. */
  readonly allowed: number;
}

/** A time without a zone may be so much earlier than UTC. */
const BEHIND = 12 * HOUR;
/** How likely it may be that old gaps alone have hit all of the newest rows. */
const BY_CHANCE = 0.001;

export function sortMissing(matched: Omit<Matched, 'column' | 'files'>, times: BackupTimes): Missing {
  const { found, isDated, copiedAt = times.backupAt } = matched;
  const isCopyRecent = times.backupAt - copiedAt <= times.allowed;
  const due = isDated && isCopyRecent ? matched.missing.filter((row) => row <= copiedAt) : matched.missing;
  const afterCopy = matched.missing.length - due.length;
  const tail = countTail(found, due);
  const gaps = due.length - tail;
  if (tail === 0) return { late: afterCopy, newest: 0, gaps };
  if (!isOverdue(matched, due.subarray(gaps), times)) return { late: afterCopy + tail, newest: 0, gaps };
  const isChance = tail === 1 || ((gaps + 1) / (gaps + found.length + 2)) ** tail > BY_CHANCE;
  return { late: afterCopy, newest: isChance ? 0 : tail, gaps: isChance ? due.length : gaps };
}

/** Returns how many of the missing ones are at the end. One in ten may have a file there: the same picture is uploaded twice. */
function countTail(found: Float64Array, missing: Float64Array): number {
  let [tail, best, later] = [0, 0, 0];
  for (let counted = 1; counted <= missing.length; counted++) {
    const row = missing[missing.length - counted] ?? 0;
    while ((found[found.length - 1 - later] ?? -Infinity) > row) later++;
    const score = counted - 9 * later;
    if (score > best) [tail, best] = [counted, score];
  }
  return tail;
}

/** Whether the backup has lost more than it may. A job may have collected the files hours before it stored them. */
function isOverdue(
  { found, isDated, newestFile, copiedAt }: Omit<Matched, 'column' | 'files'>,
  tail: Float64Array,
  { backupAt, allowed }: BackupTimes,
): boolean {
  const areFilesOld = newestFile !== undefined && backupAt - newestFile > allowed;
  if (isDated) return areFilesOld || backupAt - (tail[0] ?? backupAt) > allowed + BEHIND;
  // Rows without a time: how many can come between the copy and the dump?
  if (areFilesOld) return tail.length > FEW || (copiedAt ?? backupAt) >= backupAt;
  return tail.length > Math.max(FEW, found.length / 4);
}
