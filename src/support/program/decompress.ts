// Looks at the first bytes of a stream, which say whether it is compressed, and removes the compression.
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { filter } from './command.ts';

type Decompress = (input: Readable) => Readable;

const by =
  (program: string, ...options: readonly string[]): Decompress =>
  (input) =>
    filter(program, ['-dc', ...options], input);

/**
 * The zstd of Node.js 26.1 reads a truncated file without an error, and the output of `pzstd` as empty, so the program is used. It needs
 * `--long=31` for a file that was written with that option.
 */
const COMPRESSIONS: readonly (readonly [start: RegExp, decompress: Decompress])[] = [
  // Its failure reaches the reader.
  [/^\x1f\x8b/, (input) => pipeline(input, createGunzip(), () => undefined)],
  [/^(?:\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18)/, by('zstd', '--long=31')],
  [/^BZh[1-9]/, by('bzip2')],
  [/^\xfd7zXZ\0/, by('xz')],
  [/^(?:\x04\x22|\x02\x21)\x4d\x18/, by('lz4')],
];

/** @param start the first bytes, one character each @returns what removes the compression; undefined if there is none */
export const decompressorFor = (start: string): Decompress | undefined =>
  COMPRESSIONS.find(([magic]) => magic.test(start))?.[1];

/** Enough to recognise a tar, the table of contents in one that pg_dump wrote, and the header of a dump in SQL. */
const HEAD_BYTES = 4096;

/** @param explain returns what to throw instead of an error of the stream */
export async function readStart(bytes: Readable, explain: (cause: unknown) => unknown = (cause) => cause) {
  const chunks = bytes.iterator() as AsyncIterator<Buffer, undefined>;
  const next = async (): Promise<IteratorResult<Buffer, undefined>> =>
    chunks.next().catch((cause: unknown) => {
      throw explain(cause);
    });
  let head = Buffer.alloc(0);
  while (head.length < HEAD_BYTES) {
    const { value, done } = await next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  async function* rest(skipped: number): AsyncGenerator<Buffer> {
    yield head.subarray(skipped);
    for (let chunk = await next(); !chunk.done; chunk = await next()) yield chunk.value;
  }
  return {
    /** The first bytes; all of them where there are few. */
    head,
    /** Returns the stream without that many of its first bytes. Who closes it ends the program that it comes from, also without having read it. */
    from: (skipped: number): Readable =>
      Readable.from(rest(skipped), { objectMode: false }).once('close', () => bytes.destroy()),
  };
}
