// The folders and tars of a backup that may have the files of a volume or directory.
import { posix } from 'node:path';
import { isTar } from '../../../support/file-extensions.ts';
import type { StoredFile } from '../../../sources/store.ts';
import { outermost, type Sized, sizeFolders } from './candidates.ts';
import { isNamedAsDump } from './stored-dumps.ts';

/**
 * Returns those that are called like the place first. A folder that has nothing but another folder is left out.
 * @param taken paths of other places
 */
export function listOtherFolders(
  files: readonly StoredFile[],
  name: string,
  taken: readonly string[],
): (Sized & { pattern: string })[] {
  const free = files.filter(
    ({ path }) => !isNamedAsDump(path) && !taken.some((one) => `${path}/`.startsWith(`${one}/`)),
  );
  const tars = free.filter(({ type, path }) => type === 'file' && isTar(path));
  const sized = sizeFolders(free.filter(({ path }) => !isTar(path)));
  const folders = [...sized.values()];
  const wrappers = new Set(
    folders.flatMap(({ path, files: own }) => {
      const above = posix.dirname(path);
      return above !== path && sized.get(above)?.files === own ? above : [];
    }),
  );
  const isCalled = ({ path }: Sized): boolean => posix.basename(path).includes(posix.basename(name));
  const all = [
    ...folders.filter((one) => isTar(one.path) || isCalled(one) || !wrappers.has(one.path)),
    ...tars.filter(({ path }) => !sized.has(path)),
  ];
  return [...outermost(all.filter(isCalled)), ...outermost(all.filter((one) => !isCalled(one)))];
}
