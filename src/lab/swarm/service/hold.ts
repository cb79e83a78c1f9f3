// Holds a service back until its data is restored, with a placement constraint that no node meets yet.
import type { ServiceSpec, TaskInspection } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import { waitUntil } from '../../../support/poll.ts';
import { withSignal } from '../../../support/trace.ts';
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

export const holdService = (engine: Engine, service: ServiceSpec): Promise<void> =>
  editAtOnce(
    engine,
    service,
    (spec) => withHold(spec, true),
    ({ Spec, Status }) =>
      ['new', 'pending'].includes(Status.State) &&
      !Spec.Placement?.Constraints?.includes(startConstraint(service.Name)),
  );

/**
 * Edits a service whose tasks can't start. A usual update replaces one task after the other, or starts the new one first. It would wait for
 * ever, and the old tasks would start when the service is released.
 * @param isOld whether a task has to be replaced
 */
export async function editAtOnce(
  engine: Engine,
  { Name, UpdateConfig, Mode }: ServiceSpec,
  edit: (spec: ServiceSpec) => ServiceSpec,
  isOld: (task: TaskInspection, service: ServiceSpec) => boolean,
): Promise<void> {
  const isJob = Mode?.ReplicatedJob !== undefined || Mode?.GlobalJob !== undefined;
  const atOnce = isJob ? undefined : { Parallelism: 0, Order: 'stop-first', FailureAction: 'continue' };
  await editService(engine, Name, (spec) => ({ ...edit(spec), UpdateConfig: atOnce }));
  // Also after Ctrl-C: a retry would take this policy for the user's own.
  await using _policy = {
    async [Symbol.asyncDispose]() {
      if (!isJob)
        await withSignal(new AbortController().signal, () =>
          editService(engine, Name, (spec) => ({ ...spec, UpdateConfig })),
        );
    },
  };
  const { Spec } = await engine.services.inspect(Name);
  await waitUntil(`the tasks of ${Name}`, async () => {
    const old = (await engine.tasks.list({ service: [Name] })).filter(
      (task) => ['ready', 'running'].includes(task.DesiredState) && isOld(task, Spec),
    );
    // Swarm does not update the task of a global service on a paused node.
    return old.length === 0 || Mode?.Global
      ? { done: true }
      : { notYet: `${old.length} are not replaced yet` };
  });
}
