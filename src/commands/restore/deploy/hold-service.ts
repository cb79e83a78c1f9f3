// Holds back a service that the swarm has already.
import type { ServiceSpec } from '../../../lab/engine/api.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import { startConstraint } from '../../../pipeline/deploy/adapt.ts';
import { withHold } from '../../../pipeline/deploy/deploy.ts';
import { waitUntil } from '../../../support/poll.ts';
import { editService } from '../../../lab/swarm/service/edit-service.ts';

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
