// The mounted folders of database servers. The root of a node is an overlay, on which some images refuse to keep a database.
import { isDataDirectory } from '../../databases/recognise.ts';
import { homeOf, servicesOf, type Session } from './session.ts';

/**
 * Mounts a folder of the node's disk as far above each path as nothing is there yet: a runbook may remove or rename the folder itself.
 * node-start.sh mounts them again after a restart.
 */
const ON_DISK = String.raw`for path; do
  top=$path
  while above=${'${top%/*}'}; [ -n "$above" ] && [ -z "$(find "$above" -mindepth 1 -maxdepth 1 2>/dev/null)" ]; do top=$above; done
  [ ! -e "$path" ] && ! grep -qF " $top " /proc/self/mountinfo || continue
  mkdir -p "$top" "/var/lib/docker/folders$top"
  mount --bind "/var/lib/docker/folders$top" "$top"
  echo "$top" >>/var/lib/docker/folders/.mounted
done`;

/** Comes before anything is written there. */
export async function putFoldersOnDisk(session: Session): Promise<void> {
  for (const service of servicesOf(session)) {
    const paths = service.mounts
      .filter(
        ({ kind, target, readOnly }) => kind === 'bind' && !readOnly && isDataDirectory(service, target),
      )
      .map(({ source }) => source);
    if (paths.length > 0)
      await homeOf(session, [service.fullName]).exec(['sh', '-euc', ON_DISK, 'sh', ...paths]);
  }
}
