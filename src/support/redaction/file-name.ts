// What may be shown of production's files: the directory at the top of their volume, or its digest, and nothing below it.
import { shownDirectory } from './directory-name.ts';
import { noteInFull } from './in-full.ts';
import { noteGaps, withDirectoryNames } from './left-out.ts';

/** Returns `avatars/…`, or `…` for a file at the top. @param path relative to its volume */
export const shownFile = (path: string): string =>
  path.includes('/') ? `${shownDirectory(path.slice(0, path.indexOf('/')))}/…` : '…';

/** Keeps a sentence with names for the terminal and for `--in-full`. @param shown the same sentence without them */
export function noteNames(inFull: string, shown: string): void {
  if (inFull === shown) return;
  noteGaps(inFull, withDirectoryNames(shown));
  noteInFull(inFull);
}
