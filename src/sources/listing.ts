// Recovery points of borg and tar, which can only list a whole archive: it is listed once, and searched in memory.
import { posix } from 'node:path';
import { reiterable } from '../support/reiterable.ts';
import { FileList } from './file-list.ts';
import type { RecoveryPoint, StoredFile, Summary } from './store.ts';
import { isNamedAsManifest } from './manifest-name.ts';

type Listing = Readonly<{ files: FileList; summary: Summary }>;

/** Keeps only the listing that was used last. */
export function listedPoints() {
  let last: { readonly id: string; readonly listing: Promise<Listing> } | undefined;
  return (
    point: Omit<RecoveryPoint, 'list' | 'listAll'>,
    read: () => Promise<Iterable<StoredFile>>,
  ): RecoveryPoint => {
    let summary: Summary | undefined;
    const load = async (): Promise<Listing> => {
      if (last?.id !== point.id) last = { id: point.id, listing: read().then(withParents) };
      const listing = await last.listing;
      ({ summary } = listing);
      return listing;
    };
    const select = async (isWanted: (path: string) => boolean): Promise<Iterable<StoredFile>> => {
      const { files } = await load();
      return reiterable(() => Iterator.from(files).filter(({ path }) => isWanted(path)));
    };
    return {
      ...point,
      summary: async () => summary ?? (await load()).summary,
      list(paths) {
        const wanted = new Set(paths);
        return select((path) => wanted.has(path) || wanted.has(posix.dirname(path)));
      },
      listAll(directory) {
        const start = posix.join(directory, '/');
        return select((path) => path.startsWith(start) && path !== start);
      },
    };
  };
}

/** Not every tool lists the directories above the first file. */
function withParents(files: Iterable<StoredFile>): Listing {
  const summary = { manifests: [] as StoredFile[], bytes: 0 };
  const all = new FileList();
  const known = new Set<string>();
  for (const file of files) {
    all.push(file);
    if (file.type !== 'file') known.add(file.path);
    else if (isNamedAsManifest(file.path)) summary.manifests.push(file);
    summary.bytes += file.bytes;
  }
  for (const file of files)
    for (let path = posix.dirname(file.path); !known.has(path); path = posix.dirname(path)) {
      known.add(path);
      all.push({ ...file, path, type: 'directory', bytes: 0, isImplied: true });
    }
  return { files: all, summary };
}

const TYPES: Readonly<Record<string, StoredFile['type']>> = { d: 'directory', l: 'symlink' };

/** @param text `drwxr-s--T`; another name of a file begins with an `h` */
export function readMode(text: string): Pick<StoredFile, 'type' | 'mode'> {
  const letters = [...text.slice(1, 10)];
  const bitsOf = (all: readonly string[], isSet: RegExp): number =>
    all.reduce((bits, letter) => bits * 2 + Number(isSet.test(letter)), 0);
  const special = letters.filter((_, index) => index % 3 === 2);
  return {
    type: TYPES[text.charAt(0)] ?? (/^[-hC]/.test(text) ? 'file' : 'other'),
    mode: bitsOf(letters, /[^-ST]/) + bitsOf(special, /[st]/i) * 0o1000,
  };
}
