// Picks from a streamed listing, in bounded memory, the files to hash, the secret files, and the files that may be SQLite databases.
import { embeddedDatabaseAt } from '../../../databases/recognise.ts';
import { type FileEntry, SYMLINK } from '../../../pipeline/verify/production/manifest/format.ts';

/** Keeps the files with the lowest ranks. */
class Lowest {
  readonly #size: number;
  #kept: { readonly rank: number; readonly file: FileEntry }[] = [];
  /** A file with this rank or a higher one can't be among them. */
  cutoff = Infinity;

  constructor(size: number) {
    this.#size = size;
  }

  add(rank: number, [path, ...rest]: FileEntry): void {
    if (rank >= this.cutoff) return;
    // A substring would keep its whole chunk of the listing in memory.
    this.#kept.push({ rank, file: [Buffer.from(path).toString(), ...rest] });
    if (this.#kept.length >= 2 * this.#size) this.#trim();
  }

  files(): FileEntry[] {
    this.#trim();
    return this.#kept.map(({ file }) => file);
  }

  #trim(): void {
    this.#kept = this.#kept.sort((one, other) => one.rank - other.rank).slice(0, this.#size);
    this.cutoff = this.#kept[this.#size - 1]?.rank ?? Infinity;
  }
}

export interface Sample {
  offer(file: FileEntry): void;
  files(): FileEntry[];
}

/** For each mount. */
const HASHED = { files: 100, bytes: 100e6 };

/** @param day days since 1970: each has another sample */
export function hashSample(day: number, mayHash: (path: string) => boolean): Sample {
  const lowest = new Lowest(HASHED.files);
  return {
    offer(file) {
      const [path, bytes] = file;
      if (!bytes || bytes > HASHED.bytes) return;
      const rank = shuffle(path, day);
      if (rank < lowest.cutoff && mayHash(path)) lowest.add(rank, file);
    },
    files() {
      let left = HASHED.bytes;
      return lowest.files().filter(([, bytes]) => {
        if (bytes === null || bytes > left) return false;
        left -= bytes;
        return true;
      });
    },
  };
}

/** FNV-1a with a final mix. A cryptographic hash of each path would take longer than the listing. */
function shuffle(path: string, seed: number): number {
  let hash = Math.imul(seed, 0x9e3779b1);
  for (let at = 0; at < path.length; at++) hash = Math.imul(hash ^ path.charCodeAt(at), 0x01000193);
  return Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) >>> 0;
}

const MOST_SECRETS = 200;

/** Among too many, the least nested ones win: the others are mostly uploads with such a word in their names. */
export function secretSample(isSecret: (path: string) => boolean): Sample {
  const lowest = new Lowest(MOST_SECRETS);
  return {
    offer(file) {
      const [path, bytes, , access] = file;
      if (bytes && access !== SYMLINK && isSecret(path)) lowest.add(path.split('/').length, file);
    },
    files: () => lowest.files(),
  };
}

const SMALLEST_PAGE = 512;
const MOST_CANDIDATES = 5000;
const DEEPER_THAN_ANY = 4096;

/** A SQLite file consists of whole pages. Among too many such files, those with a database's extension win, then the least nested ones. */
export function sqliteCandidates(): Sample {
  const lowest = new Lowest(MOST_CANDIDATES);
  return {
    offer(file) {
      const [path, bytes, , access] = file;
      if (bytes && bytes % SMALLEST_PAGE === 0 && access !== SYMLINK)
        lowest.add(path.split('/').length + (embeddedDatabaseAt(path) ? 0 : DEEPER_THAN_ANY), file);
    },
    files: () => lowest.files(),
  };
}
