// Looks at the first bytes of a stream, which say whether it is compressed, and removes the compression.
import { pipeline, Readable, type Transform } from 'node:stream';
import { constants, createGunzip, createZstdDecompress } from 'node:zlib';
import { filter } from './command.ts';

type Decompress = (input: Readable) => Readable;

const by =
  (program: string): Decompress =>
  (input) =>
    filter(program, ['-dc'], input);

/** A failure of either stream reaches the reader. */
const through =
  (create: () => Transform): Decompress =>
  (input) =>
    pipeline(input, create(), () => undefined);

const createUnzstd = (): Transform =>
  createZstdDecompress({
    // Otherwise a file would end, without an error, at a damaged frame or one that is cut off in its first bytes.
    rejectGarbageAfterEnd: true,
    // As `zstd --long=31`. Only a file that was written with such a window takes that much memory.
    params: { [constants.ZSTD_d_windowLogMax]: 31 },
    // One block. With the default of 16 KiB, reading takes twice as long.
    chunkSize: 128 * 1024,
  });

const COMPRESSIONS: readonly (readonly [start: RegExp, decompress: Decompress])[] = [
  [/^\x1f\x8b/, through(createGunzip)],
  // `pzstd` begins with a skippable frame.
  [/^(?:\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18)/, through(createUnzstd)],
  [/^BZh[1-9]/, by('bzip2')],
  [/^\xfd7zXZ\0/, by('xz')],
  [/^(?:\x04\x22|\x02\x21)\x4d\x18/, by('lz4')],
];

/** @param start the first bytes, one character each @returns what removes the compression; undefined if there is none */
export const decompressorFor = (start: string): Decompress | undefined =>
  COMPRESSIONS.find(([magic]) => magic.test(start))?.[1];

/** Whether the code of an error is one with which Node.js rejects compressed data. */
export const isOfCompression = (code: string): boolean =>
  /^(?:Z_|ZSTD_error_(?!memory_allocation)|ERR_TRAILING_JUNK_AFTER_STREAM_END)/.test(code);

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
