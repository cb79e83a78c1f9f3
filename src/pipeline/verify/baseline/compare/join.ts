// Walks sorted lists of items side by side.
import type { Item, Items } from '../../../../model/item.ts';

class Cursor {
  readonly #batches: Iterator<readonly Item[], unknown> | AsyncIterator<readonly Item[], unknown>;
  #batch: readonly Item[] = [];
  #at = 0;
  #isDone = false;

  constructor(items: Items) {
    this.#batches = Symbol.asyncIterator in items ? items[Symbol.asyncIterator]() : items[Symbol.iterator]();
  }

  get item(): Item | undefined {
    return this.#batch[this.#at];
  }

  get needsBatch(): boolean {
    return !this.#isDone && this.#at >= this.#batch.length;
  }

  async readBatch(): Promise<void> {
    const next = await this.#batches.next();
    [this.#batch, this.#at, this.#isDone] = [next.done ? [] : next.value, 0, next.done === true];
  }

  takeIf(key: string): Item | undefined {
    return this.item?.key === key ? this.#batch[this.#at++] : undefined;
  }

  async close(): Promise<void> {
    await this.#batches.return?.();
  }
}

export type Visit = (items: readonly (Item | undefined)[]) => Promise<void> | undefined;

/** Calls `visit` for each key, with the item that each list has for it. It waits only for batches: a promise for each item would be slow. */
export async function join(lists: readonly Items[], visit: Visit): Promise<void> {
  const cursors = lists.map((items) => new Cursor(items));
  try {
    for (;;) {
      let lowest: string | undefined;
      for (const cursor of cursors) {
        while (cursor.needsBatch) await cursor.readBatch();
        const key = cursor.item?.key;
        if (key !== undefined && (lowest === undefined || key < lowest)) lowest = key;
      }
      if (lowest === undefined) return;
      const key = lowest;
      const visiting = visit(cursors.map((cursor) => cursor.takeIf(key)));
      if (visiting) await visiting;
    }
  } finally {
    await Promise.all(cursors.map((cursor) => cursor.close()));
  }
}
