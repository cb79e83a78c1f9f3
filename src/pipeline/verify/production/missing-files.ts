// Decides whether the backup has lost a file, or production deleted it after the manifest was written.
//
// Deleting a file changes the time of its directory, and excluding it from a backup does not. In a directory that has changed, three rules
// apply in turn, each to the files that the rules before it have left: age, replacement, and an allowance for single deletions.
// They are guesses, so they never excuse over half of a directory, except for temporary files: a spool drains at any time.
import { posix } from 'node:path';
import { FEW as FLOOR } from '../trends/series.ts';
import { type FileEntry, SYMLINK } from './manifest/format.ts';
import { isSecretFile } from './manifest/secret-files.ts';
import { type Assumed, Suspects } from './assumed.ts';
import type { Difference, Differences } from './differences.ts';
import { type FileIndex, keyOf, type RestoredFile, UNDATED } from './file-index.ts';
import { familyOf, kindOf, levelOf, parentOf } from './paths.ts';

interface Listings {
  readonly entries: () => AsyncIterable<readonly FileEntry[]> | Iterable<readonly FileEntry[]>;
  readonly isIgnored?: (path: string) => boolean;
  /** Whether the file has been compared with something of its name, or can't be. */
  readonly isSettled: (file: FileEntry) => boolean;
  readonly restored: Iterable<RestoredFile>;
  /** Production's files have been claimed in it. */
  readonly index: FileIndex;
  readonly listedAt: number;
  /** Later files cannot be in the backup. */
  readonly cutoff: number;
  /** The time of production's oldest file. */
  readonly oldest: number;
}

/**
 * - `later`: written after the backup job had copied the mount.
 * - `temporary`: created moments before the manifest.
 * - `oldest`: older than every file that is left in its directory.
 */
type Age = 'later' | 'temporary' | 'oldest' | 'other';

/** Missing files of one family and age, below the same restored directory. */
interface Group {
  readonly suspects: Suspects;
  readonly directory: string;
  readonly family: string;
  readonly age: Age;
  /** How many files of its family the backup has. */
  readonly left: number;
  newest: number;
  /** Its files by their own directory, which may be gone. */
  readonly parents: Map<string, Amount>;
}

type Amount = Pick<Difference, 'files' | 'bytes'>;

const HOUR = 3600;
/** A file that has not changed for so long is not in use like a log or a marker. */
export const DORMANT = 8 * 24 * HOUR;
/** A service removes these when it stops, and they hold no data. */
const RUNTIME_FILE = /\.pid$|(?:^|\/)\.?lock$/i;
/** A clean-up job runs at least once a month, so the files that it deletes in one run are at most so far apart. */
const CLEANUP_INTERVAL = 31 * 24 * HOUR;
/** A compaction leaves at least this share of the bytes in new files. */
const COMPACTED = 0.25;
/** So many files of a family, or this share of them, may be deleted in between. */
const FEW = 3;
const SHARE = 0.01;
/** A directory with at most so many files of a family, such as the thumbnails of an upload, is one deletion. */
const SMALL_DIRECTORY = 10;

export interface Tolerated {
  readonly assumed: Assumed[];
  /** How many files are newer than the backup job's copy, or are in the backup under another name. */
  readonly changed: number;
}

/** Adds the lost files to `differences`, and returns the others. */
export async function sortMissing(listings: Listings, differences: Differences): Promise<Tolerated> {
  const { index } = listings;
  const added = sumAdded(listings);
  const { groups, unchanged, renamed } = await groupMissing(listings, added.versions);
  const candidates = groups.filter(
    (one) => one.age !== 'later' && !unchanged.has(keyOf(one.directory)) && mayBeDeleted(one, listings),
  );
  const isDated = (directory: string): boolean => unchanged.size > 0 && index.timeOf(directory) !== UNDATED;
  const rules = [byAge, byReplacement(added.bytes), byAllowance(isDated)];
  const unexplained = rules.reduce((rest, rule) => {
    const explains = rule(rest);
    return rest.filter((one) => !explains(one));
  }, candidates);
  const deleted = new Set(candidates);
  for (const one of unexplained) deleted.delete(one);
  let changed = renamed;
  for (const group of groups.filter((one) => !deleted.has(one))) {
    const { difference, files } = group.suspects;
    const isOutdated =
      unchanged.get(keyOf(group.directory)) === 'older' && files[0][2] > (index.timeOf(group.directory) ?? 0);
    if (group.age === 'later') changed += difference.files;
    else differences.add(isOutdated ? { ...difference, cause: 'outdated', id: 'outdated' } : difference);
  }
  for (const one of findMostlyMissing(deleted, listings)) differences.add(one);
  // A log or a database that the job excludes has a new time in every manifest.
  const assumed = [...deleted].map(({ suspects, left }) => suspects.assume({ isByName: left === 0 }));
  return { assumed, changed };
}

/** Returns the topmost directories that lack over half of their files. */
function findMostlyMissing(deleted: Iterable<Group>, { restored, index }: Listings): Difference[] {
  const missing = new Map<string, Amount>();
  for (const { parents, age } of deleted)
    for (const [parent, amount] of age === 'temporary' ? [] : parents)
      for (const directory of upwardsFrom(parent)) addAmount(missing, directory, amount);
  const large = [...missing].filter(([, { files }]) => files > FLOOR);
  const left = new Map(large.map(([directory]) => [directory, 0]));
  for (const [path, bytes] of large.length > 0 ? restored : [])
    if (bytes !== null && index.isClaimed(path))
      for (const directory of upwardsFrom(parentOf(path)))
        if (left.has(directory)) left.set(directory, (left.get(directory) ?? 0) + 1);
  const most = new Map(large.filter(([directory, { files }]) => files > (left.get(directory) ?? 0)));
  return [...most]
    .filter(([directory]) => !upwardsFrom(directory).some((one) => one !== directory && most.has(one)))
    .map(([pattern, amount]) => ({ cause: 'most', id: `most ${pattern.split('/')[0]}`, pattern, ...amount }));
}

const upwardsFrom = (directory: string): string[] =>
  directory === '' ? [''] : [directory, ...upwardsFrom(parentOf(directory))];

function addAmount(sums: Map<string, Amount>, name: string, { files, bytes }: Amount): void {
  const sum = sums.get(name);
  sums.set(name, { files: files + (sum?.files ?? 0), bytes: bytes + (sum?.bytes ?? 0) });
}

/** A secret is never assumed to be deleted. Nor is the last of its family, unless it is temporary, or a recent marker without contents. */
function mayBeDeleted(
  { suspects: { difference, files }, age, left }: Group,
  { listedAt }: Listings,
): boolean {
  const isMarker = difference.bytes === 0 && files[0][2] > listedAt - DORMANT;
  return difference.cause !== 'key' && (left > 0 || age === 'temporary' || isMarker);
}

/** Gets the groups that no earlier rule has explained, and returns a test for those that it explains. */
type Rule = (groups: readonly Group[]) => (one: Group) => boolean;

const pathOf = ({ suspects }: Group): string => suspects.files[0][0];
const filesOf = ({ suspects }: Group): number => suspects.difference.files;
const keepsDirectory = (one: Group): boolean => one.directory === parentOf(pathOf(one));

/** A spool directory is emptied, and a clean-up job deletes the oldest files: up to half of their family. */
const byAge: Rule = (groups) => {
  const hasExpired = ({ age, newest, suspects }: Group): boolean =>
    age === 'oldest' && newest - suspects.files[0][2] <= CLEANUP_INTERVAL;
  const expired = sumUp(groups.filter(hasExpired), ({ family }) => family, filesOf);
  return (one) =>
    (one.age === 'temporary' && keepsDirectory(one)) || (hasExpired(one) && expired(one) <= one.left);
};

/** A compaction or a rotation writes new files at the same level. */
const byReplacement =
  (added: Tally): Rule =>
  (groups) => {
    const scope = (one: Group): string => scopeOf(one.directory, pathOf(one));
    const missing = sumUp(groups, scope, ({ suspects }) => suspects.difference.bytes);
    return (one) => one.left > 0 && added.of(scope(one)) > missing(one) * COMPACTED;
  };

/** Users delete a few files. If the backup preserves the times of directories, each changed one is evidence, and has its own allowance. */
const byAllowance =
  (isDated: (directory: string) => boolean): Rule =>
  (groups) => {
    const deletionsOf = (one: Group): number => (isDated(one.directory) && isOneItem(one) ? 1 : filesOf(one));
    const scope = ({ directory, family }: Group): string =>
      isDated(directory) ? `${directory}\0${family}` : family;
    const inScope = sumUp(groups, scope, deletionsOf);
    const inFamily = sumUp(groups, ({ family }) => family, deletionsOf);
    return (one) =>
      inScope(one) <= Math.max(FEW, one.left * SHARE) && inFamily(one) <= Math.max(FEW, one.left);
  };

/** The directory of one item is small, and is either nested deeply or one of many. Any other may be a whole category of data. */
const isOneItem = (one: Group): boolean =>
  !keepsDirectory(one) &&
  one.left > 0 &&
  filesOf(one) <= SMALL_DIRECTORY &&
  (pathOf(one).split('/').length > 3 || filesOf(one) * 10 <= one.left);

/** Returns a function that gives the sum of all groups with the same scope. */
function sumUp(groups: readonly Group[], scope: (one: Group) => string, amount: (one: Group) => number) {
  const sums = new Tally();
  for (const one of groups) sums.add(scope(one), amount(one));
  return (one: Group): number => sums.of(scope(one));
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

/** @returns also the directories that have not changed since the manifest, and the number of renamed files */
async function groupMissing(listings: Listings, added: Tally) {
  const { entries, isIgnored, isSettled, index, listedAt } = listings;
  const groups = new Map<string, Group>();
  const unchanged = new Map<number, 'same' | 'older'>();
  const renamedAtMost = index.countClaimed();
  let renamed = 0;
  for await (const batch of entries())
    for (const file of batch) {
      const [path, bytes, mtime, access] = file;
      if (bytes === null) {
        const time = index.timeOf(path) ?? Infinity;
        if (time <= mtime && time < Math.floor(listedAt))
          unchanged.set(keyOf(path), time < mtime ? 'older' : 'same');
        continue;
      }
      if (isSettled(file) || isIgnored?.(path) || RUNTIME_FILE.test(path)) continue;
      const version = `${access === SYMLINK ? 0 : bytes} ${mtime}`;
      // A renamed file keeps its size and time. If that is true of most files, the wrong directory was restored.
      if (added.of(version) > 0 && renamed < renamedAtMost) {
        added.add(version, -1);
        renamed++;
      } else addToGroup(groups, file, listings);
    }
  return { groups: [...groups.values()], unchanged, renamed };
}

function addToGroup(groups: Map<string, Group>, file: FileEntry, listings: Listings): void {
  const { index } = listings;
  const [path, bytes, mtime] = file;
  let directory = parentOf(path);
  while (directory !== '' && index.timeOf(directory) === undefined) directory = parentOf(directory);
  const difference = { ...classify(file, index), files: 1, bytes: bytes ?? 0 };
  const [family, age] = [familyOf(file), ageOf(file, listings)];
  const key = `${directory}\0${family}\0${age}\0${difference.id}`;
  const group = groups.get(key);
  if (group) {
    group.suspects.add(file, difference);
    group.newest = Math.max(group.newest, mtime);
    addAmount(group.parents, parentOf(path), difference);
  } else {
    const left = index.families.get(family) ?? 0;
    groups.set(key, {
      suspects: new Suspects(file, difference),
      directory,
      family,
      age,
      left,
      newest: mtime,
      parents: new Map([[parentOf(path), difference]]),
    });
  }
}

function ageOf([path, , mtime]: FileEntry, { index, listedAt, cutoff, oldest }: Listings): Age {
  if (mtime > cutoff) return 'later';
  if (listedAt - mtime < Math.min(HOUR, (listedAt - oldest) / 1000)) return 'temporary';
  const survivor = index.oldestIn(parentOf(path));
  return mtime < survivor && survivor < Math.floor(listedAt) ? 'oldest' : 'other';
}

/** Finds the exclusion that would explain the absence of the file. */
function classify(
  [path, , , access]: FileEntry,
  index: FileIndex,
): Pick<Difference, 'cause' | 'id' | 'pattern'> {
  let root = path;
  while (root !== '' && !index.hasFilesIn(parentOf(root))) root = parentOf(root);
  // A job that skips symlinks still copies their directory.
  if (access === SYMLINK && (root === path || index.timeOf(parentOf(path)) !== undefined))
    return { cause: 'symlink', id: 'symlink', pattern: path };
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
