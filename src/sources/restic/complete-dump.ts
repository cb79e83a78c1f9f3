// Makes the tar of `restic dump` restore what `restic restore` does. The dump has a copy for each hard link, and no entry for the directory
// itself. It omits named pipes and devices, except directly in the directory, where they become empty files.
import { hash } from 'node:crypto';
import { PassThrough, pipeline, type Readable } from 'node:stream';
import type { OnLoss } from '../store.ts';
import { describeFilledHoles, hasZeros } from './holes.ts';
import { BLOCK, tarHeader } from './tar-header.ts';
import { type TarEntry, TarReader } from './tar-reader.ts';
import type { TreeEntry } from './trees.ts';

const WITHOUT_TREES =
  "if the backup has hard links, named pipes, devices, or ACLs or extended attributes of the directory itself, they may be missing: `restic dump` omits them, and swarm-drill could not read them from restic's cache";
const OF_MACHINE =
  'extended attributes other than `user.*`, capabilities and ACLs are not restored: tar runs without the privilege to set them';

/** As in `pipeline/restore/unpack.ts`. SELinux labels belong to the machine, so they are no loss. */
const EXPECTED_ATTRIBUTE = /^(?:user\.|system\.posix_acl_|security\.(?:capability|selinux)$)/;

/** @param entries of the same directory, from `Trees.walk` */
export function completeDump(dump: Readable, entries: AsyncIterable<TreeEntry>, onLoss: OnLoss): Readable {
  const merged = (tar: AsyncIterable<Buffer>): AsyncIterable<Buffer> =>
    merge(new TarReader(tar), withLosses(entries, onLoss));
  const output = new PassThrough({ highWaterMark: 1024 * 1024 }).once('close', () => dump.destroy());
  return pipeline(dump, merged, output, () => undefined);
}

/** If the trees can't be read, the files are still worth restoring. */
async function* withLosses(entries: AsyncIterable<TreeEntry>, onLoss: OnLoss): AsyncGenerator<TreeEntry> {
  try {
    for await (const entry of entries) {
      if (hasZeros(entry.node)) onLoss(describeFilledHoles('`restic dump`'));
      if (entry.node.extended_attributes?.some(({ name }) => !EXPECTED_ATTRIBUTE.test(name)))
        onLoss(OF_MACHINE);
      yield entry;
    }
  } catch {
    onLoss(WITHOUT_TREES);
  }
}

/** Both have the same order. A file of the dump is only ever replaced by a link to the same content. */
async function* merge(tar: TarReader, entries: AsyncIterable<TreeEntry>): AsyncGenerator<Buffer> {
  const firstNameOf = hardLinks();
  const output = new Batch();
  let dumped = await tar.nextEntry();
  for await (const entry of entries) {
    const { type } = entry.node;
    const own = dumped?.path === entry.path ? dumped : undefined;
    const first = own && type === 'file' ? firstNameOf(entry) : undefined;
    const isSpecial = type === 'fifo' || type === 'dev' || type === 'chardev';
    if (first !== undefined) output.add(tarHeader(entry, 'hardLink', first));
    else if (isSpecial || (type === 'dir' && !own)) output.add(tarHeader(entry, type));
    if (output.isFull) yield output.take();
    if (!own) continue;
    // `restic restore` creates no socket.
    if (first !== undefined || isSpecial || type === 'socket') await skip(tar, own);
    else yield* copy(tar, own, output);
    dumped = await tar.nextEntry();
  }
  for (; dumped; dumped = await tar.nextEntry()) yield* copy(tar, dumped, output);
  output.add(Buffer.alloc(2 * BLOCK));
  yield output.take();
}

async function* copy(tar: TarReader, { header, bytes }: TarEntry, output: Batch): AsyncGenerator<Buffer> {
  output.add(header);
  if (output.isFull) yield output.take();
  for (let left = bytes; left > 0;) {
    const piece = await tar.read(left);
    left -= piece.length;
    output.add(piece);
    if (output.isFull) yield output.take();
  }
}

async function skip(tar: TarReader, { bytes }: TarEntry): Promise<void> {
  for (let left = bytes; left > 0;) left -= (await tar.read(left)).length;
}

/** Joins small pieces: a write for each header and each small file would cost more than all the rest. */
class Batch {
  #pieces: Buffer[] = [];
  #bytes = 0;

  get isFull(): boolean {
    return this.#bytes >= 64 * 1024;
  }

  add(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#bytes += piece.length;
  }

  take(): Buffer {
    const [first, second] = this.#pieces;
    const joined = first && !second ? first : Buffer.concat(this.#pieces);
    [this.#pieces, this.#bytes] = [[], 0];
    return joined;
  }
}

/** Returns a function that is called for each file, and returns the earlier name of the same file. */
function hardLinks(): (entry: TreeEntry) => string | undefined {
  const firstNames = new Map<string, string>();
  return ({ path, node: { links = 1, device_id, inode, content } }) => {
    if (links < 2 || inode === undefined) return undefined;
    // With the content: the file may have changed while restic read its names, and some network file systems repeat inodes.
    const key = hash('sha256', `${device_id} ${inode} ${content?.join()}`, 'base64');
    const first = firstNames.get(key);
    if (first === undefined) firstNames.set(key, path);
    else if (links === 2) firstNames.delete(key);
    return first;
  };
}
