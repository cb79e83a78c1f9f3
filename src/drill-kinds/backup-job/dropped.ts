// File properties that the job's backup may have, but that the drill loses when it copies or restores that backup.
// The comparison must not blame the job for them.
import { posix } from 'node:path';
import { type Aspect, FILE_ATTRIBUTES } from '../../model/aspect.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import { type Collected, collectedOf } from '../../sources/collected.ts';
import { storeKindOf } from '../../sources/kinds.ts';
import type { StoredItem } from '../../sources/store.ts';

/**
 * @param source of a mount: the full name of a volume, or the path of a bind mount
 * @param path in the mount; `.` is its root. Default: an ordinary file
 */
export type Dropped = (source: string, path?: string) => readonly Aspect[];

/** A dump has only the contents of its database file. The restore decides who owns that file and the mount. */
const OF_DUMP: readonly Aspect[] = ['owner', 'mode', 'root directory', ...FILE_ATTRIBUTES];

/**
 * @param isLocal whether borg can write into the mount itself, which requires a volume in a
 * lab on this machine
 */
export function findDropped(stored: readonly StoredTarget[], isLocal: (source: string) => boolean): Dropped {
  const ofFiles = stored.flatMap(({ target, ...one }) =>
    target.kind === 'files'
      ? { target, aspects: droppedFrom({ ...one, target }, isLocal(target.source)) }
      : [],
  );
  // A database file that a `files` target also restores keeps the owner and mode from that target.
  const dumps = stored.flatMap(({ target }) =>
    target.kind === 'dump' && target.file && !target.isAmongFiles ? target.file : [],
  );
  return (source, path) => {
    // The drill can't tell which files a runbook restores to which mount, so each of its targets counts for all mounts.
    const own = ofFiles.filter(({ target }) => target.forRunbook !== undefined || target.source === source);
    const isOfDump = dumps.some((file) =>
      file.volume === source
        ? own.length === 0 || file.path === path
        : posix.join(file.volume, file.path) === source,
    );
    if (isOfDump) return OF_DUMP;
    return own.flatMap(({ aspects }) => aspects);
  };
}

function droppedFrom(
  { target, item, mounted }: StoredTarget<FilesTarget>,
  isLocal: boolean,
): readonly Aspect[] {
  const { from, forRunbook } = target;
  const { field } = storeKindOf(from);
  const isInTar = field === 'archives' || item.location?.tar !== undefined;
  const collected = isInTar || field !== 'directory' ? undefined : collectedOf(from);
  const ofCopy = collected ? droppedFromCopy(collected, item) : [];
  // The runbook's copy of a borg repository is made with `borg export-tar`.
  if (forRunbook?.isRepository) return field === 'borg' ? FILE_ATTRIBUTES : [];
  if (mounted) return forRunbook ? [] : [...FILE_ATTRIBUTES, ...ofCopy];
  // A tar is unpacked on the node, as root.
  if (item.kind === 'file' || isInTar) return [];
  if (item.restoreTo && isLocal && !forRunbook) return [];
  return field === 'borg' ? FILE_ATTRIBUTES : ofCopy;
}

function droppedFromCopy({ dropped, rewrittenLinks }: Collected, { entries }: StoredItem): Aspect[] {
  const lacksSymlink = Iterator.from(entries).some(({ type, path }) =>
    type === 'symlink'
      ? rewrittenLinks.some((link) => link.endsWith(`/${path}`))
      : // How `rclone --links` stores a symlink.
        path.endsWith('.rclonelink'),
  );
  return lacksSymlink ? [...dropped, 'symbolic links'] : [...dropped];
}
