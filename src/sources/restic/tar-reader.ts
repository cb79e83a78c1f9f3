// Splits the tar of `restic dump` into its entries, and changes no byte. tar-stream would decode names and attributes as UTF-8.
import { BLOCK, padded } from './tar-header.ts';

export interface TarEntry {
  /** Without a `/` at its end, and with a character for each byte. */
  readonly path: string;
  /** With its PAX records. */
  readonly header: Buffer;
  /** The length of what follows the header, with its padding. */
  readonly bytes: number;
}

export class TarReader {
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(tar: AsyncIterable<Buffer>) {
    this.#chunks = tar[Symbol.asyncIterator]();
  }

  /** The content of the previous entry must have been read. @returns undefined at the end, once restic has succeeded */
  async nextEntry(): Promise<TarEntry | undefined> {
    const blocks = [await this.#take(BLOCK)] as [Buffer, ...Buffer[]];
    let [block] = blocks;
    if (block[0] === 0) {
      while (!(await this.#chunks.next()).done);
      return undefined;
    }
    let records: ReadonlyMap<string, string> | undefined;
    if (field(block, 156, 1) === 'x') {
      const text = await this.#take(padded(sizeOf(block)));
      records = parseRecords(text.toString('latin1', 0, sizeOf(block)));
      blocks.push(text, (block = await this.#take(BLOCK)));
    }
    const name =
      records?.get('path') ?? [field(block, 345, 155), field(block, 0, 100)].filter(Boolean).join('/');
    return {
      path: name.replace(/\/$/, ''),
      header: records ? Buffer.concat(blocks) : block,
      bytes: padded(Number(records?.get('size') ?? sizeOf(block))),
    };
  }

  /** Returns at least one byte, and at most so many. */
  async read(most: number): Promise<Buffer> {
    if (this.#rest.length === 0) {
      const { value } = await this.#chunks.next();
      if (!value) throw new Error('the tar of `restic dump` is truncated');
      this.#rest = value;
    }
    const piece = this.#rest.subarray(0, most);
    this.#rest = this.#rest.subarray(piece.length);
    return piece;
  }

  async #take(bytes: number): Promise<Buffer> {
    let taken = await this.read(bytes);
    while (taken.length < bytes) taken = Buffer.concat([taken, await this.read(bytes - taken.length)]);
    return taken;
  }
}

function field(block: Buffer, start: number, length: number): string {
  const zero = block.indexOf(0, start);
  return block.toString('latin1', start, Math.min(zero < 0 ? BLOCK : zero, start + length));
}

const sizeOf = (block: Buffer): number => Number.parseInt(field(block, 124, 12), 8);

/** Each record is `<its length> <key>=<value>\n`. */
function parseRecords(text: string): Map<string, string> {
  const records = new Map<string, string>();
  for (let at = 0; at < text.length;) {
    const [space, equals] = [text.indexOf(' ', at), text.indexOf('=', at)];
    at += Number(text.slice(at, space));
    records.set(text.slice(space + 1, equals), text.slice(equals + 1, at - 1));
  }
  return records;
}
