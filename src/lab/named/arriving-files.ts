// How far skopeo is, which says nothing of it to a program: by the sizes of the files that it writes.
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Arrived } from '../image/arrivals.ts';
import { pollEvery } from '../../support/poll.ts';

/** @param archive that grows by each layer @param blobs directory where the layers arrive */
export function watchSizes(archive: string, blobs: string, report: (arrived: Arrived) => void): Disposable {
  const sizeOf = (path: string): Promise<number> =>
    stat(path).then(
      ({ size }) => size,
      () => 0,
    );
  let added = 0;
  const look = async (): Promise<void> => {
    const arriving = (await readdir(blobs).catch(() => [])).map((blob) => sizeOf(join(blobs, blob)));
    const before = added;
    added = await sizeOf(archive);
    const isUnpacking = added > before;
    const rest = isUnpacking ? [] : await Promise.all(arriving);
    report({ bytes: rest.reduce((sum, size) => sum + size, added), isUnpacking });
  };
  return pollEvery(500, look);
}
