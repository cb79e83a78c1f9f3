// The names of all restored files, as hashes, so that a million of them fit into memory: by the last parts of their paths, and by their ids.

export interface FileTimes {
  /** In ms since 1970; undefined if the file has not kept its time. */
  readonly changedAt: number | undefined;
  /** When the backup job copied it. */
  readonly copiedAt: number;
}

/** So many parts at the end of a path tell files apart: `2026/12/photo.jpg`. */
export const MOST_PARTS = 3;

/** Rows name commits, branches and tags, and git packs their files whenever it likes. */
const OF_GIT =
  /(?:^|\/)(?:objects\/[\da-f]{2}\/[\da-f]{38}(?:[\da-f]{24})?$|refs\/(?:heads|tags|remotes|pull)\/)/;
/** The start of an id may be split into directories: `Ab/cD/rest`. */
const SHARDS = { levels: 4, width: 4 };

export class FileNames {
  /** Each hash is in the first free place from its own on. The same place of `#files` has the number of its file, plus one. */
  #hashes = new Float64Array(1024);
  #files = new Uint32Array(1024);
  #keys = 0;
  readonly #changedAt: number[] = [];
  readonly #copiedAt: number[] = [];

  /** Files are numbered from 0 to this. */
  get size(): number {
    return this.#changedAt.length;
  }

  add(written: string, { changedAt = Number.NaN, copiedAt }: FileTimes): void {
    if (OF_GIT.test(written)) return;
    const path = composed(written);
    const file = this.size;
    this.#changedAt.push(changedAt);
    this.#copiedAt.push(copiedAt);
    for (let parts = 1; parts <= MOST_PARTS; parts++) this.#put(hashOfEnd(path, parts), file);
    const directories = path.split('/');
    // An id may get an extension on the disk.
    let [id = ''] = (directories.pop() ?? '').split('.', 1);
    if (id === '') return;
    this.#put(hashOfEnd(id, 1), file);
    for (const shard of directories.slice(-SHARDS.levels).reverse()) {
      if (shard.length > SHARDS.width) break;
      id = shard + id;
      this.#put(hashOfEnd(id, 1), file);
    }
  }

  /** Returns the number of a file whose path ends as this one does, in so many parts; undefined if there is none. */
  find(path: string, parts: number): number | undefined {
    const file = this.#files[this.#placeOf(hashOfEnd(composed(path), parts))] ?? 0;
    return file === 0 ? undefined : file - 1;
  }

  timesOf(file: number): FileTimes {
    const changedAt = this.#changedAt[file];
    return {
      changedAt: Number.isNaN(changedAt) ? undefined : changedAt,
      copiedAt: this.#copiedAt[file] ?? 0,
    };
  }

  #placeOf(hash: number): number {
    const last = this.#files.length - 1;
    let place = hash & last;
    while (this.#files[place] !== 0 && this.#hashes[place] !== hash) place = (place + 1) & last;
    return place;
  }

  #put(hash: number, file: number): void {
    const place = this.#placeOf(hash);
    if (this.#files[place] !== 0) return;
    this.#hashes[place] = hash;
    this.#files[place] = file + 1;
    if (++this.#keys > this.#files.length * 0.75) this.#grow();
  }

  #grow(): void {
    const [hashes, files] = [this.#hashes, this.#files];
    this.#hashes = new Float64Array(2 * hashes.length);
    this.#files = new Uint32Array(2 * files.length);
    this.#keys = 0;
    files.forEach((file, place) => file !== 0 && this.#put(hashes[place] ?? 0, file - 1));
  }
}

/** macOS writes an umlaut as two characters. */
const composed = (path: string): string => (/\P{ASCII}/u.test(path) ? path.normalize() : path);

const SLASH = 47;

/** Returns 53 bits for the last parts of a path: with 32, hundreds of a million files would have the hash of another. */
export function hashOfEnd(path: string, parts: number): number {
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (let at = path.length - 1, left = parts; at >= 0; at--) {
    const code = path.charCodeAt(at);
    if (code === SLASH && --left === 0) break;
    low = Math.imul(low ^ code, 0x01000193);
    high = Math.imul(high ^ (high >>> 15) ^ code, 0x5bd1e995);
  }
  return (spread(high) >>> 11) * 2 ** 32 + spread(low);
}

/** The last steps of MurmurHash3. */
function spread(bits: number): number {
  const once = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  const twice = Math.imul(once ^ (once >>> 13), 0xc2b2ae35);
  return (twice ^ (twice >>> 16)) >>> 0;
}
