// What this backup has, and what those before it had that no drill has counted: from the listings of the store, and by loading an earlier dump.
import { isAccepted } from '../trends/compare.ts';
import { countFiles, countSmaller, DUMP } from '../trends/count-files.ts';
import type { Production } from '../trends/production.ts';
import type { Remembered } from '../trends/remembered.ts';
import { isCovered } from '../trends/settle.ts';
import { BECAUSE } from '../trends/wording/because.ts';
import { DEFAULT_LIMIT, recoveryLimit } from '../../../drill/rto.ts';
import {
  type Accepted,
  type Change,
  type Contents,
  type Counted,
  hasMoreThanSize,
  isCountedAlike,
} from '../../../model/contents.ts';
import { SMALLER } from '../../../formats/released-words.ts';
import { pickItem } from '../../../sources/pick.ts';
import type { StoredItem } from '../../../sources/store.ts';
import { monotonic } from '../../../support/clock.ts';
import { reasonOf } from '../../../support/errors.ts';
import { sha256 } from '../../../support/sha256.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import { servicesOf } from '../../deploy/session.ts';
import { addedVolumes, type DumpTarget } from '../../../project/drill-file/targets.ts';
import { putDump } from '../../restore/load-dumps.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { mountAdded } from '../../deploy/edit-container.ts';
import { orchestratorOf } from '../../deploy/orchestrator.ts';
import { fillServers } from '../../restore/fill-servers.ts';
import { isPhysical, type LoadTarget } from '../../../project/drill-file/load-target.ts';
import { countedServices } from './counted-services.ts';
import { emptyStacks } from './empty-stacks.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';

/** From then on, the rule knows what is usual. */
export const NIGHTS = 8;

export interface Nights {
  /** The service or volume. */
  readonly name: string;
  readonly now: Contents;
  /** Newest first. */
  readonly earlier: readonly Contents[];
  /** Why earlier ones could not be counted. */
  readonly problem?: string;
  /** Some of the files that are smaller than they were. */
  readonly smaller?: readonly string[];
  /** Whether one of them has no newer time, so that no edit explains it. */
  readonly isTruncated?: boolean;
}

interface CountOptions extends Pick<CheckContext, 'spare' | 'mayDestroy'> {
  readonly accepted: readonly Accepted[];
  /** By service or volume. A dump that is compared with production needs no earlier dump. */
  readonly production: ReadonlyMap<string, Production>;
}

/** @param known what drills have counted already */
export async function countNights(
  restored: RestoredStacks,
  known: Remembered,
  { accepted, production, spare = async () => restored, mayDestroy = true }: CountOptions,
): Promise<Nights[]> {
  const { found, data, servers, session } = restored;
  const images = servicesOf(session).map(({ image }) => image);
  const release = sha256(images.sort().join('\n')).slice(0, 12);
  const ofBackup = (item: StoredItem, counted: Counted): Contents => ({
    ...counted,
    takenAt: item.changedAt.toISOString(),
    backup: item.pointName,
    release,
  });
  const nights: Nights[] = [];
  const dumps: EarlierDumps[] = [];
  for (const one of found.stored) {
    const { item, target } = one;
    const { name } = target;
    const server = servers.get(name);
    const counted = server ?? data.entries.get(name)?.counted;
    if (!counted) continue;
    const now = ofBackup(item, counted);
    const before = (known[name] ?? []).filter(({ takenAt }) => takenAt < now.takenAt);
    const isKnown =
      server !== undefined ||
      (target.kind === 'load' && isPhysical(target)) ||
      (target.kind !== 'files' &&
        (isCovered(production.get(name), now) || before.some((earlier) => isCountedAlike(earlier, now))));
    try {
      const own = accepted.filter(({ of }) => of === name);
      const items = isKnown ? [item] : await listWithEarlier(one, before, own);
      if (target.kind === 'files') nights.push({ name, ...compareListings(items, now, ofBackup) });
      else {
        // A dump that has become smaller is measured until that is accepted, or it is as large as before.
        const isOpen = known[name]?.at(-1)?.losses?.some((loss) => loss.name === DUMP) ?? false;
        nights.push({ name, ...compareSizes(items, now, ofBackup, isOpen) });
        if (mayDestroy && items.length > 1 && hasMoreThanSize(now))
          dumps.push({ one: { ...one, target }, items: items.slice(1) });
      }
    } catch (error) {
      nights.push({ name, now, earlier: [], problem: reasonOf(error) });
    }
  }
  // Nobody knows which file of the backup a runbook has loaded into which server.
  const newest = newestOf(found.stored)?.item;
  for (const { name } of countedServices(restored)) {
    const counted = servers.get(name);
    if (newest && counted) nights.push({ name, now: ofBackup(newest, counted), earlier: [] });
  }
  const loaded = await loadEarlier(restored, dumps, spare).catch(reasonOf);
  return nights.map((one) => {
    if (typeof loaded === 'string')
      return dumps.some((dump) => dump.one.target.name === one.name) ? { ...one, problem: loaded } : one;
    const earlier = one.earlier.map((listed, index) => {
      const counted = loaded.get(one.name)?.[index];
      return counted ? { ...listed, ...counted, amounts: { ...listed.amounts, ...counted.amounts } } : listed;
    });
    return { ...one, earlier };
  });
}

export const newestOf = (stored: readonly StoredTarget[]): StoredTarget | undefined =>
  stored.toSorted((a, b) => +b.item.changedAt - +a.item.changedAt)[0];

/** Returns a backup of files with its entries. Of a tar, the store lists only the tar itself. */
export const asListed = async (item: StoredItem): Promise<StoredItem> => (await item.asFolder?.()) ?? item;

/** Returns the item, then the same of the backups before, newest first. @param known what drills have counted, the oldest first */
async function listWithEarlier(
  { item, target, store, mounted }: StoredTarget,
  known: readonly Contents[],
  accepted: readonly Accepted[],
): Promise<StoredItem[]> {
  // Of a single file, there is nothing to list.
  if (mounted) return [item];
  const areFiles = target.kind === 'files';
  // What was cut off in the last backup, too, is whole only in one before.
  const isCut = (one: Contents): boolean =>
    (one.losses ?? []).some((loss) => loss.name === SMALLER && !isAccepted(accepted, loss, one));
  const whole = known.findLast((one) => !isCut(one));
  if (areFiles && whole && whole !== known.at(-1)) {
    const options = { host: target.from.host, at: whole.takenAt, now: new Date() };
    return [await asListed(item), await asListed(await pickItem(store, target.path, options))];
  }
  // To list a tar, all of it has to be read.
  const isSlow = areFiles && (item.kind === 'file' || item.isSlow);
  const most = isSlow ? Number(known.length === 0) : Math.max(1, NIGHTS - known.length);
  if (most === 0) return [item];
  const listed = areFiles ? await asListed(item) : item;
  const found = [listed];
  for await (const older of listed.earlier()) if (found.push(older) > most) break;
  return found;
}

type ListedBackups = Pick<Nights, 'now' | 'earlier' | 'smaller' | 'isTruncated'>;
type OfBackup = (item: StoredItem, counted: Counted) => Contents;

const withTimes = ({ inParts, entries }: StoredItem) => inParts?.files ?? entries;

/** A file that was cut off shows only next to the same file of an earlier backup. @param items newest first */
function compareListings(items: readonly StoredItem[], now: Contents, ofBackup: OfBackup): ListedBackups {
  let tonight: Pick<Nights, 'smaller' | 'isTruncated'> = {};
  const [first = now, ...earlier] = items.map((item, index) => {
    const contents = index === 0 ? now : ofBackup(item, countFiles(item.entries));
    const older = items[index + 1];
    if (!older) return contents;
    const { number, some, isCertain, edited } = countSmaller(withTimes(older), withTimes(item));
    if (index === 0) tonight = { smaller: some, isTruncated: isCertain };
    return { ...contents, ...(edited && { edited }), flaws: { ...contents.flaws, [SMALLER]: number } };
  });
  return { now: first, earlier, ...tonight };
}

/** The oldest backup has nothing to be smaller than. If it is the only one, nothing shows that files usually shrink. @param before oldest first */
export const withSmallerCounted = (before: readonly Contents[], now: Contents): readonly Contents[] =>
  SMALLER in now.flaws && !before.some(({ flaws }) => SMALLER in flaws)
    ? before.map((one) => (one === before.at(-1) ? { ...one, flaws: { ...one.flaws, [SMALLER]: 0 } } : one))
    : before;

/** Smaller files with newer times may have been edited. One earlier backup can't show whether that is usual. @param before oldest first */
export function doubtEdits(changes: readonly Change[], before: readonly Contents[]): Change[] {
  const isOpen = before.at(-1)?.losses?.some(({ name, isDoubt }) => name === SMALLER && isDoubt);
  return changes.map((one) =>
    one.name === SMALLER && one.isLoss && (before.length === 1 || isOpen)
      ? { ...one, isDoubt: true, because: BECAUSE.mayBeEdits }
      : one,
  );
}

/** How large the dumps are shows much of what is not known of those that no drill has loaded. */
function compareSizes(
  items: readonly StoredItem[],
  now: Contents,
  ofBackup: OfBackup,
  isOpen: boolean,
): ListedBackups {
  const sizeOf = ({ bytes }: StoredItem) => ({ bytes: { [DUMP]: bytes } });
  const [item, ...earlier] = items;
  return {
    now:
      item && (isOpen || earlier.length > 0) ? { ...now, amounts: { ...now.amounts, ...sizeOf(item) } } : now,
    earlier: earlier.map((older) => ofBackup(older, { amounts: sizeOf(older), flaws: {} })),
  };
}

interface EarlierDumps {
  readonly one: StoredTarget<DumpTarget | LoadTarget>;
  /** The same of the backups before, newest first. */
  readonly items: readonly StoredItem[];
}

/** Seconds that nobody minds in the first drill. */
const PATIENCE = 30;

/**
 * Loads the dumps of the backup before into the emptied stacks, and counts what they have. The restored data is gone then. Does nothing if
 * that would take longer than a recovery may. A database that is a file needs no server: up to a week of its backups is counted, while that takes
 * no longer than the restore did, or half a minute.
 */
export async function loadEarlier(
  restored: RestoredStacks,
  dumps: readonly EarlierDumps[],
  spare: () => Promise<RestoredStacks>,
): Promise<ReadonlyMap<string, readonly Counted[]>> {
  const { drill, seconds } = restored;
  const counted = new Map<string, readonly Counted[]>();
  if (dumps.length === 0 || 2 * seconds > recoveryLimit(drill.rto)) return counted;
  await step('load earlier dumps, to compare with them', async () => {
    const emptied = await spare();
    const { session } = emptied;
    await emptyStacks(emptied);
    const end = monotonic() + Math.max(seconds, PATIENCE);
    const inServers = { dumps: [] as StoredTarget<DumpTarget>[], loads: [] as StoredTarget<LoadTarget>[] };
    for (const { one, items } of dumps) {
      const { target } = one;
      const [newest = one.item] = items;
      if (target.kind === 'load') inServers.loads.push({ ...one, target, item: newest });
      else if (!target.file) inServers.dumps.push({ ...one, target, item: newest });
      else {
        const found: Counted[] = [];
        for (const item of items)
          if (found.length === 0 || monotonic() < end)
            found.push((await putDump(session, target, target.file, item)).counted);
        counted.set(target.name, found);
      }
    }
    // The restore has taken the copies of its backups off the services. The lab's file of a project still has them.
    if (orchestratorOf(session).hasNodes)
      await mountAdded(session.swarm, addedVolumes(inServers.loads.map(({ target }) => target)));
    const { entries } = await fillServers(session, inServers, scaled(DEFAULT_LIMIT));
    for (const [name, entry] of entries) counted.set(name, [entry.counted]);
  });
  return counted;
}
