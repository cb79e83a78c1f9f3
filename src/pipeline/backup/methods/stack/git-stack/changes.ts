// A stack as it runs and as it should be, and how the two differ.
import type { NetworkSpec, SecretOrConfigSpec, ServiceSpec } from '../../../../../lab/engine/api.ts';
import { usage } from '../../../../../support/errors.ts';
import {
  subnetsOf,
  TUNNEL_IDS,
  tunnelIdsOf,
  withoutTunnelIds,
} from '../../../../../lab/swarm/network-spec.ts';
import {
  STACK_LABEL,
  toComparableSpec,
  toPortableSpec,
} from '../../../../../lab/swarm/service/service-spec.ts';
import { byName, differencesOf, findShortfalls } from '../compare.ts';
import { namesById, type SwarmObjects } from '../swarm-objects.ts';

/** What a stack consists of; external objects are not among it. */
export interface StackObjects {
  /** With names instead of the ids of other objects. */
  readonly services: readonly ServiceSpec[];
  /** With subnets only where a compose file names them. */
  readonly networks: readonly NetworkSpec[];
  readonly configs: readonly SecretOrConfigSpec[];
  /** Without their values. */
  readonly secrets: readonly SecretOrConfigSpec[];
}

/** Returns the services with names instead of ids. Ports that the engine chose stay out: compose files leave them to the engine, too. */
export function withNames(services: readonly ServiceSpec[], objects: SwarmObjects): ServiceSpec[] {
  const names = namesById(objects);
  return services.map((Spec) => toPortableSpec({ Spec }, (id) => names.get(id)));
}

/** Returns the stack's services as they run, and every network, config and secret of the swarm. */
export const toRunningStack = (objects: SwarmObjects, stack: string): StackObjects => ({
  services: withNames(
    objects.services.map(({ Spec }) => Spec).filter(({ Labels }) => Labels?.[STACK_LABEL] === stack),
    objects,
  ),
  networks: objects.networks,
  configs: objects.configs.map(({ Spec }) => Spec),
  secrets: objects.secrets.map(({ Spec }) => Spec),
});

/**
 * Returns how the running stack differs, one sentence for each difference.
 * @param from where the desired stack comes from, e.g. `the compose files`
 */
export function findChanges(running: StackObjects, desired: StackObjects, from: string): string[] {
  const services = byName(running.services);
  return [
    ...desired.services.flatMap((spec) => {
      const found = services.get(spec.Name);
      if (!found) return [`service ${spec.Name} is not deployed`];
      const now = withoutRegistryAnswer(found, spec);
      return differencesOf(spec.Name, toComparableSpec(spec), toComparableSpec(now));
    }),
    ...running.services
      .filter(({ Name }) => !desired.services.some((spec) => spec.Name === Name))
      .map(({ Name }) => `service ${Name} is in the swarm, but not in ${from}`),
    ...findOtherObjects(running, desired),
  ];
}

/** Compares everything but services. */
export const findOtherObjects = (
  running: Omit<StackObjects, 'services'>,
  { networks, configs, secrets }: Omit<StackObjects, 'services'>,
): string[] => [
  ...findShortfalls('network', byName(networks), byName(running.networks), toComposeNetwork),
  ...findShortfalls('config', byName(configs), byName(running.configs)),
  ...findShortfalls('secret', byName(secrets), byName(running.secrets)),
];

/**
 * A client that deploys asks the registry, and adds the answer to what the compose file says: the digest to the tag, and the platforms
 * of the image to the placement (https://github.com/docker/cli/issues/386). Neither is a change.
 */
function withoutRegistryAnswer(current: ServiceSpec, desired: ServiceSpec): ServiceSpec {
  const { ContainerSpec, Placement } = current.TaskTemplate;
  const Image = imageOf(desired);
  const isPinned = Image !== undefined && ContainerSpec?.Image?.startsWith(`${Image}@sha256:`);
  const { Platforms: _, ...placement } = Placement ?? {};
  return {
    ...current,
    TaskTemplate: {
      ...current.TaskTemplate,
      ...(isPinned ? { ContainerSpec: { ...ContainerSpec, Image } } : {}),
      ...(desired.TaskTemplate.Placement?.Platforms ? {} : { Placement: placement }),
    },
  };
}

/** Returns what a compose file can define of a network; subnets and ids of tunnels only where `desired` has some. */
function toComposeNetwork(network: NetworkSpec, desired: NetworkSpec): unknown {
  const { Driver, Attachable = false, Internal = false, Labels, IPAM } = network;
  const ids = tunnelIdsOf(network).slice(0, tunnelIdsOf(desired).length);
  return {
    Driver: Driver || 'overlay',
    Attachable,
    Internal,
    Labels: Labels ?? {},
    Options: {
      ...withoutTunnelIds(network).Options,
      ...(ids.length > 0 ? { [TUNNEL_IDS]: ids.join(',') } : {}),
    },
    AddressDriver: IPAM?.Driver || 'default',
    Subnets: subnetsOf(desired).length > 0 ? subnetsOf(network) : [],
  };
}

/**
 * Returns the running stack with the numbers of replicas that `desired` has for these services.
 * @param scaled names as in the compose files
 * @throws DrillError `usage` for a service that the compose files do not have, or that has no number of replicas
 */
export function withReplicasOf(
  desired: StackObjects,
  running: StackObjects,
  stack: string,
  scaled: readonly string[],
): StackObjects {
  const modes = new Map(desired.services.map(({ Name, Mode }) => [Name, Mode]));
  const names = scaled.map((service) => `${stack}_${service}`);
  const wrong = scaled.find((_, at) => !modes.get(names[at] ?? '')?.Replicated);
  if (wrong !== undefined)
    throw usage(
      `the option \`scaled\` lists "${wrong}", but the compose files have no replicated service with that name`,
      `In the drill's code, correct the option \`scaled\` of \`vault.keep\`, which lists the services whose number of replicas may vary. List only replicated services, and write each name as in the compose files, without the prefix "${stack}_".`,
    );
  const services = running.services.map((spec) => {
    const Mode = names.includes(spec.Name) && spec.Mode?.Replicated ? modes.get(spec.Name) : undefined;
    return Mode ? { ...spec, Mode } : spec;
  });
  return { ...running, services };
}

/** Returns the images that the compose files do not pin by digest, with the digest that runs, where the engine knows one. */
export const listUnpinnedImages = (desired: readonly ServiceSpec[], running: readonly ServiceSpec[]) =>
  desired
    .filter((spec) => !imageOf(spec)?.includes('@sha256:'))
    .map((spec) => {
      const [, digest] = imageOf(running.find(({ Name }) => Name === spec.Name))?.split('@') ?? [];
      return { service: spec.Name, image: imageOf(spec), digest };
    });

const imageOf = (spec?: ServiceSpec): string | undefined => spec?.TaskTemplate.ContainerSpec?.Image;
