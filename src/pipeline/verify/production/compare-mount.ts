// Compares one volume or bind mount of production with its restored counterpart.
import { posix } from 'node:path';
import { outputOrThrow } from '../../../lab/containers/sidecar.ts';
import { runAsRoot, type Volume } from '../../../lab/containers/volume.ts';
import { SQLITE_LOG } from './manifest/format.ts';
import { isNamedAsManifest } from '../../../sources/manifest-name.ts';
import type { listMounts } from '../application/folders.ts';
import type { Session } from '../../deploy/session.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type ComparedFiles, compareFiles } from './compare-files.ts';
import { compareContents, type RunOnMount } from './compare-contents.ts';
import type { RestoredFile } from './file-index.ts';
import type { MatchedMount } from './mounts.ts';
import { copiedAtOf, lacksSymlinkIn, listRestored, type RestoreRun } from './restored-files.ts';

export interface ComparedMount extends MatchedMount, ComparedFiles {
  readonly hashed: number;
}

interface Lab extends RestoreRun {
  readonly session: Session;
  /** What the restored services have mounted. */
  readonly mounts: () => ReturnType<typeof listMounts>;
  readonly targets: readonly Target[];
  readonly rpo: number | undefined;
}

export async function compareMount(
  matched: MatchedMount,
  { session, mounts, targets, rpo, ...run }: Lab,
): Promise<ComparedMount> {
  const volume = await findVolume(matched, { session, mounts });
  const files = await listRestored(matched, volume, run);
  return compareRestored(matched, { files, run: volume && runOn(volume), targets, rpo });
}

interface Restored extends Pick<Lab, 'targets' | 'rpo'> {
  readonly files: Iterable<RestoredFile>;
  /** Undefined if no restored service mounts it. */
  readonly run: RunOnMount | undefined;
}

/** The part that needs no lab. */
export async function compareRestored(
  matched: MatchedMount,
  { files: restored, run, targets, rpo }: Restored,
): Promise<ComparedMount> {
  const { manifest, mount } = matched;
  const files = await compareFiles(
    {
      entries: () => manifest.entries(mount),
      listedAt: Date.parse(mount.listedAt) / 1000,
      copiedAt: copiedAtOf(matched),
      rpo,
      hashes: new Map([...mount.hashes, ...(mount.checksums ?? [])] as [string, string][]),
      nonZero: mount.nonZero && new Set(mount.nonZero),
      isIgnored: ignoredIn(matched, targets),
      lacksSymlink: lacksSymlinkIn(matched),
    },
    restored,
  );
  const { hashed, differences } = await compareContents(run, files.sample);
  return { ...matched, ...files, hashed, differences: [...files.differences, ...differences] };
}

const runOn =
  (volume: Volume): RunOnMount =>
  async (script, input) => {
    const ended = await runAsRoot(volume, '/volume:ro', ['python3', '-c', script, '/volume'], { input });
    return outputOrThrow('python3', volume.node, 'volume-unreadable', ended);
  };

/** Returns what the restored services have mounted at the same path. */
async function findVolume(
  { uses }: MatchedMount,
  { session, mounts }: Pick<Lab, 'session' | 'mounts'>,
): Promise<Volume | undefined> {
  const found = (await mounts()).find(({ service, target }) =>
    uses.some((use) => use.service?.fullName === service.fullName && use.path === target),
  );
  return found && { swarm: session.swarm, node: found.node, name: found.source };
}

function ignoredIn(
  { manifest, mount, source, except }: MatchedMount,
  targets: readonly Target[],
): (path: string) => boolean {
  const loaded = targets
    .flatMap((one) => (one.kind === 'dump' && one.file ? posix.join(one.file.volume, one.file.path) : []))
    .filter((path) => isWithin(path, source))
    .map((path) => path.slice(source.length + 1));
  const databases = new Set([
    ...loaded,
    ...manifest.sqlite.filter((one) => one.mount === mount.source).map(({ path }) => path),
  ]);
  const isCheckout = targets.some(({ kind, name }) => kind === 'project' && name === source);
  const directories = isCheckout ? [...except, '.git'] : except;
  return (path) =>
    loaded.includes(path) ||
    isNamedAsManifest(path) ||
    directories.some((directory) => isWithin(path, directory)) ||
    // SQLite merges its logs into the database, which is compared by its tables.
    (SQLITE_LOG.test(path) && databases.has(path.replace(SQLITE_LOG, '')));
}
