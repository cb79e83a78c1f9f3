// A list of files that is small in memory: a backup may have a million of them.
import { compressInMemory, decompressInMemory } from '../support/compress-in-memory.ts';
import type { StoredFile } from './store.ts';

/** So many are objects at a time. Compressed, each takes 12 bytes instead of several hundred. */
const PART = 4000;
const FEW = 200;

export class FileList implements Iterable<StoredFile> {
  readonly #parts: Buffer[] = [];
  #last: StoredFile[] = [];

  push(file: StoredFile): void {
    if (this.#last.push(file) >= PART) this.compact();
  }

  /** For a list that is complete, where there are many. A few files stay the objects that they are. */
  compact(): void {
    if (this.#last.length < FEW) return;
    this.#parts.push(compressInMemory(JSON.stringify(this.#last)));
    this.#last = [];
  }

  *[Symbol.iterator](): Generator<StoredFile> {
    for (const part of this.#parts) yield* JSON.parse(decompressInMemory(part).toString()) as StoredFile[];
    yield* this.#last;
  }
}
