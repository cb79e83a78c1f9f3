// When a node is lost, Swarm moves its services, and creates their volumes anew where they start. The next failure would bring these back into use.
import { freeVolume } from '../../lab/containers/evict.ts';
import { operatorCommand, step } from '../../support/trace.ts';
import { usersOf } from '../../project/mounts/lookup.ts';
import { servicesOf, type Session, type Stacks, volumeOf } from './session.ts';

/** Returns the full names of the volumes whose data is on one node: a global service has its own on each. */
export function volumesOfOneNode(drilled: Pick<Stacks, 'stacks' | 'leftOut'>): string[] {
  const { stacks } = drilled;
  const global = servicesOf(drilled).filter(({ mode }) => mode.startsWith('global'));
  const ofEachNode = new Set(global.map(({ fullName }) => fullName));
  // Several stacks may share a volume.
  const names = new Set(stacks.flatMap(({ volumes }) => volumes.map(({ fullName }) => fullName)));
  return [...names].filter((name) => !usersOf(name, stacks).some((service) => ofEachNode.has(service)));
}

/** Removes these volumes from all nodes but the one that gets their data, while services are held back. */
export async function removeStrayVolumes(session: Session): Promise<void> {
  const { swarm } = session;
  const volumes = volumesOfOneNode(session).map((name) => volumeOf(session, name));
  for (const node of swarm.nodes) {
    const there = new Set((await node.engine.volumes.list()).map(({ Name }) => Name));
    for (const { name } of volumes.filter((one) => one.node !== node && there.has(one.name))) {
      await freeVolume({ swarm, node, name });
      await step(
        `remove the volume ${name} of ${node.name}`,
        () => node.engine.volumes.remove(name),
        operatorCommand(node, `docker volume rm ${name}`),
      );
    }
  }
}
