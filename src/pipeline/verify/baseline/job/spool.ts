// Stores the digests of one mount or database on disk, in hash buckets. A comparison loads one bucket at a time.
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Digest } from '../../../../databases/common/digests.ts';
import { groupBy } from '../../../../support/backports/backports.ts';

export type Access = readonly [uid: number, gid: number, mode: number];

/** The name of a file is its path in the mount. The key of a marker in a mount is the node on which it was written. */
export interface Item extends Omit<Digest, 'kind'> {
  readonly kind: Digest['kind'] | 'file' | 'directory';
  readonly access?: Access;
}

export const BUCKETS = 128;
const MAX_BUFFERED = 10_000;

const identify = ({ kind, name, key = '' }: Item): string => `${kind}\0${name}\0${key}`;

export class Spool {
  readonly markers: Item[] = [];
  /** Why the data could not be read to its end. */
  error: string | undefined;
  readonly #path: string;
  readonly #buffered = new Map<number, Item[]>();
  readonly #written = new Set<number>();
  #size = 0;

  constructor(directory: string) {
    this.#path = join(directory, randomUUID());
  }

  get isEmpty(): boolean {
    return this.#size + this.markers.length === 0;
  }

  add(item: Item): void {
    if (item.kind === 'marker') return void this.markers.push(item);
    const bucket = crc32(identify(item)) % BUCKETS;
    const items = this.#buffered.get(bucket) ?? [];
    items.push(item);
    this.#buffered.set(bucket, items);
    if (++this.#size % MAX_BUFFERED === 0) this.#flush();
  }

  /** Groups the items by identity: a table without a primary key may have equal rows. */
  async readBucket(bucket: number): Promise<ReadonlyMap<string, readonly Item[]>> {
    const text = this.#written.has(bucket) ? await readFile(`${this.#path}-${bucket}`, 'utf8') : '';
    const stored = text.split('\n').flatMap((line) => (line ? (JSON.parse(line) as Item[]) : []));
    return groupBy([...stored, ...(this.#buffered.get(bucket) ?? [])], identify);
  }

  /** Synchronous, so that a fast source cannot fill the memory. */
  #flush(): void {
    for (const [bucket, items] of this.#buffered) {
      appendFileSync(`${this.#path}-${bucket}`, `${JSON.stringify(items)}\n`, { mode: 0o600 });
      this.#written.add(bucket);
    }
    this.#buffered.clear();
  }
}
