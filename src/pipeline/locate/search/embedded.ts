// Finds the files of databases without a server in a backup. Other programs call their files `.db`, too.
import { EMBEDDED_DATABASES } from '../../../databases/all.ts';
import { openDump } from '../../../databases/common/dump-format.ts';
import { type Candidate, newestOfEach, toCandidate } from './candidates.ts';
import type { Stored } from './tars.ts';

export interface EmbeddedFile extends Candidate {
  /** Of its database. */
  readonly kind: string;
  /** Whether it has statements, which no service opens as its database. */
  readonly isDump: boolean;
}

/** A copy may have a date or another ending behind that of its database. */
const NAMED = /\.(?:sqlite3?|db3?|sql)(?:[-_.](?!wal|shm|journal)[^/]*)?$/i;
export const isNamedAsEmbedded = (path: string): boolean => NAMED.test(path);

/** Each has to be opened. */
const MOST = 20;

/** Of copies that differ only in their date, the newest is read. */
export async function findEmbedded(files: readonly Stored[]): Promise<EmbeddedFile[]> {
  const named = files.filter(({ file }) => file.type === 'file' && file.bytes > 0 && NAMED.test(file.path));
  const newest = newestOfEach(named.map((stored) => ({ ...stored.file, stored })));
  // Applications bring many scripts of their own.
  const isScript = (path: string): number => Number(/\.sql\b/i.test(path));
  const looked = newest
    .sort((a, b) => isScript(a.path) - isScript(b.path))
    .slice(0, MOST)
    .map(async ({ stored: { point, file }, ...found }) => {
      const dump = await openDump(await point.open(file), file.path);
      dump.stream.on('error', () => undefined).destroy();
      return EMBEDDED_DATABASES.filter((one) => one.isFile(dump) || one.isDump(dump)).map((one) => ({
        ...toCandidate(found),
        kind: one.kind,
        isDump: one.isDump(dump),
      }));
    });
  return (await Promise.all(looked.map((one) => one.catch(() => [])))).flat();
}
