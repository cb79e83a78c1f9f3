// Reads the files of mounts, and the databases among them, with manifest.py on their node.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EMBEDDED_DATABASES } from '../../../../databases/all.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import { DRILL_WRITE } from '../../../../model/own-writes.ts';
import { DrillError } from '../../../../support/errors.ts';
import { type FileManifest, keepManifests } from './keep-manifests.ts';
import { areNamesHidden } from './without-names.ts';

export type { FileManifest };

/** A volume, or the source of a bind mount, on the node that holds it. */
export interface VolumeLocation {
  readonly node: Node;
  readonly name: string;
}

/** The node's name follows it, so that one node's copy of a volume cannot pass for another's. */
export const MARKER_PREFIX = '.swarm-drill-marker-';

export interface WantedMount {
  /** Of the volume, or the host path. */
  readonly name: string;
  /** Prefixes of paths that are not read; with a leading slash, exactly that path. */
  readonly excluded: readonly string[];
  /** Paths that are read all the same. */
  readonly included?: readonly string[];
}

export interface ReadOptions {
  /** Whether the rows of database files are read. */
  readonly withDatabases?: boolean;
  /** For a backup job drill, whose application keeps running: files may change and vanish, and markers are read. */
  readonly isLive?: boolean;
}

const PROGRAM = readFileSync(join(import.meta.dirname, 'manifest.py'), 'utf8');
/** The exit code of manifest.py if files changed while it read them. */
const CHANGED = 3;

/**
 * Reads every entry of a volume in its order, with content and all metadata.
 * @param excluded prefixes of paths that are not read; with a leading slash, exactly that path
 * @throws DrillError `files-changed` if they changed while they were read, `manifest` if they can't be read
 */
export async function readManifest(
  { node, name }: VolumeLocation,
  excluded: readonly string[] = [],
): Promise<FileManifest> {
  const [manifest] = await readMounts(node, [{ name, excluded }]);
  return manifest as FileManifest;
}

/** The same for several mounts of one node, in one container. */
export async function readMounts(
  node: Node,
  mounts: readonly WantedMount[],
  { withDatabases = false, isLive = false }: ReadOptions = {},
): Promise<FileManifest[]> {
  const names = mounts.map(({ name }) => name);
  const rootOf = (name: string): string => `/mounts/${names.indexOf(name)}`;
  const request = {
    mounts: mounts.map(({ name, excluded, included = [] }) => ({ root: rootOf(name), excluded, included })),
    modules: withDatabases ? EMBEDDED_DATABASES.map((one) => one.digestModule()) : [],
    isLive,
    ...(isLive ? { markerPrefix: MARKER_PREFIX } : { own: DRILL_WRITE.source }),
  };
  const running = await node.startTool({
    argv: ['python3', '-I', '-X', 'utf8', '-c', PROGRAM],
    volumes: Object.fromEntries(names.map((name) => [name, `${rootOf(name)}:ro`])),
    input: JSON.stringify(request),
  });
  const manifests = await keepManifests(
    running.io,
    EMBEDDED_DATABASES.map((one) => one.advise),
  );
  const exitCode = await running.exitCode();
  if (exitCode !== 0)
    throw unreadable({ node, name: names[manifests.length] ?? '' }, exitCode, running.stderr());
  return manifests.map((one, at) =>
    areNamesHidden(names[at] ?? '') ? Object.assign(one, { areNamesHidden: true as const }) : one,
  );
}

function unreadable({ node, name }: VolumeLocation, exitCode: number, printed: string): DrillError {
  const isHidden = areNamesHidden(name);
  const changed = exitCode === CHANGED;
  const reason = changed ? `: ${isHidden ? 'they change' : printed.trim()}` : ` (exit code ${exitCode})`;
  return new DrillError(`the files of volume ${name} could not be read${reason}`, {
    code: changed ? 'files-changed' : 'manifest',
    node: node.name,
    output: isHidden ? undefined : printed,
    ...(changed && {
      hint: "Stop the service that writes to the volume. Or, in the drill's code, exclude the changing path. For example, `app.contents({ uploads: ['tmp'] })` and `baselines.files(volume, ['tmp'])` both skip the directory tmp.",
    }),
  });
}
