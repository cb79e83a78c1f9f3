// Tells the file of a database as its application had it open from a copy that a job has written. Only the copy is as old as its file.
import { posix } from 'node:path';
import { isWithoutServer } from '../../databases/recognise.ts';
import type { LiveFile } from '../../store/age.ts';
import type { StoredKind } from '../drill-file/targets.ts';
import { OF_TOOLS } from './search/top-folder.ts';

/** Returns undefined for a target whose backup is always a dump or a folder. */
export function liveFileOf(target: StoredKind): LiveFile | undefined {
  if (target.kind !== 'dump' || !target.file || !isWithoutServer(target.database)) return undefined;
  const { volume, mountedAt, path: inVolume } = target.file;
  const written = target.service.mounts.find((mount) => mount.target === mountedAt)?.source || volume;
  const names = [
    ...[volume, written, mountedAt].map((one) => posix.basename(one).toLowerCase()),
    ...OF_TOOLS,
  ];
  return {
    name: posix.basename(inVolume),
    isInVolume(path) {
      if (target.isAmongFiles) return true;
      const folder = posix.basename(path.slice(0, -inVolume.length)).toLowerCase();
      return path.endsWith(`/${inVolume}`) && names.some((name) => isCalled(folder, name));
    },
  };
}

/** A date or the ending of a tar may follow the name. */
const isCalled = (folder: string, name: string): boolean =>
  folder.startsWith(name) && /^(?:$|[-_.]\d|\.tar|\.tgz)/.test(folder.slice(name.length));
