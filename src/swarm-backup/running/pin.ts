// Takes the pins away by which a backup of an earlier version kept services at their data while it stopped an engine: its file has them, and
// so has the swarm when it was killed.
import type { z } from 'zod';
import type { ServiceSpec } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { step } from '../../support/trace.ts';
import { editService } from '../../lab/swarm/service/edit-service.ts';
import type { pinSchema } from '../file/manifest.ts';

type Pin = z.infer<typeof pinSchema>;

export async function unpinServices(
  engine: Engine,
  services: readonly { readonly id: string; readonly name: string; readonly pin?: Pin | undefined }[] = [],
): Promise<void> {
  for (const { id, name, pin } of services)
    if (pin) await step(`unpin ${name}`, () => editService(engine, id, (spec) => withoutPin(spec, pin)));
}

/** Returns the same object when there is nothing of the pin: somebody may have changed the service since. */
export function withoutPin(spec: ServiceSpec, { constraints, perNode }: Pin): ServiceSpec {
  const { Constraints = [], MaxReplicas = 0, ...others } = spec.TaskTemplate.Placement ?? {};
  const kept = Constraints.filter((constraint) => !constraints.includes(constraint));
  const isLimited = perNode !== undefined && perNode.pinned !== perNode.own && MaxReplicas === perNode.pinned;
  if (kept.length === Constraints.length && !isLimited) return spec;
  const Placement = { ...others, Constraints: kept, MaxReplicas: isLimited ? perNode.own : MaxReplicas };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement } };
}
