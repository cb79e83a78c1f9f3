// Lists the restored files once, for all that wants to know their names and times. Nothing keeps a path: there may be a million.
import type { Readable } from 'node:stream';
import { outputOrThrow } from '../../../lab/containers/sidecar.ts';
import { runAsRoot } from '../../../lab/containers/volume.ts';
import type { StoredFile } from '../../../sources/store.ts';
import { forEachLine } from '../../../support/for-each-line.ts';
import { streamProgram } from '../../../support/program/command.ts';
import { localDirectory } from '../../restore/files.ts';
import type { Folder } from './application.ts';

export interface ListedFile extends Pick<StoredFile, 'path' | 'type' | 'bytes'> {
  /** In ms since 1970; undefined if it has the time of the restore, or a later one. */
  readonly changedAt: number | undefined;
}

/** The application may remove a file while it is listed. */
const LIST = ['-ignore_readdir_race', '-mindepth', '1', '-printf', '%y %s %Ts %P\\0'];
const TYPES: Readonly<Record<string, ListedFile['type']>> = { f: 'file', d: 'directory', l: 'symlink' };

/** @param restoredAt when the restore began, in ms since 1970 @throws DrillError `volume-unreadable` */
export async function listFiles(
  { volume, listed, except }: Pick<Folder, 'volume' | 'listed' | 'except'>,
  restoredAt: number,
  take: (file: ListedFile) => void,
): Promise<void> {
  // The times of files are in whole seconds.
  const since = Math.floor(restoredAt / 1000) * 1000;
  const add = ({ path, type, bytes }: Omit<ListedFile, 'changedAt'>, time: number): void => {
    if (except.some((inner) => path.startsWith(inner) && (path[inner.length] ?? '/') === '/')) return;
    take({ path, type, bytes, changedAt: time < since ? time : undefined });
  };
  if (listed) {
    for (const file of listed) add(file, file.changedAt);
    return;
  }
  const read = (listing: Readable): Promise<void> =>
    forEachLine(listing, '\0', (line) => {
      const [, kind = '', bytes, time, path = ''] = /^(\S) (\d+) (-?\d+) ([^]*)$/.exec(line) ?? [];
      add({ path, type: TYPES[kind] ?? 'other', bytes: Number(bytes) }, Number(time) * 1000);
    });
  const directory = localDirectory(volume);
  if (directory !== undefined) return read(streamProgram('find', [directory, ...LIST]));
  const ended = await runAsRoot(volume, '/volume:ro', ['find', '/volume', ...LIST], { read });
  outputOrThrow('find', volume.node, 'volume-unreadable', ended);
}
