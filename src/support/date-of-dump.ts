// The date that a dump of a database has in itself: its file may be a copy from today.
import type { Readable } from 'node:stream';
import { HOUR, type WrittenDate } from './dates-in-names.ts';
import { decompressorFor, readStart } from './program/decompress.ts';

export interface DumpHeader extends WrittenDate {
  /** Only archives of pg_dump name it. */
  readonly database?: string;
}

/** What is larger is not read to its end for a date alone. */
const MOST = 256 * 1024 * 1024;
/** Most programs write the local time of their machine. */
const within = 12 * HOUR;

/**
 * Archives of pg_dump, `pg_dumpall --verbose` and Valkey have it at the beginning; mysqldump, mariadb-dump and Adminer into the last line.
 * @param bytes size as stored @returns undefined if it has none
 */
export async function dateOfDump(stored: Readable, bytes: number): Promise<DumpHeader | undefined> {
  try {
    const { head, from } = await readStart(stored);
    const start = head.toString('latin1');
    const decompress = decompressorFor(start);
    if (decompress) return await dateOfDump(decompress(from(0)), bytes);
    const first = dateIn(start);
    if (first || bytes > MOST || !/^(?:-- (?:MySQL|MariaDB|Adminer)|\/\*M?!999999)/m.test(start))
      return first;
    let end = '';
    for await (const chunk of from(0) as AsyncIterable<Buffer>)
      end = (end + chunk.subarray(-200).toString('latin1')).slice(-200);
    return dateIn(end);
  } catch {
    // What is wrong with it shows when it is loaded.
    return undefined;
  } finally {
    stored.destroy();
  }
}

const COMMENT = /^-- (?:Started on |Dump completed on )?(\d{4}-\d\d-\d\d) +(\d?\d:\d\d:\d\d)( UTC)?/m;

function dateIn(text: string): DumpHeader | undefined {
  const [, day, time = '', isUtc] = COMMENT.exec(text) ?? [];
  if (day !== undefined)
    return { at: Date.parse(`${day}T${time.padStart(8, '0')}Z`), within: isUtc ? 0 : within };
  const bytes = Buffer.from(text, 'latin1');
  // An auxiliary field of RDB files, with a number of 32 bits.
  const created = /^(?:REDIS|VALKEY)/.test(text) ? text.indexOf('\x05ctime\xc2') : -1;
  if (created >= 0) return { at: bytes.readUInt32LE(created + 7) * 1000, within: 0 };
  const [archive] = /^(?:toc\.dat\0[^]{504})?PGDMP/.exec(text) ?? [];
  return archive === undefined ? undefined : dateOfArchive(bytes.subarray(archive.length));
}

/** `pg_restore --list` prints it, too, but this machine may have no pg_restore. */
function dateOfArchive(header: Buffer): DumpHeader {
  const [, minor = 0, , size = 4] = header;
  // One byte names the compression since version 1.15 of the format, and a number did before. Each number has a byte for its sign.
  const start = 6 + (minor >= 15 ? 1 : 1 + size);
  const [second = 0, minute = 0, hour = 0, day = 0, month = 0, year = 0] = [0, 1, 2, 3, 4, 5].map((index) =>
    header.readUInt16LE(start + index * (1 + size) + 1),
  );
  // After the flag for summer time come the length of the name, and the name.
  const name = start + 8 * (1 + size);
  const database = header.toString('utf8', name, name + (header[name - size] ?? 0));
  return {
    at: Date.UTC(1900 + year, month, day, hour, minute, second),
    within,
    ...(database && { database }),
  };
}
