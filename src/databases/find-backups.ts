// How `init` finds the backups of a database among the files of a store.
import { posix } from 'node:path';
import type { StoredFile } from '../sources/store.ts';
import { withoutCompression } from '../support/file-extensions.ts';
import type { Described } from './described.ts';

export interface ListedFile extends Pick<StoredFile, 'path' | 'type' | 'bytes'> {
  /** Its first bytes without compression, one character each; only of files that may be a backup. */
  readonly start?: string | undefined;
}

export interface BackupInStore {
  readonly path: string;
  /** As in an entry of `restore`. */
  readonly into?: string;
  /** How many of what `count` counts it has, if its list shows that. */
  readonly number?: number;
}

/** @param files all that the newest night has @param services of the whole stack */
export type FindBackups = (files: readonly ListedFile[], services: readonly Described[]) => BackupInStore[];

/** Finds files and folders with such a path, also if they are compressed. Of a folder and what is in it, the folder is meant. */
export const called =
  (name: RegExp): FindBackups =>
  (files) => {
    const named = files.filter(
      ({ path, type, bytes }) =>
        [path, withoutCompression(path)].some((one) => name.test(one)) && (type === 'directory' || bytes > 0),
    );
    const paths = new Set(named.map(({ path }) => path));
    return [...paths]
      .filter((path) => !foldersAbove(path).some((above) => paths.has(above)))
      .map((path) => ({ path }));
  };

/** Returns the folders that have such a file, so many levels above it. */
export function foldersWith(files: readonly ListedFile[], name: RegExp, levels = 1): BackupInStore[] {
  const folders = files.flatMap(({ path }) =>
    name.test(withoutCompression(path)) ? (foldersAbove(path)[levels - 1] ?? '/') : [],
  );
  return [...new Set(folders)].map((path) => ({ path }));
}

/** The nearest first. */
const foldersAbove = (path: string): string[] =>
  path === posix.dirname(path) ? [] : [posix.dirname(path), ...foldersAbove(posix.dirname(path))];
