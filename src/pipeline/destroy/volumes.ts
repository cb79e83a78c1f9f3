// Removes volumes from a node.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import type { Aftermath } from '../../model/disaster.ts';
import { seconds } from '../../support/clock.ts';
import { usage } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { step } from '../../support/trace.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { causeFailure, type Witness } from './cause.ts';
import type { Names } from './objects.ts';
import { findTarget } from './targets.ts';

/**
 * Removes volumes and the containers that use them. If a service still needs one, the engine soon creates an empty volume of the same name,
 * so the proof is the directory, not the name.
 */
export async function removeVolumes(
  swarm: Swarm,
  target: Node | string,
  names: Names,
): Promise<Aftermath<Swarm>> {
  const node = findTarget(swarm, target);
  const volumes = [names].flat();
  if (volumes.length === 0)
    throw usage(
      'removeVolumes: the list of volume names is empty',
      'Pass the name of at least one volume to remove.',
    );
  return causeFailure({
    name: `remove ${volumes.join(', ')} from ${node.name}`,
    survivors: swarm,
    witnesses: volumes.map((name) => witnessVolume(swarm, node, name)),
    cause: () => Promise.all(volumes.map((name) => removeVolume(node, name))),
  });
}

/**
 * Runs `docker volume prune --all`: removes every volume that no container uses, including those of services scaled to 0.
 * @throws DrillError `usage` if there is none
 */
export async function pruneVolumes(swarm: Swarm, target: Node | string): Promise<Aftermath<Swarm>> {
  const node = findTarget(swarm, target);
  await awaitScaledDown(swarm, node);
  const unused = await node.engine.volumes.list({ dangling: ['true'] });
  if (unused.length === 0)
    throw usage(
      `pruneVolumes: the node ${node.name} has no unused volume`,
      'Only unused volumes can be pruned. Before you call pruneVolumes, choose a service that uses a volume on this node, and scale it to 0 replicas.',
    );
  return causeFailure({
    name: `prune the volumes of ${node.name}`,
    survivors: swarm,
    witnesses: unused.map(({ Name }) => witnessVolume(swarm, node, Name)),
    cause: () => node.exec(['docker', 'volume', 'prune', '--all', '--force']),
  });
}

/** Tasks of a service that was scaled to 0 take some seconds to end, and hold their volumes until then. */
async function awaitScaledDown(swarm: Swarm, { name, engine }: Node): Promise<void> {
  const { services } = (await swarm.manager()).engine;
  const lookForTasks = async () => {
    const idle = (await services.list()).filter(({ Spec }) => Spec.Mode?.Replicated?.Replicas === 0);
    const names = idle.map(({ Spec }) => Spec.Name);
    const left = (await engine.containers.list({ all: true })).filter(({ Labels }) =>
      names.includes(Labels['com.docker.swarm.service.name'] ?? ''),
    );
    return left.length === 0 ? { done: true } : { notYet: `${left.length} have not ended on ${name}` };
  };
  await step('wait for the tasks of services without replicas', () =>
    waitUntil('the tasks of services without replicas', lookForTasks, { limit: seconds(60) }),
  );
}

/** A volume that was created again has a younger directory. */
const witnessVolume = (swarm: Swarm, node: Node, name: string): Witness => ({
  what: `volume ${name} on ${node.name}`,
  id: name,
  async look() {
    if (!(await ignoreNotFound(node.engine.volumes.inspect(name)))) return { state: 'gone' };
    const { path } = swarm.site.volumeHelper(node.volume);
    const stat = ['stat', '--format', 'present, inode %i of %w', `${path}/volumes/${name}/_data`];
    return { state: (await swarm.site.execInVolumeHelper(node.volume, stat)).trim() };
  },
});

/** Repeated, because the swarm may start a new task in between. */
async function removeVolume({ engine }: Node, name: string): Promise<void> {
  await waitUntil(
    `the removal of ${name}`,
    async () => {
      const users = await engine.containers.list({ all: true, filters: { volume: [name] } });
      for (const { Id } of users) await ignoreNotFound(engine.containers.remove(Id));
      await engine.volumes.remove(name);
      return { done: true };
    },
    { limit: seconds(30) },
  );
}
