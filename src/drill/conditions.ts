// What every drill says about itself, whatever its kind: its nodes, its objectives, and what it needs.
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

/** What a drill compares with the other drills of its run: a row of the run's matrix. */
export interface Subject {
  /** What is backed up, e.g. `volumes`; the rows of one kind are one table. */
  readonly of: string;
  /** The row's columns: the aspects that this method is responsible for. Other aspects that the drill's checks see don't count for it. */
  readonly aspects: readonly Aspect[];
  readonly method: Pick<Method<never, never, unknown>, 'name' | 'loses' | 'limits'>;
  /** Methods that this one does not work without: their time and bytes count in its row. Default none. */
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
  /** Whether a run says it, too, before it starts. Default: only `swarm-drill validate` does. */
  readonly isNotice?: true;
}

/** The disk on which the lab would have its data. */
export interface Room {
  /** In bytes. */
  readonly free: number;
  /** Whether the lab is on a Docker engine, to which a part goes through a folder of this machine. */
  readonly isStaged: boolean;
}

/** What a drill needs of the machine that it is started on: the job of a CI system has a checkout, and nothing else. */
export interface MachineNeeds {
  /** Packages of Debian and Ubuntu with the programs that read its backups. */
  readonly packages: readonly string[];
  /** Absolute paths of files that no fresh clone has: passwords, keys, values. */
  readonly files: readonly string[];
  /** Environment variables whose values it reads. */
  readonly variables: readonly string[];
  /** Whether it reaches a store through SSH. */
  readonly usesSsh: boolean;
  /** Stores that are directories of the machine. */
  readonly directories: readonly string[];
  /** Whether commands of its author fetch the backups: nobody knows which programs they call. */
  readonly hasFetch: boolean;
}

/** What every drill says about itself, and what it needs. */
export interface Conditions {
  /** Names one of several drills of a file: `<file>.<variant>`. */
  readonly variant?: string;
  /** @internal Selects it alone, where its own name is that of a file with several drills. */
  readonly alias?: string;
  /** Its name in earlier runs: their history and findings are its own. */
  readonly formerly?: string;
  /** How often it is meant to run: any of `smoke`, `nightly` and `weekly`. Default `['nightly']`. */
  readonly tags?: readonly Tag[];
  /** Why no other drill may run on its machine at the same time, e.g. `it moves the clock of the machine`. Default: others may. */
  readonly runsAlone?: string;
  readonly subject?: Subject;
  /** The kind of failure in plain words, e.g. `loss of every node`: drills of one kind are compared. Default: the drill's title. */
  readonly failure?: string;
  readonly topology: Topology;
  readonly objectives: Objectives;
  /** What its backup is, what it restores of that, what does not run, and what it lets pass: evidence names a change of each. */
  readonly scope?: {
    readonly stores: string;
    /** Id of the key of that digest, if it has one. */
    readonly digestKey?: string | undefined;
    readonly leftOut: readonly string[];
    readonly restores: Readonly<Record<string, string>>;
    readonly excuses: readonly string[];
  };
  /** The entries of which it restores only a part. */
  readonly inParts?: readonly string[];
  /** Set if it restores a project of `docker compose`: its report then speaks of no swarm. */
  readonly isProject?: true;
  /** @internal Set in an upgrade rehearsal. */
  readonly upgrade?: readonly ReplacedImage[];
  /** @internal Set if it restores dumps alone. */
  readonly hasNoApplication?: true;
  /** @internal Set if it reads the backup when it is loaded: for its compose files, or for the version of a dump. */
  readonly hasFilesInBackup?: true;
  /** @internal Set if `swarm-drill restore` does the same on a real engine. */
  readonly isRestorable?: true;
  /** Returns a message with things called as the user's files call them. */
  readonly inOwnWords?: (message: string) => string;
  /** The procedure of the user's that it follows: the recorded plan says which one. */
  readonly runbook?: { readonly file: string; readonly sha256: string };
  /**
   * Looks at what the drill needs from outside, without a lab and within seconds: a run begins with it.
   * @returns what was found, a line each
   * @param onFound gets what was found of a stored backup, which may be only a part
   * @param room without it, disk space and time are not estimated: a run measures the disk itself
   * @throws DrillError `usage` for a mistake of the person who wrote the drill
   */
  readonly check?: (onFound?: (found: unknown) => void, room?: Room) => Promise<readonly CheckedNeed[]>;
  /** What it needs of the machine that it is started on, for those who write its jobs. Default: nothing. */
  readonly ofMachine?: () => Promise<MachineNeeds>;
  /** Where the swarm takes the subnets of its overlay networks from. Default: Docker's own pool, 10.0.0.0/8. */
  readonly addressPool?: AddressPool;
  /** Engine version of the nodes. Default: the one given with --engine-version, else the lab's own. */
  readonly engineVersion?: EngineVersion;
  /** Engine versions of nodes that the drill starts through `site.withEngineVersion`. Default none. */
  readonly otherEngineVersions?: readonly EngineVersion[];
  /** Images that the drill needs, in addition to those that nodes and helpers run: only these are pulled or built. Default: those of the file's only stack. */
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
