// A drill as its author writes it: typed functions in the order in which they run. The runner is responsible for order, clocks,
// journal and clean-up; the author for what happens. Phases out of order, a typo in `kept`, or the baseline used in `restore` don't compile.
import type { ArtifactFact } from '../model/artifact.ts';
import type { Check, CheckResult } from '../model/check.ts';
import type { Aftermath, ProofRow } from '../model/disaster.ts';
import type { Fact } from '../model/fact.ts';
import type { Method } from '../model/method.ts';
import type { Vault, VaultOptions } from '../lab/vault/vault.ts';
import type { Artifacts, ArtifactsOf, Backups, StatesOf } from './backups.ts';
import type { CoverageRow } from './coverage.ts';
import type { TimingFact } from './events.ts';
import type { Tag } from './tags.ts';
import type { Aspect } from '../model/aspect.ts';
import type { ImageRecipe, NamedImage, EngineVersion } from '../lab/lab.ts';
import type { Seconds } from '../support/clock.ts';
import type { Inventory } from '../lab/swarm/inventory.ts';
import type { AddressPool } from '../lab/swarm/membership.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { Topology } from '../lab/swarm/name-nodes.ts';

/** The workload as its users see it. With these two functions the runner measures RTA, RPA and lost writes. */
export interface Application {
  /** Writes one record under `id`; returns only when the workload has acknowledged it. */
  write(id: string): Promise<void>;
  /** Which of `ids` are there, in any order. */
  present(ids: readonly string[]): Promise<readonly string[]>;
}

/** How much data a workload seeds. */
export type Size = 'small' | 'medium' | 'large';
export const SIZES: readonly Size[] = ['small', 'medium', 'large'];

/** What the recovery is measured against; an objective that is missing is not checked. */
export interface Objectives {
  /** Longest time from the disaster to the first answered application request. */
  readonly rto?: Seconds;
  /** Longest time before the disaster whose acknowledged writes may be lost. */
  readonly rpo?: Seconds;
}

/** What `seed` returns; a drill adds its own fields. */
export interface Seeded {
  readonly app: Application;
  /** Random text that was seeded in plain, in addition to the sentinels: searched for in the vault, where it must not be found. */
  readonly canaries?: readonly string[];
}

/** What `restore` returns; a drill adds its own fields. */
export interface Restored extends Seeded {
  readonly swarm: Swarm;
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
  /** Its name in earlier runs: their history and findings are its own. */
  readonly formerly?: string;
  /** How often it is meant to run: one or several of `smoke`, `nightly` and `weekly`. Default `['nightly']`. */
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
    readonly leftOut: readonly string[];
    readonly restores: Readonly<Record<string, string>>;
    readonly excuses: readonly string[];
  };
  /** The entries of which it restores only a part. */
  readonly inParts?: readonly string[];
  /** Set if it restores a project of `docker compose`: its report then speaks of no swarm. */
  readonly isProject?: true;
  /** @internal Set if its compose files come from the backup. */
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
   * @throws DrillError `usage` for a mistake of the person who wrote the drill
   */
  readonly check?: (onFound?: (found: unknown) => void) => Promise<readonly CheckedNeed[]>;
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

/** The functions of a drill and what it needs. W is what `seed` returns, B `baseline`, K `backup`, S what survives the disaster, R `restore`. */
export interface Plan<
  W extends Seeded = Seeded,
  B = unknown,
  K extends Backups = Artifacts,
  S = unknown,
  R extends Restored = Restored,
> extends Conditions {
  /** What the vault offers in addition to ssh. Default nothing. */
  readonly vault?: Pick<VaultOptions, 'objectStore'> | undefined;
  /** How long the restored application may take until it answers. Default 3 minutes. */
  readonly firstResponseLimit?: Seconds;
  /**
   * What the restored workload should have: `backup`, everything that was acknowledged before the backup and nothing after it; or
   * `latest`, everything acknowledged, since the data itself was not lost. Default `backup`.
   */
  readonly recoveryPoint?: 'backup' | 'latest';
  /**
   * Keeps writing from the end of `drift` until some seconds after the first response, and measures how long the workload was
   * unavailable. Until `restore` returns, writes go through the seeded application, or after the disaster through what `through`
   * returns: an application that also knows the nodes that a recovery adds to the surviving swarm. Default: no such writes.
   */
  readonly continuousWrites?: true | { readonly through: (survivors: S) => Application } | undefined;
  /** Deploys the workload and fills it from `seed`: the same seed gives the same data. */
  readonly seed: (context: {
    readonly swarm: Swarm;
    readonly seed: string;
    readonly size: Size;
  }) => Promise<W>;
  /**
   * Records what `verify` compares with, just before the backup, in addition to the inventory. The early writes and the first
   * sentinel exist already. Default: the inventory only.
   */
  readonly baseline?: ((context: { readonly swarm: Swarm; readonly seeded: W }) => Promise<B>) | undefined;
  /** Measured by the harness just before the backup, e.g. with `measurePackAndUnpack`: what the methods' speed is compared with. */
  readonly baselineTiming?:
    ((context: { readonly seeded: W }) => Promise<Fact<typeof TimingFact>>) | undefined;
  /**
   * Takes the backups. What else it returns by name is a state that it recorded between them, such as `await seeded.contents()`: `verify`
   * gets it, and `restore` does not.
   */
  readonly backup: (context: {
    readonly swarm: Swarm;
    readonly seeded: W;
    readonly vault: Vault;
  }) => Promise<K>;
  /** Lets the workload run on after the backup. `write(n)` makes n acknowledged writes; the runner adds the second sentinel. */
  readonly drift: (context: {
    readonly swarm: Swarm;
    readonly seeded: W;
    readonly write: (count: number) => Promise<void>;
  }) => Promise<void>;
  /** Destroys something, and returns proof of it. `restore` gets of the swarm only what survives. */
  readonly disaster: (context: { readonly swarm: Swarm }) => Promise<Aftermath<S>>;
  /** Returns checks of what survived, run before the restore. */
  readonly outage?:
    | ((context: {
        readonly survivors: S;
        readonly baseline: B & { readonly inventory: Inventory };
      }) => readonly Check[])
    | undefined;
  /** Restores from the vault. Sees the empty site, the backups and what survived, and nothing else. */
  readonly restore: (context: {
    readonly site: Site;
    readonly kept: ArtifactsOf<K>;
    readonly survivors: S;
  }) => Promise<R>;
  readonly verify: (context: {
    readonly restored: R;
    readonly baseline: B & { readonly inventory: Inventory };
    /** The states that `backup` returned beside the backups. */
    readonly recorded: StatesOf<K>;
  }) => readonly Check[];
}

/** The backup of one database or volume. */
export interface StoredBackup {
  /** The service or volume. */
  readonly of: string;
  /** UTC. */
  readonly takenAt: string;
  /** For messages: `snapshot 1a2b3c4d`. */
  readonly name: string;
}

/** A drill of a backup that is stored already: nothing is seeded, backed up or destroyed. F is what `find` returns, R `restore`. */
export interface BackupPlan<F = unknown, R = unknown> extends Conditions {
  /**
   * Finds in the store what will be restored, before any node starts.
   * @param context.at an older backup than the newest: a day, a moment, or a name in the store
   * @param context.reports as for `controls`
   */
  readonly find: (context: {
    readonly at: string | undefined;
    readonly reports?: string | undefined;
  }) => Promise<F>;
  /** Lists what `find` would return: when and where each part was backed up. */
  readonly listBackups: (context: { readonly at: string | undefined }) => Promise<readonly StoredBackup[]>;
  /** Prepares the empty swarm, and returns proof that it has nothing of what will be restored. The recovery clock starts after it. */
  readonly prepare: (context: { readonly swarm: Swarm; readonly found: F }) => Promise<readonly ProofRow[]>;
  /** Restores from the store. Each thing that was read is recorded with `onArtifact`. */
  readonly restore: (context: {
    readonly swarm: Swarm;
    readonly found: F;
    readonly onArtifact: (artifact: ArtifactFact) => void;
  }) => Promise<R>;
  /** Returns the same, with the expectations of this plan, which have not been asked yet: a watched drill keeps what an earlier plan restored. */
  readonly expecting: (context: { readonly restored: R }) => R;
  /** Returns what is not as in the user's own files, one sentence each. */
  readonly differences: (context: { readonly restored: R }) => readonly string[];
  /** Resolves when the restored workload answers, or will not: what it answered is the business of `verify`. */
  readonly answers: (context: {
    readonly restored: R;
    readonly reports?: string | undefined;
  }) => Promise<{ readonly answered: boolean }>;
  /** @param context.reports as for `controls` */
  readonly verify: (context: {
    readonly restored: R;
    readonly reports?: string | undefined;
  }) => readonly Check[];
  /** Records what the report shows and no check judges. The services have started by then, and still have their data. */
  readonly recordFacts?: (context: { readonly restored: R }) => Promise<void>;
  /**
   * Checks that are made last, since they may destroy what was restored.
   * @param context.reports the directory of all runs, which remembers what earlier backups had; undefined: nothing is kept
   * @param context.spare returns the same on another swarm, which they may destroy in its place
   */
  readonly controls: (context: {
    readonly restored: R;
    readonly reports: string | undefined;
    readonly spare?: (() => Promise<R>) | undefined;
  }) => readonly Check[];
  /** Lists what was restored, with the checks that looked at it. */
  readonly coverage: (context: {
    readonly restored: R;
    readonly results: readonly CheckResult[];
  }) => readonly CoverageRow[];
}

/** A plan with its name, which comes from its file, and its title. */
export interface Drill<P extends Conditions = Conditions> {
  readonly name: string;
  readonly title: string;
  /** Absolute path of the drill's file. */
  readonly file: string;
  readonly plan: P;
  /** Why its file can't be loaded: nothing else is known of it then. */
  readonly mistake?: Error;
}

/** A drill that backs up and restores what it seeds. */
export type Rehearsal = Drill<Plan>;

/** Returns the engine versions that a drill asks for. @param ofRun from --engine-version */
export function engineVersionsOf(
  plan: Pick<Conditions, 'engineVersion' | 'otherEngineVersions'>,
  ofRun?: EngineVersion,
): EngineVersion[] {
  const { engineVersion = ofRun, otherEngineVersions = [] } = plan;
  return [...new Set([engineVersion ?? [], otherEngineVersions].flat())];
}
