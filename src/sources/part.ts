// Some files of a directory in a backup, as an item of their own.
import { writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { createPrivateFolder } from '../support/private-folder.ts';
import { entriesOf, pathIn } from './entries.ts';
import { STAGED_LACKS, tarOfStaged } from './staged.ts';
import type { RecoveryPoint, Selection, StoredFile, StoredItem } from './store.ts';

/** @param paths relative to the directory */
export function select(
  directory: StoredFile,
  below: Iterable<StoredFile>,
  paths: ReadonlySet<string>,
): Selection {
  /** Directories with something that is chosen, and with a file that is not. */
  const [needed, partial] = [new Set<string>(), new Set<string>()];
  const addAbove = (folders: Set<string>, path: string): void => {
    for (let above = posix.dirname(path); !folders.has(above); above = posix.dirname(above))
      folders.add(above);
  };
  for (const path of paths) addAbove(needed, path);
  const files: StoredFile[] = [];
  for (const file of below) {
    const path = pathIn(directory, file);
    if (paths.has(path) || needed.has(path)) files.push(file);
    else if (file.type !== 'directory') addAbove(partial, path);
  }
  partial.add('.');
  const isRoot = (path: string): boolean => !partial.has(path) && partial.has(posix.dirname(path));
  return {
    directory,
    files,
    roots: files.filter((file) => isRoot(pathIn(directory, file))).map(({ path }) => path),
  };
}

export function partOf(whole: StoredItem, point: RecoveryPoint, selection: Selection): StoredItem {
  const { directory, files } = selection;
  const restoreTo = (folder: string): Promise<void> => point.restorePart(selection, folder);
  const packed = async () => ({ root: (await whole.packed()).root, members: [] });
  return {
    ...whole,
    restoreTo,
    restoreBy: undefined,
    packed,
    inParts: undefined,
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    entries: entriesOf(directory, files),
    async open({ onLoss } = {}) {
      onLoss?.(STAGED_LACKS);
      return tarOfStaged({ directory, files, root: (await packed()).root }, restoreTo);
    },
  };
}

/** Gives a tool names in a file: each user of the machine could read them in its arguments. */
export async function withList(
  list: string | Buffer,
  use: (file: string) => Promise<unknown>,
): Promise<void> {
  await using folder = await createPrivateFolder();
  const file = join(folder.path, 'list');
  await writeFile(file, list);
  await use(file);
}
