// Puts bind mounts on the disk of a node. Its root is an overlay, on which some images refuse to keep a database, and which a power cut
// does not reach.
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { isDataDirectory } from '../../databases/recognise.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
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

/** Comes before anything is written there. A data disk gets every writable bind mount, and another disk those of databases. */
export async function putFoldersOnDisk(session: Session): Promise<void> {
  const binds = servicesOf(session).flatMap((service) =>
    service.mounts.flatMap(({ kind, source, target, readOnly }) =>
      kind === 'bind' && !readOnly ? { service, source, isDatabase: isDataDirectory(service, target) } : [],
    ),
  );
  const put = async (node: Node): Promise<void> => {
    const paths = binds.flatMap(({ service, source, isDatabase }) => {
      if (node.hasDataDisk) return isOfNode(source) ? [] : directoryOf(source);
      return isDatabase && homeOf(session, [service.fullName]) === node ? source : [];
    });
    if (paths.length > 0) await node.exec(['sh', '-euc', ON_DISK, 'sh', ...paths]);
  };
  await Promise.all(session.swarm.nodes.map(put));
}

const isOfNode = (path: string): boolean => isOfHost(path) || isWithin(path, '/var/lib/docker');

/** What is a file on this machine becomes one on the node. */
const directoryOf = (path: string): string =>
  statSync(path, { throwIfNoEntry: false })?.isFile() ? posix.dirname(path) : path;
