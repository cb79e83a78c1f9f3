// Puts bind mounts on the disk of a node. Its root is an overlay, on which some images refuse to keep a database, and which neither a
// power cut nor this process reaches.
import { existsSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isDataDirectory } from '../../databases/recognise.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { isOfHost } from '../../project/mounts/data.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { homeOf, servicesOf, type Session } from './session.ts';

/**
 * Mounts a folder of the node's disk as far above each path as nothing is there yet: a runbook may remove or rename the folder itself.
 * node-start.sh mounts them again after a restart.
 */
const ON_DISK = String.raw`is_empty() { [ ! -e "$1" ] || { [ -d "$1" ] && [ -z "$(find "$1/" -mindepth 1 -maxdepth 1)" ]; }; }
for path; do
  top=$path
  while above=${'${top%/*}'}; [ -n "$above" ] && is_empty "$above"; do top=$above; done
  is_empty "$path" && ! grep -qF " $top " /proc/self/mountinfo || continue
  mkdir -p "$top" "/var/lib/docker/folders$top"
  chmod "$(stat -Lc %a "$top")" "/var/lib/docker/folders$top"
  mount --bind "/var/lib/docker/folders$top" "$top"
  echo "$top" >>/var/lib/docker/folders/.mounted
done`;

/**
 * Comes before anything is written there. A data disk gets every writable bind mount, and another disk those of databases.
 * @param filled volumes and directories that a backup tool is about to fill
 */
export async function putFoldersOnDisk(session: Session, filled: readonly string[] = []): Promise<void> {
  const binds = servicesOf(session).flatMap((service) =>
    service.mounts.flatMap((mount) => (mount.kind === 'bind' ? { ...mount, service } : [])),
  );
  const put = async (node: Node): Promise<void> => {
    const paths = binds.flatMap(({ service, source, target, readOnly }) => {
      if (node.hasDataDisk) return readOnly || isOfNode(source) ? [] : directoryOf(source);
      const isWanted =
        (filled.includes(source) && !isOfNode(source)) || (!readOnly && isDataDirectory(service, target));
      return isWanted && homeOf(session, [service.fullName]) === node ? source : [];
    });
    if (paths.length > 0) await node.exec(['sh', '-euc', ON_DISK, 'sh', ...paths]);
  };
  await Promise.all(session.swarm.nodes.map(put));
}

/** Returns where this process finds a directory of the node, if that is on its disk, and the disk on this machine. */
export async function findFolderOnDisk(
  { site }: Swarm,
  node: Node,
  path: string,
): Promise<string | undefined> {
  const disk = site.localDisk(node.volume);
  const directory = disk && join(disk, 'folders', path, '/');
  if (!directory || !existsSync(directory)) return undefined;
  const { dev, ino } = statSync(directory, { bigint: true });
  // A symlink on the way would lead to a directory of this machine.
  const onNode = await node.exec(['stat', '-L', '-c', '%d %i', path]);
  return onNode.trim() === `${dev} ${ino}` ? directory : undefined;
}

const isOfNode = (path: string): boolean => isOfHost(path) || isWithin(path, '/var/lib/docker');

/** What is a file on this machine becomes one on the node. */
const directoryOf = (path: string): string =>
  statSync(path, { throwIfNoEntry: false })?.isFile() ? posix.dirname(path) : path;
