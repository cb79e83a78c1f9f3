// Reads what runs on a swarm as a compose file would have it: services, and containers that no swarm has started.
import type { ContainerInspection, ImageInspection, ServiceSpec } from '../../../lab/engine/api.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { MountFacts, PortFacts } from '../../../project/compose/facts.ts';
import { commandOf, textsOf } from '../../../project/compose/raw.ts';
import type { Service } from '../../../project/compose/service.ts';
import { listOwn } from '../../deploy/containers.ts';
import { serviceOf } from '../../../lab/swarm/service/containers.ts';

export interface Started {
  /** Of its stack, or of its project in `docker compose`; empty for a service or container that was started by itself. */
  readonly stack: string;
  readonly fullName: string;
  readonly service: Service;
}

export async function listServices(swarm: Pick<Swarm, 'manager' | 'nodes'>): Promise<Started[]> {
  const { engine } = await swarm.manager();
  const services = (await engine.services.list()).map(({ Spec }) => ofSwarm(Spec));
  const containers = await Promise.all(swarm.nodes.map((node) => readContainers(node.engine)));
  return [...services, ...containers.flat()];
}

const NAMESPACE = 'com.docker.stack.namespace';

function ofSwarm({ Name, Labels = {}, Mode = {}, EndpointSpec = {}, TaskTemplate }: ServiceSpec): Started {
  const {
    Image = '',
    Command,
    Args,
    Env,
    Mounts = [],
    Secrets = [],
    Configs = [],
  } = TaskTemplate.ContainerSpec ?? {};
  return {
    stack: Labels[NAMESPACE] ?? '',
    fullName: Name,
    service: {
      ...NOTHING,
      // The CLI adds the digest, if a registry has it.
      image: Image.replace(/@sha256:.*$/, ''),
      entrypoint: commandOf(Command),
      command: commandOf(Args),
      environment: textsOf(Env),
      labels: Labels,
      mounts: Mounts.map(({ Type, Source = '', Target = '', ReadOnly = false }) =>
        mountOf(Type, Source, Target, ReadOnly),
      ),
      ports: (EndpointSpec.Ports ?? []).map(({ TargetPort, PublishedPort, Protocol, PublishMode }) => ({
        target: TargetPort,
        published: PublishedPort,
        protocol: (Protocol ?? 'tcp') as PortFacts['protocol'],
        mode: PublishMode === 'host' ? 'host' : 'ingress',
      })),
      secrets: Secrets.map(({ SecretName }) => SecretName),
      configs: Configs.map(({ ConfigName }) => ConfigName),
      objectMounts: [],
      mode:
        Object.keys(Mode)[0]
          ?.replace(/(?=Job$)/, '-')
          .toLowerCase() ?? '',
      replicas: Mode.Replicated?.Replicas,
    },
  };
}

/** Those of `docker compose`, and those with a name of their own: see `name_after_service` in engine.py. */
const readContainers = async (engine: Engine): Promise<Started[]> =>
  Promise.all(
    (await listOwn(engine)).map(async ({ Id, ImageID }) =>
      ofContainer(await engine.containers.inspect(Id), await engine.images.inspect(ImageID)),
    ),
  );

function ofContainer({ Config, HostConfig, Mounts }: ContainerInspection, image: ImageInspection): Started {
  const { Labels, Image, Env } = Config;
  const bindings = Object.entries((HostConfig.PortBindings ?? {}) as Bindings);
  /** What the image starts by itself tells nothing about the service. */
  const own = (command: unknown, usual: unknown): string =>
    commandOf(command) === commandOf(usual) ? '' : commandOf(command);
  return {
    stack: Labels['com.docker.compose.project'] ?? '',
    fullName: serviceOf(Config),
    service: {
      ...NOTHING,
      image: Image,
      entrypoint: own(Config.Entrypoint, image.Config.Entrypoint),
      command: own(Config.Cmd, image.Config.Cmd),
      environment: textsOf(Env),
      labels: Labels,
      mounts: Mounts.map(({ Type, Name, Source, Destination, RW }) =>
        mountOf(Type ?? '', Type === 'volume' ? (Name ?? '') : Source, Destination, !RW),
      ),
      ports: bindings.flatMap(([name, ports]) => {
        const [target, protocol = 'tcp'] = name.split('/');
        return (ports ?? []).map(({ HostPort }) => ({
          target: Number(target),
          published: Number(HostPort) || undefined,
          protocol: protocol as PortFacts['protocol'],
          mode: 'host' as const,
        }));
      }),
    },
  };
}

type Bindings = Readonly<Record<string, readonly { readonly HostPort?: string }[] | null>>;

const NOTHING = {
  networks: [],
  secrets: [],
  configs: [],
  objectMounts: [],
  constraints: [],
  reserves: [],
  mode: '',
  endpointMode: '',
  replicas: undefined,
  maxPerNode: 0,
  logDriver: undefined,
};

/** Engines name a volume without a name so. */
const ANONYMOUS = /^[0-9a-f]{64}$/;

function mountOf(type: string, source: string, target: string, readOnly: boolean): MountFacts {
  if (type === 'volume' && (source === '' || ANONYMOUS.test(source)))
    return { kind: 'anonymous', source: '', target, readOnly };
  const kind = type === 'volume' || type === 'bind' || type === 'tmpfs' ? type : 'other';
  return { kind, source, target, readOnly };
}
