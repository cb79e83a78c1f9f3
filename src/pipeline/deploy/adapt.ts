// What a drill changes in a stack. One more compose file is merged over the user's own; what a compose file
// can't take away is changed in the deployed services. Each difference from the user's own swarm is reported.
import { kernelSettingsOf } from '../../databases/recognise.ts';
import type { ServiceSpec, TaskSpec } from '../../lab/engine/api.ts';
import type { ObjectFacts, ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { isPerTask } from '../../project/mounts/data.ts';
import { textOf } from '../../project/compose/raw.ts';
import { movedMountOf, rehearsedTarget } from '../../project/drill-file/other-images.ts';
import { describeTestFiles } from '../../project/compose/test-files.ts';
import { mountsDevice } from './devices.ts';
import {
  manual,
  type Need,
  needsOfLogDriver,
  needsOfNetworkDriver,
  requiredBy,
  type Requirement,
} from './requirement.ts';
import { type Reach, reachOf, taskWithReach } from './reach.ts';

export interface AdaptOptions {
  /** Virtual IPs and the routing mesh work only with IPVS. */
  readonly hasIpvs: boolean;
  /** Without it, encrypted networks carry nothing from one node to another. */
  readonly hasEsp: boolean;
  /** Full names of the services that the drill does not run. */
  readonly leftOut: ReadonlySet<string>;
  /** By the full name of a service, constraints that no node of the drill can meet. */
  readonly dropped: ReadonlyMap<string, readonly string[]>;
  readonly reach?: Reach | undefined;
}

export function adaptStack(stack: StackFacts, options: AdaptOptions) {
  const services: Record<string, object> = {};
  const volumes: Record<string, object> = {};
  const networks: Record<string, object> = {};
  /** Changes of deployed services, by their full names. */
  const edits = new Map<string, (spec: ServiceSpec) => ServiceSpec>();
  /** What is not as in the user's files, one sentence each. */
  const differences = describeTestFiles(stack);
  /** What a real swarm needs to run the files unchanged. */
  const requirements: Requirement[] = [];

  for (const service of stack.services) {
    const { name, fullName, image, mode, replicas } = service;
    const isLeftOut = options.leftOut.has(fullName);
    if (isLeftOut) differences.push(`${name}: not started, because the drill leaves it out`);
    const changes = isLeftOut ? [] : changesOf(service, options);
    differences.push(
      ...changes.flatMap(({ difference }) => (difference === undefined ? [] : `${name}: ${difference}`)),
    );
    requirements.push(...changes.flatMap(({ needs = [] }) => requiredBy('service', name, needs)));
    // The swarm would replace the tasks of a service that is edited one by one, and wait for each to run: it has none until then.
    const startsEmpty = changes.length > 0 && mode === 'replicated';
    if (changes.length > 0)
      edits.set(fullName, (spec) => {
        const full = startsEmpty ? { ...spec, Mode: { Replicated: { Replicas: replicas } } } : spec;
        return changes.reduce((changed, { edit }) => edit(changed), full);
      });
    const ofCluster = service.mounts.filter(({ isOfCluster }) => isOfCluster);
    if (ofCluster.length > 0 && !isLeftOut) {
      differences.push(`${name}: uses local volumes instead of cluster volumes`);
      requirements.push(...requiredBy('service', name, [manual('the CSI plugin of its cluster volumes')]));
    }
    const mounted = ofCluster.map(({ source, target }) => (source === '' ? target : `${source}:${target}`));
    const forKernel = isLeftOut ? undefined : kernelSettingsOf(service);
    if (forKernel) differences.push(`${name}: ${forKernel.difference}`);
    services[name] = {
      // `docker save` loses digests; the right image was found before.
      ...((image.includes('@') || service.replaces !== undefined) && { image: image.split('@')[0] }),
      // In the short form: the long one needs a newer version of the file format.
      ...(mounted.length > 0 && { volumes: mounted }),
      ...(forKernel && { environment: forKernel.variables }),
      ...(startsEmpty && { deploy: { replicas: 0 } }),
    };
  }
  for (const volume of stack.volumes) {
    const { name, fullName } = volume;
    const replaced = replacedVolume(volume);
    if (replaced === undefined) continue;
    volumes[name] = fullName === `${stack.name}_${name}` ? {} : { name: fullName };
    differences.push(`${name}: a local volume instead of ${replaced}`);
    requirements.push(...requiredBy('volume', name, needsOfReplaced(volume)));
  }
  for (const network of stack.networks) {
    const adapted = adaptNetwork(network, options.hasEsp);
    if (!adapted) continue;
    networks[network.name] = adapted.fields;
    differences.push(`${network.name}: ${adapted.difference}`);
    requirements.push(...requiredBy('network', network.name, adapted.needs));
  }
  const { version } = stack;
  return {
    /** A compose file, as data. */
    overlay: { ...(version !== undefined && { version }), services, volumes, networks },
    edits,
    differences,
    requirements,
  };
}

/**
 * Returns what the volume is in production if the lab can't have it: it has neither production's plugins nor access to its shares.
 * Options may contain a password and are not repeated.
 */
export function replacedVolume({
  isExternal,
  driver = 'local',
  driverOptions,
  fields,
  fullName,
}: ObjectFacts): string | undefined {
  const { type, device } = driverOptions;
  if (isPerTask(textOf(fields.name)) && !isPerTask(fullName)) return 'one for each task';
  if (isExternal || type === 'tmpfs' || (driver === 'local' && device === undefined)) return undefined;
  if (driver !== 'local') return `one of the driver ${driver}`;
  return type === undefined || type === 'none' ? `the directory ${device}` : `a share (${type})`;
}

/** Returns what a volume needs that `replacedVolume` names. A restore creates a missing directory itself. */
export function needsOfReplaced({ driver = 'local', driverOptions: { type = 'none' } }: ObjectFacts): Need[] {
  if (driver !== 'local') return [{ kind: 'driver', type: 'Volume', name: driver }];
  return type === 'none' ? [] : [manual(`access to its ${type} file system`)];
}

function adaptNetwork(
  { isExternal, driver = 'overlay', driverOptions, fields }: ObjectFacts,
  hasEsp: boolean,
) {
  const { driver: _, driver_opts: options = {}, ipam: __, ...others } = fields;
  if (isExternal) return undefined;
  if (driver !== 'overlay')
    return {
      fields: others,
      difference: `uses the overlay driver instead of ${driver}`,
      needs: needsOfNetworkDriver(driver, driverOptions),
    };
  const { encrypted, ...rest } = options as { encrypted?: unknown };
  if (encrypted === undefined || hasEsp) return undefined;
  const difference = 'not encrypted: this kernel has no ESP';
  return {
    fields: { ...fields, driver_opts: rest },
    difference,
    needs: [manual('a kernel with IPsec (ESP)')],
  };
}

/** A change of a service so that it runs in a lab, with its sentence for the report. */
interface Change {
  readonly difference?: string;
  readonly needs?: readonly Need[];
  readonly edit: (spec: ServiceSpec) => ServiceSpec;
}

function changesOf(service: ServiceFacts, { hasIpvs, dropped, reach }: AdaptOptions): readonly Change[] {
  const { ports, mode, replicas, endpointMode, reserves, maxPerNode, logDriver, fullName } = service;
  // A job, or a service without tasks, answers no requests.
  const answers = !mode.endsWith('job') && replicas > 0;
  const throughHost = !hasIpvs && answers && ports.some((port) => port.mode === 'ingress');
  const isFixed = ports.some(({ published }) => published !== undefined);
  const production = dropped.get(fullName) ?? [];
  const own = reachOf(fullName, reach);
  const changes: readonly (Change | false)[] = [
    !hasIpvs &&
      answers &&
      endpointMode === 'vip' && {
        difference: 'its name resolves to its tasks instead of a virtual IP: this kernel has no IPVS',
        edit: (spec) => ({ ...spec, EndpointSpec: { ...spec.EndpointSpec, Mode: 'dnsrr' } }),
      },
    throughHost && {
      difference: 'its ports are published only on the node that runs it: this kernel has no IPVS',
      edit: ({ EndpointSpec, ...spec }) => ({
        ...spec,
        EndpointSpec: {
          ...EndpointSpec,
          Ports: EndpointSpec?.Ports?.map((port) => ({ ...port, PublishMode: 'host' })) ?? [],
        },
      }),
    },
    throughHost &&
      isFixed &&
      mode === 'replicated' &&
      replicas > 1 && {
        difference: `1 task instead of ${replicas}: two can't publish the same port on one node`,
        edit: (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 1 } } }),
      },
    production.length > 0 && {
      difference: `runs without the placement constraint ${production.join(' and ')}, which refers to a production node`,
      needs: [manual(`a node where ${production.join(' and ')}`)],
      edit: inTask(({ Placement, ...task }) => ({
        ...task,
        Placement: {
          ...Placement,
          Constraints: Placement?.Constraints?.filter((one) => !production.includes(one)) ?? [],
        },
      })),
    },
    maxPerNode > 0 &&
      maxPerNode < replicas && {
        difference: `more than ${maxPerNode} of its tasks may run on one node`,
        needs: [manual(`${Math.ceil(replicas / maxPerNode)} nodes for its ${replicas} replicas`)],
        edit: inTask(({ Placement, ...task }) => ({ ...task, Placement: { ...Placement, MaxReplicas: 0 } })),
      },
    reserves.length > 0 && {
      difference: `reserves no ${reserves.map((what) => RESOURCES[what] ?? what).join(' and no ')}`,
      needs: reserves.map((what) => manual(`the ${RESOURCES[what] ?? what} that it reserves`)),
      edit: inTask(({ Resources: { Reservations: _, ...limits } = {}, ...task }) => ({
        ...task,
        Resources: limits,
      })),
    },
    logDriver !== undefined &&
      !LOGS_OF_THE_ENGINE.has(logDriver) && {
        difference: `logs locally instead of to ${logDriver}`,
        needs: needsOfLogDriver(logDriver),
        edit: inTask(({ LogDriver: _, ...task }) => task),
      },
    ...service.mounts
      .filter(({ kind, source }) => kind === 'bind' && mountsDevice(source))
      .map(({ source, target }): Change => ({
        difference: `has no device ${source}`,
        needs: [{ kind: 'device', path: source, isOptional: true }],
        edit: inTask(({ ContainerSpec, ...task }) => ({
          ...task,
          ContainerSpec: {
            ...ContainerSpec,
            Mounts: ContainerSpec?.Mounts?.filter(({ Target }) => Target !== target) ?? [],
          },
        })),
      })),
    // The report of the rehearsal names it.
    movedMountOf(service) !== undefined && {
      edit: inTask(({ ContainerSpec, ...task }) => ({
        ...task,
        ContainerSpec: {
          ...ContainerSpec,
          Mounts:
            ContainerSpec?.Mounts?.map((one) => ({
              ...one,
              Target: rehearsedTarget(service, one.Target ?? ''),
            })) ?? [],
        },
      })),
    },
    // The storage reports its servers once, not for each service.
    own !== undefined && { edit: inTask((task) => taskWithReach(task, own)) },
  ];
  return changes.filter((change) => change !== false);
}

const RESOURCES: Readonly<Record<string, string>> = { cpus: 'CPUs', generic_resources: 'devices' };

/** Log drivers that need no plugin and no other machine. */
export const LOGS_OF_THE_ENGINE: ReadonlySet<string> = new Set(['json-file', 'local', 'none']);

const inTask =
  (edit: (task: TaskSpec) => TaskSpec): Change['edit'] =>
  (spec) => ({ ...spec, TaskTemplate: edit(spec.TaskTemplate) });
