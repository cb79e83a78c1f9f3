// The operations on the files of one mount, however they are reached.
import type { FileEntry } from '../../../pipeline/verify/production/manifest/format.ts';
import type { MountFiles } from '../live.ts';

export const SQLITE_MAGIC = 'SQLite format 3';
/** So much of a file is read to learn what it contains. */
export const HEAD_BYTES = 65_536;

export interface MountReader extends MountFiles {
  /**
   * Yields nothing for a socket, a pipe or a device. Follows no symlink inside the mount.
   * @param prune a directory to skip
   * @throws at the end, if the listing is incomplete
   */
  list(prune: string | undefined): AsyncIterable<readonly FileEntry[]>;
  /** Returns those of the listed files that begin with `SQLITE_MAGIC`. */
  findSqlite(paths: readonly string[]): Promise<string[]>;
  /** Skips files that have changed since the listing, and those whose content shows secrets or SQLite. */
  hash(files: readonly FileEntry[]): Promise<[path: string, sha256: string][]>;
  /** Returns those of the listed files that have a byte other than null in their first `HEAD_BYTES`. */
  findNonZero(paths: readonly string[]): Promise<string[]>;
}
