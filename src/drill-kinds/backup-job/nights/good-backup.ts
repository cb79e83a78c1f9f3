// Looks for a backup that was good in a later copy of the storage. It goes by contents and ids, since dates and names may have changed.
import { join } from 'node:path';
import { isRepository } from '../../../pipeline/backup/storage/ageing/age-store.ts';
import type { PlannedStore } from '../../../pipeline/backup/storage/plan-storage.ts';
import { findTarget, type StoredTarget } from '../../../pipeline/locate/find-stored.ts';
import type { ReadDrill } from '../../../pipeline/plan/read-drill.ts';
import { findOptionsOf } from '../../../restorer/find-backup.ts';
import { isFromBackup, type StoredKind } from '../../../project/drill-file/targets.ts';
import { collectedOf } from '../../../sources/collected.ts';
import type { Location, StoredItem } from '../../../sources/store.ts';
import { once } from '../../../support/once.ts';
import { findBytes, isAged, listBytes, type StoredBytes } from './same-bytes.ts';

/** The storage after a later night. */
export interface LaterCopy {
  readonly directory: string;
  /** The drill with that copy as its source. */
  readonly read: ReadDrill;
  /** The ids that ageing has changed. */
  readonly points: ReadonlyMap<string, string>;
  /** The full names of the servers whose data is as it was, although the backups have been aged. */
  readonly undamaged: readonly string[];
}

/** As for `findBytes`. */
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
  const listLater = once(() => listBytes(later.directory));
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
  if (!point) return 'gone';
  // A runbook would restore the newest snapshot of the later copy.
  return read.runbook
    ? good
    : { ...(await findTarget(target, { ...options, at: point.name })), target: good.target };
}

/** The same bytes are restored from the earlier copy, where they have the path that the drill file expects. */
async function inFiles(
  good: StoredTarget,
  copy: string,
  all: readonly StoredBytes[],
  { undamaged }: LaterCopy,
): Promise<Left> {
  const { target } = good;
  const store = storeOf(target);
  // A new backup of such a server may equal the good one.
  const isUndamaged = target.services.some((name) => undamaged.includes(name));
  const candidates = all.filter(({ changedAt }) => !isUndamaged || isAged(changedAt));
  for (const item of [good.item, good.roles ?? []].flat()) {
    const { point, file } = outerOf(item);
    const root =
      store.field === 'archives' ? join(copy, store.copy, point.id) : await point.localPath?.(file);
    const mayHoldNights =
      target.kind === 'load' || (target.kind === 'files' && target.forRunbook !== undefined);
    const left = await findBytes(root ?? '', candidates, { mayHoldNights });
    if (left !== 'whole') return left;
  }
  return good;
}
