// Types of the lab: an engine on which drills may create and destroy anything. open.ts opens one.
import type { EngineVersion } from '../support/engine-version.ts';
import type { Blame } from '../support/errors.ts';

export type { EngineVersion };

/** What a process needs to use a lab. Plain data, to be passed to other processes. */
export interface LabFacts {
  /** In the form of DOCKER_HOST, e.g. `unix:///…/docker.sock`. */
  readonly host: string;
  /** The address that the user gave, if it is not `host`: `ssh://…`, or a docker context. */
  readonly address?: string | undefined;
  readonly kind: 'embedded' | 'engine';
  /** For the report: which engine it is, and what isolates it. */
  readonly description: string;
  /** Set if the lab gives way to an engine that is in use. */
  readonly limits?: LabLimits | undefined;
  /** Path of the engine's log, if this program started the engine. */
  readonly log?: string;
  /** Root directory of the engine on this machine, if it is here: `proc/<pid>/root` in it has a container's files. */
  readonly root?: string;
  /** Where its volumes are for programs that need the path of their working directory: nobody can name one below `root`. */
  readonly volumes?: string;
  /**
   * The engine's data root, if a bind mount of that path is known to reach it. Docker Desktop under WSL would look it up in the user's
   * distribution instead. Default: volumes are only mounted by name.
   */
  readonly dataRoot?: string | undefined;
  /** A folder of the engine's machine to which the template has links. Nodes mount it at the same path. */
  readonly layers?: string;
  readonly images: readonly ImageFact[];
  /** The volume with the unpacked workload images, from which the disks of nodes are made. */
  readonly template: string;
  /** What the kernel under the nodes can do. Default: not known, which counts as nothing. */
  readonly kernel?: readonly KernelFeature[];
  /** Requested engine versions that could not be prepared. */
  readonly missingEngines?: readonly MissingEngine[];
  /** Requested images that were not found. */
  readonly missingImages?: readonly MissingImage[];
}

/** Of an embedded lab with low priority. */
export interface LabLimits {
  /** The name of its cgroup. */
  readonly cgroup: string;
  /** Undefined if the kernel offers no memory controller. */
  readonly memoryBytes: number | undefined;
}

/**
 * Without `ip_vs`, virtual IPs and the routing mesh carry no traffic, although everything looks healthy. Without `esp`, encrypted overlay
 * networks carry none between nodes.
 */
export type KernelFeature = 'overlay' | 'vxlan' | 'ip_vs' | 'esp';

export interface MissingImage {
  readonly name: string;
  /** What each source said. */
  readonly reason: string;
  /** `finding` if a real recovery would fail, too: the registry refuses the image, or its tag has moved. */
  readonly blame: Blame;
  /** What brings it, if the reason tells. */
  readonly hint?: string | undefined;
}

export interface MissingEngine {
  readonly version: string;
  readonly reason: string;
  /** Set if the image was only to be pulled: what to do. */
  readonly hint?: string;
}

/** An open lab; disposing it closes it. */
export interface Lab extends LabFacts, AsyncDisposable {}

export interface LabOptions {
  /** Whether the lab outlives this process. */
  readonly keep?: boolean;
  /** Images that the drills need beyond those of nodes and helpers. */
  readonly images: readonly (ImageRecipe | NamedImage)[];
  /** Engine versions that the drills need beyond the lab's own. Default none. */
  readonly engineVersions?: readonly EngineVersion[];
  /** Called before anything is pulled or built, with the named images that can't be had. If it throws, no lab is opened. */
  readonly onMissing?: (missing: readonly MissingImage[]) => void;
  /** Called with what is being prepared when it takes a while. */
  readonly progress?: (doing: string) => void;
  /** Stops the preparation, which then removes what it has begun. */
  readonly signal?: AbortSignal;
}

export type StoppableOptions = LabOptions & { readonly signal: AbortSignal };

/** An image by its name in a compose file. Nodes have it without the digest, which `docker save` loses; the digest is verified at the source. */
export interface NamedImage {
  /** E.g. `postgres:15-alpine` or `registry.example:5000/shop/web:1.4@sha256:…`. */
  readonly name: string;
  /**
   * Absolute paths of archives to search before any registry, from `docker save`, `podman save` or `skopeo copy`; may be compressed.
   * Default none.
   */
  readonly archives?: readonly string[];
  /** E.g. `linux/amd64`. The machine has to emulate another processor. Default: that of the nodes. */
  readonly platform?: string;
  /** For an image that a project builds: the engine of this machine may have it, and a registry only if it `mayBePulled`. Default: not built. */
  readonly built?: { readonly mayBePulled: boolean };
  /** Whether the drill can start without it: it builds the image then, or needs it only for such a build. Default false. */
  readonly isOptional?: boolean;
  /** Whether no substitute may take its place, even if no registry answers. Default false. */
  readonly isExact?: boolean;
  /** Whether it is the server of a dump alone. Production does not need that image, so its lack is no finding. Default false. */
  readonly isForDump?: boolean;
}

/** An image that is pulled, or built from Debian packages if no registry is available. */
export interface ImageRecipe {
  /** The name for `swarm.imageOf`, e.g. `postgres`. */
  readonly role: string;
  /** The pinned official image; or, if none has what is needed, the base to install the Debian packages on. */
  readonly registry: string | { readonly base: string };
  readonly debian: DebianRecipe;
}

export interface DebianRecipe {
  readonly packages: readonly string[];
  /** Dependencies that the image does not need, and that count as installed. Images with an official base do get them. */
  readonly without?: readonly string[];
  /** Default `DEBIAN_SUITE`. */
  readonly suite?: string;
  /** Shell commands before and after the packages are installed, with the new root as `$1`. */
  readonly before?: readonly string[];
  readonly after?: readonly string[];
  /** Executable files, by path in the image. */
  readonly files?: Readonly<Record<string, string>>;
  /** Dockerfile instructions for the image's configuration, e.g. `STOPSIGNAL SIGINT`. */
  readonly changes?: readonly string[];
}

/** An image in use. */
export interface ImageFact {
  readonly role: string;
  readonly reference: string;
  /** Image id or repository digest, `sha256:…`. */
  readonly digest: string;
  /** Other digests of the same image. Its ID is that of its configuration, or, on the containerd image store, of its index or manifest. */
  readonly aliases?: readonly string[];
  /** `registry`, or what it was built from; for people. */
  readonly source: string;
  /** Set if only the lab's engine has it: why its registry refuses it. */
  readonly gone?: string;
  /** `registry` also if the image was built on one from a registry. */
  readonly origin: 'registry' | 'archive' | 'debian';
}
