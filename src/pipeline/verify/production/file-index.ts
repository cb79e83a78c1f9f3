// Looks up restored files by path. It keeps a number for each path, because a million strings would take too much memory.
import { crc32 } from 'node:zlib';
import { type FileEntry, SYMLINK } from './manifest/format.ts';
import { familyOf, kindOf, parentOf } from './paths.ts';

/** It has no access if the backup source stores no owners. A symlink has no bytes. */
export type RestoredFile = FileEntry;

export interface Version {
  readonly bytes: number;
  readonly mtime: number;
  readonly access: RestoredFile[3];
}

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
  /** The same for each family. */
  readonly families = new Map<string, number>();
  /** The latest modification time. */
  readonly newest: number = 0;
  readonly #positions = new Map<number, number>();
  readonly #bytes: number[] = [];
  readonly #times: number[] = [];
  readonly #access: RestoredFile[3][] = [];
  /** One object for all files with the same access. */
  readonly #distinctAccess = new Map<string, RestoredFile[3]>();
  readonly #directories = new Map<number, number>();
  readonly #directoryAccess = new Map<number, RestoredFile[3]>();
  readonly #oldest = new Map<number, number>();
  readonly #filled = new Set<number>();
  readonly #claimed: Uint8Array;

  constructor(files: Iterable<RestoredFile>) {
    for (const file of files) {
      const [, bytes, mtime] = file;
      if (mtime !== UNDATED) this.newest = Math.max(this.newest, mtime);
      if (bytes === null) this.#addDirectory(file);
      else this.#add(file);
    }
    this.#claimed = new Uint8Array(this.#bytes.length);
  }

  #addDirectory([path, , mtime, access]: RestoredFile): void {
    this.#directories.set(keyOf(path), mtime);
    this.#directoryAccess.set(keyOf(path), this.#shared(access));
  }

  #shared(access: RestoredFile[3]): RestoredFile[3] {
    if (access === undefined || access === SYMLINK) return access;
    const key = `${access[0]} ${access[1]} ${access[2]}`;
    if (!this.#distinctAccess.has(key)) this.#distinctAccess.set(key, access);
    return this.#distinctAccess.get(key);
  }

  #add(file: RestoredFile): void {
    const [path, bytes, mtime, access] = file;
    this.#positions.set(keyOf(path), this.#bytes.length);
    this.#bytes.push(bytes ?? 0);
    this.#access.push(this.#shared(access));
    this.#times.push(mtime);
    this.#oldest.set(keyOf(parentOf(path)), Math.min(mtime, this.oldestIn(parentOf(path))));
    const [kind, family] = [kindOf(path), familyOf(file)];
    this.families.set(family, (this.families.get(family) ?? 0) + 1);
    this.kinds.set(kind, (this.kinds.get(kind) ?? 0) + 1);
    for (let parent = parentOf(path); !this.hasFilesIn(parent); parent = parentOf(parent))
      this.#filled.add(keyOf(parent));
  }

  /** Returns the restored file of this name, and notes that production had it. */
  claim(path: string): Version | undefined {
    const position = this.#positions.get(keyOf(path));
    if (position === undefined) return undefined;
    this.#claimed[position] = 1;
    return {
      bytes: this.#bytes[position] ?? 0,
      mtime: this.#times[position] ?? UNDATED,
      access: this.#access[position],
    };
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

  accessOfDirectory(directory: string): RestoredFile[3] {
    return this.#directoryAccess.get(keyOf(directory));
  }

  /** Returns the modification time of a directory; undefined if it was not restored. */
  timeOf(directory: string): number | undefined {
    return this.#directories.get(keyOf(directory)) ?? (this.hasFilesIn(directory) ? UNDATED : undefined);
  }
}
