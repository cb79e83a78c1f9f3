// The type of a TypeScript drill: one function for each phase. The author decides what happens in them, and
// the runner handles their order, the clocks, the journal and the clean-up. A typo in `kept`, or the baseline
// used in `restore`, does not compile.
import type { Check } from '../model/check.ts';
import type { Aftermath } from '../model/disaster.ts';
import type { Fact } from '../model/fact.ts';
import type { Vault, VaultOptions } from '../lab/vault/vault.ts';
import type { Artifacts, ArtifactsOf, Backups, StatesOf } from './backups.ts';
import type { TimingFact } from './events.ts';
import type { Seconds } from '../support/clock.ts';
import type { Inventory } from '../lab/swarm/inventory.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { Conditions } from './conditions.ts';
import type { JobPlan } from './job-plan.ts';
import type { BackupPlan, LostBackupPlan } from './stored-plan.ts';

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

/** What `seed` returns; a drill adds its own fields. */
export interface Seeded {
  readonly app: Application;
  /**
   * Random text that was seeded unencrypted, in addition to the markers. A check fails if it finds this
   * text in the vault.
   */
  readonly canaries?: readonly string[];
}

/** What `restore` returns; a drill adds its own fields. */
export interface Restored extends Seeded {
  readonly swarm: Swarm;
}

/** The functions of a drill and what it needs. W is what `seed` returns, B `baseline`, K `backup`, S what survives the disaster, R `restore`. */
export interface Plan<
  W extends Seeded = Seeded,
  B = unknown,
  K extends Backups = Artifacts,
  S = unknown,
  R extends Restored = Restored,
> extends Conditions {
  /** @internal Distinguishes it from the other plans, whose `kind` is required. */
  readonly kind?: 'scenario';
  /** What the vault offers in addition to ssh. Default nothing. */
  readonly vault?: Pick<VaultOptions, 'objectStore'> | undefined;
  /**
   * How long the restored application may take until it answers. Default: 3 minutes, or until the RTO is over if its
   * tasks run and it does not answer yet.
   */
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
   * marker exist already. Default: the inventory only.
   */
  readonly baseline?: ((context: { readonly swarm: Swarm; readonly seeded: W }) => Promise<B>) | undefined;
  /**
   * Measures a reference time just before the backup, e.g. with `measurePackAndUnpack`. The report compares
   * the methods' speed with it.
   */
  readonly baselineTiming?:
    ((context: { readonly seeded: W }) => Promise<Fact<typeof TimingFact>>) | undefined;
  /**
   * Takes the backups, and returns them by name. Any other returned value is a recorded state, such as
   * `await seeded.contents()`. `verify` receives those states, and `restore` does not.
   */
  readonly backup: (context: {
    readonly swarm: Swarm;
    readonly seeded: W;
    readonly vault: Vault;
  }) => Promise<K>;
  /** Lets the workload run on after the backup. `write(n)` makes n acknowledged writes; the runner adds the second marker. */
  readonly drift: (context: {
    readonly swarm: Swarm;
    readonly seeded: W;
    readonly write: (count: number) => Promise<void>;
  }) => Promise<void>;
  /** Destroys something, and returns proof of that. `restore` receives only the survivors, not the old swarm. */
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

/** The placeholder for the plan of a drill whose file can't be loaded. */
export interface UnloadedPlan extends Conditions {
  readonly kind: 'unloaded';
}

export type AnyPlan = Plan | BackupPlan | LostBackupPlan | JobPlan | UnloadedPlan;

/** A plan with its name, which comes from its file, and its title. */
export interface Drill<P extends AnyPlan = AnyPlan> {
  readonly name: string;
  readonly title: string;
  /** Absolute path of the drill's file. */
  readonly file: string;
  readonly plan: P;
  /** Set if its file can't be loaded. The plan is then a placeholder. */
  readonly mistake?: Error;
}

/** A drill that backs up and restores what it seeds. */
export type Rehearsal = Drill<Plan>;
