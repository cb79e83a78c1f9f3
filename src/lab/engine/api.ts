// Objects of the Docker Engine API. Where dockerode declares an object too loosely, or not at all, the fields that this project uses are here.
// Other fields of a spec are passed on unchanged. Reference: https://docs.docker.com/reference/api/engine/
import type Docker from 'dockerode';

export type Labels = Readonly<Record<string, string>>;
/** By filter name, e.g. `{ label: ['a=b'], status: ['running'] }`. */
export type Filters = Readonly<Record<string, readonly string[]>>;
/** Updates name the version that they are based on; the engine refuses outdated ones. */
export interface ObjectVersion {
  readonly Index: number;
}

export interface EngineInfo {
  /** Stays the same across restarts and addresses. */
  readonly ID: string;
  readonly ServerVersion: string;
  readonly OperatingSystem: string;
  readonly KernelVersion: string;
  /** Of its storage: `overlay2`. */
  readonly Driver?: string;
  readonly DockerRootDir: string;
  /** Host name of its machine. */
  readonly Name: string;
  /** Its clock, as in RFC 3339. */
  readonly SystemTime?: string;
  /** Cores. */
  readonly NCPU: number;
  /** E.g. `x86_64`. */
  readonly Architecture: string;
  /** Of the containers that it runs: `linux` or `windows`. */
  readonly OSType?: string;
  /** E.g. `name=rootless` or `name=userns`. */
  readonly SecurityOptions?: readonly string[] | null;
  /** `none` if the engine may not limit containers. */
  readonly CgroupDriver?: string;
  readonly CgroupVersion?: '1' | '2';
  readonly RegistryConfig?: { readonly Mirrors?: readonly string[] | null } | null;
  /** OCI runtimes, by name. */
  readonly Runtimes?: Readonly<Record<string, unknown>> | null;
  /** Built-in and loaded drivers. An installed plugin may be missing until its first use. */
  readonly Plugins?: Readonly<Partial<Record<'Log' | 'Volume' | 'Network', readonly string[] | null>>>;
  /** Since version 28. */
  readonly FirewallBackend?: { readonly Driver: string };
  /** Of the engine, each `name=value`. */
  readonly Labels?: readonly string[] | null;
  readonly Swarm: {
    readonly NodeID: string;
    readonly LocalNodeState: string;
    readonly ControlAvailable: boolean;
    readonly Error: string;
    readonly RemoteManagers: readonly { readonly Addr: string }[] | null;
    /** On a manager that reaches its cluster. */
    readonly Cluster?: { readonly ID: string; readonly TLSInfo: { readonly TrustRoot: string } };
  };
}

/** Settings of the swarm. */
export type ClusterSpec = ReadonlyDeep<Docker.Spec & { Raft: { SnapshotInterval: number } }>;

export type ClusterInspection = ReadonlyDeep<
  Omit<Docker.Swarm, 'DefaultAddrPool' | 'RootRotationInProgress'>
> & {
  readonly Version: ObjectVersion;
  readonly Spec: ClusterSpec;
  readonly TLSInfo: { readonly TrustRoot: string };
  readonly RootRotationInProgress?: boolean;
  readonly DefaultAddrPool: readonly string[] | null;
};

export interface SwarmInit {
  readonly ListenAddr: string;
  readonly AdvertiseAddr: string;
  readonly DefaultAddrPool?: readonly string[];
  readonly SubnetSize?: number;
  readonly ForceNewCluster?: boolean;
  readonly Spec?: Readonly<Record<string, unknown>>;
}

/** What to replace in addition to the settings. */
export interface SwarmUpdateOptions {
  readonly rotateManagerUnlockKey?: boolean;
}

export interface SwarmJoin {
  readonly ListenAddr: string;
  readonly AdvertiseAddr: string;
  readonly RemoteAddrs: readonly string[];
  readonly JoinToken: string;
  readonly Availability?: 'active' | 'drain';
}

export interface MemberSpec {
  readonly Role: 'manager' | 'worker';
  readonly Availability: string;
  readonly Labels?: Labels;
}

/** A node as the swarm knows it. */
export interface Member {
  readonly ID: string;
  readonly Version: ObjectVersion;
  readonly Spec: MemberSpec;
  readonly Description: {
    readonly Hostname: string;
    readonly Platform?: { readonly Architecture?: string; readonly OS?: string };
    readonly Engine?: { readonly EngineVersion?: string; readonly Labels?: Labels | null };
    readonly Resources?: { readonly GenericResources?: readonly GenericResource[] | null };
  };
  readonly Status: { readonly State: string; readonly Addr?: string };
  readonly ManagerStatus?: {
    readonly Leader?: boolean;
    readonly Reachability?: string;
    readonly Addr?: string;
  };
}

/** The types of dockerode leave out the upper level. */
export interface GenericResource {
  readonly NamedResourceSpec?: { readonly Kind?: string };
  readonly DiscreteResourceSpec?: { readonly Kind?: string };
}

type Attachment = ReadonlyDeep<Docker.NetworkAttachmentConfig> & { readonly Target: string };

export interface Port {
  readonly Protocol?: string;
  readonly TargetPort: number;
  readonly PublishedPort?: number;
  readonly PublishMode?: string;
}

/** `File` is where a secret or a config appears in a task. */
interface SecretReference {
  readonly SecretID: string;
  readonly SecretName: string;
  readonly File?: { readonly Name: string };
}

interface ConfigReference {
  readonly ConfigID: string;
  readonly ConfigName: string;
  readonly File?: { readonly Name: string };
}

export type ServiceMode = ReadonlyDeep<Docker.ServiceMode>;

export interface ServiceMount {
  readonly Type: string;
  readonly Source?: string;
  readonly Target?: string;
  readonly ReadOnly?: boolean;
  readonly VolumeOptions?: {
    readonly Labels?: Labels | null;
    readonly DriverConfig?: { readonly Name?: string; readonly Options?: Labels | null } | null;
  } | null;
}

type TaskContainerSpec = ReadonlyDeep<Omit<Docker.ContainerSpec, 'Mounts' | 'Secrets' | 'Configs'>> & {
  readonly Mounts?: readonly ServiceMount[];
  readonly Secrets?: readonly SecretReference[];
  readonly Configs?: readonly ConfigReference[];
};

export type TaskSpec = ReadonlyDeep<Omit<Docker.ContainerTaskSpec, 'Networks' | 'ContainerSpec'>> & {
  readonly Networks?: readonly Attachment[];
  readonly ContainerSpec?: TaskContainerSpec;
};

export interface ServiceSpec {
  readonly Name: string;
  readonly Labels?: Labels;
  readonly Mode?: ServiceMode;
  readonly UpdateConfig?: object | undefined;
  /** Used by clients before API 1.25 instead of TaskTemplate.Networks. */
  readonly Networks?: readonly Attachment[];
  readonly EndpointSpec?: { readonly Mode?: string; readonly Ports?: readonly Port[] };
  readonly TaskTemplate: TaskSpec;
}

export interface ServiceInspection {
  /** UTC. */
  readonly CreatedAt?: string;
  readonly ID: string;
  readonly Version: ObjectVersion;
  readonly Spec: ServiceSpec;
  readonly Endpoint?: { readonly Ports?: readonly Port[] };
  /** Only on request. */
  readonly ServiceStatus?: { readonly DesiredTasks: number; readonly RunningTasks: number };
  /** Jobs start again under the next index with every update, even of a label. The first index, 0, is omitted. */
  readonly JobStatus?: { readonly JobIteration?: { readonly Index?: number } };
  readonly UpdateStatus?: { readonly State?: string; readonly Message?: string };
}

export interface TaskInspection {
  readonly ID: string;
  readonly ServiceID: string;
  /** UTC, with nanoseconds. */
  readonly CreatedAt?: string;
  readonly NodeID?: string;
  /** Undefined for tasks of global services, and for the first of a job. */
  readonly Slot?: number;
  readonly JobIteration?: { readonly Index?: number };
  readonly DesiredState: string;
  readonly Spec: TaskSpec;
  readonly Status: {
    readonly Timestamp?: string;
    readonly State: string;
    readonly Err?: string;
    readonly ContainerStatus?: { readonly ContainerID?: string };
  };
}

export interface SecretOrConfigSpec {
  readonly Name: string;
  readonly Labels?: Labels | undefined;
  /** Secret driver: a plugin that provides the value. */
  readonly Driver?: { readonly Name: string } | undefined;
  readonly Templating?: { readonly Name: string } | undefined;
  /** Base64. Never returned for secrets. */
  readonly Data?: string | undefined;
}

export interface SecretOrConfig {
  readonly ID: string;
  readonly Spec: SecretOrConfigSpec;
}

export type NetworkInspection = ReadonlyDeep<
  Omit<Docker.NetworkInspectInfo, 'Created' | 'ConfigOnly' | 'Options' | 'Labels'>
> & {
  /** UTC. */
  readonly Created?: string;
  readonly EnableIPv4?: boolean;
  readonly ConfigOnly?: boolean;
  readonly Options?: Labels | null;
  readonly Labels?: Labels | null;
  /** Nodes that this one exchanges addresses with, itself included, if it uses this overlay network. */
  readonly Peers?: readonly { readonly IP: string }[] | null;
};

/** See `NetworkInspection`. */
export type NetworkSpec = Pick<NetworkInspection, 'Name'> & Partial<NetworkInspection>;

export type VolumeSpec = ReadonlyDeep<Docker.VolumeCreateOptions> & { readonly Name: string };

export type VolumeInspection = Readonly<Omit<Docker.VolumeInspectInfo, 'Scope' | 'Labels'>> & {
  /** UTC; not every driver knows it. */
  readonly CreatedAt?: string;
  readonly Labels: Labels | null;
  /** Only for cluster volumes, which a CSI driver provides. */
  readonly ClusterVolume?: object;
};

type ReadonlyDeep<T> = T extends object ? { readonly [K in keyof T]: ReadonlyDeep<T[K]> } : T;

export type ContainerSpec = ReadonlyDeep<Docker.ContainerCreateOptions> & {
  readonly Image: string;
  readonly HostConfig?: { readonly CgroupnsMode?: 'private' | 'host' };
};
export type ContainerSummary = Docker.ContainerInfo;
export type ContainerInspection = Docker.ContainerInspectInfo;

/** Which lines of a log: the last `tail`, and of these the ones before `until`, in seconds since 1970. */
export interface LogLines {
  readonly tail?: number;
  readonly since?: number;
  readonly until?: number;
}

export interface ContainerStats {
  /** In nanoseconds. */
  readonly cpu_stats: { readonly cpu_usage: { readonly total_usage: number } };
}

/** A path in the layer of a container: 0 changed, 1 added, 2 removed. */
export interface LayerChange {
  readonly Path: string;
  readonly Kind: 0 | 1 | 2;
}

export type ImageInspection = Docker.ImageInspectInfo;
/** What a registry has under a name. */
export interface RegistryInspection {
  readonly Platforms?: readonly { readonly architecture: string; readonly os: string }[] | null;
}
export type ImageSummary = Pick<Docker.ImageInfo, 'Id' | 'RepoTags'>;
export type PluginInspection = Pick<Docker.PluginInfo, 'Name' | 'Enabled'>;
