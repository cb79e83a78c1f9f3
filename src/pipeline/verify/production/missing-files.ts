// Decides whether the backup has lost a file, or production deleted it after the manifest was written. Deleting a file changes the time
// of its directory, and excluding it from a backup does not.
import { posix } from 'node:path';
import type { FileEntry } from './manifest/format.ts';
import { isSecretFile } from './manifest/secret-files.ts';
import { type Difference, type Differences, merge } from './differences.ts';
import { type FileIndex, keyOf, type RestoredFile, UNDATED } from './file-index.ts';
import { kindOf, levelOf, parentOf } from './paths.ts';

interface Listings {
  readonly entries: () => AsyncIterable<readonly FileEntry[]> | Iterable<readonly FileEntry[]>;
  readonly isIgnored?: (path: string) => boolean;
  readonly restored: Iterable<RestoredFile>;
  /** Production's files have been claimed in it. */
  readonly index: FileIndex;
  readonly listedAt: number;
  /** Later files cannot be in the backup. */
  readonly cutoff: number;
  /** The time of production's oldest file. */
  readonly oldest: number;
}

export interface Deleted extends Difference {
  /** Identifies its oldest file. If a later manifest still has that file, it was not deleted. */
  readonly witness?: string;
}

/** Missing files of one kind, below the same restored directory. */
interface Group {
  difference: Difference;
  oldest: FileEntry;
  newest: number;
  readonly directory: string;
}

/** A service removes these when it stops, and they hold no data. */
const RUNTIME_FILE = /\.pid$|(?:^|\/)\.?lock$/i;
/** So many files of a kind, or this share of them, may be deleted in between. */
const FEW = 3;
const SHARE = 0.01;
/** A directory with at most so many files of a kind, such as the thumbnails of an upload, is one deletion. */
const SMALL_DIRECTORY = 10;
/** A compaction leaves at least this share of the bytes in new files. */
const COMPACTED = 0.25;
const HOUR = 3600;
/** A clean-up job runs at least once a month, so the files that it deletes in one run are at most so far apart. */
const CLEANUP_INTERVAL = 31 * 24 * HOUR;

/** Adds the lost files to `differences`, and returns the others. */
export async function sortMissing(listings: Listings, differences: Differences): Promise<Deleted[]> {
  const { index, listedAt, cutoff, oldest } = listings;
  const added = sumAdded(listings);
  const { groups, directories } = await groupMissing(listings, added.versions);
  const changed = groups.filter(({ directory }) => !directories.has(keyOf(directory)));
  const files = new Tally();
  const bytes = new Tally();
  const deletions = new Tally();
  for (const {
    directory,
    difference,
    oldest: [path],
  } of changed) {
    files.add(kindOf(path), difference.files);
    bytes.add(scopeOf(directory, path), difference.bytes);
    const isOne = directory !== parentOf(path) && isOneItem(difference, path, index);
    for (const scope of [kindOf(path), `${directory}\0${kindOf(path)}`])
      deletions.add(scope, isOne ? 1 : difference.files);
  }
  const isOrdinary = ({ directory, difference, newest, oldest: [path, , mtime] }: Group): boolean => {
    const left = index.kinds.get(kindOf(path)) ?? 0;
    const isFew = files.of(kindOf(path)) <= Math.max(FEW, left * SHARE);
    const isNew = listedAt - mtime < Math.min(HOUR, (listedAt - oldest) / 1000);
    // A spool directory stays when it is emptied.
    const isTemporary = isFew ? isNew || difference.bytes === 0 : isNew && directory === parentOf(path);
    const isReplaced =
      added.bytes.of(scopeOf(directory, path)) > bytes.of(scopeOf(directory, path)) * COMPACTED;
    const survivor = index.oldestIn(parentOf(path));
    const hasExpired =
      newest < survivor &&
      newest - mtime <= CLEANUP_INTERVAL &&
      survivor < Math.floor(listedAt) &&
      files.of(kindOf(path)) <= left;
    // If the backup preserves the times of directories, each changed one is evidence of its own.
    const isFewHere =
      directories.size > 0 &&
      index.timeOf(directory) !== UNDATED &&
      deletions.of(`${directory}\0${kindOf(path)}`) <= FEW &&
      deletions.of(kindOf(path)) <= left;
    return (
      difference.cause !== 'key' &&
      (isTemporary || (left > 0 && (isFew || isFewHere || isReplaced || hasExpired)))
    );
  };
  const ordinary = new Set(changed.filter(isOrdinary));
  const deleted: Deleted[] = [];
  for (const group of groups) {
    const {
      difference,
      directory,
      oldest: [path, , mtime],
    } = group;
    // It stays out of every backup until the next archive is made, so it is no witness.
    if (mtime > cutoff) deleted.push(difference);
    else if (ordinary.has(group))
      deleted.push({ ...difference, witness: keyOf(`${mtime} ${path}`).toString(36) });
    else if (directories.get(keyOf(directory)) === 'older' && mtime > (index.timeOf(directory) ?? 0))
      differences.add({ ...difference, cause: 'outdated', id: 'outdated' });
    else differences.add(difference);
  }
  return deleted;
}

/**
 * Returns the top directories without files that the backup excludes: it lacks them, and the mount has not changed since the manifest.
 * Whatever production puts there later would be lost. @param directories production's top directories, and the mount itself
 */
export function findExcludedEmpty(
  directories: readonly FileEntry[],
  { index, listedAt, isIgnored }: Pick<Listings, 'index' | 'listedAt' | 'isIgnored'>,
): Difference[] {
  const time = index.timeOf('') ?? UNDATED;
  if (!directories.some(([path, , mtime]) => path === '' && mtime === time) || time >= Math.floor(listedAt))
    return [];
  return directories
    .filter(([path]) => path !== 'lost+found' && index.timeOf(path) === undefined && !isIgnored?.(path))
    .map(([path]) => ({ cause: 'directory', id: `//${path}`, pattern: path, files: 0, bytes: 0 }));
}

/** The directory of one item is small, and is either nested deeply or one of many. Any other may be a whole category of data. */
const isOneItem = ({ cause, files }: Difference, path: string, { kinds }: FileIndex): boolean =>
  cause === 'directory' &&
  files <= SMALL_DIRECTORY &&
  (path.split('/').length > 3 || files * 10 <= (kinds.get(kindOf(path)) ?? 0));

class Tally {
  readonly #sums = new Map<number, number>();

  of(name: string): number {
    return this.#sums.get(keyOf(name)) ?? 0;
  }

  add(name: string, amount: number): void {
    this.#sums.set(keyOf(name), this.of(name) + amount);
  }
}

const scopeOf = (directory: string, path: string): string => `${directory}\0${levelOf(path)}`;

/** Counts the files that only the backup has: by size and time, and their bytes below each directory. */
function sumAdded({ restored, index, listedAt }: Listings): Readonly<Record<'versions' | 'bytes', Tally>> {
  const added = { versions: new Tally(), bytes: new Tally() };
  for (const [path, bytes, mtime] of restored) {
    if (bytes === null || index.isClaimed(path)) continue;
    added.versions.add(`${bytes} ${mtime}`, 1);
    // A copy that is never pruned has old files, which replace nothing.
    if (mtime < Math.floor(listedAt)) continue;
    for (let below = path; below !== ''; below = parentOf(below))
      added.bytes.add(scopeOf(parentOf(below), path), bytes);
  }
  return added;
}

/** @returns also the directories that have not changed since the manifest */
async function groupMissing({ entries, isIgnored, index, listedAt }: Listings, added: Tally) {
  const groups = new Map<string, Group>();
  const directories = new Map<number, 'same' | 'older'>();
  const renamedAtMost = index.countClaimed();
  let renamed = 0;
  for await (const batch of entries())
    for (const file of batch) {
      const [path, bytes, mtime] = file;
      if (bytes === null) {
        const time = index.timeOf(path) ?? Infinity;
        if (time <= mtime && time < Math.floor(listedAt))
          directories.set(keyOf(path), time < mtime ? 'older' : 'same');
        continue;
      }
      if (index.isClaimed(path) || isIgnored?.(path) || RUNTIME_FILE.test(path)) continue;
      // A renamed file keeps its size and time. If that is true of most files, the wrong directory was restored.
      if (added.of(`${bytes} ${mtime}`) > 0 && renamed++ < renamedAtMost) added.add(`${bytes} ${mtime}`, -1);
      else addToGroup(groups, file, index);
    }
  return { groups: [...groups.values()], directories };
}

function addToGroup(groups: Map<string, Group>, file: FileEntry, index: FileIndex): void {
  const [path, bytes, mtime] = file;
  let directory = parentOf(path);
  while (directory !== '' && index.timeOf(directory) === undefined) directory = parentOf(directory);
  const difference = { ...classify(path, index), files: 1, bytes: bytes ?? 0 };
  const key = `${directory}\0${kindOf(path)}\0${difference.id}`;
  const group = groups.get(key);
  if (!group) return void groups.set(key, { difference, oldest: file, newest: mtime, directory });
  group.difference = merge(group.difference, difference);
  group.newest = Math.max(group.newest, mtime);
  if (mtime < group.oldest[2]) group.oldest = file;
}

/** Finds the exclusion that would explain the absence of the file. */
function classify(path: string, index: FileIndex): Pick<Difference, 'cause' | 'id' | 'pattern'> {
  let root = path;
  while (root !== '' && !index.hasFilesIn(parentOf(root))) root = parentOf(root);
  if (root !== path) {
    const name = posix.basename(root);
    // A word, such as `thumbnails`, may be excluded in the directory of each user. A year or a hash prefix is excluded only once.
    return {
      cause: 'directory',
      id: /^\D{3,}$/.test(name) ? `/${levelOf(root)}/${name}` : `//${root}`,
      pattern: root,
    };
  }
  const kind = kindOf(path);
  const left = index.kinds.get(kind) ?? 0;
  // A numbered file, or one among many of its kind, is a dump or an upload with such a word in its name.
  const isOneOfMany =
    left >= 20 || (left > 0 && /\d/.test(posix.basename(path)) && !/[._]key$|\.pem$/.test(path));
  if (isSecretFile(path) && !isOneOfMany) return { cause: 'key', id: `key ${path}`, pattern: path };
  return left > 0
    ? { cause: 'some', id: `some ${levelOf(path)}`, pattern: path }
    : { cause: 'kind', id: `kind ${kind}`, pattern: path };
}
