// What the compose files of a stack say, read with Docker's own rules.
import type { DatabaseKind } from '../../databases/all.ts';

/** A line of a user's file, for messages: `shop.yml, line 12`. */
export interface Position {
  readonly file: string;
  readonly line: number;
}

export interface StackFacts {
  /** The name that the stack is deployed under. */
  readonly name: string;
  /** Absolute paths, in the order in which Docker merges them. */
  readonly files: readonly string[];
  /** Absolute paths of the env files of services. */
  readonly envFiles: readonly string[];
  /** The files for which the lab gets test values. */
  readonly testFiles?: readonly TestFile[];
  /** Set if the lab gets mounted files from the working tree instead of the last commit: the project's directory if git is absent. */
  readonly workTree?: string;
  /** The `version` of the files; undefined if they have none. */
  readonly version: string | undefined;
  readonly services: readonly ServiceFacts[];
  readonly volumes: readonly ObjectFacts[];
  readonly networks: readonly ObjectFacts[];
  readonly secrets: readonly ObjectFacts[];
  readonly configs: readonly ObjectFacts[];
  readonly variables: readonly Variable[];
  /** Fatal ones first. */
  readonly problems: readonly Problem[];
  /** Set if swarm-drill wrote it, for dumps without an application. */
  readonly isGenerated?: true;
  /** Only for a project of `docker compose`. */
  readonly project?: ProjectFacts;
  /** Set if its files come from the backup. All its paths are those of the machine that was backed up then: this machine's mean nothing. */
  readonly backedUp?: BackedUp;
}

export interface TestFile {
  /** Where production has the real one. */
  readonly path: string;
  /** Where this machine has the test values. */
  readonly here: string;
  /** The field of the drill file that gives them. */
  readonly field: 'env-files' | 'secrets' | 'configs';
}

export interface BackedUp {
  /** Of the project, on its machine. */
  readonly folder: string;
  /** That folder in the backup, and the same as the drill names it. */
  readonly path: string;
  readonly pattern: string;
  /** A folder of this machine that stands for `/`, in which Docker can read the files. */
  readonly root: string;
  readonly files: readonly BackedUpFile[];
  /** Fields that the Compose of this machine is too old for, such as `services.app.pre_start`. The facts lack them. */
  readonly ignored: readonly string[];
}

export const describeIgnored = ({ backedUp }: StackFacts): string[] =>
  backedUp?.ignored.map(
    (field) =>
      `${field.replace(/^services\./, '')}: ignored, because Compose on this machine does not support it`,
  ) ?? [];

export interface BackedUpFile extends Readonly<Record<'uid' | 'gid' | 'mode', number>> {
  readonly path: string;
  /** Set if it is a symlink: the file of the backup that has its contents. */
  readonly target?: string | undefined;
  /** Of its copy on this machine. */
  readonly here: string;
  /** Whether it is the value of a secret or config. */
  readonly isMounted: boolean;
}

/** Returns where this machine has a file of the stack, or its test values. Of a stack from the backup, any other file is empty. */
export const hereOf = (
  { backedUp, testFiles }: Pick<StackFacts, 'backedUp' | 'testFiles'>,
  path: string,
): string =>
  (backedUp?.files ?? testFiles)?.find((one) => one.path === path)?.here ?? (backedUp ? '/dev/null' : path);

/** Never print any of it: it has passwords. */
export interface ProjectFacts {
  /** Where `docker compose` is typed, and with which options: `--project-name`, `--file`. */
  readonly folder: string;
  readonly options: readonly string[];
  /** The files that Compose finds there by itself; none if the options name them. */
  readonly foundFiles: readonly string[];
  /** What `docker compose config` prints. */
  readonly config: Readonly<Record<string, unknown>>;
  /** The variables that secrets and configs are made of. */
  readonly values: Readonly<Record<string, string>>;
}

/** What only a service of a project has. */
export interface InProject {
  readonly project: string;
  /** What others may call it besides its name. The first is the name of its container. */
  readonly hosts: readonly string[];
  /** The services that Compose starts before it, and those that it starts before these. */
  readonly startsAfter: readonly Pick<ServiceFacts, 'name' | 'fullName'>[];
  /** `host`, `service:vpn`; undefined if it has networks of its own. */
  readonly networkMode: string | undefined;
  /** Its `platform`, such as `linux/amd64`. */
  readonly platform?: string | undefined;
  /** Undefined without `build`. `from` is undefined if this machine has no Dockerfile for it. */
  readonly built:
    | {
        readonly mayBePulled: boolean;
        readonly from: BuildFacts | undefined;
        /** Set if its context is a local directory without one, so that no build can succeed. */
        readonly lacksDockerfile?: true;
      }
    | undefined;
}

export interface BuildFacts {
  /** Absolute path of its folder. */
  readonly context: string;
  /** Its text. */
  readonly dockerfile: string;
  /** The images that the Dockerfile names. */
  readonly bases: readonly string[];
}

/** A variable without a default, also one that `environment` passes through by name. */
export interface Variable {
  readonly name: string;
  readonly isSet: boolean;
  /** Of its first use. */
  readonly position: Position;
}

/** What Docker refuses, ignores or changes: one sentence, with what to do. */
export interface Problem {
  readonly reason: string;
  /** `docker stack deploy` fails because of it. */
  readonly isFatal: boolean;
  /** Whether `docker compose` takes the file as it is written. */
  readonly suitsCompose?: boolean;
  /** Absolute path of the file that is missing, if test values can replace it. */
  readonly missingFile?: string;
  /** Names of the services that may fail in a swarm because of it. */
  readonly breaks?: readonly string[];
  readonly position: Position;
}

export interface ServiceFacts {
  /** As in the file: `db`. */
  readonly name: string;
  /** As in the swarm: `shop_db`. */
  readonly fullName: string;
  readonly image: string;
  /** In an upgrade rehearsal, the image that the compose files name instead. */
  readonly replaces?: string;
  /** Its `entrypoint`, then its `command`. Never print it: some have a password. */
  readonly run: string;
  /** Its `user`; empty or undefined for that of its image. */
  readonly user?: string | undefined;
  readonly database: DatabaseKind | undefined;
  /** With those of env files. Never print a value: many are passwords. */
  readonly environment: Readonly<Record<string, string>>;
  /** `deploy.labels`, which tell a proxy the port. */
  readonly labels: Readonly<Record<string, string>>;
  readonly mounts: readonly MountFacts[];
  /** Keys of the files' top-level objects. A service that names no network is in `default`. */
  readonly networks: readonly string[];
  readonly secrets: readonly string[];
  readonly configs: readonly string[];
  /** Where its containers have these secrets and configs. */
  readonly objectMounts: readonly ObjectMount[];
  readonly ports: readonly PortFacts[];
  readonly mode: 'replicated' | 'global' | 'replicated-job' | 'global-job';
  /** 1 for a global service; 0 is normal for a job that a scheduler starts. */
  readonly replicas: number;
  readonly endpointMode: 'vip' | 'dnsrr';
  /** As written: `node.labels.db == true`. */
  readonly constraints: readonly string[];
  /** `memory`, `cpus`, `generic_resources`. */
  readonly reserves: readonly string[];
  /** 0 for no limit. */
  readonly maxPerNode: number;
  /** Undefined for that of the engine. */
  readonly logDriver: string | undefined;
  /** Why it looks like a service that makes backups, and so is no database, whatever its image; undefined if it does not. */
  readonly backsUp: string | undefined;
  /** Why it looks like a scheduler that starts other services; undefined if it does not. */
  readonly schedules: string | undefined;
  /** Undefined in a stack. */
  readonly inProject?: InProject;
  readonly position: Position;
}

export interface MountFacts {
  readonly kind: 'volume' | 'bind' | 'anonymous' | 'tmpfs' | 'other';
  /** Key in the files' `volumes`, or the path on the host; empty for an anonymous volume. */
  readonly source: string;
  /** Path in the container. */
  readonly target: string;
  readonly readOnly: boolean;
  /** Whether a plugin of the swarm provides the volume, to whichever node needs it. */
  readonly isOfCluster?: boolean;
}

export interface ObjectMount {
  readonly kind: 'secrets' | 'configs';
  /** Key of the top-level object. */
  readonly source: string;
  /** Absolute path in the container. */
  readonly target: string;
}

export interface PortFacts {
  readonly target: number;
  /** Undefined if the engine chooses one. */
  readonly published: number | undefined;
  readonly protocol: 'tcp' | 'udp' | 'sctp';
  readonly mode: 'ingress' | 'host';
}

/** A top-level volume, network, secret or config. */
export interface ObjectFacts {
  /** Key in the file. */
  readonly name: string;
  /** As in the swarm. */
  readonly fullName: string;
  readonly isExternal: boolean;
  /** Absolute path of the file with the value of a secret or config. */
  readonly file: string | undefined;
  readonly driver: string | undefined;
  readonly driverOptions: Readonly<Record<string, string>>;
  /** As in the file, with variables filled in. */
  readonly fields: Readonly<Record<string, unknown>>;
  readonly position: Position;
}
