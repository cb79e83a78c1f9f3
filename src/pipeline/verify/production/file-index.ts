// Looks up restored files by path. It keeps a number for each path, because a million strings would take too much memory.
import { crc32 } from 'node:zlib';
import type { FileEntry } from './manifest/format.ts';
import { kindOf, parentOf } from './paths.ts';

export type RestoredFile = FileEntry;

/** The time of a file that may have changed at any moment. */
export const UNDATED = Infinity;

/** Returns a 53-bit hash. */
export function keyOf(text: string): number {
  let low = 0;
  for (let index = 0; index < text.length; index++) low = (Math.imul(low, 257) + text.charCodeAt(index)) | 0;
  return crc32(text) * 2 ** 21 + (low & (2 ** 21 - 1));
}

export class FileIndex {
  /** The number of files of each kind. */
  readonly kinds = new Map<string, number>();
  /** The latest modification time. */
  readonly newest: number = 0;
  readonly #positions = new Map<number, number>();
  readonly #bytes: number[] = [];
  readonly #times: number[] = [];
  readonly #directories = new Map<number, number>();
  readonly #oldest = new Map<number, number>();
  readonly #filled = new Set<number>();
  readonly #claimed: Uint8Array;

  constructor(files: Iterable<RestoredFile>) {
    for (const [path, bytes, mtime] of files) {
      if (mtime !== UNDATED) this.newest = Math.max(this.newest, mtime);
      if (bytes === null) this.#directories.set(keyOf(path), mtime);
      else this.#add(path, bytes, mtime);
    }
    this.#claimed = new Uint8Array(this.#bytes.length);
  }

  #add(path: string, bytes: number, mtime: number): void {
    this.#positions.set(keyOf(path), this.#bytes.length);
    this.#bytes.push(bytes);
    this.#times.push(mtime);
    this.#oldest.set(keyOf(parentOf(path)), Math.min(mtime, this.oldestIn(parentOf(path))));
    const kind = kindOf(path);
    this.kinds.set(kind, (this.kinds.get(kind) ?? 0) + 1);
    for (let parent = parentOf(path); !this.hasFilesIn(parent); parent = parentOf(parent))
      this.#filled.add(keyOf(parent));
  }

  /** Returns the restored file of this name, and notes that production had it. */
  claim(path: string): { readonly bytes: number; readonly mtime: number } | undefined {
    const position = this.#positions.get(keyOf(path));
    if (position === undefined) return undefined;
    this.#claimed[position] = 1;
    return { bytes: this.#bytes[position] ?? 0, mtime: this.#times[position] ?? UNDATED };
  }

  countClaimed(): number {
    return this.#claimed.reduce((sum, one) => sum + one, 0);
  }

  isClaimed(path: string): boolean {
    return this.#claimed[this.#positions.get(keyOf(path)) ?? -1] === 1;
  }

  /** Returns the time of the oldest file directly in the directory. */
  oldestIn(directory: string): number {
    return this.#oldest.get(keyOf(directory)) ?? UNDATED;
  }

  /** Whether there is a file anywhere below the directory. */
  hasFilesIn(directory: string): boolean {
    return this.#filled.has(keyOf(directory));
  }

  /** Returns the modification time of a directory; undefined if it was not restored. */
  timeOf(directory: string): number | undefined {
    return this.#directories.get(keyOf(directory)) ?? (this.hasFilesIn(directory) ? UNDATED : undefined);
  }
}
