// Records the files of a volume or bind mount, and compares them after the restore.
import { filesMatch } from '../files/files.ts';
import { type FileManifest, readManifest, type VolumeLocation } from '../files/manifest.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import type { Check } from '../../../../model/check.ts';
import { DrillError, finding } from '../../../../support/errors.ts';
import type { Session } from '../../../deploy/session.ts';
import { asKey, type DataMount } from './data-mounts.ts';
import { locateMount, successorOf } from './locate-mount.ts';
import { RECORDS_DIRECTORY } from '../../../../model/own-writes.ts';
import { type Uncompared, withDisposableHint } from './other-data.ts';

/** The files of one mount, by the name of each node that has some. */
export type Replicas = Readonly<Record<string, FileManifest>>;

export interface MountFiles {
  readonly files: FileManifest;
  /** Undefined unless several nodes use the mount. */
  readonly replicas: Replicas | undefined;
}

const excludedIn = ({ foreign }: DataMount, leaveOut: readonly string[]): string[] => [
  RECORDS_DIRECTORY,
  ...foreign.map((path) => `/${path}`),
  ...leaveOut,
];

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
      copies.map(
        async (one) => [one.node.name, await readManifest(one, excludedIn(mount, leaveOut))] as const,
      ),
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

/** Returns one check for each copy that had files. */
export function mountFileChecks(
  session: Session,
  mount: DataMount,
  { files, replicas = {} }: MountFiles,
  { leaveOut, loses }: { readonly leaveOut: readonly string[]; readonly loses: readonly Aspect[] },
): Check[] {
  const { name, isPrefilled } = mount;
  const options = { excluded: excludedIn(mount, leaveOut), loses, ignoresTimes: isPrefilled };
  const check = (locate: () => Promise<VolumeLocation>, baseline: FileManifest, node?: string): Check => ({
    ...withDisposableHint([mount], filesMatch(locate, baseline, options)),
    kind: 'files-match',
    subject: node === undefined ? name : `${name}/${node}`,
    name: node === undefined ? `${name}: files match` : `${name}: files of ${node} match`,
  });
  const nodes = Object.keys(replicas);
  if (nodes.length === 0) return hasFiles(files) ? [check(() => firstCopy(session, mount), files)] : [];
  return Object.entries(replicas).map(([node, baseline], index) =>
    check(() => successorOf(session, mount, nodes, node), baseline, index === 0 ? undefined : node),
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
    return { reason: 'contained nothing but the test writes of the drill', isAccepted: true };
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
