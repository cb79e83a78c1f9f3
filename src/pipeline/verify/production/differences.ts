// Sums up the files that differ from production for the same cause.
import { commonPattern } from './paths.ts';

export interface Difference {
  /**
   * - `directory`, `key`, `kind`: a whole directory is missing, a secret file, or every file of a kind.
   * - `symlink`, `type`: symlinks are missing, or the backup has a file or directory in their place.
   * - `some`: files are missing, while others like them are there.
   * - `most`: over half of a directory is missing, although production may have deleted it after the manifest.
   * - `outdated`: the backup has an earlier state of the file, or of its directory.
   * - `size`, `hash`: the file differs although it has production's time.
   * - `smaller`, `emptied`: it has a later time, and has lost some or all of its contents.
   * - `zeros`: a secret file consists of null bytes. `maybe-zeros`: the manifest does not say whether production's did, too.
   * - `access`: its owner in production can no longer use it.
   */
  readonly cause:
    | 'directory'
    | 'key'
    | 'kind'
    | 'symlink'
    | 'type'
    | 'some'
    | 'most'
    | 'outdated'
    | 'size'
    | 'hash'
    | 'smaller'
    | 'emptied'
    | 'zeros'
    | 'maybe-zeros'
    | 'access';
  /** The same exclusion in the backup job gives the same id in every backup. */
  readonly id: string;
  /** The path in the mount, with `*` for names that vary. */
  readonly pattern: string;
  readonly files: number;
  readonly bytes: number;
}

export class Differences {
  readonly #byId = new Map<string, Difference>();

  add(one: Difference): void {
    const known = this.#byId.get(one.id);
    this.#byId.set(one.id, known ? merge(known, one) : one);
  }

  /** Returns the largest first. */
  list(): Difference[] {
    return [...this.#byId.values()].sort((a, b) => b.files - a.files || b.bytes - a.bytes);
  }
}

export const merge = (one: Difference, other: Difference): Difference => ({
  ...one,
  pattern: commonPattern(one.pattern, other.pattern),
  files: one.files + other.files,
  bytes: one.bytes + other.bytes,
});
