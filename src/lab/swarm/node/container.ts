// The container of a node: privileged, with an engine inside, its own disk and a fixed address.
import type { ContainerRuntimeClient } from 'testcontainers';
import type { ContainerSpec, Labels } from '../../engine/api.ts';
import { clientAt, engineEnvironment } from '../../engine/connect.ts';
import { nodeImage } from '../../image/engine-versions.ts';
import type { LabFacts, EngineVersion } from '../../lab.ts';
import { loadTestcontainers } from '../../../support/libraries.cjs';

export type NodeRole = 'manager' | 'worker';

/** A part of a node's disk with a limited size, which a disaster can fill. */
export interface LimitedDisk {
  /** `swarm`: `/var/lib/docker/swarm`. `all`: `/var/lib/docker`, with images, volumes and swarm state. */
  readonly part: 'swarm' | 'all';
  /** Its size. Raft alone allocates two log files of 64 MB. */
  readonly bytes: number;
}

export interface NodeIdentity {
  /** Host name, e.g. `manager-1`. A replacement has the name of the old node. */
  readonly name: string;
  readonly role: NodeRole;
  /** Default: no limit. */
  readonly limitedDisk?: LimitedDisk | undefined;
  /** Whether it gets a disk for its volumes that a power cut can act on, if the engine allows. Default false. */
  readonly hasDataDisk?: boolean | undefined;
}

export interface NodeSpec extends NodeIdentity {
  readonly address: string;
  readonly network: string;
  /** Its disk: the data root of its engine. */
  readonly volume: string;
  /** A container that exists only to mount that volume, and is removed with it. */
  readonly diskHelper?: string | undefined;
  /** Default: the lab's own. */
  readonly engineVersion?: EngineVersion | undefined;
  readonly labels: Labels;
  /** Text of `node-start.sh`. */
  readonly script: string;
}

export const TEMPLATE_MOUNT = '/template';

/** Used for nodes that start at once, and for empty ones that a restore writes to. */
export const nodeContainer = (lab: LabFacts, spec: NodeSpec) =>
  ({
    name: spec.volume,
    Image: nodeImage(lab, spec.engineVersion),
    Hostname: spec.name,
    Entrypoint: ['sh', '-c', spec.script],
    Labels: spec.labels,
    HostConfig: {
      // Reaps the shims of containers that ended.
      Init: true,
      Privileged: true,
      NetworkMode: spec.network,
      Tmpfs: { '/run': 'rw,exec' },
      Binds: [
        `${spec.volume}:/var/lib/docker`,
        `${lab.template}:${TEMPLATE_MOUNT}:ro`,
        ...(lab.layers === undefined ? [] : [`${lab.layers}:${lab.layers}:ro`]),
      ],
      LogConfig: { Type: 'json-file', Config: {} },
    },
    NetworkingConfig: {
      EndpointsConfig: { [spec.network]: { IPAMConfig: { IPv4Address: spec.address } } },
    },
  }) satisfies ContainerSpec;

/** Testcontainers looks for an engine once per process. */
let runtime: Promise<ContainerRuntimeClient> | undefined;

/** @returns the id of the container */
export async function startNodeContainer(lab: LabFacts, spec: NodeSpec): Promise<string> {
  Object.assign(process.env, engineEnvironment(lab.host));
  process.env['TESTCONTAINERS_RYUK_DISABLED'] = 'true';
  const { GenericContainer, getContainerRuntimeClient, Wait } = loadTestcontainers();
  // ~/.testcontainers.properties may name another engine than DOCKER_HOST does.
  runtime ??= getContainerRuntimeClient();
  (await runtime).container.dockerode.modem = clientAt(lab.host).modem;
  const { HostConfig, ...settings } = nodeContainer(lab, spec);
  class NodeContainer extends GenericContainer {
    constructor() {
      super(settings.Image);
      Object.assign(this.createOpts, settings);
      Object.assign(this.hostConfig, HostConfig);
    }
  }
  const container = await new NodeContainer()
    .withNetworkMode(HostConfig.NetworkMode)
    .withAutoCleanup(false)
    .withWaitStrategy(Wait.forListeningPorts())
    .start();
  return container.getId();
}
