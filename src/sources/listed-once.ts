// Lists each recovery point once, and answers all further questions from memory. For `init`, which asks about every project of a backup.
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { once } from '../support/once.ts';
import { ROOT } from './root.ts';
import type { RecoveryPoint, Store, StoredFile } from './store.ts';

interface Listing {
  readonly byPath: ReadonlyMap<string, StoredFile>;
  readonly byDirectory: ReadonlyMap<string, readonly StoredFile[]>;
}

/** Returns what wraps a store. Two stores of one repository, such as with other tags, share their listings. */
export function listingOnce(): (store: Store) => Store {
  const known = new Map<string, Partial<RecoveryPoint>>();
  return (store) => ({
    ...store,
    points: async () =>
      (await store.points()).map((point) => {
        const key = `${store.name}\n${point.id}`;
        const methods = known.get(key) ?? fromMemory(point);
        known.set(key, methods);
        return { ...point, ...methods };
      }),
  });
}

function fromMemory(point: RecoveryPoint): Partial<RecoveryPoint> {
  const listing = once(async () => index(await point.listAll('/')));
  // A local directory is quick to ask, and follows the symlinks that stay inside it.
  if (point.localPath)
    return { listAll: async (path) => (path === '/' ? below(await listing(), path) : point.listAll(path)) };
  const kept = new Map<string, Buffer | Error>();
  return {
    kept,
    async list(paths) {
      const { byPath, byDirectory } = await listing();
      return [
        ...new Set(paths.flatMap((path) => [byPath.get(path) ?? [], byDirectory.get(path) ?? []].flat())),
      ];
    },
    listAll: async (directory) => below(await listing(), directory),
    async open(file, options) {
      const content = file.type === 'file' ? kept.get(file.path) : undefined;
      return content instanceof Buffer
        ? Readable.from([content], { objectMode: false })
        : point.open(file, options);
    },
  };
}

function index(files: Iterable<StoredFile>): Listing {
  const byPath = new Map([['/', ROOT]]);
  const byDirectory = new Map<string, StoredFile[]>();
  for (const file of files) {
    const directory = posix.dirname(file.path);
    byPath.set(file.path, file);
    if (!byDirectory.get(directory)?.push(file)) byDirectory.set(directory, [file]);
  }
  return { byPath, byDirectory };
}

function below({ byDirectory }: Listing, directory: string): StoredFile[] {
  const found: StoredFile[] = [];
  const add = (path: string): void => {
    for (const file of byDirectory.get(path) ?? []) {
      found.push(file);
      if (file.path !== path) add(file.path);
    }
  };
  add(directory);
  return found;
}
