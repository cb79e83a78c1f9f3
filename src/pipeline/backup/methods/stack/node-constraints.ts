// Constraints that name one node. A task whose node does not exist waits forever, without a word.
import type { Member, ServiceSpec } from '../../../../lab/engine/api.ts';
import { eligibleNodes } from '../../../../lab/swarm/service/placement.ts';
import {
  isSameName,
  parseNodeConstraint,
  type NodeConstraint,
} from '../../../../lab/swarm/service/service-spec.ts';

/** Returns the nodes that the service must run on; a node that it must not run on may be missing. */
export const requiredNodesOf = ({ TaskTemplate }: ServiceSpec): NodeConstraint[] =>
  (TaskTemplate.Placement?.Constraints ?? [])
    .map(parseNodeConstraint)
    .filter((constraint): constraint is NodeConstraint => constraint?.operator === '==');

/** Returns whether the service starts on none of the nodes until they get other labels. */
export function waitsForLabels(spec: ServiceSpec, members: readonly Member[]): boolean {
  const Constraints = (spec.TaskTemplate.Placement?.Constraints ?? []).filter((constraint) =>
    /^\s*node\.labels\./i.test(constraint),
  );
  const labelled = { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: { Constraints } } };
  // A restore may make a node active.
  const active = members.map((member) => ({
    ...member,
    Spec: { ...member.Spec, Availability: 'active' },
  }));
  return eligibleNodes(labelled, active).length === 0;
}

/** Returns one sentence for each node that a service requires and that is not ready. */
export function findUnknownNodes(services: readonly ServiceSpec[], members: readonly Member[]): string[] {
  const ready = members.filter(({ Status }) => Status.State === 'ready');
  return services.flatMap((spec) =>
    requiredNodesOf(spec).flatMap(({ field, node }) => {
      const [what, nameOf] =
        field === 'node.id'
          ? ['node id', ({ ID }: Member) => ID]
          : ['host name', ({ Description }: Member) => Description.Hostname];
      return ready.some((member) => isSameName(nameOf(member), node))
        ? []
        : [`service ${spec.Name} requires the ${what} ${node}, which no ready node has`];
    }),
  );
}
