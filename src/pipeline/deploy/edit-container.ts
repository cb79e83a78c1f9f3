// Changes the container of a deployed service of a stack, without deploying the stack again.
import { isDeepStrictEqual } from 'node:util';
import type { ServiceSpec } from '../../lab/engine/api.ts';
import { editAtOnce } from '../../lab/swarm/service/hold.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { AddedVolumes } from '../../project/drill-file/targets.ts';

type ContainerSpec = NonNullable<ServiceSpec['TaskTemplate']['ContainerSpec']>;
type Mounts = NonNullable<ContainerSpec['Mounts']>;

/** For a service that is held back. Its old tasks don't start afterwards. */
export async function editContainer(
  swarm: Swarm,
  service: string,
  edit: (spec: ContainerSpec) => ContainerSpec,
): Promise<void> {
  const { engine } = await swarm.manager();
  await editAtOnce(
    engine,
    (await engine.services.inspect(service)).Spec,
    ({ TaskTemplate: { ContainerSpec = {}, ...task }, ...spec }) => ({
      ...spec,
      TaskTemplate: { ...task, ContainerSpec: edit(ContainerSpec) },
    }),
    ({ Spec }, { TaskTemplate }) => !isDeepStrictEqual(Spec.ContainerSpec, TaskTemplate.ContainerSpec),
  );
}

export const editMounts = (
  swarm: Swarm,
  service: string,
  edit: (mounts: Mounts) => Mounts,
): Promise<unknown> =>
  editContainer(swarm, service, (spec) => ({ ...spec, Mounts: edit(spec.Mounts ?? []) }));

/** Mounts the volumes that a restore fills and the user's files don't name. */
export async function mountAdded(swarm: Swarm, volumes: AddedVolumes): Promise<void> {
  for (const [service, added] of volumes)
    await editMounts(swarm, service, (mounts) => [
      ...mounts.filter(({ Target }) => ![...added.values()].some((path) => path === Target)),
      ...[...added].map(([Source, Target]) => ({ Type: 'volume' as const, Source, Target })),
    ]);
}
