// Dates what rarely changes in a plain directory copy, which has no date of its own, by the other directories that the drill restores from it.
// The rest of the store is no evidence: it may belong to other jobs and machines.
import { embeddedDatabaseAt } from '../../databases/recognise.ts';
import { ABOUT, DAY } from '../../sources/age.ts';
import { describeAssumedCopy, NEWEST_FILE } from '../../sources/wording.ts';
import { findIn, startOf } from '../../sources/find.ts';
import type { Store, StoredItem } from '../../sources/store.ts';
import { mayBeExport } from './exports.ts';
import { isNamedAsManifest } from '../../sources/manifest-name.ts';

/** A directory that got files on this many days of its last week does not go quiet by itself. */
const BUSY_DAYS = 4;

interface CopyOptions {
  readonly store: Store;
  /** The pattern that found the item. */
  readonly pattern: string;
  /** The patterns of all files and directories that are restored from this store. */
  readonly restored: readonly string[];
  /** The items of this store that were found already. Their listings are reused. */
  readonly found: readonly StoredItem[];
  /** The latest date that counts, in ms. */
  readonly until: number;
}

/** Returns the item unchanged if its backup has a date, or if its own copy job may have died. */
export async function dateByOtherDirectories(
  item: StoredItem,
  { store, pattern, restored, found, until }: CopyOptions,
): Promise<StoredItem> {
  if (item.datedBy !== NEWEST_FILE || item.isSlow) return item;
  // A wildcard chooses between several copies.
  const others = restored.filter((one) => one !== pattern && startOf(one).isNamed);
  if (others.length === 0 || !startOf(pattern).isNamed || shouldChange(item)) return item;
  let dated = item;
  for (const path of others) {
    const at = await lastCopiedIn(store, path, found);
    if (at > Number(dated.changedAt) && at <= until)
      dated = { ...item, changedAt: new Date(at), datedIn: path };
  }
  if (Number(dated.changedAt) - Number(item.changedAt) <= DAY) return dated;
  const doubt = describeAssumedCopy(item.path, item.changedAt, dated.datedIn);
  return { ...dated, doubts: [...item.doubts, doubt] };
}

/** Whether a working job would have brought new files: the item holds exports, or used to change almost daily. */
function shouldChange({ kind, path, inParts, changedAt }: StoredItem): boolean {
  if (kind === 'file') return embeddedDatabaseAt(path) !== undefined;
  if (mayBeExport(path)) return true;
  const days = new Set<number>();
  for (const file of inParts?.files ?? []) {
    if (file.type !== 'file' || isNamedAsManifest(file.path)) continue;
    if (Number(changedAt) - file.changedAt >= 7 * DAY) continue;
    days.add(Math.floor(file.changedAt / DAY));
    if (days.size >= BUSY_DAYS || mayBeExport(`${path}/${file.path}`)) return true;
  }
  return false;
}

const known = new WeakMap<Store, Map<string, Promise<number>>>();

/** Lists each directory once. If that fails, its own restore target reports the error. */
function lastCopiedIn(store: Store, path: string, found: readonly StoredItem[]): Promise<number> {
  const times = known.get(store) ?? new Map<string, Promise<number>>();
  const time = times.get(path) ?? findNewestCopy(store, path, found).catch(() => 0);
  known.set(store, times.set(path, time));
  return time;
}

/** Returns 0 if there is none. Exports and logs don't count: they stay new when the copy job is dead. */
async function findNewestCopy(store: Store, path: string, found: readonly StoredItem[]): Promise<number> {
  const [point] = await store.points();
  const [directory] = point?.evidence.length === 0 ? await findIn(point, path) : [];
  if (!point || directory?.type !== 'directory' || mayBeExport(path)) return 0;
  const now = Date.now();
  const listed = found.find((one) => one.path === directory.path && one.pointName === point.name)?.inParts
    ?.files;
  let newest = 0;
  for (const { type, path: name, changedAt } of listed ?? (await point.listAll(directory.path))) {
    if (type !== 'file' || changedAt <= newest || changedAt > now) continue;
    const file = listed ? `${directory.path}/${name}` : name;
    if (!ABOUT.test(file) && !mayBeExport(file)) newest = changedAt;
  }
  return newest;
}
