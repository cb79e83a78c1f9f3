// Reads a service from each compose file, and merges them as Docker does.
import { posix } from 'node:path';
import { kindOfImage, kindOfService } from '../../databases/recognise.ts';
import { readMount, readPorts } from './entries.ts';
import { readEnvironment } from './environment.ts';
import type { MountFacts, ObjectMount, Position, PortFacts, ServiceFacts } from './facts.ts';
import type { ComposeFile } from './load-compose-files.ts';
import { commandOf, fieldsOf, isFields, listOf, textOf, textsOf } from './raw.ts';
import { backupReason, schedulerReason } from './roles.ts';
import { knowSecrets } from '../../support/redaction/names.ts';
import { secretsIn } from '../../support/redaction/passwords.ts';

type Derived = 'run' | 'name' | 'fullName' | 'database' | 'backsUp' | 'schedules' | 'position';
type WithDefault = 'mode' | 'endpointMode' | 'replicas';

/** Until all files are merged, what none of them says is empty or undefined. */
export interface Service extends Omit<ServiceFacts, Derived | WithDefault> {
  readonly command: string;
  readonly entrypoint: string;
  readonly mode: string;
  readonly endpointMode: string;
  readonly replicas: number | undefined;
}

export async function readService(name: string, file: ComposeFile): Promise<Service> {
  const { folder, env, notes } = file;
  const service = fieldsOf(fieldsOf(file.content.services)[name]);
  const deploy = fieldsOf(service.deploy);
  const placement = fieldsOf(deploy.placement);
  /** Reports the entries that Docker refuses, and leaves them out. */
  const readEach = <T extends object>(field: string, read: (entry: unknown) => T | string): T[] =>
    listOf(service[field]).flatMap((entry, index) => {
      const result = read(entry);
      if (typeof result !== 'string') return [result];
      notes.refused(
        `service ${name}: ${field}: ${result}`,
        file.positionOf(['services', name, field, index]),
      );
      return [];
    });
  return {
    image: textOf(service.image),
    user: textOf(service.user) || undefined,
    command: commandOf(service.command),
    entrypoint: commandOf(service.entrypoint),
    environment: await readEnvironment(name, file),
    labels: textsOf(deploy.labels),
    mounts: readEach('volumes', (entry) => readMount(entry, folder, env)),
    ports: readEach('ports', readPorts).flat(),
    networks: isFields(service.networks)
      ? Object.keys(service.networks)
      : listOf(service.networks).map(textOf),
    secrets: sourcesOf(service.secrets),
    configs: sourcesOf(service.configs),
    objectMounts: [...mountsOf('secrets', service.secrets), ...mountsOf('configs', service.configs)],
    mode: textOf(deploy.mode),
    endpointMode: textOf(deploy.endpoint_mode),
    replicas: deploy.replicas === undefined ? undefined : Number(deploy.replicas),
    constraints: listOf(placement.constraints).map(textOf),
    maxPerNode: Number(placement.max_replicas_per_node) || 0,
    reserves: Object.keys(fieldsOf(fieldsOf(deploy.resources).reservations)),
    logDriver: textOf(fieldsOf(service.logging).driver) || undefined,
  };
}

const sourcesOf = (entries: unknown): string[] =>
  listOf(entries).map((entry) => textOf(isFields(entry) ? entry.source : entry));

const mountsOf = (kind: ObjectMount['kind'], entries: unknown): ObjectMount[] =>
  listOf(entries).map((entry) => {
    const { source = entry, target } = fieldsOf(entry);
    const directory = kind === 'secrets' ? '/run/secrets' : '/';
    return {
      kind,
      source: textOf(source),
      target: posix.resolve(directory, textOf(target) || textOf(source)),
    };
  });

/**
 * Empty fields of the later file change nothing. Mounts replace each other by target, ports by the published number (so 53/udp
 * replaces 53/tcp), and constraints add up: see `mergeServices` in docker/cli.
 */
export const mergeServices = (base: Service, later: Service): Service => ({
  image: later.image || base.image,
  user: later.user ?? base.user,
  command: later.command || base.command,
  entrypoint: later.entrypoint || base.entrypoint,
  environment: mergeValues(base.environment, later.environment),
  labels: { ...base.labels, ...later.labels },
  mounts: replaceByKey<MountFacts>(base.mounts, later.mounts, ({ target }) => target),
  ports: replaceByKey<PortFacts>(base.ports, later.ports, ({ published }) => published),
  networks: union(base.networks, later.networks),
  secrets: union(base.secrets, later.secrets),
  configs: union(base.configs, later.configs),
  objectMounts: replaceByKey(
    base.objectMounts,
    later.objectMounts,
    ({ kind, source }) => `${kind} ${source}`,
  ),
  mode: later.mode || base.mode,
  endpointMode: later.endpointMode || base.endpointMode,
  replicas: later.replicas ?? base.replicas,
  constraints: [...base.constraints, ...later.constraints],
  reserves: union(base.reserves, later.reserves),
  maxPerNode: later.maxPerNode || base.maxPerNode,
  logDriver: later.logDriver ?? base.logDriver,
});

const union = (base: readonly string[], later: readonly string[]): string[] => [
  ...new Set([...base, ...later]),
];

const mergeValues = (
  base: Readonly<Record<string, string>>,
  later: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> => ({
  ...base,
  ...Object.fromEntries(Object.entries(later).filter(([name, value]) => value !== '' || !(name in base))),
});

/** Docker looks for duplicates only if the first file has entries. */
const replaceByKey = <T>(
  base: readonly T[],
  later: readonly T[],
  keyOf: (entry: T) => unknown,
): readonly T[] =>
  base.length === 0
    ? later
    : [...new Map([...base, ...later].map((entry) => [keyOf(entry), entry])).values()];

/** Returns the merged services with what they are. */
export function describeServices(
  stack: string,
  services: ReadonlyMap<string, Service>,
  positionOf: (service: string) => Position,
): readonly ServiceFacts[] {
  const runOf = ({ entrypoint, command }: Service): string => `${entrypoint} ${command}`;
  // Compose names an image that it builds after the project, which may be called `backup-site`.
  const reasonOf = (name: string, service: Service): string | undefined =>
    backupReason(name, {
      ...service,
      run: runOf(service),
      image: service.image === `${stack}-${name}` ? name : service.image,
    });
  const kinds = [...services].flatMap(([name, service]) =>
    reasonOf(name, service) ? [] : (kindOfImage(service.image) ?? []),
  );
  return [...services].map(([name, service]) => {
    const { command: _, entrypoint: __, ...rest } = service;
    const facts = { ...rest, run: runOf(service) };
    knowSecrets(secretsIn(service.environment));
    const backsUp = reasonOf(name, service);
    return {
      ...facts,
      name,
      fullName: `${stack}_${name}`,
      database: backsUp === undefined ? kindOfService({ ...facts, name }, kinds) : undefined,
      networks: service.networks.length > 0 ? service.networks : ['default'],
      mode: (service.mode || 'replicated') as ServiceFacts['mode'],
      replicas: service.replicas ?? 1,
      endpointMode: service.endpointMode === 'dnsrr' ? 'dnsrr' : 'vip',
      backsUp,
      schedules: schedulerReason(service),
      position: positionOf(name),
    };
  });
}
