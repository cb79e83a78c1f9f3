// Lists paths in the snapshots of restic. Each command takes half a second and 60 MB to open the repository, so one lists all that is wanted.
import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { FileList } from '../file-list.ts';
import { ROOT } from '../root.ts';
import type { Sought, StoredFile } from '../store.ts';
import { linesOf } from '../tool.ts';
import { unixMode } from './trees.ts';

/** By path: itself and what is in it. */
type Listing = ReadonlyMap<string, FileList>;

/** In ms: the entries of a drill ask at the same time. */
const GATHERING = 10;

export class Listings {
  readonly #read: (...args: string[]) => Readable;
  /** By snapshot, depth and path. */
  readonly #known = new Map<string, Promise<Listing>>();
  readonly #gathering = new Map<
    string,
    { readonly paths: Set<string>; readonly done: Promise<{ id: string; listing: Listing }> }
  >();
  /** By depth, what a drill has looked for: it will look for the same in earlier snapshots. */
  readonly #sought = new Map([true, false].map((isDeep) => [isDeep, new Set<string>()]));

  constructor(read: (...args: string[]) => Readable) {
    this.#read = read;
  }

  /** Lists before the id of the newest snapshot is known. @param filters options of restic that choose it */
  async listNewest({ paths, areNamed }: Sought, filters: readonly string[]): Promise<void> {
    for (const path of paths) this.#sought.get(areNamed)?.add(path);
    const { id, listing } = await this.#gather(['latest', ...filters], areNamed, paths);
    for (const path of paths) this.#known.set(keyOf(id, areNamed, path), Promise.resolve(listing));
  }

  /** As `RecoveryPoint.list`. */
  async list(id: string, paths: readonly string[], isDeep: boolean): Promise<Iterable<StoredFile>> {
    const [only, another] = paths;
    const inFolder =
      isDeep && only !== undefined && another === undefined && (await this.#inListedFolder(id, only));
    if (inFolder) return inFolder;
    const isNew = (path: string): boolean => !this.#known.has(keyOf(id, isDeep, path));
    const sought = this.#sought.get(isDeep) ?? new Set();
    if (paths.some(isNew)) {
      const wanted = [...paths, ...(paths.some((path) => sought.has(path)) ? sought : [])].filter(isNew);
      const listed = this.#gather([id], isDeep, wanted).then(({ listing }) => listing);
      for (const path of wanted) this.#known.set(keyOf(id, isDeep, path), listed);
    }
    const lists = await Promise.all(
      paths.map(async (path) => (await this.#known.get(keyOf(id, isDeep, path)))?.get(path) ?? []),
    );
    return {
      *[Symbol.iterator]() {
        for (const files of lists) yield* files;
      },
    };
  }

  /** Returns the file, or nothing if it is missing; undefined for a folder, and if the folder above it was not listed. */
  async #inListedFolder(id: string, path: string): Promise<StoredFile[] | undefined> {
    const folder = posix.dirname(path);
    const listed = (await this.#known.get(keyOf(id, false, folder)))?.get(folder);
    if (!listed || path === '/') return undefined;
    const found = Iterator.from(listed)
      .filter((one) => one.path === path)
      .toArray();
    return found[0]?.type === 'directory' ? undefined : found;
  }

  #gather(snapshot: readonly string[], isDeep: boolean, wanted: readonly string[]) {
    const key = keyOf(snapshot.join(' '), isDeep, '');
    let batch = this.#gathering.get(key);
    if (!batch) {
      const paths = new Set<string>();
      const done = sleep(GATHERING).then(() => {
        this.#gathering.delete(key);
        return this.#readListing(snapshot, isDeep, paths);
      });
      this.#gathering.set(key, (batch = { paths, done }));
    }
    for (const path of wanted) batch.paths.add(path);
    return batch.done;
  }

  async #readListing(snapshot: readonly string[], isDeep: boolean, paths: ReadonlySet<string>) {
    const listing = new Map([...paths].map((path) => [path, new FileList()]));
    if (isDeep) listing.get('/')?.push(ROOT);
    let id = '';
    for await (const line of linesOf(
      this.#read('ls', '--json', ...snapshot, ...(isDeep ? ['--recursive'] : []), ...paths),
    )) {
      const node = JSON.parse(line) as Node | { readonly struct_type: 'snapshot'; readonly id: string };
      if (node.struct_type === 'snapshot') ({ id } = node);
      // restic restores no socket.
      if (node.struct_type !== 'node' || node.type === 'socket') continue;
      const file = fileOf(node);
      for (
        let path = file.path, levels = isDeep ? Infinity : 2;
        levels > 0;
        path = posix.dirname(path), levels--
      ) {
        listing.get(path)?.push(file);
        if (path === '/') break;
      }
    }
    for (const files of listing.values()) files.compact();
    return { id, listing };
  }
}

const keyOf = (snapshot: string, isDeep: boolean, path: string): string => `${snapshot}\n${isDeep}\n${path}`;

/** Its mode is as Go has it. */
type Node = { readonly struct_type: 'node' } & Readonly<Record<'path' | 'type' | 'mtime', string>> &
  Readonly<Record<'uid' | 'gid' | 'mode', number> & { size?: number }>;

const TYPES = { dir: 'directory', file: 'file', symlink: 'symlink' } as const;

const fileOf = ({ path, type, size = 0, mtime, uid, gid, mode }: Node): StoredFile => ({
  path,
  type: TYPES[type as keyof typeof TYPES] ?? 'other',
  uid,
  gid,
  bytes: type === 'file' ? size : 0,
  changedAt: Date.parse(mtime),
  mode: unixMode(mode),
});
