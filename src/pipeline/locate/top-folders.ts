// What is at the top of a volume or a folder, as far as it shows that a part of the data is not in the backup.
import type { StoredEntry } from '../../sources/store.ts';

export interface Tops {
  /** Whether some file has contents: a `.keep` has none. */
  readonly hasData: boolean;
  /** Whether there is any file, even an empty one. */
  readonly hasFiles: boolean;
  /** Folders at the top without a file or a link below them. */
  readonly emptyFolders: readonly string[];
  /** Whether at least half of what is at the top are symbolic links. */
  readonly areLinks: boolean;
}

/** Takes the entries one by one: a list of them may take more memory than there is. */
export function topsCollector() {
  const folders = new Set<string>();
  const filled = new Set<string>();
  let hasData = false;
  let hasFiles = false;
  let [tops, links] = [0, 0];
  return {
    add({ path, type, bytes }: StoredEntry): void {
      const hasContents = type === 'file' && bytes > 0;
      hasData ||= hasContents;
      hasFiles ||= type === 'file';
      const end = path.indexOf('/');
      if (end >= 0) {
        if (hasContents || type === 'symlink') filled.add(path.slice(0, end));
        return;
      }
      tops++;
      links += Number(type === 'symlink');
      if (type === 'directory') folders.add(path);
    },
    tops: (): Tops => ({
      hasData,
      hasFiles,
      emptyFolders: [...folders].filter((name) => !filled.has(name)).sort(),
      areLinks: links > 0 && 2 * links >= tops,
    }),
  };
}

export function topsOf(entries: Iterable<StoredEntry>): Tops {
  const collector = topsCollector();
  for (const entry of entries) collector.add(entry);
  return collector.tops();
}
