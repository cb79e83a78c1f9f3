// Volumes as services define them. The engine creates a missing volume without a word, and never changes an existing one: a volume of
// another driver, or with other options, is used as it is.
import type { ServiceMount, ServiceSpec, VolumeInspection } from '../../../../lab/engine/api.ts';
import { STACK_LABEL } from '../../../../lab/swarm/service/service-spec.ts';
import { differencesOf } from './compare.ts';
import type { NodeObjects } from './swarm-objects.ts';

type VolumeMount = ServiceMount & { readonly Source: string };

/** Names that only a task knows, e.g. `data-{{.Task.Slot}}`, are not looked for. */
const volumesOf = ({ TaskTemplate }: ServiceSpec): VolumeMount[] =>
  (TaskTemplate.ContainerSpec?.Mounts ?? []).filter(
    (mount): mount is VolumeMount =>
      mount.Type === 'volume' && !!mount.Source && !mount.Source.includes('{{'),
  );

/** Whether the service's stack uses the volume and does not define it: `external: true`. */
const isExternal = ({ Labels }: ServiceSpec, { VolumeOptions }: VolumeMount): boolean =>
  Labels?.[STACK_LABEL] !== undefined && VolumeOptions?.Labels?.[STACK_LABEL] === undefined;

/** Returns the names of the volumes that services of stacks use and no stack defines. */
export const externalVolumesOf = (services: readonly ServiceSpec[]): string[] => [
  ...new Set(
    services
      .flatMap((spec) => volumesOf(spec).filter((mount) => isExternal(spec, mount)))
      .map(({ Source }) => Source),
  ),
];

export const findMissingVolumes = (names: readonly string[], nodes: readonly NodeObjects[]): string[] =>
  names
    .filter((name) => !nodes.some(({ volumes }) => volumes.some(({ Name }) => Name === name)))
    .map((name) => `no volume ${name} on any node`);

/** Returns one sentence for each volume on a node that is another one than a service defines. */
export const findOtherVolumes = (services: readonly ServiceSpec[], nodes: readonly NodeObjects[]): string[] =>
  services
    .flatMap(volumesOf)
    .filter(({ VolumeOptions }) => VolumeOptions?.DriverConfig || VolumeOptions?.Labels?.[STACK_LABEL])
    .flatMap((mount) =>
      nodes.flatMap(({ node, volumes }) => {
        const found = volumes.find(({ Name }) => Name === mount.Source);
        return found
          ? differencesOf(`volume ${mount.Source} on ${node}`, definitionOf(mount), kindOf(found))
          : [];
      }),
    );

const definitionOf = ({ VolumeOptions }: VolumeMount): unknown => ({
  Driver: VolumeOptions?.DriverConfig?.Name?.replace(/:latest$/, '') || 'local',
  Options: VolumeOptions?.DriverConfig?.Options ?? {},
});

/** A plugin's name has a tag, which most people leave out. */
const kindOf = ({ Driver, Options }: VolumeInspection): unknown => ({
  Driver: Driver.replace(/:latest$/, ''),
  Options: Options ?? {},
});
