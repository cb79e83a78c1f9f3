// A backup that came back in an earlier drill, and is no longer the newest one: it was removed, or the store was put back to an older state.
import type { Accepted, Change, Contents } from '../../../model/contents.ts';
import { nameOfGoneBackup } from '../../../formats/released-words.ts';
import { BECAUSE } from './wording/because.ts';

type Backup = Pick<Contents, 'backup' | 'takenAt'>;

/** As `accept` records it. */
export const lossOf = (gone: Backup) =>
  ({ kind: 'flaws', name: nameOfGoneBackup(gone.backup, gone.takenAt), before: 0, now: 1 }) as const;

/** Returns the backup and its time from the name of such a loss, which is all that `*.accepted.json` has of them. Undefined for other flaws. */
export const goneBackupIn = (flaw: string): string | undefined =>
  /^the newest backup is older than (.+ UTC), which came back before$/.exec(flaw)?.[1];

/**
 * Returns the last backup that drills know, if it is newer than this one. A day of changes may be lost with it, though this one is complete.
 * The next backup is newer again.
 * @param known the oldest first
 * @param isDated false if the same backup may become older, as a folder does whose newest file was deleted
 */
export function findGone<B extends Backup>(
  known: readonly B[],
  now: Backup,
  isDated: boolean,
): B | undefined {
  const last = known.at(-1);
  return last && toSecond(last) > toSecond(now) && (isDated || last.backup !== now.backup) ? last : undefined;
}

/** tar and scp drop the fraction of a file's time, so a copy of a backup would seem older than the backup. */
const toSecond = ({ takenAt }: Backup): number => Math.floor(Date.parse(takenAt) / 1000);

/** Returns why somebody removed it, if it was on purpose. */
export const reasonToRemove = (accepted: readonly Accepted[], of: string, gone: Backup): string | undefined =>
  accepted.find((one) => one.of === of && one.name === lossOf(gone).name)?.because;

/** @param now the newest backup that is left @param reason why somebody removed the other one on purpose */
export const changeOf = (gone: Backup, now: Backup, reason: string | undefined): Change => ({
  ...lossOf(gone),
  since: now.takenAt,
  isLoss: reason === undefined,
  ...(reason !== undefined && { because: BECAUSE.accepted(reason) }),
});
