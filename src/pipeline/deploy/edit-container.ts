// Changes the container of a deployed service of a stack, without deploying the stack again.
import type { ServiceSpec } from '../../lab/engine/api.ts';
import { editService, updateAtOnce } from '../../lab/swarm/service/edit-service.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { AddedVolumes } from '../../project/drill-file/targets.ts';

type ContainerSpec = NonNullable<ServiceSpec['TaskTemplate']['ContainerSpec']>;
type Mounts = NonNullable<ContainerSpec['Mounts']>;

type EditContainer = (spec: ContainerSpec) => ContainerSpec;

const withContainer = (
  { TaskTemplate: { ContainerSpec = {}, ...task }, ...spec }: ServiceSpec,
  edit: EditContainer,
): ServiceSpec => ({
  ...spec,
  TaskTemplate: { ...task, ContainerSpec: edit(ContainerSpec) },
});

export const editContainer = (swarm: Swarm, service: string, edit: EditContainer): Promise<unknown> =>
  editService(swarm, service, (spec) => withContainer(spec, edit));

/** For a service that is held back. @param edit changes nothing the second time */
export async function editMounts(
  swarm: Swarm,
  service: string,
  edit: (mounts: Mounts) => Mounts,
): Promise<void> {
  const sourcesOf = (mounts: Mounts): string =>
    mounts
      .map(({ Source }) => Source)
      .toSorted()
      .join('\n');
  await updateAtOnce(
    (await swarm.manager()).engine,
    service,
    (spec) => withContainer(spec, (container) => ({ ...container, Mounts: edit(container.Mounts ?? []) })),
    ({ ContainerSpec: { Mounts = [] } = {} }) => sourcesOf(Mounts) === sourcesOf(edit(Mounts)),
  );
}

/** Mounts the volumes that a restore fills and the user's files don't name. */
export async function mountAdded(swarm: Swarm, volumes: AddedVolumes): Promise<void> {
  for (const [service, added] of volumes)
    await editMounts(swarm, service, (mounts) => [
      ...mounts.filter(({ Target }) => ![...added.values()].some((path) => path === Target)),
      ...[...added].map(([Source, Target]) => ({ Type: 'volume' as const, Source, Target })),
    ]);
}
