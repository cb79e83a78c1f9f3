// The settings that all kinds of drill share: nodes, objectives and requirements.
import type { Method } from '../model/method.ts';
import type { ReplacedImage } from '../model/upgrade.ts';
import type { Tag } from './tags.ts';
import type { Aspect } from '../model/aspect.ts';
import type { ImageRecipe, NamedImage, EngineVersion } from '../lab/lab.ts';
import type { Seconds } from '../support/clock.ts';
import type { AddressPool } from '../lab/swarm/membership.ts';
import type { Topology } from '../lab/swarm/name-nodes.ts';

/** What the recovery is measured against; an objective that is missing is not checked. */
export interface Objectives {
  /** Longest time from the disaster to the first answered application request. */
  readonly rto?: Seconds;
  /** Longest time before the disaster whose acknowledged writes may be lost. */
  readonly rpo?: Seconds;
}

/** The backup method that a drill evaluates. It becomes a row in the run's comparison matrix. */
export interface Subject {
  /** What is backed up, e.g. `volumes`. Rows with the same value form one table. */
  readonly of: string;
  /** The row's columns: the aspects that this method is responsible for. Other aspects that the drill's checks see don't count for it. */
  readonly aspects: readonly Aspect[];
  readonly method: Pick<Method<never, never, unknown>, 'name' | 'loses' | 'limits'>;
  /** Methods that this one depends on. Their time and bytes are added to its row. Default none. */
  readonly requires?: readonly Pick<Method<never, never, unknown>, 'name'>[];
}

/** Something that a drill needs from outside, e.g. a backup or an image. */
export interface CheckedNeed {
  /** As the drill file names it: `restore.uploads`. */
  readonly subject: string;
  /** `missing`: the drill will not recover. `unproven`: it will be inconclusive. */
  readonly state: 'ok' | 'missing' | 'unproven';
  readonly detail: string;
  /** What to do about it. */
  readonly fix?: string | undefined;
  /** Whether `run` also prints it before it starts. Default: only `swarm-drill validate` does. */
  readonly isNotice?: true;
}

/** The disk on which the lab would store its data. */
export interface Room {
  /** In bytes. */
  readonly free: number;
  /** Whether the lab is on a Docker engine. A `part` is then staged in a directory of this machine first. */
  readonly isStaged: boolean;
}

/**
 * What a drill needs on the machine that starts it. A CI job has only a checkout, so `ci init` has to provide
 * the rest.
 */
export interface MachineNeeds {
  /** Packages of Debian and Ubuntu with the programs that read its backups. */
  readonly packages: readonly string[];
  /** Absolute paths of files that no fresh clone has: passwords, keys, values. */
  readonly files: readonly string[];
  /** Environment variables whose values it reads. */
  readonly variables: readonly string[];
  /** Whether it reaches a backup repository through SSH. */
  readonly usesSsh: boolean;
  /** Backup sources that are local directories. */
  readonly directories: readonly string[];
  /** Whether the user's own commands fetch the backups. The programs that they need are unknown. */
  readonly hasFetch: boolean;
}

/** The settings that all kinds of drill share. */
export interface Conditions {
  /** Names one of several drills of a file: `<file>.<variant>`. */
  readonly variant?: string;
  /**
   * @internal A name that selects only this drill. It is needed if the drill's name is also that of a file
   * with several drills.
   */
  readonly alias?: string;
  /** The drill's name in earlier runs. It inherits their history and findings. */
  readonly formerly?: string;
  /** @internal Names that it may have had, newest first. The first under which the ledger has its failure counts as `formerly`. */
  readonly earlierNames?: readonly string[];
  /** How often it is meant to run: any of `smoke`, `nightly` and `weekly`. Default `['nightly']`. */
  readonly tags?: readonly Tag[];
  /** Why no other drill may run on its machine at the same time, e.g. `it moves the clock of the machine`. Default: others may. */
  readonly runsAlone?: string;
  readonly subject?: Subject;
  /** The kind of failure in plain words, e.g. `loss of every node`: drills of one kind are compared. Default: the drill's title. */
  readonly failure?: string;
  readonly topology: Topology;
  readonly objectives: Objectives;
  /**
   * The drill's backup sources, restore targets, omitted services and exceptions. Evidence reports a change
   * to any of them.
   */
  readonly scope?: {
    readonly stores: string;
    /** The id of the key, if `stores` is a keyed digest. */
    readonly digestKey?: string | undefined;
    readonly leftOut: readonly string[];
    readonly restores: Readonly<Record<string, string>>;
    readonly excuses: readonly string[];
  };
  /** The restore targets of which it restores only a part. */
  readonly inParts?: readonly string[];
  /** Set if it restores a Compose project. Its report then does not mention a swarm. */
  readonly isProject?: true;
  /** @internal Set in an upgrade rehearsal. */
  readonly upgrade?: readonly ReplacedImage[];
  /** @internal Set if it restores dumps alone. */
  readonly hasNoApplication?: true;
  /** @internal Set if loading the drill reads the backup, to get the compose files or the version of a dump. */
  readonly hasFilesInBackup?: true;
  /** @internal Set if `swarm-drill restore` does the same on a real engine. */
  readonly isRestorable?: true;
  /** Replaces the lab's names in a message with the names in the user's files. */
  readonly inOwnWords?: (message: string) => string;
  /** The user's runbook, if the drill follows one. The recorded plan identifies it by this hash. */
  readonly runbook?: { readonly file: string; readonly sha256: string };
  /**
   * Checks the drill's requirements before a run starts. It needs no lab, and takes seconds.
   * @returns one result for each requirement
   * @param onFound receives the stored backup that was found, which may be incomplete
   * @param room without it, disk space and time are not estimated, because a run measures the disk itself
   * @throws DrillError `usage` for a mistake in the drill
   */
  readonly check?: (onFound?: (found: unknown) => void, room?: Room) => Promise<readonly CheckedNeed[]>;
  /** Returns what a generated CI job must provide. Default: nothing. */
  readonly ofMachine?: () => Promise<MachineNeeds>;
  /** Where the swarm takes the subnets of its overlay networks from. Default: Docker's own pool, 10.0.0.0/8. */
  readonly addressPool?: AddressPool;
  /** Engine version of the nodes. Default: the one given with --engine-version, else the lab's own. */
  readonly engineVersion?: EngineVersion;
  /** Engine versions of nodes that the drill starts through `site.withEngineVersion`. Default none. */
  readonly otherEngineVersions?: readonly EngineVersion[];
  /**
   * The images to pull or build, in addition to those of nodes and helpers. Default: the images of the stack,
   * if the file reads exactly one.
   */
  readonly images?: readonly (ImageRecipe | NamedImage)[] | undefined;
}

/** Returns the engine versions that a drill asks for. @param ofRun from --engine-version */
export function engineVersionsOf(
  plan: Pick<Conditions, 'engineVersion' | 'otherEngineVersions'>,
  ofRun?: EngineVersion,
): EngineVersion[] {
  const { engineVersion = ofRun, otherEngineVersions = [] } = plan;
  return [...new Set([engineVersion ?? [], otherEngineVersions].flat())];
}
