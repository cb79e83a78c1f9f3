// Whether a path in the backup is a single file that a service mounts, or a folder.
import { opendir, stat } from 'node:fs/promises';
import { extname, posix } from 'node:path';
import { isTar } from '../../support/file-extensions.ts';
import { openDump } from '../../databases/common/dump-format.ts';
import { openDecrypted } from '../../sources/archives/decrypt.ts';
import type { Store, StoredFile, StoredItem } from '../../sources/store.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';

/** Returns the entry of the backup if it is the mounted file itself; undefined for a folder, and for a tar of one. */
export async function findMountedFile(
  target: FilesTarget,
  item: StoredItem,
  store: Store,
): Promise<StoredFile | undefined> {
  const { kind, path, pointName } = item;
  if (kind !== 'file') return undefined;
  if (!target.forRunbook && (!target.source.startsWith('/') || (await isFolder(target, item))))
    return undefined;
  const point = (await store.points()).find(({ name }) => name === pointName);
  const listed = Iterator.from((await point?.list([path], true)) ?? []).find((one) => one.path === path);
  if (listed) return listed;
  // The store does not list what is in a tar.
  const [inTar] = await item.lookNear([posix.basename(path)]);
  return inTar && { ...inTar.file, path, ...(target.forRunbook && { uid: 0, gid: 0, mode: 0o644 }) };
}

async function isEmpty(path: string): Promise<boolean> {
  const directory = await opendir(path).catch(() => undefined);
  const first = await directory?.read();
  await directory?.close();
  return first === null;
}

async function isFolder({ source }: FilesTarget, item: StoredItem): Promise<boolean> {
  const here = await stat(source).catch(() => undefined);
  if (here && !here.isDirectory()) return false;
  // Docker creates an empty directory in place of a missing file.
  if (here && (isTar(item.path) || !(await isEmpty(source)))) return true;
  // A jar and an office document are zips, too.
  if (extname(source) !== '' && extname(source) === extname(item.path) && !isTar(source)) return false;
  const dump = await openDump(await openDecrypted(item), item.path);
  dump.stream.destroy();
  return dump.kind === 'tar';
}
