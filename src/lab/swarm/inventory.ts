// Everything in a swarm as plain values by kind and name, to compare two swarms.
import { TOOL_LABEL } from '../labels.ts';
import { sha256 } from '../../support/sha256.ts';
import type { Member, NetworkInspection, ServiceInspection, TaskInspection } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { toComparableNetwork } from './network-spec.ts';
import type { Node } from './node/node.ts';
import { toComparableSpec, toPortableSpec } from './service/service-spec.ts';

/** The kinds of object that an inventory lists; what only a running task or a workload knows is not among them. */
export const INVENTORY_KINDS = [
  'cluster identity',
  'join tokens',
  'nodes',
  'node labels',
  'services',
  'tasks',
  'networks',
  'secrets',
  'configs',
  'volumes',
  'published ports',
  'images',
  'plugins',
  'registry logins',
  'daemon configuration',
  'local networks',
  'containers outside of Swarm',
  'bind-mount sources',
] as const;
/** A kind of object that an inventory lists. */
export type InventoryKind = (typeof INVENTORY_KINDS)[number];

/** By name; a value is compared as JSON. */
export type Objects = Readonly<Record<string, unknown>>;

/** A node as the report shows it. */
export interface TopologyNode {
  readonly name: string;
  readonly role: 'manager' | 'worker';
  readonly address: string;
  /** Version of its engine, e.g. `26.1.5+dfsg1`. */
  readonly engine?: string | undefined;
  readonly leader: boolean;
  /** `ready`, `down`, … */
  readonly state: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Service names of the tasks that run on it, one entry per task. */
  readonly tasks: readonly string[];
}

/** Every object of a swarm and its nodes. */
export interface Inventory {
  readonly objects: Readonly<Partial<Record<InventoryKind, Objects>>>;
  readonly topology: readonly TopologyNode[];
}

/** Reads the cluster through `manager`, and each node through its own engine. */
export async function takeInventory(manager: Node, nodes: readonly Node[]): Promise<Inventory> {
  const { engine } = manager;
  // In sequence: parallel calls would each open a connection, which takes longer than the call.
  const cluster = await engine.swarm.inspect();
  const members = await engine.nodes.list();
  const services = await engine.services.list();
  const tasks = await engine.tasks.list();
  const networks = await engine.networks.list();
  const secrets = await engine.secrets.list();
  const configs = await engine.configs.list();
  const nameById = new Map<string, string>();
  for (const { ID, Description } of members) nameById.set(ID, Description.Hostname);
  // Each swarm has its own ids for `host` and `bridge`.
  const unlisted = await inspectUnlistedNetworks(engine, services, networks);
  for (const { Id, Name } of [...networks, ...unlisted]) nameById.set(Id, Name);
  for (const { ID, Spec } of [...services, ...secrets, ...configs]) nameById.set(ID, Spec.Name);
  const bySpec = <T extends { readonly Spec: { readonly Name: string } }>(
    list: readonly T[],
    value: (one: T) => unknown = ({ Spec }) => Spec,
  ): Objects => Object.fromEntries(list.map((one) => [one.Spec.Name, value(one)]));
  const hosts = namesOfHosts(members);
  const byHost = (value: (one: Member) => unknown): Objects =>
    Object.fromEntries([...hosts].map(([name, one]) => [name, value(one)]));
  const local = await listLocalObjects(nodes);
  return {
    objects: {
      'cluster identity': {
        id: cluster.ID,
        'root CA': sha256(cluster.TLSInfo.TrustRoot),
        'address pools': [cluster.DefaultAddrPool, cluster.SubnetSize, cluster.DataPathPort],
        settings: withoutVolatile(cluster.Spec),
      },
      'join tokens': {
        manager: sha256(cluster.JoinTokens.Manager),
        worker: sha256(cluster.JoinTokens.Worker),
      },
      nodes: byHost(({ Spec }) => ({ role: Spec.Role, availability: Spec.Availability })),
      'node labels': byHost(({ Spec }) => Spec.Labels ?? {}),
      services: bySpec(services, (one) => toComparableSpec(toPortableSpec(one, (id) => nameById.get(id)))),
      tasks: Object.fromEntries(
        running(tasks).map((one) => [taskName(one, nameById), nameById.get(one.NodeID ?? '') ?? 'nowhere']),
      ),
      networks: Object.fromEntries(
        networks.filter(({ Scope }) => Scope === 'swarm').map((one) => [one.Name, toComparableNetwork(one)]),
      ),
      secrets: bySpec(secrets),
      configs: bySpec(configs),
      'published ports': bySpec(services, ({ Endpoint }) => ({ Ports: Endpoint?.Ports ?? [] })),
      'bind-mount sources': bindSources(services),
      ...local,
    },
    topology: members
      .map((one) => topologyOf(one, tasks, nameById))
      .sort((a, b) => a.name.localeCompare(b.name)),
  };
}

/** Gives each node a unique name. Ready nodes that share a host name are numbered. A lost node is listed only if no ready one has its name. */
export function namesOfHosts(members: readonly Member[]): Map<string, Member> {
  const byHost = Map.groupBy(members, ({ Description }) => Description.Hostname);
  return new Map(
    [...byHost].flatMap(([host, namesakes]) => {
      const ready = namesakes.filter(({ Status }) => Status.State === 'ready');
      const [first, ...others] = ready.length > 0 ? ready : namesakes.slice(0, 1);
      return [
        ...(first ? [[host, first] as const] : []),
        ...others.map((one, index) => [`${host} (${index + 2})`, one] as const),
      ];
    }),
  );
}

/** Returns the objects that are not in raft. The nodes need not be in a swarm. */
export async function listLocalObjects(nodes: readonly Node[]): Promise<Inventory['objects']> {
  const local: Partial<Record<string, Record<string, unknown>>> = {};
  for (const objects of await Promise.all(nodes.map(localObjects)))
    for (const [kind, list] of Object.entries(objects)) Object.assign((local[kind] ??= {}), list);
  return local;
}

async function localObjects(node: Node) {
  const { engine, name } = node;
  const volumes = await engine.volumes.list();
  const images = await engine.images.list();
  const plugins = await engine.plugins.list();
  const networks = await engine.networks.list({ scope: ['local'] });
  const containers = await engine.containers.list({ all: true });
  const files = await node.exec([
    'sh',
    '-c',
    'cat /etc/docker/daemon.json 2>/dev/null; echo; echo ==; cat /root/.docker/config.json 2>/dev/null || true',
  ]);
  const list = <T>(
    all: readonly T[],
    describe: (one: T) => readonly [name: string, value: unknown],
  ): Objects => Object.fromEntries(all.map(describe).map(([what, value]) => [`${what} on ${name}`, value]));
  const [daemon = '', logins = ''] = files.split('\n==\n');
  const builtIn = new Set(['bridge', 'host', 'none', 'docker_gwbridge']);
  const auths = Object.keys((JSON.parse(logins.trim() || '{}') as { auths?: object }).auths ?? {});
  return {
    // Anonymous volumes get a new name each time; they are counted with their containers.
    volumes: list(
      volumes.filter(({ Name }) => !/^[0-9a-f]{64}$/.test(Name)),
      // Engines return null or an empty object for no labels.
      ({ Name, Driver, Labels, Options }) => [Name, { Driver, Labels: Labels ?? {}, Options: Options ?? {} }],
    ),
    images: list(images, ({ Id, RepoTags }) => [RepoTags?.[0] ?? Id, Id]),
    plugins: list(plugins, ({ Name, Enabled }) => [Name, Enabled]),
    'local networks': list(
      networks.filter(({ Name }) => !builtIn.has(Name)),
      ({ Name, Driver, Options }) => [Name, { Driver, Options: Options ?? {} }],
    ),
    'containers outside of Swarm': list(
      containers.filter(({ Labels }) => !('com.docker.swarm.task.id' in Labels) && !(TOOL_LABEL in Labels)),
      ({ Id, Names, Image }) => [Names[0] ?? Id, Image],
    ),
    'daemon configuration': list(daemon.trim() ? [daemon.trim()] : [], (text) => [
      'daemon.json',
      sha256(text),
    ]),
    'registry logins': list(auths, (host) => [host, true]),
  };
}

/** Inspects the networks that services use and the engine does not list: the swarm's own `host` and `bridge`. */
export async function inspectUnlistedNetworks(
  engine: Engine,
  services: readonly ServiceInspection[],
  listed: readonly NetworkInspection[],
): Promise<NetworkInspection[]> {
  const known = new Set(listed.map(({ Id }) => Id));
  const targets = services.flatMap(({ Spec }) => [
    ...(Spec.TaskTemplate.Networks ?? []),
    ...(Spec.Networks ?? []),
  ]);
  const unlisted = new Set(targets.map(({ Target }) => Target).filter((id) => !known.has(id)));
  const found: NetworkInspection[] = [];
  for (const id of unlisted) found.push(await engine.networks.inspect(id));
  return found;
}

function withoutVolatile(spec: unknown): unknown {
  return JSON.parse(
    JSON.stringify(spec, (key, value: unknown) => (key === 'ForceRotate' ? undefined : value)),
  );
}

const running = (tasks: readonly TaskInspection[]): TaskInspection[] =>
  tasks.filter(({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running');

const taskName = (
  { ServiceID, Slot, NodeID = '' }: TaskInspection,
  names: ReadonlyMap<string, string>,
): string => `${names.get(ServiceID) ?? '?'}.${Slot ?? names.get(NodeID) ?? '?'}`;

function bindSources(services: readonly ServiceInspection[]): Objects {
  const sources: Record<string, unknown> = {};
  for (const { Spec } of services)
    for (const { Type, Source = '' } of Spec.TaskTemplate.ContainerSpec?.Mounts ?? [])
      if (Type === 'bind') sources[`${Source} of ${Spec.Name}`] = Source;
  return sources;
}

function topologyOf(
  { ID, Spec, Description, Status, ManagerStatus }: Member,
  tasks: readonly TaskInspection[],
  names: ReadonlyMap<string, string>,
): TopologyNode {
  return {
    name: Description.Hostname,
    role: Spec.Role,
    address: ManagerStatus?.Addr?.replace(/:\d+$/, '') ?? Status.Addr ?? '',
    engine: Description.Engine?.EngineVersion,
    leader: ManagerStatus?.Leader ?? false,
    state: Status.State,
    labels: Spec.Labels ?? {},
    tasks: running(tasks)
      .filter(({ NodeID }) => NodeID === ID)
      .map(({ ServiceID }) => names.get(ServiceID) ?? '?')
      .sort(),
  };
}
