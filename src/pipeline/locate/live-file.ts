// Tells a plain copy of the file that a target restores from an export that a job has written.
import { posix } from 'node:path';
import { embeddedDatabaseAt, isWithoutServer } from '../../databases/recognise.ts';
import { withoutArchiveExtension } from '../../support/file-extensions.ts';
import type { LiveFile } from '../../sources/copied-file.ts';
import type { DumpTarget, FilesTarget, StoredKind } from '../../project/drill-file/targets.ts';
import { isExport, isNamedAsConfiguration } from './exports.ts';
import { OF_TOOLS } from './search/top-folder.ts';

/** Returns undefined for a target whose backup is always an export or a directory. @param bindMounts their source paths */
export function liveFileOf(target: StoredKind, bindMounts: readonly string[] = []): LiveFile | undefined {
  if (target.kind === 'load') return undefined;
  if (target.kind === 'dump') return ofDump(target);
  if (target.forRunbook) return ofRunbook(target, bindMounts);
  return target.source.startsWith('/') ? mountedFile(target.source) : undefined;
}

function ofDump({ file, database, service, isAmongFiles }: DumpTarget): LiveFile | undefined {
  if (!file || !isWithoutServer(database)) return undefined;
  const { volume, mountedAt, path } = file;
  const written = service.mounts.find((mount) => mount.target === mountedAt)?.source || volume;
  const live = databaseFile(path, [volume, written, mountedAt]);
  return isAmongFiles ? { ...live, isCopy: async () => true } : live;
}

/** A runbook can load exports of any format, so only mounted files and configuration count as plain copies. */
function ofRunbook({ path }: FilesTarget, bindMounts: readonly string[]): LiveFile | undefined {
  const source = bindMounts.find((one) => posix.basename(one) === posix.basename(path));
  return source !== undefined || isNamedAsConfiguration(path) ? mountedFile(source ?? path) : undefined;
}

function mountedFile(source: string): LiveFile {
  const name = posix.basename(source);
  return embeddedDatabaseAt(source)
    ? { ...databaseFile(name, [posix.dirname(source)]), isInVolume: false }
    : { name, isInVolume: false, isCopy: async (point, file) => !(await isExport(point, file)) };
}

/** An export has the same format, but no write-ahead log, and is not in a directory that is named after the volume. */
function databaseFile(inVolume: string, volumes: readonly string[]): LiveFile {
  const names = [...volumes.map((one) => posix.basename(one).toLowerCase()), ...OF_TOOLS];
  return {
    name: posix.basename(inVolume),
    isInVolume: true,
    async isCopy(point, file, path) {
      const folder = posix.basename(path.slice(0, -inVolume.length)).toLowerCase();
      if (path.endsWith(`/${inVolume}`) && names.some((name) => isCalled(folder, name))) return true;
      const beside = await point.list([posix.dirname(file.path)]);
      return Iterator.from(beside).some((one) => one.path === `${file.path}-wal`);
    },
  };
}

/** A date or the ending of a tar may follow the name. */
const isCalled = (folder: string, name: string): boolean =>
  folder.startsWith(name) && /^(?:$|[-_.]\d)/.test(withoutArchiveExtension(folder).slice(name.length));
