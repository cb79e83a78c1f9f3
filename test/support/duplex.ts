// Two streams as one. Node.js takes such a pair, but its types know only a pair of web streams.
import { Duplex, type Readable, type Writable } from 'node:stream';

export const duplexOf = (pair: { readable: Readable; writable: Writable }): Duplex =>
  Duplex.from(pair as never);
