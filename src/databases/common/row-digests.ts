// The rows of one table, as digests on disk.
import type { Item, Rows } from '../../model/item.ts';
import { SpooledLines } from '../../support/spooled-lines.ts';

/** The hexadecimal digits of a key, and of a value. */
export const DIGITS = 16;
/** So many digits of the values are added up: a double holds the sum exactly. */
const SUMMED = 12;
/** A larger table is sorted in parts, by the first two digits of its keys. */
const SORTED_AT_ONCE = 50_000;
const PARTS = 256;

type Table = Pick<Item, 'name' | 'presence' | 'advice'>;

export class RowDigests implements Rows {
  count = 0;
  readonly #table: Table;
  readonly #lines = new SpooledLines(10_000);
  #sum = 0;

  constructor(table: Table) {
    this.#table = table;
  }

  get digest(): string {
    return `${this.count} ${this.#sum}`;
  }

  /** @param line the digest of the primary key, that of the row, and optionally its version. Without a primary key, only that of the row */
  add(line: string): void {
    const at = line.length > DIGITS ? DIGITS : 0;
    this.#sum = (this.#sum + Number.parseInt(line.slice(at, at + SUMMED), 16)) % 16 ** SUMMED;
    this.count++;
    this.#lines.add(line);
  }

  end(): void {
    this.#lines.flush();
  }

  async *items(): AsyncGenerator<Item[]> {
    for (const part of this.count > SORTED_AT_ONCE ? await this.#split() : [this.#lines]) {
      const lines: string[] = [];
      for await (const batch of part.batches()) lines.push(...batch);
      yield lines.sort().map((line) => this.#toItem(line));
    }
  }

  async #split(): Promise<SpooledLines[]> {
    const parts = Array.from({ length: PARTS }, () => new SpooledLines(200));
    for await (const batch of this.#lines.batches())
      for (const line of batch) parts[Number.parseInt(line.slice(0, 2), 16)]?.add(line);
    return parts;
  }

  #toItem(line: string): Item {
    const { name, presence, advice } = this.#table;
    const key = line.slice(0, DIGITS);
    return {
      kind: 'row',
      key,
      name,
      presence,
      advice,
      aspects: { [presence]: line.slice(DIGITS, 2 * DIGITS) || key },
      version: line.slice(2 * DIGITS),
    };
  }
}
