// Finds every reason why a definition can't be rebuilt on a swarm before anything is created; each names its object.
import type { NetworkSpec, ServiceSpec } from '../../../../../lab/engine/api.ts';
import { createNetworkCommand, toComparableNetwork } from '../../../../../lab/swarm/network-spec.ts';
import {
  isSameName,
  mapReferences,
  toComparableSpec,
  type ReferenceKind,
} from '../../../../../lab/swarm/service/service-spec.ts';
import { differencesOf } from '../compare.ts';
import { requiredNodesOf } from '../node-constraints.ts';
import type { SecretValues } from '../sealed-secrets.ts';
import type { NodeObjects } from '../swarm-objects.ts';
import { findTakenNetworks, findTakenTunnels } from '../taken-networks.ts';
import { externalVolumesOf, findMissingVolumes, findOtherVolumes } from '../volumes.ts';
import type { SwarmDefinition } from './swarm-definition.ts';

/** Why something can't be created, or set as it was. Nodes are named by their hosts. */
export type Obstacle = ReturnType<typeof runPreflight>[number];

export interface RebuildConditions {
  /** Values of the sealed secrets. */
  readonly values: SecretValues;
  /** What the nodes of the target have. */
  readonly nodes: readonly NodeObjects[];
  /** Whether the service can start before `release`. */
  readonly startsAtOnce: (service: ServiceSpec) => boolean;
}

export function runPreflight(
  desired: SwarmDefinition,
  current: SwarmDefinition,
  { values, nodes, startsAtOnce }: RebuildConditions,
) {
  const existing = [...current.networks.values()];
  const each = <T>(
    kind: ReferenceKind | 'service',
    objects: ReadonlyMap<string, T>,
    findReasons: (object: T, name: string) => readonly string[],
  ) =>
    [...objects].flatMap(([name, object]) =>
      findReasons(object, name).map((reason) => ({ kind, name, reason })),
    );
  return [
    ...each('network', desired.networks, (network) => [
      ...findConflict('network', network, current.networks, toComparableNetwork),
      ...(network.Ingress ? adviseIngress(network, existing) : []),
      ...(current.networks.has(network.Name)
        ? []
        : [...findTakenNetworks([network], existing, nodes), ...findTakenTunnels(network, existing)]),
    ]),
    ...each('config', desired.configs, (config) => findConflict('config', config, current.configs)),
    ...each('secret', desired.secrets, ({ Name, Driver }) => [
      ...(Driver || values.get(Name)?.length
        ? []
        : [`${values.has(Name) ? 'empty' : 'no'} value for secret ${Name} in the encrypted secrets file`]),
      ...(current.secrets.has(Name) ? [`secret ${Name} exists, and its value can't be compared`] : []),
    ]),
    ...each('node', desired.nodes, ({ labels, ready }, host) => {
      if (Object.keys(labels).length === 0) return [];
      const isGone = ready && !current.nodes.get(host)?.ready;
      return [
        ...(isGone
          ? [`node ${host} has labels in the backup, but this swarm has no ready node with that name`]
          : []),
        ...findNamesakes(host, desired, current),
      ];
    }),
    ...each('service', desired.services, (spec) => [
      ...findConflict('service', spec, current.services, toComparableSpec),
      ...findObstacles(spec, desired, current),
      ...requiredNodesOf(spec).flatMap(({ node }) => findNamesakes(node, desired, current)),
      ...findOtherVolumes([spec], nodes),
      ...(startsAtOnce(spec) ? findMissingVolumes(externalVolumesOf([spec]), nodes) : []),
    ]),
  ];
}

/** An equal object is used as it is. */
function findConflict<T extends { readonly Name: string }>(
  kind: string,
  object: T,
  current: ReadonlyMap<string, T>,
  toComparable: (object: T) => unknown = (one) => one,
): string[] {
  const other = current.get(object.Name);
  const found = other === undefined ? [] : differencesOf('', toComparable(object), toComparable(other));
  const reasons = found.map((one) => one.replace(/^(\.|: )/, '')).join('; ');
  return reasons === '' ? [] : [`${kind} ${object.Name} exists with another definition: ${reasons}`];
}

/** `docker network rm` returns before the engine has released the name, so creating a network of that name right away may fail. */
export const removeIngressCommand = (name: string): string =>
  `echo y | docker network rm ${name} && for i in $(seq 30); do docker network inspect ${name} >/dev/null 2>&1 || break; sleep 1; done`;

/** A swarm has one ingress network, which a restore does not replace: the ports of all services depend on it. */
function adviseIngress(wanted: NetworkSpec, existing: readonly NetworkSpec[]): string[] {
  const there = existing.find(({ Ingress }) => Ingress);
  if (there && differencesOf('', toComparableNetwork(wanted), toComparableNetwork(there)).length === 0)
    return [];
  const remove = there ? `${removeIngressCommand(there.Name)} && ` : '';
  return [
    `no ingress network matches ${wanted.Name} in the export: create it with \`${remove}${createNetworkCommand(wanted)}\``,
  ];
}

/** Returns why the service can't be created. */
function findObstacles(spec: ServiceSpec, desired: SwarmDefinition, current: SwarmDefinition): string[] {
  const { Runtime = 'container' } = spec.TaskTemplate;
  const obstacle = (reason: string): string => `cannot create service ${spec.Name}: ${reason}`;
  if (Runtime !== 'container')
    return [obstacle(`it runs a ${Runtime}, which comes from a registry and is not in the export`)];
  const found: string[] = [];
  const exists: Record<ReferenceKind, (name: string) => boolean> = {
    network: (name) => desired.networks.has(name) || ['host', 'bridge'].includes(name),
    secret: (name) => desired.secrets.has(name),
    config: (name) => desired.configs.has(name),
    // Below, since only a node that the service must run on has to exist.
    node: () => true,
  };
  mapReferences(spec, (kind, name) => {
    if (!exists[kind](name)) found.push(obstacle(`${kind} ${name} is not in the export`));
    return name;
  });
  const ready = [...current.nodes].filter(([, node]) => node.ready).map(([host]) => host);
  for (const { field, node } of requiredNodesOf(spec))
    if (!ready.some((host) => isSameName(host, node)))
      found.push(
        obstacle(
          field === 'node.id' ? `no ready node is named ${node}` : `no ready node has the host name ${node}`,
        ),
      );
  return found;
}

/** Labels, and constraints on ids, belong to one of several nodes with the same name, and nothing shows to which. */
const findNamesakes = (host: string, desired: SwarmDefinition, current: SwarmDefinition): string[] =>
  [
    { ids: desired.namesakes.get(host) ?? [], where: 'of the export' },
    { ids: current.namesakes.get(host) ?? [], where: 'of the swarm' },
  ]
    .filter(({ ids }) => ids.length > 0)
    .map(({ ids, where }) => `${ids.length} ready nodes ${where} are named ${host}: ${ids.join(', ')}`);
