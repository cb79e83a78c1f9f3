// What a directory of a backup has, as a restore has to bring it.
import { reiterable } from '../support/reiterable.ts';
import type { StoredEntry, StoredFile } from './store.ts';

/** @param file below the directory */
export const pathIn = (directory: StoredFile, file: Pick<StoredFile, 'path'>): string =>
  file.path.slice(directory.path === '/' ? 1 : directory.path.length + 1);

export const entriesOf = (directory: StoredFile, below: Iterable<StoredFile>): Iterable<StoredEntry> =>
  reiterable(() =>
    Iterator.from(below)
      .filter(({ isImplied }) => !isImplied)
      .map(({ path, type, bytes, uid, gid, mode }) => ({
        path: pathIn(directory, { path }),
        type,
        bytes,
        uid,
        gid,
        mode,
      })),
  );
