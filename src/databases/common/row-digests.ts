// The rows of one table, as digests on disk.
import type { Item, Rows, Summary } from '../../model/item.ts';
import { SpooledLines } from '../../support/spooled-lines.ts';

/** The hexadecimal digits of a key, and of a value. */
export const DIGITS = 16;
/** So many digits of the values are added up: a double holds the sum exactly. */
const SUMMED = 12;
/** The first two digits of a key are its part. */
const PARTS = 256;
const partOf = (line: string): number => Number.parseInt(line.slice(0, 2), 16);

class Sum implements Summary {
  count = 0;
  #sum = 0;

  get digest(): string {
    return `${this.count} ${this.#sum}`;
  }

  add(line: string): void {
    const at = line.length > DIGITS ? DIGITS : 0;
    this.#sum = (this.#sum + Number.parseInt(line.slice(at, at + SUMMED), 16)) % 16 ** SUMMED;
    this.count++;
  }
}

type Table = Pick<Item, 'name' | 'presence' | 'advice'>;

export class RowDigests extends Sum implements Rows {
  readonly #table: Table;
  readonly #lines = new SpooledLines(10_000);

  constructor(table: Table) {
    super();
    this.#table = table;
  }

  /** @param line the digest of the primary key, that of the row, and optionally its version. Without a primary key, only that of the row */
  override add(line: string): void {
    super.add(line);
    this.#lines.add(line);
  }

  end(): void {
    this.#lines.flush();
  }

  /** Yields the lines that `add` has got. */
  lines(): AsyncIterable<readonly string[]> {
    return this.#lines.batches();
  }

  async summariseParts(): Promise<Summary[]> {
    const sums = Array.from({ length: PARTS }, () => new Sum());
    for await (const batch of this.#lines.batches()) for (const line of batch) sums[partOf(line)]?.add(line);
    return sums;
  }

  /** Sorts one part at a time. */
  async *items(isWanted: readonly boolean[]): AsyncGenerator<Item[]> {
    const parts = isWanted.map((wanted) => (wanted ? new SpooledLines(200) : undefined));
    for await (const batch of this.#lines.batches()) for (const line of batch) parts[partOf(line)]?.add(line);
    for (const part of parts) {
      const lines: string[] = [];
      for await (const batch of part?.batches() ?? []) lines.push(...batch);
      yield lines.sort().map((line) => this.#toItem(line));
    }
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
