// Records the files of a volume or bind mount, and compares them after the restore.
import type { Policy } from '../compare/aspects.ts';
import { TIMES } from '../files/compare-files.ts';
import { nameOfDatabase } from '../files/entry.ts';
import { observeFiles, whatFilesLeaveOpen } from '../files/files.ts';
import { type FileManifest, readManifest, readMounts, type VolumeLocation } from '../files/manifest.ts';
import type { Check } from '../../../../model/check.ts';
import { DrillError, finding } from '../../../../support/errors.ts';
import { once } from '../../../../support/once.ts';
import type { Session } from '../../../deploy/session.ts';
import { asKey, type DataMount, labelOf } from './data-mounts.ts';
import { databaseFileCheck, policyIn } from '../databases/database-checks.ts';
import { locateMount, successorOf } from './locate-mount.ts';
import { RECORDS_DIRECTORY } from '../../../../model/own-writes.ts';
import { type Uncompared, adviceIfEmpty } from './other-data.ts';

/** The files of one mount, by the name of each node that has some. */
export type Replicas = Readonly<Record<string, FileManifest>>;

export interface MountFiles {
  readonly files: FileManifest;
  /** Undefined unless several nodes use the mount. */
  readonly replicas: Replicas | undefined;
}

const excludedIn = ({ excluded }: DataMount, leaveOut: readonly string[]): string[] => [
  RECORDS_DIRECTORY,
  ...excluded,
  ...leaveOut,
];

async function readCopy({ node, name }: VolumeLocation, excluded: readonly string[]): Promise<FileManifest> {
  const [manifest] = await readMounts(node, [{ name, excluded }], { withDatabases: true });
  return manifest as FileManifest;
}

/** Every manifest has an entry for its root. */
const hasFiles = ({ entries }: FileManifest): boolean => entries > 1;

export async function readMountFiles(
  session: Session,
  mount: DataMount,
  leaveOut: readonly string[],
): Promise<MountFiles | Uncompared> {
  const copies = await locateMount(session, mount);
  if (new Set(copies.map(({ node }) => node)).size < copies.length)
    return { reason: 'is a separate anonymous volume in each replica (use a named volume)' };
  try {
    const read = await Promise.all(
      copies.map(async (one) => [one.node.name, await readCopy(one, excludedIn(mount, leaveOut))] as const),
    );
    if (!read[0]) return { reason: 'is not mounted by any container' };
    const filled = read.filter(([, files]) => hasFiles(files));
    return { files: read[0][1], replicas: read.length > 1 ? Object.fromEntries(filled) : undefined };
  } catch (error) {
    if (!(error instanceof DrillError) || error.code !== 'files-changed') throw error;
    const call = `contents({ ${asKey(mount.name)}: ['<path>'] })`;
    return { reason: `keeps changing (${error.message}; exclude that path with \`${call}\`)` };
  }
}

/** Returns one check for each copy that had files, and one for each database file in it. */
export function mountFileChecks(
  session: Session,
  mount: DataMount,
  { files, replicas = {} }: MountFiles,
  options: { readonly leaveOut: readonly string[]; readonly policy: Policy },
): Check[] {
  const { name, isPrefilled } = mount;
  const policy = { ...options.policy, skips: isPrefilled ? TIMES : [] };
  const ifUnneeded = (path: string): string =>
    `If it needs no backup, or the application creates it, leave it out with \`contents({ ${asKey(name)}: ['${path}'] })\``;
  const checks = (locate: () => Promise<VolumeLocation>, baseline: FileManifest, node?: string): Check[] => {
    const read = once(async () => {
      const volume = await locate();
      return { volume, now: await readCopy(volume, excludedIn(mount, options.leaveOut)) };
    });
    const ofFiles: Check = {
      kind: 'files-match',
      subject: node === undefined ? name : `${name}/${node}`,
      name: node === undefined ? `${name}: files match` : `${name}: files of ${node} match`,
      required: true,
      covers: ['volume contents'],
      doesNotProve: whatFilesLeaveOpen(policy),
      async observe(situation) {
        const { volume, now } = await read();
        return observeFiles(volume.name, baseline, now, policyIn(policy, situation), {
          mount: labelOf(mount),
          ifUnneeded,
          ifEmpty: adviceIfEmpty([mount]),
        });
      },
    };
    const databases = [...(baseline.databases ?? [])].map(([path, before], index) => {
      const file = baseline.areNamesHidden
        ? `${name} (database file ${index + 1})`
        : nameOfDatabase(name, path);
      return databaseFileCheck({
        name: node === undefined ? file : `${file} on ${node}`,
        label: `database ${file}`,
        before,
        read: async () => (await read()).now.databases?.get(path),
        policy,
      });
    });
    return [ofFiles, ...databases];
  };
  const nodes = Object.keys(replicas);
  if (nodes.length === 0) return hasFiles(files) ? checks(() => firstCopy(session, mount), files) : [];
  return Object.entries(replicas).flatMap(([node, baseline], index) =>
    checks(() => successorOf(session, mount, nodes, node), baseline, index === 0 ? undefined : node),
  );
}

async function firstCopy(session: Session, mount: DataMount): Promise<VolumeLocation> {
  const [first] = await locateMount(session, mount);
  if (first) return first;
  throw finding(`${mount.name}: no container mounts it`, { code: 'no-volume' });
}

/** Explains why a mount without files has no check. */
export function explainEmpty(
  session: Session,
  mount: DataMount,
  { excluded }: FileManifest,
  leaveOut: readonly string[],
): Uncompared {
  const paths = excluded.map(({ what }) => what);
  // The checks of acknowledged writes fail if this volume is not restored.
  if (paths.includes(RECORDS_DIRECTORY))
    return { reason: 'contained nothing but the markers of the drill', isAccepted: true };
  if (!mount.isWritable) return { reason: 'is read-only and had no files to compare', isAccepted: true };
  const isLeftOut = paths.some((path) => leaveOut.includes(path));
  return {
    reason: `${isLeftOut ? 'had only excluded files' : 'was empty before the backup'}, so its restore was not tested`,
    advice: 'Write test data to it in `seed`',
    wasFilledLater: async () =>
      session.restoredMounts?.includes(mount.source) === true &&
      hasFiles(await readManifest(await firstCopy(session, mount), excludedIn(mount, leaveOut))),
  };
}
