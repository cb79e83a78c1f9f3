// Counts more of the stored backups when a fall can't be judged by the few that were counted.
import type { Compared } from '../trends/compared.ts';
import { byAge } from '../trends/compare.ts';
import { countFiles } from '../trends/count-files.ts';
import { listChanges } from '../trends/judge.ts';
import { KNOWN_AFTER } from '../trends/series.ts';
import { DEFAULT_LIMIT, recoveryLimit } from '../../../drill/rto.ts';
import { type Contents, type Counted, isCountedAlike } from '../../../model/contents.ts';
import { isPhysical } from '../../../project/drill-file/load-target.ts';
import type { StoredItem } from '../../../sources/store.ts';
import { monotonic } from '../../../support/clock.ts';
import { reasonOf } from '../../../support/errors.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { asListed, loadEarlier, newestOf, NIGHTS } from './earlier.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';

type LoadOptions = Pick<CheckContext, 'spare' | 'mayDestroy'>;

interface LongerHistory extends Pick<Compared, 'before' | 'hasUncounted'> {
  /** Why an earlier backup could not be counted. */
  readonly problem?: string;
}

/**
 * Counts earlier backups, the newest first, until the history is long enough or the repository has no more. It does not stop at the first one that
 * excuses the fall, which may be faulty itself. It gives up rather than exceed the RTO or the default timeout. Loading a dump replaces the restored data.
 */
export async function countFurther(
  restored: RestoredStacks,
  compared: Compared,
  context: LoadOptions,
): Promise<LongerHistory> {
  const { of, now } = compared;
  let { before } = compared;
  const { stored } = restored.found;
  // A server that a runbook has filled has no backup of its own.
  const one = stored.find(({ target }) => target.name === of) ?? newestOf(stored);
  if (!one || one.mounted || !needsMoreHistory(compared)) return { before };
  const end = monotonic() + Math.min(recoveryLimit(restored.drill.rto), scaled(DEFAULT_LIMIT));
  try {
    for await (const item of allBefore(one.item)) {
      const takenAt = item.changedAt.toISOString();
      const known = before.find((earlier) => earlier.takenAt === takenAt);
      if (known && isCountedAlike(known, now)) continue;
      const mayCount = !restored.servers.has(of) && monotonic() + 2 * restored.seconds <= end;
      const counted = mayCount ? await countOne(restored, { ...one, item }, context) : undefined;
      if (!counted || !isCountedAlike(counted, now)) return { before, hasUncounted: true };
      const amounts = { ...known?.amounts, ...counted.amounts };
      const added: Contents = { ...counted, amounts, takenAt, backup: item.pointName, release: now.release };
      before = [...before.filter((earlier) => earlier !== known), added].sort(byAge);
      if (countedIn({ before, now }) >= NIGHTS) break;
    }
    return { before };
  } catch (error) {
    return { before, hasUncounted: true, problem: reasonOf(error) };
  }
}

const countedIn = ({ before, now }: Pick<Compared, 'before' | 'now'>): number =>
  before.filter((one) => isCountedAlike(one, now)).length;

/** Whether more backups could change the result. Next to a certain loss, they can't. */
function needsMoreHistory(compared: Compared): boolean {
  if (countedIn(compared) >= KNOWN_AFTER) return false;
  const losses = listChanges({ ...compared, hasUncounted: true }).filter(({ isLoss }) => isLoss);
  return losses.some(({ hasShortHistory }) => hasShortHistory) && losses.every(({ isDoubt }) => isDoubt);
}

/** Unlike `earlier`, it goes on after an archive that has to be read in full. */
async function* allBefore(item: StoredItem): AsyncGenerator<StoredItem, void> {
  for await (const older of item.earlier()) {
    yield older;
    return yield* allBefore(older);
  }
}

/** Returns undefined if this run must not load it. */
async function countOne(
  restored: RestoredStacks,
  one: StoredTarget,
  { spare = async () => restored, mayDestroy = true }: LoadOptions,
): Promise<Counted | undefined> {
  const { target, item } = one;
  if (target.kind === 'files') return countFiles((await asListed(item)).entries);
  if (!mayDestroy || (target.kind === 'load' && isPhysical(target))) return undefined;
  const loaded = await loadEarlier(restored, [{ one: { ...one, target }, items: [item] }], spare);
  return loaded.get(target.name)?.[0];
}
