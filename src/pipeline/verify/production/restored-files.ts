// Lists what the restore has for a mount of production. The backup's listing comes first: it is complete with `part`, and lacks what a
// service has generated since, such as a new key.
import { posix } from 'node:path';
import type { Volume } from '../../../lab/containers/volume.ts';
import { NEWEST_FILE } from '../../../sources/wording.ts';
import { FileList } from '../../../sources/file-list.ts';
import type { StoredEntry, StoredFile, StoredItem } from '../../../sources/store.ts';
import { isCalledZip } from '../../../support/file-extensions.ts';
import { reiterable } from '../../../support/reiterable.ts';
import { isFetched } from '../../locate/check-store.ts';
import { listFiles } from '../application/list-files.ts';
import type { FilesTarget } from '../../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type RestoredFile, UNDATED } from './file-index.ts';
import { SYMLINK } from './manifest/format.ts';
import type { MatchedMount } from './mounts.ts';

export interface RestoreRun {
  /** When the restore began, in ms since 1970. */
  readonly beganAt: number;
  readonly isByRunbook: boolean;
}

/** @param volume what the restored services have mounted in its place */
export async function listRestored(
  { source, entries }: MatchedMount,
  volume: Volume | undefined,
  run: RestoreRun,
): Promise<Iterable<RestoredFile>> {
  const lists = await Promise.all(
    entries.map(async (entry) => rebase(await listStored(entry), entry.target.source, source)),
  );
  if (volume && !entries.some(({ target }) => isWithin(source, target.source))) {
    const except = entries.map(({ target }) => posix.relative(source, target.source));
    lists.push(await listVolume(volume, except, run));
  }
  return {
    *[Symbol.iterator]() {
      for (const list of lists) yield* list;
    },
  };
}

/** Returns when the backup job copied the files, in seconds since 1970, if anything but the files themselves says so. */
export function copiedAtOf({ entries }: MatchedMount): number | undefined {
  const times = entries.flatMap(({ item }) =>
    item.datedBy === NEWEST_FILE ? [] : Number(item.changedAt) / 1000,
  );
  return times.length > 0 ? Math.min(...times) : undefined;
}

/** Returns a test for the paths that are restored from a remote directory, of which rclone lists no symlinks. */
export function lacksSymlinkIn({ source, entries }: MatchedMount): (path: string) => boolean {
  const remote = entries.filter(
    ({ target, item }) => isRemoteDirectory(target, item) && item.kind === 'directory',
  );
  return (path) => remote.some(({ target }) => isWithin(posix.join(source, path), target.source));
}

const isRemoteDirectory = ({ from }: FilesTarget, { location }: StoredItem): boolean =>
  'directory' in from && !location?.tar && !location?.point.localPath;

/** A remote directory and a zip have no owners. The files that `fetch` has written have whichever owners that command could give them. */
function hasOwners(target: FilesTarget, item: StoredItem): boolean {
  const { point } = item.location ?? {};
  const isFetchedCopy = isFetched(target.from) && point?.localPath !== undefined;
  return !isRemoteDirectory(target, item) && !isFetchedCopy && !isCalledZip(point?.id ?? '');
}

type Listed = StoredEntry & Partial<Pick<StoredFile, 'changedAt' | 'isImplied'>>;

function toRestored(file: Listed, withOwners: boolean): RestoredFile {
  const { path, type, bytes, changedAt, isImplied, uid, gid, mode } = file;
  const mtime = changedAt && !isImplied ? Math.floor(changedAt / 1000) : UNDATED;
  if (type === 'symlink') return [path, 0, mtime, SYMLINK];
  return [
    path,
    type === 'directory' ? null : bytes,
    mtime,
    withOwners && !isImplied ? [uid, gid, mode] : undefined,
  ];
}

async function listStored({
  target,
  item,
  mounted,
}: StoredTarget<FilesTarget>): Promise<Iterable<RestoredFile>> {
  if (mounted) return [toRestored({ ...mounted, path: '' }, hasOwners(target, item))];
  const directory = (await item.asFolder?.()) ?? item;
  const withOwners = hasOwners(target, directory);
  // The path of a tar's top directory ends with the name of the tar.
  const [self] = await directory.lookNear([posix.basename((directory.location?.file ?? directory).path)]);
  return {
    *[Symbol.iterator]() {
      yield self?.file.type === 'directory'
        ? toRestored({ ...self.file, path: '' }, withOwners)
        : ['', null, UNDATED];
      for (const file of directory.inParts?.files ?? directory.entries) yield toRestored(file, withOwners);
    },
  };
}

function rebase(files: Iterable<RestoredFile>, from: string, to: string): Iterable<RestoredFile> {
  if (from === to) return files;
  return reiterable(() =>
    Iterator.from(files)
      .map(([path, ...rest]): RestoredFile => [posix.join(from, path), ...rest])
      .filter(([path]) => isWithin(path, to))
      .map(([path, ...rest]): RestoredFile => [path.slice(to.length + 1), ...rest]),
  );
}

/** What a runbook, the project or an image has put there. Its owners are not compared: the lab's copies and the services change them. */
async function listVolume(
  volume: Volume,
  except: readonly string[],
  { beganAt, isByRunbook }: RestoreRun,
): Promise<Iterable<RestoredFile>> {
  const isBindMount = volume.name.startsWith('/');
  if (isBindMount) {
    const size = await volume.node.exec(['sh', '-c', 'test -f "$0" && wc -c <"$0"; true', volume.name]);
    if (size.trim() !== '') return [['', Number(size), UNDATED]];
  }
  const files = new FileList();
  await listFiles({ volume, except }, beganAt, ({ changedAt, ...file }) => {
    // Nothing has restored such a volume, so a service has generated this file.
    if (changedAt === undefined && !isByRunbook && !isBindMount) return;
    files.push({ ...file, changedAt: isByRunbook ? (changedAt ?? 0) : 0, uid: 0, gid: 0, mode: 0 });
  });
  return reiterable(() => Iterator.from(files).map((file) => toRestored(file, false)));
}
