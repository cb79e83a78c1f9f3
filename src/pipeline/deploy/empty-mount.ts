// Empties a volume or a bind mount on a node of the lab.
import { evictAndEmptyVolume } from '../../lab/containers/evict.ts';
import { isBindMount, type Volume } from '../../lab/containers/volume.ts';

/** A service can't start without a file that it mounts, so a file is truncated. */
const EMPTY =
  'if test -d "$0"; then find "$0" -mindepth 1 -maxdepth 1 -exec rm -rf {} +; elif test -f "$0"; then : >"$0"; fi';

/** Hold its services back first. */
export async function emptyMount(mount: Volume): Promise<void> {
  const { node, name } = mount;
  await (isBindMount(mount) ? node.exec(['sh', '-c', EMPTY, name]) : evictAndEmptyVolume(mount));
}
