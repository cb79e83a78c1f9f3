// Holds a service back until its data is restored, with a placement constraint that no node meets yet.
import type { ServiceSpec } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import { waitUntil } from '../../../support/poll.ts';
import { editService } from './edit-service.ts';

/** A service starts only on a node with this label, which is set when its data is there. */
export const startLabel = (service: string): string => `drill.start.${service}`;
export const startConstraint = (service: string): string => `node.labels.${startLabel(service)} == yes`;

/** Returns the arguments of `docker` that let a held service start. They change nothing for one that is not held. */
export const releaseArguments = (service: string): string[] => [
  ...['service', 'update', '--detach'],
  ...['--constraint-rm', startConstraint(service), service],
];

/** Returns what holds a service back in a further compose file. */
export const holdInComposeFile = (service: string): object => ({
  deploy: { placement: { constraints: [startConstraint(service)] } },
});

/** Returns the service with or without the constraint that holds it back. */
export function withHold(spec: ServiceSpec, isHeld: boolean): ServiceSpec {
  const own = startConstraint(spec.Name);
  const { Placement, ...task } = spec.TaskTemplate;
  const others = (Placement?.Constraints ?? []).filter((one) => one !== own);
  const Constraints = isHeld ? [...others, own] : others;
  return { ...spec, TaskTemplate: { ...task, Placement: { ...Placement, Constraints } } };
}

/** An update replaces one task after the other, and would wait for ever for the first: the others would start without the constraint. */
export async function holdService(engine: Engine, { Name, UpdateConfig, Mode }: ServiceSpec): Promise<void> {
  const isJob = Mode?.ReplicatedJob !== undefined || Mode?.GlobalJob !== undefined;
  const atOnce = isJob ? undefined : { Parallelism: 0, Order: 'stop-first', FailureAction: 'continue' };
  await editService(engine, Name, (spec) => ({ ...withHold(spec, true), UpdateConfig: atOnce }));
  await waitUntil(`the tasks of ${Name}`, async () => {
    const free = (await engine.tasks.list({ service: [Name] })).filter(
      ({ DesiredState, Spec, Status }) =>
        ['ready', 'running'].includes(DesiredState) &&
        ['new', 'pending'].includes(Status.State) &&
        !Spec.Placement?.Constraints?.includes(startConstraint(Name)),
    );
    // Swarm does not update the task of a global service on a paused node.
    return free.length === 0 || Mode?.Global
      ? { done: true }
      : { notYet: `${free.length} are not held back yet` };
  });
  if (!isJob) await editService(engine, Name, (spec) => ({ ...spec, UpdateConfig }));
}
