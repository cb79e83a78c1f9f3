// A swarm's definition with names instead of ids: what is to be created, or what exists. Two definitions can be compared.
import type { Member, ServiceSpec } from '../../../../../lab/engine/api.ts';
import { isPredefined, toNetworkSpec } from '../../../../../lab/swarm/network-spec.ts';
import {
  parseNodeConstraint,
  type ReferenceKind,
  toPortableSpec,
} from '../../../../../lab/swarm/service/service-spec.ts';
import { byName } from '../compare.ts';
import { namesById, referencesOf, type SwarmObjects } from '../swarm-objects.ts';

interface NodeSettings {
  readonly labels: Readonly<Record<string, string>>;
  /** `active`, `pause` or `drain`. */
  readonly availability: string;
  readonly ready: boolean;
}

export type SwarmDefinition = ReturnType<typeof toDefinition>;

/** @param hosts by host name or id of a node of the objects, the host name that replaces it */
export function toDefinition(objects: SwarmObjects, hosts: Readonly<Record<string, string>> = {}) {
  const moved = (host: string): string => hosts[host] ?? host;
  const hostOf = ({ ID, Description }: Member): string => hosts[ID] ?? moved(Description.Hostname);
  const names = namesById(objects);
  const hostsById = new Map(objects.nodes.map((node) => [node.ID, hostOf(node)]));
  // A constraint may name a node that was removed long ago.
  const nameOf = (id: string): string | undefined => hostsById.get(id) ?? names.get(id) ?? hosts[id];
  return {
    services: byName(
      objects.services.map((service) => movedConstraints(toPortableSpec(service, nameOf), moved)),
    ),
    /** Of the swarm, including its ingress, but not `host` and `bridge`. */
    networks: byName(objects.networks.filter((network) => !isPredefined(network)).map(toNetworkSpec)),
    configs: byName(objects.configs.map(({ Spec }) => Spec)),
    secrets: byName(objects.secrets.map(({ Spec }) => Spec)),
    /** By host name. */
    nodes: nodesOf(objects, hostOf),
    /** Ids of ready nodes by the host name that they share: nothing can be assigned to one of them by name. */
    namesakes: namesakesOf(objects.nodes.filter(({ ID }) => !(ID in hosts))),
  };
}

/**
 * A replaced host has a dead node with the same name as its live one: the live node's settings count. When two hosts become one,
 * the settings of the moved host count.
 */
function nodesOf(
  { nodes }: SwarmObjects,
  hostOf: (node: Member) => string,
): ReadonlyMap<string, NodeSettings> {
  const isMoved = (node: Member): number => Number(hostOf(node) !== node.Description.Hostname);
  const found = new Map<string, NodeSettings>();
  for (const node of nodes.toSorted((a, b) => isMoved(a) - isMoved(b))) {
    const { Spec, Status } = node;
    const host = hostOf(node);
    const known = found.get(host);
    const ready = Status?.State === 'ready';
    if (known?.ready && !ready) continue;
    const labels = known?.ready === ready ? { ...known.labels, ...Spec.Labels } : { ...Spec.Labels };
    found.set(host, { labels, availability: Spec.Availability, ready });
  }
  return found;
}

function namesakesOf(nodes: readonly Member[]): ReadonlyMap<string, readonly string[]> {
  const ready = nodes.filter(({ Status }) => Status?.State === 'ready');
  const byHost = Map.groupBy(ready, ({ Description }) => Description.Hostname);
  return new Map(
    [...byHost]
      .filter(([, members]) => members.length > 1)
      .map(([host, all]) => [host, all.map(({ ID }) => ID)]),
  );
}

function movedConstraints(spec: ServiceSpec, moved: (host: string) => string): ServiceSpec {
  const { Placement } = spec.TaskTemplate;
  if (!Placement?.Constraints) return spec;
  const Constraints = Placement.Constraints.map((constraint) => {
    const bound = parseNodeConstraint(constraint);
    return bound?.field === 'node.hostname' ? bound.on(moved(bound.node)) : constraint;
  });
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: { ...Placement, Constraints } } };
}

/**
 * Returns whether a service needs the object; of a node, its labels. Real swarms have old secrets, drafts and labels of nodes that are gone: none of
 * that may stop a rebuild.
 */
export function usageOf({ services, networks, nodes }: SwarmDefinition) {
  const specs = [...services.values()];
  const used = referencesOf(specs);
  const placements = JSON.stringify(specs.map(({ TaskTemplate }) => TaskTemplate.Placement)).toLowerCase();
  const isPublished = specs.some(publishesOnIngress);
  return (kind: ReferenceKind, name: string): boolean =>
    used.has(`${kind} ${name}`) ||
    (kind === 'network' && isPublished && networks.get(name)?.Ingress === true) ||
    (kind === 'node' &&
      Object.keys(nodes.get(name)?.labels ?? {}).some((label) =>
        placements.includes(`node.labels.${label.toLowerCase()}`),
      ));
}

const publishesOnIngress = ({ EndpointSpec }: ServiceSpec): boolean =>
  (EndpointSpec?.Ports ?? []).some(({ PublishMode }) => PublishMode !== 'host');
