// What a drill changes in a project: only what the lab doesn't have, or must not touch. Each difference from the user's machine is reported.
import { describeTestFiles } from '../../../project/compose/test-files.ts';
import { kernelSettingsOf } from '../../../databases/recognise.ts';
import { describeIgnored, type ServiceFacts, type StackFacts } from '../../../project/compose/facts.ts';
import { type Fields, fieldsOf, listOf, textOf } from '../../../project/compose/raw.ts';
import { rehearsedTarget } from '../../../project/drill-file/other-images.ts';
import type { AddedVolumes } from '../../../project/drill-file/targets.ts';
import { needsOfReplaced, replacedVolume } from '../adapt.ts';
import { manual, type Need, type ReportChange, requiredBy, type Requirement } from '../requirement.ts';
import { SERVICE_LABEL } from '../../../lab/swarm/service/containers.ts';
import { adaptNetworks } from './adapt-networks.ts';
import { withoutMachine, withoutPrivileged } from './without-machine.ts';
import { type Reach, reachOf, serviceWithReach } from '../reach.ts';

export interface NodeFacts {
  readonly processors: number;
  /** The subnets that it has routes to, such as `172.17.0.0/16`. */
  readonly subnets: readonly string[];
}

interface AdaptOptions {
  readonly node: NodeFacts;
  /** Full names of the services that the drill does not run. */
  readonly leftOut: ReadonlySet<string>;
  /** The keys of `allow`: these services stay privileged. Default none. */
  readonly allowed?: readonly string[] | undefined;
  readonly addedVolumes?: AddedVolumes | undefined;
  readonly reach?: Reach | undefined;
}

export interface AdaptedProject {
  /** A compose file, as data. All its volumes are external: the drill fills them before Compose sees them. */
  readonly config: Fields;
  /** Full names of these volumes. */
  readonly volumes: readonly string[];
  /** What is not as in the user's files, one sentence each. */
  readonly differences: readonly string[];
  /** What a real machine needs to run the files unchanged. */
  readonly requirements: readonly Requirement[];
}

export function adaptProject(
  stack: StackFacts,
  { node, leftOut, allowed = [], addedVolumes, reach }: AdaptOptions,
): AdaptedProject {
  const { name, services: written, secrets, configs } = stack.project?.config ?? {};
  const { networks, readdressed, differences, requirements } = adaptNetworks(stack, node.subnets);
  const running = stack.services.filter(({ fullName }) => !leftOut.has(fullName));
  const volumes: Record<string, Fields> = {};
  for (const volume of stack.volumes) {
    const isInMemory = volume.driverOptions['type'] === 'tmpfs';
    volumes[volume.name] = isInMemory ? volume.fields : { name: volume.fullName, external: true };
    const replaced = replacedVolume(volume);
    if (replaced === undefined) continue;
    differences.push(`${volume.name}: a local volume in the lab instead of ${replaced}`);
    requirements.push(...requiredBy('volume', volume.name, needsOfReplaced(volume)));
  }
  const services: Record<string, Fields> = {};
  for (const service of stack.services) {
    const report: ReportChange = (difference, ...needs) => {
      differences.push(`${service.name}: ${difference}`);
      requirements.push(...requiredBy('service', service.name, needs));
    };
    if (!running.includes(service)) {
      report('not started, because the drill leaves it out');
      continue;
    }
    const added = addedVolumes?.get(service.fullName) ?? new Map<string, string>();
    for (const volume of added.keys()) volumes[volume] = { name: volume, external: true };
    const alone = forKernel(
      withoutAbsent(fieldsOf(written), service.name, { running, report }),
      service,
      report,
    );
    requirements.push(...requiredBy('service', service.name, externalAddressesOf(alone, stack)));
    const portable = withoutMachine(withoutAddresses(alone, readdressed), node, report);
    const isAllowed = allowed.includes(service.name) || allowed.includes(service.fullName);
    const inLab = isAllowed ? portable : withoutPrivileged(portable, report);
    const own = reachOf(service.fullName, reach);
    services[service.name] = asDeployed(own ? serviceWithReach(inLab, own) : inLab, service, added);
  }
  return {
    config: {
      name,
      services,
      volumes,
      networks,
      secrets: withDrillValues(secrets),
      configs: withDrillValues(configs),
    },
    volumes: Object.values(volumes).flatMap((one) => (one.external === true ? textOf(one.name) : [])),
    differences: [...differences, ...describeIgnored(stack), ...describeTestFiles(stack)],
    requirements,
  };
}

/** Where the value of an external secret or config is on the node: Compose knows them only as files. */
export const valuePathOf = (fullName: string): string => `/var/lib/swarm-drill/values/${fullName}`;

const withDrillValues = (objects: unknown): Fields =>
  Object.fromEntries(
    Object.entries(fieldsOf(objects)).map(([key, one]) => {
      const { external, name } = fieldsOf(one);
      return [key, external === true ? { file: valuePathOf(textOf(name) || key) } : one];
    }),
  );

/** @param added by name, the path of each volume that the drill gives the service */
function asDeployed(fields: Fields, service: ServiceFacts, added: ReadonlyMap<string, string>): Fields {
  const { image, fullName } = service;
  const paths = [...added.values()];
  const mounts = listOf(fields.volumes)
    .map(fieldsOf)
    .map((one) => ({ ...one, target: rehearsedTarget(service, textOf(one.target)) }));
  return {
    ...fields,
    // `docker save` loses digests; the right image was found before.
    image: image.split('@')[0],
    // Checks and expectations find its containers as those of a stack.
    labels: { ...fieldsOf(fields.labels), [SERVICE_LABEL]: fullName },
    volumes: [
      ...mounts.filter(({ target }) => !paths.includes(target.replace(/(?<=.)\/$/, ''))),
      ...[...added].map(([source, target]) => ({ type: 'volume', source, target })),
    ],
    // Its profile is on, and the lab has its image, or builds it.
    profiles: undefined,
    build: undefined,
    pull_policy: undefined,
    platform: undefined,
    develop: undefined,
    // Compose has read it, and newer versions keep its name.
    label_file: undefined,
  };
}

function forKernel(fields: Fields, service: ServiceFacts, report: ReportChange): Fields {
  const settings = kernelSettingsOf(service);
  if (!settings) return fields;
  report(settings.difference);
  return { ...fields, environment: { ...fieldsOf(fields.environment), ...settings.variables } };
}

interface Others {
  readonly running: readonly ServiceFacts[];
  readonly report: ReportChange;
}

/** Returns the service without its ties to services that don't run, and to containers of other projects. */
function withoutAbsent(all: Fields, name: string, { running, report }: Others): Fields {
  const fields = fieldsOf(all[name]);
  const runs = (entry: unknown): boolean => running.some((one) => one.name === textOf(entry).split(':')[0]);
  const isAbsent = (mode: unknown): boolean => {
    const [kind, other] = textOf(mode).split(':');
    if (kind === 'container') return !running.some(({ inProject }) => inProject?.hosts[0] === other);
    return kind === 'service' && !runs(other);
  };
  const owner = textOf(fields.network_mode).split(':')[1] ?? '';
  if (isAbsent(fields.network_mode))
    report(
      `uses its own network instead of sharing the network of ${owner}`,
      manual(`the running container ${owner}, whose network it shares`),
    );
  return {
    ...fields,
    depends_on: Object.fromEntries(
      Object.entries(fieldsOf(fields.depends_on)).filter(([other]) => runs(other)),
    ),
    links: fields.links && listOf(fields.links).filter(runs),
    volumes_from: fields.volumes_from && listOf(fields.volumes_from).filter(runs),
    external_links: undefined,
    ...Object.fromEntries(
      ['pid', 'ipc'].flatMap((field) => (isAbsent(fields[field]) ? [[field, undefined]] : [])),
    ),
    ...(isAbsent(fields.network_mode) && {
      network_mode: undefined,
      networks: inPlaceOf(owner, fieldsOf(all[owner])),
    }),
  };
}

/** Others reach the service under the name of the one whose network it shared. */
const inPlaceOf = (owner: string, { networks = { default: null }, container_name: host }: Fields): Fields =>
  Object.fromEntries(
    Object.keys(fieldsOf(networks)).map((network) => [network, { aliases: [owner, host].filter(Boolean) }]),
  );

/** Returns the fixed addresses of a service in external networks, which `withoutAddresses` always removes. */
const externalAddressesOf = (fields: Fields, { networks }: StackFacts): Need[] =>
  networks
    .filter(({ isExternal }) => isExternal)
    .flatMap(({ name, fullName }) => {
      const settings = fieldsOf(fieldsOf(fields.networks)[name]);
      const addresses = [settings.ipv4_address, settings.ipv6_address].map(textOf).filter(Boolean);
      return addresses.map((address): Need => ({ kind: 'fixed-address', network: fullName, address }));
    });

/** @param readdressed networks that have another subnet in the lab. No network has IPv6 there */
function withoutAddresses(fields: Fields, readdressed: ReadonlySet<string>): Fields {
  if (fields.networks === undefined) return fields;
  const networks = Object.entries(fieldsOf(fields.networks)).map(([name, settings]) => [
    name,
    {
      ...fieldsOf(settings),
      ipv6_address: undefined,
      ...(readdressed.has(name) && { ipv4_address: undefined }),
    },
  ]);
  return { ...fields, networks: Object.fromEntries(networks) as Fields };
}
