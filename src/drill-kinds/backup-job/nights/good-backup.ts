// Looks for a backup that was good in a later copy of the storage. It goes by contents and ids, since dates and names may have changed.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isRepository } from '../../../pipeline/backup/storage/ageing/age-store.ts';
import type { PlannedStore } from '../../../pipeline/backup/storage/plan-storage.ts';
import { findTarget, type StoredTarget } from '../../../pipeline/locate/find-stored.ts';
import type { ReadDrill } from '../../../pipeline/plan/read-drill.ts';
import { findOptionsOf } from '../../../pipeline/restore/restorer/find-backup.ts';
import { isFromBackup, type StoredKind } from '../../../project/drill-file/targets.ts';
import { collectedOf } from '../../../sources/collected.ts';
import type { Location, StoredItem } from '../../../sources/store.ts';
import { once } from '../../../support/once.ts';

/** The storage after a later night. */
export interface LaterCopy {
  readonly directory: string;
  /** The drill with that copy as its source. */
  readonly read: ReadDrill;
  /** The ids that ageing has changed. */
  readonly points: ReadonlyMap<string, string>;
  /** When that night began, in ms. */
  readonly began: number;
}

/** `in-pieces`: every file of a directory is left, but not in one place. */
export type Left = StoredTarget | 'gone' | 'in-pieces';

export const storeOf = ({ from }: StoredKind): PlannedStore => collectedOf(from) as PlannedStore;

/** Returns what the store has as one file or directory: the item, or the tar around it. */
export const outerOf = ({ location }: StoredItem): Location => {
  const outermost = (one: Location): Location => (one.tar ? outermost(one.tar) : one);
  return outermost(location as Location);
};

export const sameTargetIn = ({ targets }: ReadDrill, { target }: StoredTarget): StoredKind =>
  targets.filter(isFromBackup).find(({ name }) => name === target.name) as StoredKind;

/** @param copy the directory that `good` is read from @returns what is left of each */
export async function findLeft(
  good: readonly StoredTarget[],
  copy: string,
  later: LaterCopy,
): Promise<Left[]> {
  const listLater = once(() => listFiles(later.directory));
  const left: Left[] = [];
  for (const one of good)
    left.push(
      isRepository(storeOf(one.target))
        ? await inRepository(one, later)
        : await inFiles(one, copy, await listLater(), later),
    );
  return left;
}

async function inRepository(good: StoredTarget, { read, points }: LaterCopy): Promise<Left> {
  const { id } = outerOf(good.item).point;
  const target = sameTargetIn(read, good);
  const options = findOptionsOf(read);
  const point = (await (await options.open(target.from)).points()).find(
    (one) => one.id === (points.get(id) ?? id),
  );
  return point
    ? { ...(await findTarget(target, { ...options, at: point.name })), target: good.target }
    : 'gone';
}

/** The same bytes are restored from the earlier copy, where they have the path that the drill file expects. */
async function inFiles(
  good: StoredTarget,
  copy: string,
  all: readonly File[],
  { began }: LaterCopy,
): Promise<Left> {
  const store = storeOf(good.target);
  // Nothing damages the data of such a server, so a new backup may equal the good one.
  const candidates = all.filter(({ changedAt }) => good.target.kind !== 'load' || changedAt < began);
  const digests = new Map(candidates.map(({ path, digest }) => [path, digest]));
  for (const item of [good.item, good.roles ?? []].flat()) {
    const { point, file } = outerOf(item);
    const root = join(copy, store.copy, store.field === 'archives' ? point.id : file.path);
    const files = await listFiles(root);
    const isIn = (top: string): boolean =>
      files.every(({ path, digest }) => digests.get(top + path.slice(root.length)) === digest);
    const [first] = files;
    if (!first) continue;
    const below = first.path.length - root.length;
    if (candidates.some(({ path }) => isIn(path.slice(0, path.length - below)))) continue;
    const known = new Set(digests.values());
    return files.every(({ digest }) => known.has(digest)) ? 'in-pieces' : 'gone';
  }
  return good;
}

interface File {
  readonly path: string;
  readonly digest: string;
  readonly changedAt: number;
}

/** Lists the file, or the regular files below the directory. Names that are not text are left out. */
async function listFiles(root: string): Promise<File[]> {
  const paths = (await stat(root)).isFile()
    ? [root]
    : (await readdir(root, { recursive: true, withFileTypes: true }))
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name));
  const files: File[] = [];
  for (const path of paths.filter((one) => !one.includes('\uFFFD'))) {
    const hash = createHash('sha256');
    await pipeline(createReadStream(path), hash);
    files.push({ path, digest: hash.digest('hex'), changedAt: (await stat(path)).mtimeMs });
  }
  return files;
}
