// Where a swarm file is written to and read from: a file of this machine for the commands, memory for a drill.
import { createReadStream } from 'node:fs';
import { open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { ownerIsGone, ownerOf } from '../../support/owner.ts';
import { syncDirectory } from '../../support/write-file.ts';

export interface SwarmFileSource {
  /** For messages. */
  readonly name: string;
  /** Opens it from the beginning; a restore reads it twice. */
  open(): Readable;
}

/** `open` reads back what was written. */
export interface BackupTarget extends SwarmFileSource {
  /** Creates it, and returns when everything is on the disk. */
  write(chunks: AsyncIterable<Buffer>): Promise<void>;
  /** Gives the file its name, once it was read back. */
  publish(): Promise<void>;
  /** Removes what is unfinished; harmless when there is nothing. */
  discard(): Promise<void>;
}

export const fileSource = (path: string): SwarmFileSource => ({
  name: basename(path),
  open: () => createReadStream(path),
});

/** Of an unfinished file: it names the process that writes it, since a colon is no part of a name on every disk. */
const PART = /\.part-(?<owner>[^/]+~\d+~\d*)$/;

/** Writes next to `path`, readable to the owner only, and renames. */
export function fileTarget(path: string): BackupTarget {
  const part = `${path}.part-${ownerOf(process.pid).replaceAll(':', '~')}`;
  return {
    ...fileSource(part),
    name: path,
    async write(chunks) {
      await removeAbandoned(dirname(path));
      await using file = await open(part, 'wx', 0o600);
      // The system names no path when a disk is full.
      await writeFile(file, chunks).catch((error: unknown) =>
        Promise.reject(Object.assign(error as Error, { path })),
      );
      await file.sync();
    },
    async publish() {
      await rename(part, path);
      await syncDirectory(dirname(path));
    },
    discard: () => rm(part, { force: true }),
  };
}

/** Removes what programs were writing there when they were killed. */
async function removeAbandoned(directory: string): Promise<void> {
  for (const name of await readdir(directory)) {
    const owner = PART.exec(name)?.groups?.['owner']?.replaceAll('~', ':');
    if (owner === undefined) continue;
    const path = join(directory, name);
    const since = (await stat(path).catch(() => undefined))?.mtimeMs ?? NaN;
    if (ownerIsGone(owner, since)) await rm(path, { force: true });
  }
}

/** Keeps the file in memory: nothing is left on a disk when the process is killed. */
export function memoryTarget(name: string): BackupTarget {
  let bytes = Buffer.alloc(0);
  return {
    name,
    open: () => Readable.from([bytes]),
    write: async (chunks) => void (bytes = await buffer(chunks)),
    publish: async () => undefined,
    discard: async () => undefined,
  };
}
