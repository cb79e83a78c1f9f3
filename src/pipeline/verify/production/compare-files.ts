// Compares the files of a mount in production's manifest with the restored ones, name by name. It needs neither a lab nor a backup.
import { folderOf } from '../trends/count-files.ts';
import type { FileEntry } from './manifest/format.ts';
import type { Numbers } from '../../../model/contents.ts';
import { type Difference, Differences } from './differences.ts';
import { FileIndex, type RestoredFile, UNDATED } from './file-index.ts';
import { type Deleted, findExcludedEmpty, sortMissing } from './missing-files.ts';

/** All times are in seconds since 1970. */
export interface ProductionFiles {
  readonly entries: () => AsyncIterable<readonly FileEntry[]> | Iterable<readonly FileEntry[]>;
  readonly listedAt: number;
  /** When the backup job copied them, if that is known. */
  readonly copiedAt?: number | undefined;
  /** How much older than the manifest that copy may be. Default: a day. */
  readonly rpo?: number | undefined;
  readonly hashes?: ReadonlyMap<string, string>;
  readonly isIgnored?: (path: string) => boolean;
}

export type HashedFile = readonly [path: string, bytes: number, mtime: number, hash: string];

export interface ComparedFiles {
  readonly compared: number;
  readonly differences: readonly Difference[];
  /** Missing files that production may have changed between the manifest and the backup. */
  readonly deleted: readonly Deleted[];
  /** The files that must still have production's hash. */
  readonly sample: readonly HashedFile[];
  /** Production's files and bytes, by top directory. */
  readonly amounts: { readonly folders: Numbers; readonly bytes: Numbers };
}

const HOUR = 3600;
/** A write to a memory-mapped file may leave its time unchanged for so long. */
const SETTLED = 60;
/** Some archives round times to two seconds, and some store them in an unknown time zone. */
const ROUNDING = 2;
const TIME_ZONES = 15 * HOUR;
/** Logs are emptied, but hardly a file that has not changed for so long. */
const DORMANT = 8 * 24 * HOUR;

export async function compareFiles(
  production: ProductionFiles,
  restored: Iterable<RestoredFile>,
): Promise<ComparedFiles> {
  const { listedAt, hashes, isIgnored } = production;
  const index = new FileIndex(restored);
  const cutoff = findCutoff(production, index);
  const differences = new Differences();
  const sample: HashedFile[] = [];
  const tops: FileEntry[] = [];
  const sums = { folders: new Map<string, number>(), bytes: new Map<string, number>() };
  let [compared, missing, oldest] = [0, 0, listedAt];
  let [keepsTimes, rewritten] = [false, 0];
  for await (const batch of production.entries())
    for (const [path, bytes, mtime] of batch) {
      if (bytes === null) {
        if (!path.includes('/')) tops.push([path, bytes, mtime]);
        continue;
      }
      const top = folderOf(path);
      sums.folders.set(top, (sums.folders.get(top) ?? 0) + 1);
      sums.bytes.set(top, (sums.bytes.get(top) ?? 0) + bytes);
      const copy = index.claim(path);
      if (isIgnored?.(path)) continue;
      compared++;
      oldest = Math.min(oldest, mtime);
      if (!copy) missing++;
      if (!copy || mtime > cutoff) continue;
      const cause = compareVersions({ bytes, mtime }, copy, listedAt);
      keepsTimes ||= copy.mtime === mtime && mtime < listedAt - SETTLED;
      if (cause === 'smaller' && copy.bytes > 0 && mtime > listedAt - DORMANT) rewritten++;
      const hash = hashes?.get(path);
      if (cause) differences.add({ cause, id: cause, pattern: path, files: 1, bytes });
      else if (hash !== undefined && copy.mtime === mtime && mtime < listedAt - SETTLED)
        sample.push([path, bytes, mtime, hash]);
    }
  const deleted =
    missing > 0 ? await sortMissing({ ...production, restored, index, cutoff, oldest }, differences) : [];
  const empty = tops.filter(([path]) => !sums.folders.has(path));
  for (const one of findExcludedEmpty(empty, { ...production, index })) differences.add(one);
  // An edit may shorten a file, but not many at once, unless they are in constant use like those of an index.
  const edits = Math.max(5, compared / 100) + (keepsTimes ? rewritten : 0);
  return {
    compared,
    differences: differences.list().filter(({ cause, files }) => cause !== 'smaller' || files > edits),
    deleted,
    sample,
    amounts: { folders: Object.fromEntries(sums.folders), bytes: Object.fromEntries(sums.bytes) },
  };
}

/** Another job may have archived the files earlier. Returns the time after which a change cannot be in the backup. */
function findCutoff({ copiedAt, listedAt, rpo = 24 * HOUR }: ProductionFiles, { newest }: FileIndex): number {
  if (copiedAt === undefined) return Infinity;
  const isEarlier = copiedAt < listedAt - SETTLED && copiedAt > listedAt - rpo;
  // A date without a time of day is earlier than the files that it stands for.
  return isEarlier && newest < copiedAt + HOUR ? copiedAt : Infinity;
}

type Version = Readonly<Record<'bytes' | 'mtime', number>>;

function compareVersions(
  original: Version,
  copy: Version,
  listedAt: number,
): Difference['cause'] | undefined {
  if (copy.bytes === 0 && original.bytes > 0 && original.mtime < listedAt - DORMANT) return 'emptied';
  if (copy.mtime === UNDATED) return undefined;
  const newer = copy.mtime - original.mtime;
  if (newer > ROUNDING || copy.mtime >= listedAt - ROUNDING)
    return copy.bytes < original.bytes ? 'smaller' : undefined;
  if (copy.bytes === original.bytes) return -newer > TIME_ZONES ? 'outdated' : undefined;
  return -newer > ROUNDING ? 'outdated' : 'size';
}
