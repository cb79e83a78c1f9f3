// Reads the directories of a snapshot ("trees") from restic's cache, where `restic ls` has left them. Only the trees have attributes, device
// numbers, exact names and, before restic 0.16.1, inodes. `restic cat blob` prints them too, but takes half a second for each directory.
import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { createZstdDecompress, zstdDecompressSync } from 'node:zlib';
import { decrypt } from './encryption.ts';

/** An entry of a directory, as restic stores it. restic omits a number that is 0. */
export interface TreeNode {
  /** Quoted as in Go. */
  readonly name: string;
  readonly type: string;
  readonly mode?: number;
  readonly mtime: string;
  readonly uid?: number;
  readonly gid?: number;
  readonly links?: number;
  /** Text, because it may have 64 bits. */
  readonly inode?: string;
  /** Of its file system. */
  readonly device_id?: number;
  /** Of a device file. */
  readonly device?: number;
  /** The values are in base64. */
  readonly extended_attributes?: readonly { readonly name: string; readonly value: string | null }[];
  /** The hashes of a file's chunks. */
  readonly content?: readonly string[] | null;
  readonly subtree?: string | null;
}

/** Its path has no `/` in front, and a character for each byte. */
export type TreeEntry = Readonly<{ path: string; node: TreeNode }>;

type BlobAddress = Readonly<{ pack: string; offset: number; length: number; isCompressed: boolean }>;

export class Trees {
  readonly #cache: string;
  readonly #key: () => Promise<Buffer>;
  /** By id. */
  readonly #blobs = new Map<string, BlobAddress>();
  readonly #packs = new Set<string>();

  /** @param cache restic's `--cache-dir` @param key returns the master key, and asks restic only once */
  constructor(cache: string, key: () => Promise<Buffer>) {
    this.#cache = cache;
    this.#key = key;
  }

  /**
   * Yields everything below a directory in the order of `restic dump`, and then the directory itself, unless it is `/`.
   * @param root id of the snapshot's tree @param directory must have been listed recursively
   * @throws if a tree is not in the cache, or damaged
   */
  walk(root: string, directory: string): AsyncGenerator<TreeEntry> {
    // Ask at once, while the caller's restic starts: each takes half a second.
    this.#key().catch(() => undefined);
    return this.#walk(root, directory);
  }

  async *#walk(root: string, directory: string): AsyncGenerator<TreeEntry> {
    const key = await this.#key();
    await this.#indexPacks(key);
    const path = asBytes(directory.slice(1));
    let self: TreeNode | undefined;
    for (const name of path.split('/').filter(Boolean))
      self = await this.#findDirectory(self?.subtree ?? root, name, key);
    yield* this.#below(self?.subtree ?? root, path, key);
    if (self) yield { path, node: self };
  }

  async #findDirectory(tree: string, name: string, key: Buffer): Promise<TreeNode> {
    for await (const node of this.#read(tree, key))
      if (node.subtree && unquote(node.name) === name) return node;
    throw new Error(`tree ${tree} lacks the directory`);
  }

  async *#below(tree: string, directory: string, key: Buffer): AsyncGenerator<TreeEntry> {
    for await (const node of this.#read(tree, key)) {
      const path = posix.join(directory, unquote(node.name));
      yield { path, node };
      if (node.subtree) yield* this.#below(node.subtree, path, key);
    }
  }

  async *#read(tree: string, key: Buffer): AsyncGenerator<TreeNode> {
    const blob = this.#blobs.get(tree);
    if (!blob) throw new Error(`tree ${tree} is not in restic's cache`);
    const plain = decrypt(readRange(blob.pack, blob.offset, blob.length), key);
    const [hash, decoder] = [createHash('sha256'), new StringDecoder()];
    let json = '';
    for await (const chunk of chunksOf(plain, blob)) {
      hash.update(chunk);
      json += decoder.write(chunk);
      // One directory may have a million entries.
      const end = json.length > PIECE ? json.slice(PIECE).search(BETWEEN_NODES) : -1;
      if (end < 0) continue;
      yield* parseNodes(`${json.slice(0, PIECE + end)}]}`);
      json = `{"nodes":[${json.slice(PIECE + end + 1)}`;
    }
    if (hash.digest('hex') !== tree) throw new Error(`tree ${tree} is damaged in restic's cache`);
    yield* parseNodes(json);
  }

  /** restic caches whole packs, and only those with trees. */
  async #indexPacks(key: Buffer): Promise<void> {
    for (const name of await readdir(this.#cache, { recursive: true })) {
      if (!/\/data\/..\/[0-9a-f]{64}$/.test(name) || this.#packs.has(name)) continue;
      this.#packs.add(name);
      try {
        this.#indexPack(join(this.#cache, name), key);
      } catch {
        // A damaged pack matters only if one of its trees is needed.
      }
    }
  }

  /** A pack ends with the list of its blobs, and the length of that list. */
  #indexPack(pack: string, key: Buffer): void {
    const size = readRange(pack, -4, 4).readUInt32LE();
    const list = decrypt(readRange(pack, -4 - size, size), key);
    // The cache may also have the packs of a copy with another key. Their lists decrypt to ids that nobody asks for.
    for (let at = 0, offset = 0; at + 37 <= list.length;) {
      const [isCompressed, length] = [list.readUInt8(at) >= 2, list.readUInt32LE(at + 1)];
      at += isCompressed ? 41 : 37;
      this.#blobs.set(list.toString('hex', at - 32, at), { pack, offset, length, isCompressed });
      offset += length;
    }
  }
}

/** Most trees are tiny: handing each to another thread would take several times as long. @param offset from the end if it is negative */
function readRange(path: string, offset: number, length: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(length);
    readSync(file, bytes, 0, length, offset < 0 ? fstatSync(file).size + offset : offset);
    return bytes;
  } finally {
    closeSync(file);
  }
}

/** About so many characters of a tree are parsed at a time. */
const PIECE = 256 * 1024;
/** An attribute begins with its name too, but has no type. No string can match, since its quotes are escaped. */
const BETWEEN_NODES = /,\{"name":"(?:[^"\\]|\\.)*","type":/;

/** In bytes: a larger tree is not decompressed at once. */
const SMALL_TREE = 32 * 1024;

function chunksOf(plain: Buffer, { isCompressed }: BlobAddress): Iterable<Buffer> | AsyncIterable<Buffer> {
  if (isCompressed)
    return plain.length > SMALL_TREE ? createZstdDecompress().end(plain) : [zstdDecompressSync(plain)];
  const length = Math.ceil(plain.length / PIECE);
  return Array.from({ length }, (_, index) => plain.subarray(index * PIECE, (index + 1) * PIECE));
}

const parseNodes = (json: string): readonly TreeNode[] =>
  (JSON.parse(json.replaceAll(/"inode":(\d+)/g, '"inode":"$1"')) as { nodes: TreeNode[] | null }).nodes ?? [];

const asBytes = (text: string): string => Buffer.from(text).toString('latin1');

/** Reverses https://pkg.go.dev/strconv#Quote. @returns a character for each byte */
const unquote = (name: string): string =>
  asBytes(name).replaceAll(/\\(x..|u.{4}|U.{8}|.)/g, (_, code: string) => {
    if (code.length === 1) return '\x07\b\f\n\r\t\v'['abfnrtv'.indexOf(code)] ?? code;
    const character = String.fromCodePoint(Number.parseInt(code.slice(1), 16));
    return code.startsWith('x') ? character : asBytes(character);
  });

/** Returns the lowest twelve bits of a mode. Go has setuid, setgid and the sticky bit elsewhere (https://pkg.go.dev/io/fs#FileMode). */
export const unixMode = (mode: number): number =>
  (mode & 0o777) | ((mode >>> 12) & 0o6000) | ((mode >>> 11) & 0o1000);
