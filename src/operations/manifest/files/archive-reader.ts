// Reads a mount through Docker's archive API, where no image has a shell. A listing transfers the contents of all files, so this is the
// last resort. It takes no hashes, because a tar does not show whether a file changed while it was read.
import { posix } from 'node:path';
import { addAbortSignal, Readable } from 'node:stream';
import { extract, type Header } from 'tar-stream';
import type { Access } from '../../../model/access.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { orAborted } from '../../../support/abort.ts';
import type { Content } from '../../../support/program/tar-entries.ts';
import { type FileEntry, SYMLINK } from '../../../pipeline/verify/production/manifest/format.ts';
import type { FileState } from '../live.ts';
import { pathBelow } from '../mounts.ts';
import { MOUNT_POINT } from './helper.ts';
import { HEAD_BYTES, type MountReader, SQLITE_MAGIC } from './reader.ts';

/** @param helper never one of production's containers: the engine locks it for the whole transfer */
export function archiveReader(
  source: string,
  engine: Engine,
  helper: string,
  signal: AbortSignal,
): MountReader {
  const sqliteFiles = new Set<string>();

  async function* entriesOf(path: string): AsyncIterable<readonly [Header, Content]> {
    signal.throwIfAborted();
    const tar = await orAborted(signal, () =>
      engine.containers.readArchive(helper, posix.join(MOUNT_POINT, path)),
    );
    const entries = extract();
    addAbortSignal(signal, tar).on('error', (error) => entries.destroy(error));
    tar.pipe(entries);
    try {
      for await (const entry of entries) yield [entry.header, entry as Content];
    } finally {
      tar.destroy();
    }
  }

  async function stat(path: string): Promise<FileState | undefined> {
    for await (const [{ type, size, mtime }] of entriesOf(path))
      return type === 'file' ? { bytes: size, modified: String(Number(mtime)) } : undefined;
    return undefined;
  }

  async function* read(path: string): AsyncIterable<Buffer> {
    for await (const [{ type }, content] of entriesOf(path)) {
      if (type !== 'file') throw new Error('not a regular file');
      yield* content;
    }
  }

  async function* list(prune = ''): AsyncIterable<FileEntry[]> {
    const hardLinks: (readonly [string, number, Access])[] = [];
    for await (const [{ name, type, size, mtime, uid, gid, mode, linkname }, content] of entriesOf('')) {
      const access: Access = [uid, gid, mode & 0o7777];
      const [path, time] = [name.replaceAll(/^[^/]*\/?|\/$/g, ''), Math.floor(Number(mtime) / 1000)];
      let head = '';
      for await (const chunk of content)
        head += chunk.toString('latin1', 0, SQLITE_MAGIC.length - head.length);
      if (pathBelow(prune, path) !== undefined) continue;
      if (head === SQLITE_MAGIC) sqliteFiles.add(path);
      if (type === 'link') hardLinks.push([path, time, access]);
      if (type === 'symlink') yield [[path, Buffer.byteLength(linkname ?? ''), time, SYMLINK]];
      if (type === 'file' || type === 'directory')
        yield [[path, type === 'file' ? size : null, time, access]];
    }
    // A tar has no size for the second name of a file.
    for (const [path, time, access] of hardLinks) {
      const file = await ignoreNotFound(stat(path));
      if (file) yield [[path, file.bytes, time, access]];
    }
  }

  async function isNonZero(path: string): Promise<boolean> {
    let left = HEAD_BYTES;
    for await (const [, content] of entriesOf(path))
      for await (const chunk of content) {
        if (chunk.subarray(0, left).some(Boolean)) return true;
        if ((left -= chunk.length) <= 0) return false;
      }
    return false;
  }

  async function findNonZero(paths: readonly string[]): Promise<string[]> {
    const found: string[] = [];
    for (const path of paths) if (await ignoreNotFound(isNonZero(path))) found.push(path);
    return found;
  }

  return {
    source,
    list,
    stat: (path) => ignoreNotFound(stat(path)),
    read: (path) => Readable.from(read(path), { objectMode: false }),
    findSqlite: async (paths) => paths.filter((path) => sqliteFiles.has(path)),
    hash: async () => [],
    findNonZero,
  };
}
