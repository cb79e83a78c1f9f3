// The names of all restored files, as hashes, so that a million of them fit into memory: by the last parts of their paths, and by their ids.
import { isId } from './values.ts';

export interface FileTimes {
  /** In ms since 1970; undefined if the file has not kept its time. */
  readonly changedAt: number | undefined;
  /** When the backup job copied it. */
  readonly copiedAt: number;
}

/** So many parts at the end of a path tell files apart: `2026/12/photo.jpg`. */
export const MOST_PARTS = 3;

/** Rows name commits, and git packs their files whenever it likes. */
const OF_GIT = /(?:^|\/)objects\/[\da-f]{2}\/[\da-f]{38}(?:[\da-f]{24})?$/;
/** An id that is cut into folders: `ab/cd/ef0123…`. */
const CUT_ID = /(?:^|\/)((?:[\da-f]{1,4}\/){1,4}[\da-f]{16,})[^/]*$/i;

export class FileNames {
  /** Pairs of a hash and the number of a file plus one, each in the first free place from its hash on. */
  #table = new Uint32Array(2 * 1024);
  #keys = 0;
  readonly #changedAt: number[] = [];
  readonly #copiedAt: number[] = [];

  /** Files are numbered from 0 to this. */
  get size(): number {
    return this.#changedAt.length;
  }

  add(written: string, { changedAt = Number.NaN, copiedAt }: FileTimes): void {
    if (OF_GIT.test(written)) return;
    const path = composed(written);
    const file = this.size;
    this.#changedAt.push(changedAt);
    this.#copiedAt.push(copiedAt);
    for (let parts = 1; parts <= MOST_PARTS; parts++) this.#put(hashOfEnd(path, parts), file);
    // An id may get an ending on the disk.
    const [stem = ''] = path.slice(path.lastIndexOf('/') + 1).split('.', 1);
    if (!isId(stem)) return;
    this.#put(hashOfEnd(stem, 1), file);
    const cut = CUT_ID.exec(path)?.[1];
    if (cut !== undefined) this.#put(hashOfEnd(cut.replaceAll('/', ''), 1), file);
  }

  /** Returns the number of a file whose path ends as this one does, in so many parts; undefined if there is none. */
  find(path: string, parts: number): number | undefined {
    const file = this.#table[this.#placeOf(hashOfEnd(composed(path), parts)) + 1] ?? 0;
    return file === 0 ? undefined : file - 1;
  }

  timesOf(file: number): FileTimes {
    const changedAt = this.#changedAt[file];
    return {
      changedAt: Number.isNaN(changedAt) ? undefined : changedAt,
      copiedAt: this.#copiedAt[file] ?? 0,
    };
  }

  #placeOf(hash: number): number {
    const table = this.#table;
    let place = (hash << 1) & (table.length - 1);
    while (table[place + 1] !== 0 && table[place] !== hash) place = (place + 2) & (table.length - 1);
    return place;
  }

  #put(hash: number, file: number): void {
    const place = this.#placeOf(hash);
    if (this.#table[place + 1] !== 0) return;
    this.#table[place] = hash;
    this.#table[place + 1] = file + 1;
    if (++this.#keys * 3 > this.#table.length) this.#grow();
  }

  #grow(): void {
    const full = this.#table;
    this.#table = new Uint32Array(2 * full.length);
    this.#keys = 0;
    for (let place = 0; place < full.length; place += 2)
      if (full[place + 1] !== 0) this.#put(full[place] ?? 0, (full[place + 1] ?? 0) - 1);
  }
}

/** macOS writes an umlaut as two characters. */
const composed = (path: string): string => (/\P{ASCII}/u.test(path) ? path.normalize() : path);

const SLASH = 47;

/** FNV-1a of the last parts of a path, from its end, with the last steps of MurmurHash3 to spread it. */
export function hashOfEnd(path: string, parts: number): number {
  let hash = 0x811c9dc5;
  for (let at = path.length - 1, left = parts; at >= 0; at--) {
    const code = path.charCodeAt(at);
    if (code === SLASH && --left === 0) break;
    hash = Math.imul(hash ^ code, 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
