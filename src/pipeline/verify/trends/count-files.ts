// Counts the files of a volume: by folder, owner and permissions.
import type { Contents, Counted, Numbers } from '../../../model/contents.ts';

/** One in a volume, or in the listing of a backup. */
export interface CountedFile {
  /** Relative to the volume. */
  readonly path: string;
  readonly type: string;
  readonly bytes: number;
  readonly uid: number;
  readonly gid: number;
  /** Permissions, as a number. */
  readonly mode: number;
  /** The modification time, in ms since 1970. */
  readonly changedAt?: number;
}

/** Folders at the top of a volume that are counted one by one; with more, as in a cache, only all together. */
const MOST_FOLDERS = 500;
/** Files that are in no folder, and those of all folders where there are too many. */
export const TOP = '.';
export const ALL = '*';
/** The size of a dump is compared where its rows were not counted. No folder has a slash in its name. */
export const DUMP = '/dump';

export const total = (numbers: Numbers = {}): number =>
  Object.values(numbers).reduce((sum, number) => sum + number, 0);

/** Returns by how much each number has fallen; nothing if either side was not counted. */
export const decreases = (before: Numbers | undefined, now: Numbers | undefined): Numbers =>
  Object.fromEntries(
    Object.entries((now && before) ?? {})
      .map(([name, had]) => [name, had - (now?.[name] ?? 0)] as const)
      .filter(([, gone]) => gone > 0),
  );

/** If one backup has all folders together, each gets them so: a volume that lost most of its many folders is counted by folder again. */
export function countTogether(backups: readonly Contents[]): readonly Contents[] {
  if (!backups.some(({ amounts }) => amounts.folders?.[ALL] !== undefined)) return backups;
  const sum = (numbers: Numbers) => ({ [ALL]: total(numbers) });
  return backups.map(({ amounts: { folders, bytes, ...others }, ...one }) => ({
    ...one,
    amounts: { ...others, ...(folders && { folders: sum(folders) }), ...(bytes && { bytes: sum(bytes) }) },
  }));
}

/** Without a name of a file, or of a folder below the top. */
export function countFiles(entries: Iterable<CountedFile>): Counted {
  const counter = fileCounter();
  for (const entry of entries) counter.add(entry);
  return counter.counted();
}

const toNumbers = (sum: ReadonlyMap<string, number>): Numbers => Object.fromEntries(sum);
const byFolder = (sum: ReadonlyMap<string, number>): Numbers =>
  sum.size > MOST_FOLDERS ? { [ALL]: total(toNumbers(sum)) } : toNumbers(sum);

/** Counts files one by one, since a list of them may take more memory than there is. */
export function fileCounter() {
  const sums = { folders: new Map(), bytes: new Map(), owners: new Map(), modes: new Map() } as const;
  let empty = 0;
  const addTo = (sum: Map<string, number>, name: string, value = 1): unknown =>
    sum.set(name, (sum.get(name) ?? 0) + value);
  return {
    add({ type, path, bytes, uid, gid, mode }: CountedFile): void {
      if (type !== 'file') return;
      const folder = folderOf(path);
      addTo(sums.folders, folder);
      addTo(sums.bytes, folder, bytes);
      addTo(sums.owners, `${uid}:${gid}`);
      addTo(sums.modes, mode.toString(8));
      empty += Number(bytes === 0);
    },
    counted: (): Counted => ({
      amounts: {
        folders: byFolder(sums.folders),
        bytes: byFolder(sums.bytes),
        owners: toNumbers(sums.owners),
        modes: toNumbers(sums.modes),
      },
      flaws: { 'empty files': empty },
    }),
  };
}

export const folderOf = (path: string): string => (path.includes('/') ? path.replace(/\/[^]*/, '') : TOP);

/** Of these, names are given: enough to look at one. */
const NAMED = 5;

/**
 * Counts the files that were truncated since the previous backup. A smaller file with a newer modification time was edited instead, unless it
 * is empty or the backup job does not preserve times.
 * @returns also the paths of some, whether one has shrunk without a newer time, and by top directory the bytes that edits have removed
 */
export function countSmaller(before: Iterable<CountedFile>, now: Iterable<CountedFile>) {
  const smaller = { number: 0, some: [] as string[] };
  const truncated = { number: 0, some: [] as string[] };
  const edited = new Map<string, number>();
  let isCertain = false;
  const sameSize = { newer: 0, untouched: 0 };
  forEachPair(before, now, (was, { path, bytes, changedAt = 0 }) => {
    const isNewer = changedAt > (was.changedAt ?? Infinity);
    if (bytes === was.bytes) sameSize[isNewer ? 'newer' : 'untouched']++;
    if (bytes >= was.bytes) return;
    isCertain ||= !isNewer;
    const isEdited = isNewer && bytes > 0;
    for (const list of isEdited ? [smaller] : [smaller, truncated])
      if (++list.number <= NAMED) list.some.push(path);
    // A file that is all but empty may have been reset, so its bytes stay missing from its directory.
    if (isEdited && bytes * 10 >= was.bytes)
      edited.set(folderOf(path), (edited.get(folderOf(path)) ?? 0) + was.bytes - bytes);
  });
  if (sameSize.newer > 0 && sameSize.untouched === 0) return { ...smaller, isCertain, edited: undefined };
  return { ...truncated, isCertain, edited: edited.size > 0 ? byFolder(edited) : undefined };
}

/** Visits the regular files that both lists have. It needs little memory if the lists are in about the same order. */
function forEachPair(
  before: Iterable<CountedFile>,
  now: Iterable<CountedFile>,
  visit: (was: CountedFile, is: CountedFile) => void,
): void {
  const unpaired = new Map<string, CountedFile>();
  const add = (file: CountedFile, isOlder: boolean): void => {
    if (file.type !== 'file') return;
    const other = unpaired.get(file.path);
    if (!other) return void unpaired.set(file.path, file);
    unpaired.delete(file.path);
    if (isOlder) visit(file, other);
    else visit(other, file);
  };
  const older = Iterator.from(before).map((file) => add(file, true));
  for (const file of now) {
    add(file, false);
    older.next();
  }
  while (!older.next().done);
}
