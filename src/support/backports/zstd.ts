// zstd as streams: those of `node:zlib` since Node.js 22.15, and libraries before that.
import { Transform, type TransformCallback } from 'node:stream';
import zlib from 'node:zlib';
import type { Zstd } from '@hpcc-js/wasm-zstd';
import type { Decompress } from 'fzstd';

interface ZstdStreams {
  readonly createZstdCompress: () => Transform;
  readonly createZstdDecompress: (options?: { readonly chunkSize: number }) => Transform;
}

/** One library can't decompress a stream: it drops what does not fit into a buffer whose size the caller has to guess. The other can't compress. */
export const WITH_LIBRARIES: ZstdStreams = {
  createZstdCompress: () => new Compressor(),
  createZstdDecompress: () => new Decompressor(),
};

const hasZstd = (module: object): module is ZstdStreams => 'createZstdCompress' in module;

export const { createZstdCompress, createZstdDecompress }: ZstdStreams = hasZstd(zlib)
  ? zlib
  : WITH_LIBRARIES;

/** Resolves when the last stream that asked for the library has closed: a process has one compressor. */
let lastTurn: Promise<unknown> = Promise.resolve();

class Compressor extends Transform {
  readonly #closed = new Promise((done) => this.once('close', done));
  #zstd: Promise<Zstd> | undefined;

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    this.#compress((zstd) => zstd.compressChunk(chunk), done);
  }

  override _flush(done: TransformCallback): void {
    this.#compress((zstd) => zstd.compressEnd(), done);
  }

  #compress(work: (zstd: Zstd) => Uint8Array, done: TransformCallback): void {
    (this.#zstd ??= this.#waitForTurn()).then(work).then((bytes) => done(null, bytes), done);
  }

  async #waitForTurn(): Promise<Zstd> {
    const before = lastTurn;
    lastTurn = before.then(() => this.#closed);
    const [{ Zstd }] = await Promise.all([import('@hpcc-js/wasm-zstd'), before]);
    const zstd = await Zstd.load();
    if (this.destroyed) throw new Error('the stream was closed');
    zstd.reset();
    return zstd;
  }
}

/** Four bytes can stand for 128 KiB of zeros: a piece of this size becomes 64 MiB at most. */
const PIECE = 2048;

class Decompressor extends Transform {
  readonly #library: Promise<Decompress> = import('fzstd').then(
    ({ Decompress }) => new Decompress((bytes) => this.push(bytes)),
  );
  #resume: (() => void) | undefined;

  override _transform(chunk: Buffer, _encoding: string, done: TransformCallback): void {
    this.#decompress(chunk).then(() => done(), done);
  }

  /** Fails if the stream ends in the middle. */
  override _flush(done: TransformCallback): void {
    this.#library.then((library) => void library.push(new Uint8Array(), true)).then(() => done(), done);
  }

  override _read(size: number): void {
    this.#resume?.();
    super._read(size);
  }

  async #decompress(chunk: Buffer): Promise<void> {
    const library = await this.#library;
    for (let start = 0; start < chunk.length && !this.destroyed; start += PIECE) {
      const before = this.readableLength;
      library.push(chunk.subarray(start, start + PIECE));
      if (this.readableLength > Math.max(before, this.readableHighWaterMark))
        await new Promise<void>((resume) => (this.#resume = resume));
    }
  }
}
