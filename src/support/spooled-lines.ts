// Millions of lines, kept on disk. The file has no name, so nothing is left of it when the process ends.
import { randomUUID } from 'node:crypto';
import { openSync, read, unlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const readAt = promisify(read);

/** All lists of a process share it. */
let spool: { readonly descriptor: number; size: number } | undefined;

function openSpool(): NonNullable<typeof spool> {
  const path = join(tmpdir(), `swarm-drill-${randomUUID()}`);
  const descriptor = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  return { descriptor, size: 0 };
}

export class SpooledLines {
  readonly #batchSize: number;
  readonly #batches: { readonly start: number; readonly bytes: number }[] = [];
  #pending: string[] = [];

  constructor(batchSize = 500) {
    this.#batchSize = batchSize;
  }

  add(line: string): void {
    if (this.#pending.push(line) >= this.#batchSize) this.flush();
  }

  /** Synchronous, so that a fast source cannot fill the memory. */
  flush(): void {
    if (this.#pending.length === 0) return;
    spool ??= openSpool();
    const data = Buffer.from(this.#pending.join('\n'));
    for (let done = 0; done < data.length;)
      done += writeSync(spool.descriptor, data, done, data.length - done, spool.size + done);
    this.#batches.push({ start: spool.size, bytes: data.length });
    spool.size += data.length;
    this.#pending = [];
  }

  /** Yields the lines in their order. It can be called again. */
  async *batches(): AsyncGenerator<string[]> {
    for (const { start, bytes } of this.#batches) {
      const { buffer } = await readAt(spool?.descriptor ?? -1, Buffer.allocUnsafe(bytes), 0, bytes, start);
      yield buffer.toString().split('\n');
    }
    if (this.#pending.length > 0) yield [...this.#pending];
  }
}
