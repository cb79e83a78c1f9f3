// Reads Docker's multiplexed streams, in which a header of 8 bytes before each piece of output has its length, and whether it is standard
// output or error. docker-modem's demuxStream is no alternative: it overflows the stack with many frames in one chunk, ignores
// backpressure, and takes a truncated stream for complete.
import { Duplex } from 'node:stream';

const HEADER_BYTES = 8;
const STDERR = 2;
const KEPT_STDERR = 64 * 1024;

/** Calls `take` with each complete frame. @returns the bytes after the last of them */
function takeFrames(data: Buffer, take: (payload: Buffer, isError: boolean) => void): Buffer {
  let at = 0;
  while (data.length - at >= HEADER_BYTES) {
    const start = at + HEADER_BYTES;
    const end = start + data.readUInt32BE(at + 4);
    if (data.length < end) break;
    take(data.subarray(start, end), data[at] === STDERR);
    at = end;
  }
  return data.subarray(at);
}

/** Returns the output in a complete answer, both streams in order. */
export function demultiplex(raw: Buffer): Buffer {
  const pieces: Buffer[] = [];
  takeFrames(raw, (payload) => pieces.push(payload));
  return Buffer.concat(pieces);
}

/** A multiplexed connection as a duplex: reads return standard output; `stderr` collects standard error. */
export class FrameStream extends Duplex {
  /** At most the last 64 KiB. */
  stderr = '';
  /** The process no longer reads input; writes are dropped. */
  stdinClosed = false;
  /** The first output, up to 500 characters. */
  firstOutput = '';
  #isSocket = false;
  readonly #raw: Duplex;
  #pending = Buffer.alloc(0);
  #hasInput = false;
  readonly #beforeEmptyEnd: (() => Promise<void>) | undefined;

  /** @param beforeEmptyEnd is awaited before an input is closed to which nothing was written */
  constructor(raw: Duplex, beforeEmptyEnd?: () => Promise<void>) {
    super({ allowHalfOpen: true });
    // The reader or writer reports it.
    this.on('error', () => undefined);
    this.#raw = raw;
    this.#beforeEmptyEnd = beforeEmptyEnd;
    raw.on('data', (chunk: Buffer) => {
      if (!this.#take(chunk)) raw.pause();
    });
    raw.on('end', () => this.#end());
    raw.on('close', () => this.#end());
    raw.on('error', (error: NodeJS.ErrnoException) => {
      // Only writes cause this error. The stream then closes, which ends reading.
      if (error.code === 'EPIPE' && !this.#isSocket) this.stdinClosed = true;
      else this.destroy(error);
    });
  }

  #end(): void {
    if (this.#pending.length === 0) this.push(null);
    else this.destroy(new Error('the engine ended a stream in the middle of a frame'));
  }

  /** Makes writes fail when the other side no longer reads. */
  asSocket(): this {
    this.#isSocket = true;
    return this;
  }

  abort(): void {
    this.stdinClosed = true;
    this.#raw.destroy();
  }

  /** @returns whether the reader takes more */
  #take(chunk: Buffer): boolean {
    let more = true;
    const data = this.#pending.length > 0 ? Buffer.concat([this.#pending, chunk]) : chunk;
    const rest = takeFrames(data, (payload, isError) => {
      if (this.firstOutput === '') this.firstOutput = payload.toString('utf8', 0, 500);
      if (isError) this.stderr = (this.stderr + payload.toString('utf8')).slice(-KEPT_STDERR);
      else more = this.push(payload) && more;
    });
    this.#pending = Buffer.from(rest);
    return more;
  }

  override _read(): void {
    this.#raw.resume();
  }
  override _write(chunk: Buffer, encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    this.#hasInput ||= chunk.length > 0;
    this.#raw.write(chunk, encoding, (error) => {
      // A connection that the other side has ended is not yet destroyed.
      const isClosed = this.#raw.destroyed || (error as NodeJS.ErrnoException | null)?.code === 'EPIPE';
      if (error && isClosed && !this.#isSocket) this.stdinClosed = true;
      done(this.stdinClosed ? null : error);
    });
  }
  override _final(done: (error?: Error | null) => void): void {
    if (this.#hasInput || !this.#beforeEmptyEnd) return void this.#raw.end(() => done());
    const close = (): void => void this.#raw.end();
    this.#beforeEmptyEnd().then(close, close);
    // Most programs read no input, and end without waiting for this.
    done();
  }
  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#raw.destroy();
    done(error);
  }

  // What Node's HTTP agent expects of a socket.
  readonly setKeepAlive = (): this => this;
  readonly setNoDelay = (): this => this;
  readonly setTimeout = (): this => this;
  readonly ref = (): this => this;
  readonly unref = (): this => this;
}
