// Reads many small files of a recovery point in one run of its tool: restic needs half a second to start, and a tar is read from its beginning.
import { lstat, readFile, readlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { createPrivateFolder } from '../support/private-folder.ts';
import { requireInside } from './escaping-link.ts';
import { ROOT } from './root.ts';
import type { RecoveryPoint, StoredFile } from './store.ts';

/**
 * Returns by path the contents of each file, the target of each symlink, or why it can't be read. Never fails.
 * @param files the caller limits their size: all are held in memory
 */
export async function readFiles(
  point: RecoveryPoint,
  files: readonly StoredFile[],
): Promise<Map<string, Buffer | Error>> {
  const read = point.kept ?? new Map<string, Buffer | Error>();
  const lacking = files.filter(({ path }) => !read.has(path));
  const isWorthIt = lacking.length > 1 || lacking[0]?.type === 'symlink';
  // One damaged file fails the whole restore. Reading each alone then tells which it is.
  if (isWorthIt && !point.localPath) await readTogether(point, lacking, read).catch(() => undefined);
  for (const file of files)
    if (!read.has(file.path))
      read.set(file.path, await readAlone(point, file).catch((error: unknown) => error as Error));
  return read;
}

async function readTogether(
  point: RecoveryPoint,
  all: readonly StoredFile[],
  read: Map<string, Buffer | Error>,
): Promise<void> {
  const links = all.filter(({ type }) => type === 'symlink').map(({ path }) => `${path}/`);
  // borg would write through a symlink that it has just restored.
  const files = all.filter(({ path }) => !links.some((link) => path.startsWith(link)));
  await using folder = await createPrivateFolder();
  const roots = files.map(({ path }) => path);
  await point.restorePart({ directory: ROOT, files, roots }, folder.path);
  const readOne = async ({ path, type, bytes }: StoredFile): Promise<void> => {
    const directory = await requireInside(folder.path, join(folder.path, posix.dirname(path)), point.name);
    const local = join(directory, posix.basename(path));
    const found = await lstat(local);
    if (type === 'symlink') read.set(path, await readlink(local, 'buffer'));
    else if (found.isFile() && found.size === bytes) read.set(path, await readFile(local));
  };
  for (const file of files) await readOne(file).catch(() => undefined);
}

async function readAlone(point: RecoveryPoint, file: StoredFile): Promise<Buffer> {
  if (file.type !== 'symlink') return buffer(await point.open(file));
  if (!point.localPath) throw new Error(`${point.name} does not tell where this symlink points`);
  const directory = await point.localPath({ ...file, path: posix.dirname(file.path) });
  return readlink(join(directory, posix.basename(file.path)), 'buffer');
}

/** Returns the target of a symlink, as it is written. */
export async function readLink(point: RecoveryPoint, link: StoredFile): Promise<string | undefined> {
  const target = (await readFiles(point, [link])).get(link.path);
  return target instanceof Error ? undefined : target?.toString();
}
