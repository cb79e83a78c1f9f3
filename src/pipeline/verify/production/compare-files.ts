// Compares the files of a mount in production's manifest with the restored ones, name by name. It needs neither a lab nor a backup.
import { folderOf } from '../trends/count-files.ts';
import { type FileEntry, SYMLINK } from './manifest/format.ts';
import { isSecretFile } from './manifest/secret-files.ts';
import type { Numbers } from '../../../model/contents.ts';
import { type Assumed, Suspects } from './assumed.ts';
import { ComparedAccess } from './compare-access.ts';
import type { SampledFile } from './compare-contents.ts';
import { type Difference, Differences } from './differences.ts';
import { FileIndex, type RestoredFile, UNDATED, type Version } from './file-index.ts';
import { DORMANT, findExcludedEmpty, sortMissing } from './missing-files.ts';

/** All times are in seconds since 1970. */
export interface ProductionFiles {
  readonly entries: () => AsyncIterable<readonly FileEntry[]> | Iterable<readonly FileEntry[]>;
  readonly listedAt: number;
  /** When the backup job copied them, if that is known. */
  readonly copiedAt?: number | undefined;
  /** How much older than the manifest that copy may be. Default: a day. */
  readonly rpo?: number | undefined;
  readonly hashes?: ReadonlyMap<string, string>;
  /** Undefined if the manifest's format has no such list. */
  readonly nonZero?: ReadonlySet<string> | undefined;
  readonly isIgnored?: (path: string) => boolean;
  /** Whether the backup source can't store a symlink at this path. */
  readonly lacksSymlink?: (path: string) => boolean;
}

export interface ComparedFiles {
  readonly compared: number;
  readonly differences: readonly Difference[];
  /** Missing and smaller files that production may have deleted or edited between the manifest and the backup. */
  readonly assumed: readonly Assumed[];
  /** How many files are newer than the backup job's copy, or are in the backup under another name. */
  readonly changed: number;
  readonly access: Omit<ComparedAccess, 'add'>;
  /** How many symlinks the backup source can't store. */
  readonly unstoredSymlinks: number;
  /** The files whose contents must still be as in production. */
  readonly sample: readonly SampledFile[];
  /** Production's files and bytes, by top directory. */
  readonly amounts: { readonly folders: Numbers; readonly bytes: Numbers };
}

const HOUR = 3600;
/** A write to a memory-mapped file may leave its time unchanged for so long. */
const SETTLED = 60;
/** Some archives round times to two seconds, and some store them in an unknown time zone. */
const ROUNDING = 2;
const TIME_ZONES = 15 * HOUR;
/** So many secret files are read if the manifest says nothing about their contents. */
const MOST_UNRECORDED = 1000;
/** A shorter file may be a counter, for which zero is a value. */
const SMALLEST_SECRET = 8;

export async function compareFiles(
  production: ProductionFiles,
  restored: Iterable<RestoredFile>,
): Promise<ComparedFiles> {
  const index = new FileIndex(restored);
  const cutoff = findCutoff(production, index);
  const comparison = new Comparison(production, index, cutoff);
  for await (const batch of production.entries()) for (const entry of batch) comparison.add(entry);
  const { differences, compared, oldest, smaller, sums, access, unstoredSymlinks, sample } = comparison;
  const isSettled = ([path, , , kind]: FileEntry): boolean =>
    index.isClaimed(path) ||
    (kind === SYMLINK && (index.timeOf(path) !== undefined || production.lacksSymlink?.(path) === true));
  const { assumed, changed } =
    comparison.missing > 0
      ? await sortMissing({ ...production, restored, index, cutoff, oldest, isSettled }, differences)
      : { assumed: [], changed: 0 };
  const empty = comparison.tops.filter(([path]) => !sums.folders.has(path));
  for (const one of findExcludedEmpty(empty, { ...production, index })) differences.add(one);
  if (smaller && smaller.difference.files > comparison.mostEdits) differences.add(smaller.difference);
  else if (smaller) assumed.push(smaller.assume());
  return {
    compared,
    differences: differences.list(),
    assumed,
    changed,
    access,
    unstoredSymlinks,
    sample,
    amounts: { folders: Object.fromEntries(sums.folders), bytes: Object.fromEntries(sums.bytes) },
  };
}

/** Takes production's entries one by one, and compares each with the restored one of its name. */
class Comparison {
  readonly differences = new Differences();
  readonly access = new ComparedAccess();
  readonly sample: SampledFile[] = [];
  /** The top directories, and the mount itself. */
  readonly tops: FileEntry[] = [];
  readonly sums = { folders: new Map<string, number>(), bytes: new Map<string, number>() };
  smaller: Suspects | undefined;
  compared = 0;
  missing = 0;
  unstoredSymlinks = 0;
  /** The time of the oldest file. */
  oldest: number;
  readonly #production: ProductionFiles;
  readonly #index: FileIndex;
  readonly #cutoff: number;
  #keepsTimes = false;
  #rewritten = 0;
  #unrecorded = 0;

  constructor(production: ProductionFiles, index: FileIndex, cutoff: number) {
    this.#production = production;
    this.#index = index;
    this.#cutoff = cutoff;
    this.oldest = production.listedAt;
  }

  /** An edit may shorten a file, but not many at once, unless they are in constant use like those of an index. */
  get mostEdits(): number {
    return Math.max(5, this.compared / 100) + (this.#keepsTimes ? this.#rewritten : 0);
  }

  add(entry: FileEntry): void {
    const [path, bytes, mtime, kind] = entry;
    const { isIgnored, lacksSymlink } = this.#production;
    if (bytes === null) {
      if (!path.includes('/')) this.tops.push(entry);
      if (!isIgnored?.(path)) this.access.add(entry, this.#index.accessOfDirectory(path), this.differences);
      return;
    }
    if (kind !== SYMLINK) this.#sumUp(folderOf(path), bytes);
    const copy = this.#index.claim(path);
    if (isIgnored?.(path)) return;
    if (kind === SYMLINK && lacksSymlink?.(path)) {
      this.unstoredSymlinks++;
      return;
    }
    this.compared++;
    this.oldest = Math.min(this.oldest, mtime);
    if (!copy && kind === SYMLINK && this.#index.timeOf(path) !== undefined) this.#differs('type', entry);
    else if (!copy) this.missing++;
    else if (mtime <= this.#cutoff) this.#compare(entry, { bytes, mtime, access: kind }, copy);
  }

  #sumUp(top: string, bytes: number): void {
    this.sums.folders.set(top, (this.sums.folders.get(top) ?? 0) + 1);
    this.sums.bytes.set(top, (this.sums.bytes.get(top) ?? 0) + bytes);
  }

  #compare(entry: FileEntry, original: Version, copy: Version): void {
    const { listedAt } = this.#production;
    const cause = compareVersions(original, copy, listedAt);
    const isUntouched = copy.mtime === original.mtime && original.mtime < listedAt - SETTLED;
    this.#keepsTimes ||= isUntouched;
    this.access.add(entry, copy.access, this.differences);
    if (cause === 'smaller' && copy.bytes > 0 && original.mtime > listedAt - DORMANT) this.#rewritten++;
    if (cause) this.#differs(cause, entry);
    else this.#offer(entry[0], original, isUntouched);
  }

  #differs(cause: Difference['cause'], entry: FileEntry): void {
    const difference = { cause, id: cause, pattern: entry[0], files: 1, bytes: entry[1] ?? 0 };
    if (cause !== 'smaller') this.differences.add(difference);
    else if (this.smaller) this.smaller.add(entry, difference);
    else this.smaller = new Suspects(entry, difference);
  }

  #offer(path: string, { bytes, mtime, access }: Version, isUntouched: boolean): void {
    const { hashes, nonZero } = this.#production;
    const hash = hashes?.get(path);
    if (hash !== undefined && isUntouched) this.sample.push({ path, bytes, cause: 'hash', mtime, hash });
    else if (nonZero?.has(path)) this.sample.push({ path, bytes, cause: 'zeros' });
    else if (
      !nonZero &&
      this.#unrecorded < MOST_UNRECORDED &&
      bytes >= SMALLEST_SECRET &&
      access !== SYMLINK &&
      isSecretFile(path)
    ) {
      this.#unrecorded++;
      this.sample.push({ path, bytes, cause: 'maybe-zeros' });
    }
  }
}

/** Another job may have archived the files earlier. Returns the time after which a change cannot be in the backup. */
function findCutoff({ copiedAt, listedAt, rpo = 24 * HOUR }: ProductionFiles, { newest }: FileIndex): number {
  if (copiedAt === undefined) return Infinity;
  const isEarlier = copiedAt < listedAt - SETTLED && copiedAt > listedAt - rpo;
  // A date without a time of day is earlier than the files that it stands for.
  return isEarlier && newest < copiedAt + HOUR ? copiedAt : Infinity;
}

function compareVersions(
  original: Version,
  copy: Version,
  listedAt: number,
): Difference['cause'] | undefined {
  // Not every backup source lists the target of a symlink, or preserves its time.
  if (original.access === SYMLINK) return copy.access === SYMLINK ? undefined : 'type';
  if (copy.bytes === 0 && original.bytes > 0 && original.mtime < listedAt - DORMANT) return 'emptied';
  if (copy.mtime === UNDATED) return undefined;
  const newer = copy.mtime - original.mtime;
  if (newer > ROUNDING || copy.mtime >= listedAt - ROUNDING)
    return copy.bytes < original.bytes ? 'smaller' : undefined;
  if (copy.bytes === original.bytes) return -newer > TIME_ZONES ? 'outdated' : undefined;
  return -newer > ROUNDING ? 'outdated' : 'size';
}
