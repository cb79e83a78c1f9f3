// Observes which database files the application keeps open during the backup job.
import { posix } from 'node:path';
import { nameOf, nameOfDatabase, SINGLE_FILE } from '../../files/entry.ts';
import { locateInContainers } from '../../stack/locate-mount.ts';
import type { StackContainer } from '../../stack/service-containers.ts';
import type { DataSet } from '../data-set.ts';
import type { Snapshot } from '../snapshot.ts';
import { hostPathOf, listOpen, type PauseWatch } from './open-files.ts';

export interface DatabaseFile {
  /** In reports: `data/app.db`. */
  readonly name: string;
  /** Of its mount. */
  readonly source: string;
  readonly node: string;
  /** As `FileManifest.databases` has it. */
  readonly path: string;
  readonly hostPath: string;
}

/** Returns the database files of the snapshot that the container mounts. */
export const listDatabaseFiles = (
  container: StackContainer,
  { mounts }: DataSet,
  { copies }: Snapshot,
): DatabaseFile[] =>
  copies.flatMap(({ source, node, files }) => {
    const mount = mounts.find((one) => one.source === source);
    const at =
      mount && node === container.node.name && locateInContainers(container.node, mount, [container]);
    if (!at) return [];
    return [...(files.databases?.keys() ?? [])].map((path) => ({
      name: nameOfDatabase(mount.name, path),
      source,
      node,
      path,
      hostPath: path === SINGLE_FILE ? at.hostPath : posix.join(at.hostPath, nameOf(path)),
    }));
  });

/** @returns a function to call after the job. It returns the files that a running process has had open throughout. */
export async function watchFiles(
  container: StackContainer,
  files: readonly DatabaseFile[],
  { wasPaused }: PauseWatch,
): Promise<() => Promise<DatabaseFile[]>> {
  const look = async (): Promise<{ readonly pid: string; readonly file: DatabaseFile }[]> =>
    (await listOpen(container)).flatMap(({ pid, path }) =>
      files.filter(({ hostPath }) => hostPath === hostPathOf(container, path)).map((file) => ({ pid, file })),
    );
  const before = await look();
  return async () => {
    const after = before.length === 0 || wasPaused() ? [] : await look();
    const stillOpen = after.filter(({ pid, file }) =>
      before.some((one) => one.pid === pid && one.file === file),
    );
    return stillOpen.map(({ file }) => file);
  };
}
