// Replaces files whole: written under a temporary name first, so that a reader never sees half a file.
import { constants } from 'node:fs';
import { appendFile, mkdtemp, open, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { tagOf } from './owner.ts';

/** Writes `text` to `file`. @throws what the file system says; the previous file is unchanged then */
export const writeAtomically = (file: string, text: string | Uint8Array): Promise<void> =>
  replaceAtomically(file, (temporary) => writeFile(temporary, text));

/**
 * A device or a pipe is written to: root could replace `/dev/null` with a file.
 * @param write creates the new file under the name that it is given
 */
export async function replaceAtomically(file: string, write: Write): Promise<void> {
  if (!(await isDevice(file))) return replace(file, write);
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-output-'));
  try {
    await write(join(folder, 'file'));
    await appendFile(file, await readFile(join(folder, 'file')));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Lets `link` lead to `target`, whatever link or file it was. */
export const replaceLink = (link: string, target: string): Promise<void> =>
  replace(link, (temporary) => symlink(target, temporary));

type Write = (temporary: string) => Promise<unknown>;

/** `/dev/stdout` is a link, which leads to a regular file when the output is redirected. */
export async function isDevice(file: string): Promise<boolean> {
  const found = await stat(file).catch(() => undefined);
  if (!found || found.isDirectory()) return false;
  return !found.isFile() || /^\/(?:dev(?:\/fd)?|proc\/[^/]+\/fd)$/.test(dirname(resolve(file)));
}

async function replace(file: string, write: Write): Promise<void> {
  // Containers that share a directory often have the same process id.
  const temporary = `${file}.${tagOf(process.pid)}.tmp`;
  await rm(temporary, { force: true });
  try {
    await write(temporary);
    await rename(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error;
  }
}

/** Writes a new file, which is on the disk then. @throws what the file system says, also if the file exists */
export async function createFile(path: string, text: string, mode: number): Promise<void> {
  await using file = await open(path, 'wx', mode);
  await file.writeFile(text);
  await file.sync();
  await syncDirectory(dirname(path));
}

/** A new name is on the disk only when its directory was synced. */
export async function syncDirectory(directory: string): Promise<void> {
  await using handle = await open(directory, constants.O_RDONLY | constants.O_DIRECTORY);
  await handle.sync();
}
