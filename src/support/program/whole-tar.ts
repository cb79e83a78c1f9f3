// Checks that a tar is complete while it is streamed. The engine's archive call answers 200 before it reads the first file; when a
// file shrinks while it is read, the stream ends early, and the end of the connection looks like any other.
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { finding, reasonOf } from '../errors.ts';
import { eachEntry } from './tar-entries.ts';

/** A tar ends with two blocks of zeros. */
const END_BYTES = 1024;

const TORN =
  "A file may have shrunk while it was being read. In the drill's code, stop the service that writes the files before the backup, for example with `operator.scaleService`.";

/**
 * Passes the bytes on; the stream fails with a finding when they are not a whole tar with at least one entry.
 * @param what names the tar in the finding
 * @param hint what to do about one that is not whole
 */
export const verifyWholeTar = (tar: Readable, what: string, hint = TORN): Readable =>
  Readable.from(passOn(tar, what, hint), { objectMode: false });

async function* passOn(tar: AsyncIterable<Buffer>, what: string, hint: string): AsyncGenerator<Buffer> {
  const copy = new PassThrough();
  let entries = 0;
  /** Resolves to what is wrong with it, or to undefined when it was read to its end. */
  const read = eachEntry(copy, async () => {
    entries++;
  }).then(() => undefined, reasonOf);
  const refuse = (wrong: string | undefined): void => {
    if (wrong !== undefined)
      throw finding(`${what}: incomplete tar archive: ${wrong}`, { code: 'torn-archive', hint });
  };
  let end = Buffer.alloc(0);
  try {
    for await (const chunk of tar) {
      end = Buffer.concat([end, chunk.subarray(-END_BYTES)]).subarray(-END_BYTES);
      if (!copy.write(chunk)) refuse(await Promise.race([once(copy, 'drain').then(() => undefined), read]));
      yield chunk;
    }
    copy.end();
    refuse(await read);
    if (entries === 0) refuse('it is empty (nothing was read)');
    if (end.length < END_BYTES || end.some((byte) => byte !== 0))
      refuse('the end-of-archive marker is missing');
  } finally {
    copy.destroy();
  }
}
