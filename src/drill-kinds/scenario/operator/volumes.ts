// Operator tasks on the volume of a running service.
import { evictAndEmptyVolume } from '../../../lab/containers/evict.ts';
import { withServicesStopped } from '../../../lab/containers/stop-services.ts';
import type { Volume } from '../../../lab/containers/volume.ts';
import { finding } from '../../../support/errors.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { Kept } from '../../../lab/vault/vault.ts';

/**
 * Restores into a volume that a running service uses: stops the service, discards what it wrote to its empty
 * volume since the disaster, restores, and starts it again.
 * @param service as the swarm knows it, e.g. `shop_web`
 * @throws DrillError as `withServicesStopped`, `evictAndEmptyVolume`, and the restore
 */
export const restoreWhileStopped = <T>(
  service: string,
  volume: Volume,
  kept: Pick<Kept<Volume, T>, 'restoreInto'>,
): Promise<T> =>
  withServicesStopped(volume.swarm, [service], async () =>
    kept.restoreInto(await evictAndEmptyVolume(volume)),
  );

/**
 * Returns the volume that a running task of the service has mounted at that path, also one without a name.
 * @throws DrillError `no-volume`
 */
export async function volumeMountedAt(swarm: Swarm, service: string, path: string): Promise<Volume> {
  const { node, id } = await swarm.taskContainer(service);
  const { Mounts } = await node.engine.containers.inspect(id);
  const name = Mounts.find(({ Type, Destination }) => Type === 'volume' && Destination === path)?.Name;
  if (name === undefined)
    throw finding(`${service}: no volume is mounted at ${path}`, {
      code: 'no-volume',
      node: node.name,
      hint: `Mount a volume at ${path} in the definition of the service. Without a volume, the data that the service writes there is lost when its container is replaced.`,
    });
  return { swarm, node, name };
}
