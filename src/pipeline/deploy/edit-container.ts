// Changes the container of a deployed service of a stack, without deploying the stack again.
import type { ServiceSpec } from '../../lab/engine/api.ts';
import { editService } from '../../lab/swarm/service/edit-service.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { AddedVolumes } from '../../project/drill-file/targets.ts';
import { waitUntil } from '../../support/poll.ts';
import { withSignal } from '../../support/trace.ts';

type ContainerSpec = NonNullable<ServiceSpec['TaskTemplate']['ContainerSpec']>;
type Mounts = NonNullable<ContainerSpec['Mounts']>;

/** For a service that is held back. Its old tasks don't start afterwards, unless it is global and has `order: start-first`. */
export async function editContainer(
  swarm: Swarm,
  service: string,
  edit: (spec: ContainerSpec) => ContainerSpec,
): Promise<void> {
  const { engine } = await swarm.manager();
  const { Mode = {}, UpdateConfig = {} } = (await engine.services.inspect(service)).Spec;
  // With this order, Swarm keeps the old task until the new one runs, so both would start on the same files. Changing the order
  // for a moment, as `holdService` does, is no way: after the change back, Swarm never schedules the task that was waiting.
  const keepsOldTasks =
    Mode.Replicated !== undefined && 'Order' in UpdateConfig && UpdateConfig.Order === 'start-first';
  await editService(engine, service, ({ TaskTemplate: { ContainerSpec = {}, ...task }, ...spec }) => ({
    ...spec,
    ...(keepsOldTasks && { Mode: { Replicated: { Replicas: 0 } } }),
    TaskTemplate: { ...task, ContainerSpec: edit(ContainerSpec) },
  }));
  if (!keepsOldTasks) return;
  try {
    await waitUntil(`the old tasks of ${service} to be removed`, async () => {
      const tasks = await engine.tasks.list({ service: [service] });
      const isLeft = tasks.some(({ DesiredState }) => ['ready', 'running'].includes(DesiredState));
      return isLeft ? { notYet: 'they still wait for a node' } : { done: true };
    });
  } finally {
    // Also after Ctrl-C: a retry would not know the number of replicas.
    await withSignal(new AbortController().signal, () =>
      editService(engine, service, (spec) => ({ ...spec, Mode })),
    );
  }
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
