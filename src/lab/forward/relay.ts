// Carries many connections into the lab through the input and output of one program there, relay.py: to start a program for each would make a
// page slow. Only this end opens connections, so the lab gets no way out.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Duplex } from 'node:stream';

export const RELAY = ['python3', '-c', readFileSync(join(import.meta.dirname, 'relay.py'), 'utf8')];

/** A message has its kind, the number of its connection and its length, then its bytes. */
const HEADER = 9;
/** `taken` confirms one `data`; `end` ends one direction, and `close` both, or says why there is no connection. */
const KIND = { open: 0, data: 1, taken: 2, end: 3, close: 4 };
/** Pieces of a connection that may be on their way. Without a limit, a paused download would hold up all others, or fill the memory. */
const WINDOW = 16;
/** In bytes. */
const LARGEST = 64 * 1024;

type Send = (kind: number, payload?: Buffer) => void;

export class Relay {
  /** Resolves when the program in the lab, or the way to it, is gone. */
  readonly ended: Promise<void>;
  readonly #io: Duplex;
  readonly #connections = new Map<number, Connection>();
  #next = 0;
  #isRetired = false;

  /** @param io input and output of `RELAY` */
  constructor(io: Duplex) {
    this.#io = io;
    this.ended = this.#read()
      .catch(() => undefined)
      .then(() => {
        for (const one of this.#connections.values())
          one.destroy(new Error('the lab has ended the connection'));
      });
  }

  /** @param address `host:port`, as the program in the lab sees it @throws why nothing accepts the connection */
  async dial(address: string): Promise<Duplex> {
    if (!this.#io.writable) throw new Error('the lab has ended the connection');
    const number = this.#next++;
    const connection = new Connection((kind, payload) => this.#send(kind, number, payload));
    this.#connections.set(number, connection);
    connection.once('close', () => {
      this.#connections.delete(number);
      if (this.#isRetired) this.retire();
    });
    this.#send(KIND.open, number, Buffer.from(address));
    await connection.opened.promise;
    return connection;
  }

  /** Ends the program after its last connection. */
  retire(): void {
    this.#isRetired = true;
    if (this.#connections.size === 0) this.close();
  }

  /** Ends the program, and with it all connections. */
  close(): void {
    if (this.#io.writable) this.#io.end();
  }

  #send(kind: number, number: number, payload: Buffer = Buffer.alloc(0)): void {
    const header = Buffer.alloc(HEADER);
    header.writeUInt8(kind);
    header.writeUInt32BE(number, 1);
    header.writeUInt32BE(payload.length, 5);
    if (this.#io.writable) this.#io.write(Buffer.concat([header, payload]));
  }

  async #read(): Promise<void> {
    let rest = Buffer.alloc(0);
    for await (const chunk of this.#io) {
      rest = Buffer.concat([rest, chunk as Buffer]);
      while (rest.length >= HEADER) {
        const end = HEADER + rest.readUInt32BE(5);
        if (end > HEADER + LARGEST) return;
        if (rest.length < end) break;
        this.#connections.get(rest.readUInt32BE(1))?.receive(rest.readUInt8(), rest.subarray(HEADER, end));
        rest = rest.subarray(end);
      }
    }
  }
}

/** One connection to a server in the lab. */
class Connection extends Duplex {
  readonly opened = Promise.withResolvers<undefined>();
  readonly #send: Send;
  #room = WINDOW;
  #resumeWriting: (() => void) | undefined;
  /** Pieces that have come while the reader had enough. */
  #unconfirmed = 0;

  constructor(send: Send) {
    super();
    this.#send = send;
    this.on('error', this.opened.reject);
  }

  receive(kind: number, payload: Buffer): void {
    if (kind === KIND.open) this.opened.resolve(undefined);
    if (kind === KIND.close) this.destroy(new Error(payload.toString().toLowerCase()));
    if (kind === KIND.end) this.push(null);
    if (kind === KIND.data) {
      this.#unconfirmed++;
      if (this.push(payload)) this._read();
    }
    if (kind === KIND.taken) {
      const resume = this.#resumeWriting;
      this.#resumeWriting = undefined;
      this.#room++;
      resume?.();
    }
  }

  override _read(): void {
    for (; this.#unconfirmed > 0; this.#unconfirmed--) this.#tell(KIND.taken);
  }
  override _write(piece: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#tell(KIND.data, piece);
    if (--this.#room > 0) done();
    else this.#resumeWriting = done;
  }
  override _final(done: () => void): void {
    this.#tell(KIND.end);
    done();
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#send(KIND.close);
    done(error);
  }

  /** After `close`, the other end no longer knows the connection. */
  #tell(kind: number, payload?: Buffer): void {
    if (!this.destroyed) this.#send(kind, payload);
  }
}
