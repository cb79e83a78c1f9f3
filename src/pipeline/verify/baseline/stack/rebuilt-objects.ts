// Describes services, networks and volumes without the properties that change when they are deployed again.
import type { ServiceSpec } from '../../../../lab/engine/api.ts';
import type { Inventory, Objects } from '../../../../lab/swarm/inventory.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { fieldsOf } from '../../../../project/compose/raw.ts';
import { startConstraint } from '../../../../lab/swarm/service/hold.ts';
import { externalNetworksOf } from '../../../deploy/externals.ts';
import { servicesOf, type Stacks } from '../../../deploy/session.ts';
import { isOfHost } from '../../../../project/mounts/data.ts';
import type { StackContainer } from './service-containers.ts';

export type ObjectsByKind = Inventory['objects'];

/** What both descriptions omit. A runbook may deploy from another directory, so bind mounts are identified by their target. */
export const OMITTED_PROPERTIES =
  'ids, image digests, subnets, automatically assigned ports, and host paths of bind mounts';

const mapObjects = (objects: Objects = {}, describe: (value: unknown, name: string) => unknown): Objects =>
  Object.fromEntries(Object.entries(objects).map(([name, value]) => [name, describe(value, name)]));

const namesOnly = (names: readonly string[]): Objects => Object.fromEntries(names.map((name) => [name, {}]));

const withoutDigest = (image = ''): string => image.replace(/@.*/, '').replace(/:latest$/, '');

const userLabels = (labels: unknown): Objects =>
  Object.fromEntries(Object.entries(fieldsOf(labels)).filter(([name]) => !name.startsWith('com.docker.')));

const isAnonymous = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume);

export function describeSwarm(
  { objects }: Inventory,
  session: Pick<Stacks, 'stacks' | 'leftOut'>,
): ObjectsByKind {
  const specs = (Object.values(objects.services ?? {}) as ServiceSpec[]).filter(
    ({ Name }) => !session.leftOut.has(Name),
  );
  const factsOf = ({ Name }: ServiceSpec): ServiceFacts | undefined =>
    servicesOf(session).find(({ fullName }) => fullName === Name);
  // The drill chose the settings of these networks itself.
  const external = externalNetworksOf(session.stacks);
  const { ingress: _, ...networks } = objects.networks ?? {};
  return {
    services: Object.fromEntries(specs.map((spec) => [spec.Name, describeService(spec)])),
    'published ports': namesOnly(specs.flatMap((spec) => portsOfService(spec, factsOf(spec)))),
    networks: mapObjects(networks, (network, name) => {
      const { Driver, Internal, Attachable, Options } = fieldsOf(network);
      return external.includes(name) ? {} : { Driver, Internal, Attachable, Options };
    }),
    // Their contents are compared in the containers.
    secrets: namesOnly(Object.keys(objects.secrets ?? {})),
    configs: namesOnly(Object.keys(objects.configs ?? {})),
    volumes: namesOnly(Object.keys(objects.volumes ?? {}).map((name) => name.replace(/ on \S+$/, ''))),
  };
}

function describeService(spec: ServiceSpec): object {
  const { ContainerSpec, Placement } = spec.TaskTemplate;
  return {
    ...spec,
    Labels: userLabels(spec.Labels),
    // Ports are compared separately, and the lab chooses the endpoint mode.
    EndpointSpec: undefined,
    TaskTemplate: {
      ...spec.TaskTemplate,
      ContainerSpec: {
        ...ContainerSpec,
        Image: withoutDigest(ContainerSpec?.Image),
        Labels: userLabels(ContainerSpec?.Labels),
        Mounts: ContainerSpec?.Mounts?.map(({ Type, Source, Target, ReadOnly }) => ({
          Type,
          Target,
          ReadOnly,
          ...(Type !== 'bind' && { Source }),
        })),
      },
      Placement: {
        ...Placement,
        Platforms: undefined,
        Constraints: (Placement?.Constraints ?? []).filter((one) => one !== startConstraint(spec.Name)),
      },
    },
  };
}

const portsOfService = ({ Name, EndpointSpec }: ServiceSpec, facts: ServiceFacts | undefined): string[] =>
  (EndpointSpec?.Ports ?? []).map(({ PublishedPort, TargetPort, Protocol = 'tcp' }) => {
    const isAssigned = facts?.ports.some(({ target, published }) => target === TargetPort && !published);
    return describePort(Name, isAssigned ? undefined : PublishedPort, `${TargetPort}/${Protocol}`);
  });

const describePort = (service: string, published: string | number | undefined, target: string): string =>
  `${published ? `${published}:` : ''}${target} of ${service}`;

/** Describes Compose projects by their containers. The result contains environment variables: never print it. */
export function describeProjects(containers: readonly StackContainer[]): ObjectsByKind {
  const services = [...Map.groupBy(containers, ({ service }) => service.fullName)].map(
    ([name, replicas]): [string, object] => [
      name,
      {
        ...describeContainer(replicas[0] as StackContainer),
        Mode: { Replicated: { Replicas: replicas.length } },
      },
    ],
  );
  const volumes = containers.flatMap(({ inspection }) => inspection.Mounts.flatMap(({ Name }) => Name ?? []));
  return {
    services: Object.fromEntries(services),
    'published ports': namesOnly(containers.flatMap(portsOfContainer)),
    'local networks': namesOnly(containers.flatMap(networksOf)),
    volumes: namesOnly(volumes.filter((name) => !isAnonymous(name))),
  };
}

/** Uses the field names of a service spec, so that differences hide the same values. */
function describeContainer(container: StackContainer): object {
  const { Config, HostConfig, Mounts } = container.inspection;
  // The lab removes devices.
  const mounts = Mounts.filter(({ Name, Source }) => Name !== undefined || !isOfHost(Source));
  return {
    Image: withoutDigest(Config.Image),
    Command: Config.Entrypoint,
    Args: Config.Cmd,
    Env: Config.Env,
    User: Config.User,
    Dir: Config.WorkingDir,
    Labels: userLabels(Config.Labels),
    Healthcheck: Config.Healthcheck,
    RestartPolicy: HostConfig.RestartPolicy,
    Networks: networksOf(container),
    Mounts: mounts.map(({ Name, Destination, RW }) => ({
      Target: Destination,
      ReadOnly: !RW,
      ...(Name !== undefined && !isAnonymous(Name) && { Source: Name }),
    })),
  };
}

const networksOf = ({ inspection }: StackContainer): string[] =>
  Object.keys(fieldsOf(inspection.NetworkSettings.Networks));

const portsOfContainer = ({ service, inspection }: StackContainer): string[] =>
  Object.entries(fieldsOf(inspection.HostConfig.PortBindings)).flatMap(([target, bindings]) =>
    ((bindings ?? []) as { HostPort?: string }[]).map(({ HostPort }) =>
      describePort(service.fullName, HostPort, target),
    ),
  );
