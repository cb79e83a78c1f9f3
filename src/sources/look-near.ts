// Finds files beside another one in its recovery point.
import { posix } from 'node:path';
import { readLink } from './read-files.ts';
import type { NearFile, RecoveryPoint, StoredFile } from './store.ts';

/** Finds each path step by step from the folder, so that none leads through a link. */
export async function lookNear(
  point: RecoveryPoint,
  folder: string,
  paths: readonly string[],
): Promise<(NearFile | undefined)[]> {
  const wanted = paths.map((path) => posix.join(folder, path));
  const isAbove = (path: string): boolean => `${folder}/`.startsWith(posix.join(path, '/'));
  const look = async (path: string): Promise<StoredFile | undefined> => {
    const parent = posix.dirname(path);
    if (!isAbove(parent) && (await look(parent))?.type !== 'directory') return undefined;
    return Iterator.from(await point.list([parent])).find((one) => one.path === path);
  };
  const found = await Promise.all(wanted.map(look));
  return found.map(
    (file) => file && { file, open: () => point.open(file), readLink: () => readLink(point, file) },
  );
}
