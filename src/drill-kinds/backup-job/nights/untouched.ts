// Finds the parts of a backup that the job's last run did not write: they are as old as the drill has made them.
import type { StoredTarget } from '../../../pipeline/locate/find-stored.ts';
import { isTar } from '../../../support/file-extensions.ts';
import { outerOf, storeOf } from './good-backup.ts';
import { isAged } from './same-bytes.ts';

/** A plain copy keeps the times of the application's files, so only its snapshot can tell. */
export const listUntouched = (stored: readonly StoredTarget[]): { subject: string; path: string }[] =>
  stored.flatMap(({ target, item }) => {
    const { point, file } = outerOf(item);
    const isExport =
      storeOf(target).field !== 'archives' &&
      file.type === 'file' &&
      (target.kind !== 'files' || isTar(file.path));
    const written = Math.min(Number(point.takenAt ?? Infinity), isExport ? file.changedAt : Infinity);
    return isAged(written) ? { subject: target.name, path: item.path } : [];
  });
