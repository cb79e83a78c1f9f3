// Looks for whole backups that an earlier drill saw and the repository no longer has: the newest one, or most of the older ones.
import { changeOf, findGone, reasonToRemove } from '../trends/gone.ts';
import { changesOfRetained, compareRetained } from '../trends/retention.ts';
import type { Accepted, Change, Contents, Retained } from '../../../model/contents.ts';
import { NEWEST_FILE } from '../../../sources/wording.ts';
import { storeKindOf } from '../../../sources/kinds.ts';
import { sha256 } from '../../../support/sha256.ts';
import type { RestoredStacks } from './restored.ts';

interface LostBackups {
  readonly changes: readonly Change[];
  /** The backup that the last drill restored, if only older ones are left. */
  readonly gone?: Contents;
  /** To be recorded with this backup. */
  readonly retained: Retained | undefined;
}

/** @param known what drills have recorded of this database or volume, oldest first */
export async function findLostBackups(
  { found }: RestoredStacks,
  {
    of,
    now,
    accepted,
  }: { readonly of: string; readonly now: Contents; readonly accepted: readonly Accepted[] },
  known: readonly Contents[],
): Promise<LostBackups> {
  const stored = found.stored.find(({ target }) => target.name === of);
  const last = known.findLast(({ takenAt, retained }) => retained && takenAt <= now.takenAt)?.retained;
  // A drill of an older backup judges only that backup.
  if (found.at !== undefined || !stored) return { changes: [], retained: last };
  const { target, item } = stored;
  const kind = storeKindOf(target.from);
  const gone = findGone(known, now, kind.hasOneName && item.datedBy !== NEWEST_FILE);
  if (gone)
    return { changes: [changeOf(gone, now, reasonToRemove(accepted, of, gone))], gone, retained: last };
  const times = (await item.backupTimes?.()) ?? [];
  if (times.length === 0) return { changes: [], retained: last };
  // The address is left out, since it may contain a password.
  const source = sha256([kind.field, target.from.host, target.path].join('\n')).slice(0, 12);
  const retained = compareRetained(
    { source, times },
    last,
    accepted.filter((one) => one.of === of),
  );
  return { changes: changesOfRetained(retained), retained };
}
