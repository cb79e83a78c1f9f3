// The only dump in a tar: companions that back up a database pack each dump alone.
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
  const message = inner.kind === 'sql' ? messageIn(inner.head) : undefined;
  if (message === undefined) return inner;
  inner.stream.on('error', () => undefined).destroy();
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
  const entries = extract();
  const reading = pipeline(tar, entries);
  reading.catch(() => undefined);
  let first: string | undefined;
  try {
    for await (const entry of entries) {
      const { type, name: file } = entry.header;
      if (type === 'file') {
        if (first !== undefined)
          throw usage(
            `${name} is a tar archive with several files (${first}, ${file}), so swarm-drill can't tell which one to load`,
            'Extract one dump, or name it under `restore` in the drill file: append the name of one dump to the path of the tar file, e.g. `db: { postgres: /dumps/all.tar.gz/shop.sql }`. If all files belong to one dump, as with mydumper, see "Use your own command" in docs/reference/drill-file.md.',
          );
        first = file;
        yield* entry as AsyncIterable<Buffer>;
      }
      entry.resume();
    }
    await reading;
  } catch (error) {
    throw error instanceof DrillError ? error : damagedDump(name, error);
  } finally {
    tar.destroy();
  }
}
