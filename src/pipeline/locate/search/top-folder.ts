// Which folder of a backup has all files of a volume.

/** What the engine and vackup call the folder of any volume. */
export const OF_TOOLS = ['_data', 'vackup-volume'];

/** Returns the path up to the last folder with one of these names; undefined if there is none. @param names in lower case */
export function folderOfPlace(path: string, names: readonly string[]): string | undefined {
  const parts = path.split('/');
  const last = parts.findLastIndex((part) => names.includes(part.toLowerCase()));
  return last < 0 ? undefined : parts.slice(0, last + 1).join('/');
}

/** Returns those that the next file is in, too. @param folders that have all files so far; undefined before the first */
export function commonFolders(folders: readonly string[] | undefined, path: string): readonly string[] {
  if (folders?.length === 0) return folders;
  const own = path.split('/').slice(0, -1);
  const end = (folders ?? own).findIndex((name, index) => name !== own[index]);
  return end < 0 ? (folders ?? own) : own.slice(0, end);
}
