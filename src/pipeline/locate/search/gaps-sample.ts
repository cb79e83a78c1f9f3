// Reduces the listing of a backup to a bounded number of entries, because the search rules of `init` keep an object for each.
import { posix } from 'node:path';
import { isNamedAsDump } from './stored-dumps.ts';
import { isTar } from '../../../support/file-extensions.ts';
import type { Store, StoredFile } from '../../../sources/store.ts';

const ENTRIES_PER_GROUP = 2000;

/** Each group has its own limit, so that a million uploads don't displace a dump. */
function groupOf({ path, type }: StoredFile, names: readonly string[]): string {
  const name = posix.basename(path);
  if (names.includes(name)) return `${type} called ${name}`;
  const kind = isTar(path) ? 'archive' : isNamedAsDump(path) ? 'dump' : 'other';
  return `${type} ${kind} ${names.find((one) => name.includes(one)) ?? ''}`;
}

const shallowest = (files: readonly StoredFile[]): StoredFile[] =>
  files
    .map((file) => ({ file, depth: file.path.split('/').length }))
    .sort((a, b) => a.depth - b.depth || b.file.changedAt - a.file.changedAt)
    .slice(0, ENTRIES_PER_GROUP)
    .map(({ file }) => file);

/** Keeps the least deeply nested entries of each group. @param names the base names that the search looks for */
export function sampleFiles(files: Iterable<StoredFile>, names: readonly string[]): StoredFile[] {
  const groups = new Map<string, StoredFile[]>();
  // With the first and last path in sort order, the sample has the same common directory as all files.
  let first: StoredFile | undefined;
  let last: StoredFile | undefined;
  for (const file of files) {
    const key = groupOf(file, names);
    const group = groups.get(key) ?? [];
    groups.set(key, group.push(file) < 2 * ENTRIES_PER_GROUP ? group : shallowest(group));
    if (file.type === 'directory') continue;
    if (!first || file.path < first.path) first = file;
    if (!last || file.path > last.path) last = file;
  }
  return [...new Set([...[...groups.values()].flatMap(shallowest), ...(first && last ? [first, last] : [])])];
}

export const sampleStore = (store: Store, names: readonly string[]): Store => ({
  ...store,
  points: async (sought) =>
    (await store.points(sought)).map((point) => ({
      ...point,
      listAll: async (directory) => sampleFiles(await point.listAll(directory), names),
    })),
});
