// What the job's backup may contain, but the drill's own copy or restore leaves out. The comparison must not blame the job for it.
import { type Aspect, FILE_ATTRIBUTES } from '../../model/aspect.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import { type Collected, collectedOf } from '../../sources/collected.ts';
import { storeKindOf } from '../../sources/kinds.ts';
import type { StoredItem } from '../../sources/store.ts';
import { iterate } from '../../support/backports/backports.ts';

/** @param source of a mount: the full name of a volume, or the path of a bind mount */
export type Dropped = (source: string) => readonly Aspect[];

/** A dump has only the contents of its database file. The restore decides who owns that file and the mount. */
const OF_DUMP: readonly Aspect[] = ['owner', 'mode', 'root directory', ...FILE_ATTRIBUTES];

/** @param isLocal whether restic and borg can write into the mount themselves, which takes a volume of a lab on this machine */
export const findDropped =
  (stored: readonly StoredTarget[], isLocal: (source: string) => boolean): Dropped =>
  (source) => {
    const files = stored.flatMap(({ target, ...one }) => {
      if (target.kind !== 'files') return [];
      // Nothing says which of its files a runbook restores to which mount.
      const isOfMount = target.forRunbook !== undefined || target.source === source;
      return isOfMount ? { ...one, target } : [];
    });
    const hasDump = stored.some(
      ({ target }) =>
        target.kind === 'dump' &&
        target.file &&
        [target.file.volume, `${target.file.volume}/${target.file.path}`].includes(source),
    );
    if (files.length === 0) return hasDump ? OF_DUMP : [];
    return [...new Set(files.flatMap((one) => droppedFrom(one, isLocal(source))))];
  };

function droppedFrom({ target, item, mounted }: StoredTarget<FilesTarget>, isLocal: boolean): Aspect[] {
  const { from, forRunbook } = target;
  const { field } = storeKindOf(from);
  const collected = collectedOf(from);
  const isInTar = field === 'archives' || item.location?.tar !== undefined;
  // The runbook's copy of a borg repository is made with `borg export-tar`.
  if (forRunbook?.isRepository) return field === 'borg' ? [...FILE_ATTRIBUTES] : [];
  if (mounted) return forRunbook ? [] : [...FILE_ATTRIBUTES, ...(isInTar ? [] : (collected?.dropped ?? []))];
  // A tar is unpacked on the node, as root.
  if (item.kind === 'file' || isInTar) return [];
  if (item.restoreTo && isLocal && !forRunbook) return [];
  if (field === 'borg') return [...FILE_ATTRIBUTES];
  // `restic dump` has no entry for the directory itself, so only its owner and mode are restored.
  if (field === 'restic') return ['hard links', 'FIFOs', 'devices', 'root directory'];
  return collected ? droppedFromCopy(collected, item) : [];
}

function droppedFromCopy({ dropped, rewrittenLinks }: Collected, { entries }: StoredItem): Aspect[] {
  const lacksSymlink = iterate(entries).some(({ type, path }) =>
    type === 'symlink'
      ? rewrittenLinks.some((link) => link.endsWith(`/${path}`))
      : // How `rclone --links` stores a symlink.
        path.endsWith('.rclonelink'),
  );
  return lacksSymlink ? [...dropped, 'symbolic links'] : [...dropped];
}
