// TimescaleDB loads a dump only into the version that wrote it. Its catalog has that version in a row.
import { constants, inflateSync } from 'node:zlib';
import type { DumpStart } from '../alone.ts';

const ROW = /(?:^timescaledb_version\t|'timescaledb_version', ')(\d+\.\d+\.\d+)/m;

/** In the custom format, the rows of a table begin with a type, an id, a length and the header of zlib. */
const ROWS_OF_TABLE = /(?<=\x01\0[^]{4}\0[^]{4})x[\x01\x5e\x9c\xda]/g;
/** In bytes. The table with that row is smaller. */
const INFLATED = 2048;

/** Returns undefined if the row is not in the start of the dump. */
export function timescaleVersionIn({ kind, text }: DumpStart): string | undefined {
  const tables =
    kind === 'pg-custom'
      ? [...text.matchAll(ROWS_OF_TABLE)].map(({ index }) => inflate(text.slice(index, index + INFLATED)))
      : [];
  return [text, ...tables].map((rows) => ROW.exec(rows)?.[1]).find(Boolean);
}

function inflate(bytes: string): string {
  try {
    return inflateSync(Buffer.from(bytes, 'latin1'), { finishFlush: constants.Z_SYNC_FLUSH }).toString(
      'latin1',
    );
  } catch {
    // Other bytes may look like a header.
    return '';
  }
}
