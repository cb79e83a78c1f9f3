// A `swarm backup` of 0.1.0 stopped the engine, and pinned services with data to their node for that time. Its file has the pins, and so has
// the swarm if the backup was killed. Such a file may also lack `raftIndex`, `running` and `configNetworks`.
import { z } from 'zod';
import type { ServiceSpec } from '../../lab/engine/api.ts';

/** What the backup added to the placement of a service. */
const pinSchema = z.object({
  constraints: z.array(z.string()),
  /** The limit of tasks per node while it is pinned, and its own; 0 for none. */
  perNode: z.object({ pinned: z.int(), own: z.int() }).optional(),
});
type Pin = z.infer<typeof pinSchema>;

/** An intent log also lists the services without data, which got no pin. */
export const pinnedServicesSchema = z.array(
  z.object({ id: z.string().min(1), name: z.string(), pin: pinSchema.optional() }),
);
export type PinnedServices = z.infer<typeof pinnedServicesSchema>;

/** Returns the same object when there is nothing of the pin: somebody may have changed the service since. */
export function withoutPin(spec: ServiceSpec, { constraints, perNode }: Pin): ServiceSpec {
  const { Constraints = [], MaxReplicas = 0, ...others } = spec.TaskTemplate.Placement ?? {};
  const kept = Constraints.filter((constraint) => !constraints.includes(constraint));
  const isLimited = perNode !== undefined && perNode.pinned !== perNode.own && MaxReplicas === perNode.pinned;
  if (kept.length === Constraints.length && !isLimited) return spec;
  const Placement = { ...others, Constraints: kept, MaxReplicas: isLimited ? perNode.own : MaxReplicas };
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement } };
}
