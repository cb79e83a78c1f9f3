// Dumps in a tar: backup sidecars pack each dump alone, and some jobs pack one for each table.
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { DrillError, usage } from '../../support/errors.ts';
import { damagedDump, type Dump, openDump, isMessage } from './dump-format.ts';

/** A directory that pg_dump wrote has other files. */
const NAME = /\.(?:sql|dump|pgdump|psql|custom)(?:\.\w+)?$/i;

/**
 * As `openDump`, and looks into a tar that begins with a dump.
 * @param name of the dump, for messages
 * @throws DrillError as `openDump`. The stream fails with `usage` if the tar has several dumps
 */
export async function openPackedDump(bytes: Readable, name: string): Promise<Dump> {
  const dump = await openDump(bytes, name);
  const isPacked = dump.kind === 'tar' && NAME.test(firstFileIn(dump.head));
  const inner = isPacked
    ? await openDump(Readable.from(onlyFile(dump.stream, name), { objectMode: false }), name)
    : dump;
  return requireNoMessage(inner, name);
}

/** @throws DrillError `dump-is-message` for a short text without any SQL */
export function requireNoMessage(dump: Dump, name: string): Dump {
  const message = dump.kind === 'sql' ? messageIn(dump.head) : undefined;
  if (message === undefined) return dump;
  dump.stream.on('error', () => undefined).destroy();
  throw isMessage(name, message);
}

/** In bytes; the head of a dump is longer. */
const LONGEST_MESSAGE = 1000;
/** A statement has its end, and a dump that is cut off before the first one begins with a comment, a command of its client, or a keyword. */
const OF_SQL = /;\s*$|^\W{0,3}(?:--|\/\*|\\|#|(?:SET|CREATE|INSERT|PRAGMA|BEGIN|COPY|DROP|USE|SELECT)\b)/im;

/** Returns the first line of a short text without any SQL, such as an error of Docker. */
function messageIn(head: Buffer): string | undefined {
  const text = head.toString();
  return head.length > LONGEST_MESSAGE || OF_SQL.test(text) ? undefined : /\S.*/.exec(text)?.[0];
}

const BLOCK = 512;
/** In bytes: a tar ends with two blocks of zeros. */
const END = 2 * BLOCK;

/** Returns its name, or nothing if it is not among these bytes. */
function firstFileIn(head: Buffer): string {
  const field = (at: number, length: number): string =>
    head.toString('latin1', at, at + length).replace(/\0.*/s, '');
  for (let at = 0; at + BLOCK <= head.length;) {
    const type = field(at + 156, 1);
    if (type === '' || type === '0') return field(at, 100);
    const bytes = Number.parseInt(field(at + 124, 12), 8) || 0;
    at += BLOCK + Math.ceil(bytes / BLOCK) * BLOCK;
  }
  return '';
}

async function* onlyFile(tar: Readable, name: string): AsyncGenerator<Buffer> {
  let first: string | undefined;
  for await (const { path, isRegular, stream } of filesOfTar(tar, name)) {
    if (!isRegular) continue;
    if (first !== undefined)
      throw usage(
        `${name} is a tar archive with several files (${first}, ${path}), so swarm-drill can't tell which one to load`,
        'Extract one dump, or name it under `restore` in the drill file: append the name of one dump to the path of the tar file, e.g. `db: { postgres: /dumps/all.tar.gz/shop.sql }`. If all files belong to one dump, as with mydumper, see "Use your own command" in docs/reference/drill-file.md.',
      );
    first = path;
    yield* stream as AsyncIterable<Buffer>;
  }
}

export interface TarFile {
  readonly path: string;
  /** False for a link or a device. */
  readonly isRegular: boolean;
  readonly bytes: number;
  /** What has not been read when the next file is asked for is skipped. */
  readonly stream: Readable;
}

/** Yields all but the directories. @throws DrillError `damaged-dump`, and so does the stream of a file */
export async function* filesOfTar(tar: Readable, name: string): AsyncGenerator<TarFile> {
  let failure: unknown;
  let end = Buffer.alloc(0);
  // A failure waits until the files before it have been read.
  async function* untilFailure(): AsyncGenerator<Buffer> {
    try {
      for await (const chunk of tar as AsyncIterable<Buffer>) {
        end = Buffer.concat([end, chunk.subarray(-END)]).subarray(-END);
        yield chunk;
      }
    } catch (error) {
      failure = error;
    }
  }
  const explain = (error: unknown): DrillError => {
    const cause = failure ?? error;
    return cause instanceof DrillError ? cause : damagedDump(name, cause);
  };
  async function* contentOf(entry: AsyncIterable<unknown>): AsyncGenerator {
    try {
      yield* entry;
    } catch (error) {
      throw explain(error);
    }
  }
  const entries = extract();
  const reading = pipeline(untilFailure(), entries);
  reading.catch(() => undefined);
  try {
    for await (const entry of entries) {
      const { type, name: path, size: bytes } = entry.header;
      const content = contentOf(entry);
      // Without `return`, a reader that closes its file does not close the tar.
      const chunks = { [Symbol.asyncIterator]: () => ({ next: () => content.next() }) };
      const stream = Readable.from(chunks, { objectMode: false }).on('error', () => undefined);
      if (type !== 'directory') yield { path, isRegular: type === 'file', bytes, stream };
      stream.destroy();
      while (!(await content.next()).done);
    }
    await reading;
    // Between two files, nothing else shows that it is truncated.
    if (failure !== undefined || !end.equals(Buffer.alloc(END)))
      throw new Error('the end of the tar is missing');
  } catch (error) {
    throw explain(error);
  } finally {
    tar.destroy();
  }
}
