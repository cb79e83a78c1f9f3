// Records the tables of an SQLite file in production.
import { countDatabaseFile } from '../../../databases/all.ts';
import { monotonic, utcNow } from '../../../support/clock.ts';
import { type SqliteRecord, SQLITE_RECORD } from '../../../pipeline/verify/production/manifest/format.ts';
import type { Budget, MountFiles } from '../live.ts';

/** A failure becomes the record's `unknown`. */
export async function recordSqlite(
  files: MountFiles,
  path: string,
  { counting, signal }: Budget,
): Promise<SqliteRecord> {
  const countedAt = utcNow();
  // A mount of a single file has no log beside it.
  const reachable = {
    stat: async (name: string) => (path === '' && name !== '' ? undefined : files.stat(name)),
    read: (name: string) => files.read(name),
  };
  const { isConclusive: _, ...counted } = await countDatabaseFile(reachable, path, {
    deadline: monotonic() + counting,
    signal,
  });
  return { record: SQLITE_RECORD, mount: files.source, path, countedAt, ...counted };
}
