// Reads an SQLite file that has no entry of its own. The backup is preferred, because the application has already opened the restored copy.
import { posix } from 'node:path';
import { PassThrough } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { inspectVolume, runAsRoot, type Volume } from '../../../lab/containers/volume.ts';
import type { DatabaseFiles } from '../../../databases/database.ts';
import type { NearFile, StoredItem } from '../../../sources/store.ts';
import { homeOf } from '../../deploy/session.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { newestBackup, type RestoredDatabases } from './database-pair.ts';
import type { MatchedMount } from './mounts.ts';

interface FoundFile {
  /** Their `modified` is in seconds since 1970. */
  readonly files: DatabaseFiles;
  readonly path: string;
  readonly takenAt: Date | undefined;
}

/** Returns undefined if it was not restored. @param path relative to the mount */
export async function findDatabaseFile(
  { source, entries, uses }: MatchedMount,
  path: string,
  restored: RestoredDatabases,
): Promise<FoundFile | undefined> {
  const { session, found, data, runbook } = restored;
  const full = posix.join(source, path);
  const [entry] = entries
    .filter(({ target }) => isWithin(full, target.source) && data.entries.has(target.name))
    .toSorted((a, b) => b.target.source.length - a.target.source.length);
  if (!entry && !runbook) return undefined;
  const takenAt = entry?.item.changedAt ?? newestBackup(restored);
  if (entry) {
    const { item, target, part, mounted } = entry;
    const stored = posix.join(item.path, posix.relative(target.source, full));
    // A dump is rewritten after the manifest, which has counted the previous one.
    if (found.stored.some((one) => one.target.kind === 'dump' && one.item.path === stored)) return undefined;
    if (!part && (item.kind === 'directory' || mounted)) {
      const inBackup = {
        files: filesInBackup(item),
        path: posix.relative(posix.dirname(item.path), stored),
        takenAt,
      };
      if (await inBackup.files.stat(inBackup.path)) return inBackup;
    }
  }
  const node = homeOf(
    session,
    uses.flatMap(({ service }) => service?.fullName ?? []),
  );
  const volume = { swarm: session.swarm, node, name: path === '' ? posix.dirname(source) : source };
  // Mounting a volume would create it.
  if (!(await inspectVolume(volume))) return undefined;
  const inVolume = { files: filesInVolume(volume), path: path || posix.basename(source), takenAt };
  return (await inVolume.files.stat(inVolume.path)) && inVolume;
}

/** Paths are relative to the directory that contains the item. */
export function filesInBackup(item: StoredItem): DatabaseFiles {
  const known = new Map<string, NearFile | undefined>();
  const look = async (path: string): Promise<NearFile | undefined> => {
    if (!known.has(path)) known.set(path, (await item.lookNear([path]))[0]);
    return known.get(path);
  };
  return {
    async stat(path) {
      const file = (await look(path))?.file;
      return file?.type === 'file'
        ? { bytes: file.bytes, modified: String(file.changedAt / 1000) }
        : undefined;
    },
    read: async (path) => ((await look(path)) as NearFile).open(),
  };
}

/** The path is private, so it comes from standard input. */
const onFile = (command: string): string[] => [
  'sh',
  '-c',
  `file=/volume/$(cat); [ -f "$file" ] && ${command} "$file"`,
];

export const filesInVolume = (volume: Volume): DatabaseFiles => ({
  async stat(input) {
    const { exitCode, output } = await runAsRoot(volume, '/volume:ro', onFile("stat -Lc '%s %.9Y'"), {
      input,
    });
    const [bytes, modified = ''] = output.trim().split(' ');
    return exitCode === 0 ? { bytes: Number(bytes), modified } : undefined;
  },
  read(input) {
    const bytes = new PassThrough();
    runAsRoot(volume, '/volume:ro', onFile('cat'), {
      input,
      read: (stdout) => pipeline(stdout, bytes, { end: false }),
    }).then(
      ({ exitCode }) => (exitCode === 0 ? bytes.end() : bytes.destroy(new Error('the file is unreadable'))),
      (error: unknown) => bytes.destroy(error as Error),
    );
    return bytes;
  },
});
