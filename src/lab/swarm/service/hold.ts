// Holds a service back until its data is restored, with a placement constraint that no node meets yet.
import type { ServiceSpec } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import { updateAtOnce } from './edit-service.ts';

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

export const holdService = (engine: Engine, { Name }: ServiceSpec): Promise<void> =>
  updateAtOnce(
    engine,
    Name,
    (spec) => withHold(spec, true),
    ({ Placement }) => Placement?.Constraints?.includes(startConstraint(Name)) === true,
  );
