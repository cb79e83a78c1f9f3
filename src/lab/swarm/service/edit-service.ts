// Changes services. Swarm writes to them, too, such as the state of the last update.
import type { ServiceInspection, ServiceSpec } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { Swarm } from '../swarm.ts';

/**
 * Edits the spec of a service; repeats that if the service was changed in between.
 * @param swarm or the engine of a manager
 * @param edit returns the same object to leave the service alone
 * @returns the new spec
 */
export const editService = (
  swarm: Pick<Swarm, 'manager'> | Engine,
  service: string,
  edit: (spec: ServiceSpec) => ServiceSpec,
): Promise<ServiceSpec> =>
  waitUntil(`the service ${service} to take its update`, async () => {
    const engine = 'manager' in swarm ? (await swarm.manager()).engine : swarm;
    const { Version, Spec } = await engine.services.inspect(service);
    const edited = edit(Spec);
    if (edited !== Spec) await engine.services.update(service, Version, edited);
    return { done: edited };
  });

/** Replaces the tasks of a service, as `docker service update --force` does. */
export const updateByForce = (
  swarm: Pick<Swarm, 'manager'> | Engine,
  service: string,
): Promise<ServiceSpec> =>
  editService(swarm, service, ({ TaskTemplate, ...spec }) => ({
    ...spec,
    TaskTemplate: { ...TaskTemplate, ForceUpdate: (TaskTemplate.ForceUpdate ?? 0) + 1 },
  }));

/** In these states, any change of the service, even of a label, continues the update. */
const UPDATING = ['updating', 'paused', 'rollback_started', 'rollback_paused'];

export interface Objection {
  /** Continues a sentence about the service. */
  readonly reason: string;
  readonly hint: string;
}

/** Returns why the service must not be changed now; undefined if it may be. */
export function updateObjection({ UpdateStatus }: ServiceInspection): Objection | undefined {
  const state = UpdateStatus?.State ?? '';
  if (!UPDATING.includes(state)) return undefined;
  return {
    reason: `can't be stopped safely, because it has an unfinished update (state: ${state}): scaling the service to 0 would continue that update`,
    hint: "In the drill's code, finish or roll back the update of this service before the backup.",
  };
}
