// Lists what the restore has for a mount of production. The backup's listing comes first: it is complete with `part`, and lacks what a
// service has generated since, such as a new key.
import { posix } from 'node:path';
import type { Volume } from '../../../lab/containers/volume.ts';
import { NEWEST_FILE } from '../../../sources/wording.ts';
import { FileList } from '../../../sources/file-list.ts';
import type { StoredFile } from '../../../sources/store.ts';
import { iterate } from '../../../support/backports/backports.ts';
import { listFiles } from '../application/list-files.ts';
import type { FilesTarget } from '../../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type RestoredFile, UNDATED } from './file-index.ts';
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

type Listed = Pick<StoredFile, 'path' | 'type' | 'bytes' | 'isImplied'> & { readonly changedAt?: number };

const toRestored = ({ path, type, bytes, changedAt, isImplied }: Listed): RestoredFile => [
  path,
  type === 'directory' ? null : bytes,
  changedAt && !isImplied ? Math.floor(changedAt / 1000) : UNDATED,
];

async function listStored({ item, mounted }: StoredTarget<FilesTarget>): Promise<Iterable<RestoredFile>> {
  if (mounted) return [toRestored({ ...mounted, path: '' })];
  const directory = (await item.asFolder?.()) ?? item;
  const [self] = await directory.lookNear([posix.basename(directory.path)]);
  return {
    *[Symbol.iterator]() {
      yield self ? toRestored({ ...self.file, path: '' }) : ['', null, UNDATED];
      for (const file of directory.inParts?.files ?? directory.entries) yield toRestored(file);
    },
  };
}

function rebase(files: Iterable<RestoredFile>, from: string, to: string): Iterable<RestoredFile> {
  if (from === to) return files;
  return iterate(files)
    .map(([path, bytes, mtime]): RestoredFile => [posix.join(from, path), bytes, mtime])
    .filter(([path]) => isWithin(path, to))
    .map(([path, bytes, mtime]): RestoredFile => [path.slice(to.length + 1), bytes, mtime]);
}

/** What a runbook, the project or an image has put there. */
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
  return iterate(files).map(toRestored);
}
