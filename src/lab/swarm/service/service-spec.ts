// Service specs with names instead of ids, for comparing swarms and for creating services on another one.
import type { Port, ServiceInspection, ServiceSpec } from '../../engine/api.ts';

/** On every object of a stack; its value is the name of the stack. */
export const STACK_LABEL = 'com.docker.stack.namespace';

export type ReferenceKind = 'network' | 'secret' | 'config' | 'node';

/** A placement constraint on one node. */
export type NodeConstraint = NonNullable<ReturnType<typeof parseNodeConstraint>>;

/** The scheduler ignores case: https://github.com/moby/swarmkit/blob/master/manager/constraint/constraint.go */
export const isSameName = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase();

/** Returns undefined unless the constraint is on a node's id or host name. */
export function parseNodeConstraint(constraint: string) {
  const [, start = '', field = '', operator = '', node = ''] =
    /^(\s*(node\.(?:id|hostname))\s*(==|!=)\s*)(\S+)\s*$/i.exec(constraint) ?? [];
  if (!node) return undefined;
  return {
    field: field.toLowerCase() as 'node.id' | 'node.hostname',
    operator,
    node,
    /** The same constraint, for another node. */
    on: (other: string): string => `${start}${other}`,
  };
}

/** Replaces every reference to another object in a copy of the spec. */
export function mapReferences(
  spec: ServiceSpec,
  change: (kind: ReferenceKind, reference: string) => string,
): ServiceSpec {
  const copy = structuredClone(spec) as Mutable<ServiceSpec>;
  const { Networks, ContainerSpec, Placement } = copy.TaskTemplate;
  for (const one of [...(Networks ?? []), ...(copy.Networks ?? [])])
    one.Target = change('network', one.Target);
  for (const one of ContainerSpec?.Secrets ?? []) one.SecretID = change('secret', one.SecretID);
  for (const one of ContainerSpec?.Configs ?? []) one.ConfigID = change('config', one.ConfigID);
  const credentials = ContainerSpec?.Privileges?.CredentialSpec;
  if (credentials?.Config) credentials.Config = change('config', credentials.Config);
  if (Placement?.Constraints)
    Placement.Constraints = Placement.Constraints.map((constraint) => {
      const bound = parseNodeConstraint(constraint);
      return bound?.field === 'node.id' ? bound.on(change('node', bound.node)) : constraint;
    });
  return copy;
}

/**
 * Returns a spec that another swarm accepts: names instead of ids, the ports that the engine chose, networks in the task template, and no
 * count of forced updates.
 * @param nameOf finds the name of an id
 */
export function toPortableSpec(
  { Spec, Endpoint }: Pick<ServiceInspection, 'Spec' | 'Endpoint'>,
  nameOf: (id: string) => string | undefined,
): ServiceSpec {
  const { Networks: legacy, ...spec } = mapReferences(Spec, (_, id) => nameOf(id) ?? id);
  const { ForceUpdate: _, Networks: own = [], ...template } = spec.TaskTemplate;
  const Networks = own.length > 0 ? own : legacy;
  const { EndpointSpec } = spec;
  return {
    ...spec,
    TaskTemplate: { ...template, ...(Networks ? { Networks } : {}) },
    ...(EndpointSpec?.Ports
      ? { EndpointSpec: { ...EndpointSpec, Ports: fillInPorts(EndpointSpec.Ports, Endpoint?.Ports ?? []) } }
      : {}),
  };
}

/** Fills in published ports that the engine chose. */
function fillInPorts(requested: readonly Port[], assigned: readonly Port[]): Port[] {
  const key = ({ Protocol = 'tcp', TargetPort, PublishMode = 'ingress' }: Port): string =>
    [Protocol, TargetPort, PublishMode].join(' ');
  const explicit = new Set(requested.map((port) => `${key(port)} ${port.PublishedPort}`));
  const free = assigned.filter((port) => !explicit.has(`${key(port)} ${port.PublishedPort}`));
  return requested.map((port) => {
    if (port.PublishedPort) return port;
    const at = free.findIndex((candidate) => key(candidate) === key(port));
    const [found] = at < 0 ? [] : free.splice(at, 1);
    return found?.PublishedPort ? { ...port, PublishedPort: found.PublishedPort } : port;
  });
}

/** Defaults of the engine: https://github.com/moby/moby/tree/v26.1.5/daemon/cluster/convert */
const DEFAULTS: readonly (readonly [path: RegExp, value: unknown])[] = [
  [/^TaskTemplate\.Runtime$/, 'container'],
  [/^TaskTemplate\.ForceUpdate$/, 0],
  [/^TaskTemplate\.ContainerSpec\.Isolation$/, 'default'],
  [/^TaskTemplate\.ContainerSpec\.Privileges\.NoNewPrivileges$/, false],
  [/^TaskTemplate\.ContainerSpec\.Privileges\.SELinuxContext\.Disable$/, false],
  [/^TaskTemplate\.ContainerSpec\.Privileges\.(Seccomp|AppArmor)\.Mode$/, 'default'],
  [/^TaskTemplate\.ContainerSpec\.Mounts\.\d+\.BindOptions\.Propagation$/, 'rprivate'],
  [/^TaskTemplate\.RestartPolicy\.Condition$/, 'any'],
  [/^TaskTemplate\.RestartPolicy\.MaxAttempts$/, 0],
  [/^(UpdateConfig|RollbackConfig)\.FailureAction$/, 'pause'],
  [/^(UpdateConfig|RollbackConfig)\.Order$/, 'stop-first'],
  [/^(UpdateConfig|RollbackConfig)\.MaxFailureRatio$/, 0],
  [/^Mode\.Replicated\.Replicas$/, 1],
  [/^EndpointSpec\.Mode$/, 'vip'],
  [/^EndpointSpec\.Ports\.\d+\.Protocol$/, 'tcp'],
  [/^EndpointSpec\.Ports\.\d+\.PublishMode$/, 'ingress'],
];

/** Returns the default at a path of a service spec, e.g. `Mode.Replicated.Replicas`; undefined if it has none. */
export const defaultAt = (path: string): unknown => DEFAULTS.find(([where]) => where.test(path))?.[1];

/** Clients send this for Docker Desktop only; the engine drops it. */
const NOT_STORED = /^TaskTemplate\.ContainerSpec\.Mounts\.\d+\.Consistency$/;

/** Drops defaults and empty fields, so that specs with the same meaning are equal. */
export const toComparableSpec = (spec: ServiceSpec): unknown => omitDefaults(withJobNumbers(spec), '');

/** By default, a job runs once, with all tasks at the same time. */
function withJobNumbers(spec: ServiceSpec): ServiceSpec {
  const job = spec.Mode?.ReplicatedJob;
  if (!job) return spec;
  const MaxConcurrent = job.MaxConcurrent ?? 1;
  const TotalCompletions = job.TotalCompletions ?? MaxConcurrent;
  return { ...spec, Mode: { ReplicatedJob: { MaxConcurrent, TotalCompletions } } };
}

function omitDefaults(value: unknown, path: string): unknown {
  const isDefault = DEFAULTS.some(([where, byDefault]) => value === byDefault && where.test(path));
  if (value === null || isDefault || NOT_STORED.test(path)) return undefined;
  if (typeof value !== 'object') return value;
  const inner = Object.entries(value)
    .map(([key, one]) => [key, omitDefaults(one, path ? `${path}.${key}` : key)] as const)
    .filter(([, one]) => one !== undefined);
  if (Array.isArray(value)) return inner.length > 0 ? inner.map(([, one]) => one) : undefined;
  // An empty object only means something in a mode: `Global: {}`.
  if (inner.length === 0 && !path.startsWith('Mode.')) return undefined;
  return Object.fromEntries(inner);
}

type Mutable<T> = T extends object ? { -readonly [K in keyof T]: Mutable<T[K]> } : T;
