// Reads one small file of a stored directory, without restoring the others.
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { StoredItem } from './store.ts';

/** @param path as in its `entries` @throws Error if there is no such file; DrillError with the store's own reason */
export async function readEntry(directory: StoredItem, path: string): Promise<Buffer> {
  const name = posix.basename(directory.location?.file.path ?? '');
  const [file] = await directory.lookNear([posix.join(name, path)]);
  if (!file) throw new Error(`${path} is missing`);
  return buffer(await file.open());
}
