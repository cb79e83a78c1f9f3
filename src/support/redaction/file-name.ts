// What may be shown of production's files: the directory at the top of their volume, and nothing below it.
import { noteInFull } from './in-full.ts';
import { noteGaps } from './left-out.ts';

/** Returns `avatars/…`, or `…` for a file at the top. @param path relative to its volume */
export const shownFile = (path: string): string => path.replace(/^([^/]*\/)?[^]*/, '$1…');

/** Keeps a sentence with names for the terminal and for `--in-full`. @param shown the same sentence without them */
export function noteNames(inFull: string, shown: string): void {
  if (inFull === shown) return;
  noteGaps(inFull, shown);
  noteInFull(inFull);
}
