// What a backup has that may be the answer to a question of `init`, with size and date.
import { posix } from 'node:path';
import type { StoredFile } from '../../../sources/store.ts';
import { readPaths } from './dated-paths.ts';
import { count } from '../../../support/count.ts';

export interface Candidate {
  /** As the drill file would have it. A path has `*` for its date. */
  readonly value: string;
  readonly bytes?: number | undefined;
  /** In ms since 1970. */
  readonly changedAt?: number | undefined;
  /** What else helps to choose: `451 files`. */
  readonly note?: string | undefined;
}

export interface Candidates {
  /** Those that the evidence leaves. */
  readonly fitting: readonly Candidate[];
  /** Those that nothing speaks for. They are offered, and never taken. */
  readonly others?: readonly Candidate[] | undefined;
  /** Only a part of the backup was searched, so a single candidate may not be the only one. */
  readonly isPartial?: boolean | undefined;
}

/** A file or folder of the backup. */
export interface Sized {
  readonly path: string;
  bytes: number;
  changedAt: number;
  /** How many a folder has, at any depth; undefined for a file. */
  files?: number;
}

/** Returns each folder that has files, by its path. */
export function sizeFolders(files: Iterable<StoredFile>): ReadonlyMap<string, Sized> {
  const folders = new Map<string, Required<Sized>>();
  for (const { type, path: file, bytes, changedAt } of files)
    for (let path = file; type === 'file' && path.length > 1;) {
      path = posix.dirname(path);
      const folder = folders.get(path) ?? { path, bytes: 0, changedAt, files: 0 };
      folder.bytes += bytes;
      folder.files += 1;
      folder.changedAt = Math.max(folder.changedAt, changedAt);
      folders.set(path, folder);
    }
  return folders;
}

/** Of paths that differ only in their date, returns the newest one, with the pattern of all. */
export function newestOfEach<T extends Pick<Sized, 'path' | 'changedAt'>>(
  all: readonly T[],
): (T & { pattern: string })[] {
  const names = readPaths(all.map(({ path }) => path));
  const dated = all
    .map((one, index) => ({
      one,
      pattern: names[index]?.series ?? one.path,
      at: names[index]?.date?.at ?? one.changedAt,
    }))
    .sort((a, b) => b.at - a.at);
  return [...Map.groupBy(dated, ({ pattern }) => pattern)].flatMap(([pattern, [newest]]) =>
    newest ? { ...newest.one, pattern } : [],
  );
}

export const toCandidate = ({
  pattern,
  bytes,
  changedAt,
  files,
}: Partial<Sized> & { pattern: string }): Candidate => ({
  value: pattern,
  bytes,
  changedAt,
  note: files === undefined ? undefined : count(files, 'file'),
});

const depthOf = ({ path }: Pick<Sized, 'path'>): number => (path === '/' ? 1 : path.split('/').length);

/** More than anybody reads, and few enough to sort into series at once. */
export const MOST_PATHS = 2000;

/** Returns the newest of each series: the top of the backup first, and the largest first in each level. */
export const outermost = (all: readonly Sized[]): (Sized & { pattern: string })[] =>
  newestOfEach(
    all.toSorted((a, b) => depthOf(a) - depthOf(b) || b.changedAt - a.changedAt).slice(0, MOST_PATHS),
  ).sort((a, b) => depthOf(a) - depthOf(b) || b.bytes - a.bytes);
