// The dependencies that the runner injects into a drill. This folder starts no engine and writes no report itself.
import type { ArtifactFact } from '../model/artifact.ts';
import type { Guard } from '../lab/guard/lab-guard.ts';
import type { EngineVersion } from '../lab/lab.ts';
import type { Check } from '../model/check.ts';
import type { RestoreForecast } from '../model/restore-forecast.ts';
import type { Scope } from '../support/scope.ts';
import type { AddressPool } from '../lab/swarm/membership.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { Topology } from '../lab/swarm/name-nodes.ts';
import type { Vault } from '../lab/vault/vault.ts';
import type { Environment, Phase, ShardFact, SlowAttempt } from './events.ts';
import type { Journal } from './journal.ts';
import type { Objectives } from './conditions.ts';
import type { AnyPlan, Drill, Plan, Size } from './plan.ts';
import type { WritingTimes } from './writes/continuous-writes.ts';
import type { SharedSeed } from './shared-seed.ts';
import type { StoredChecks } from './stored-checks.ts';

export interface Runtime {
  environment(): Promise<Environment>;
  /** Starts to watch the disks that a drill writes to. @param reports its report directory */
  openGuard(reports: string): Promise<Guard>;
  /**
   * Opens an empty site for the drill, after registering its removal in `scope`.
   * @param options.isSpare if true, `--keep` does not keep the site
   */
  openSite(
    drill: string,
    scope: Scope,
    engineVersion: EngineVersion | undefined,
    options?: { readonly isSpare: boolean },
  ): Promise<Site>;
  /** Starts the swarm that the drill begins with. */
  startSwarm(site: Site, topology: Topology, addressPool: AddressPool | undefined): Promise<Swarm>;
  /** Starts one node that is in no swarm. */
  startMachine(site: Site, topology: Topology): Promise<Swarm>;
  /** Opens a vault that shares nothing with the site. */
  openVault(
    site: Site,
    scope: Scope,
    onArtifact: (artifact: ArtifactFact) => void,
    options: Plan['vault'],
  ): Promise<Vault>;
  /**
   * Records what the swarm and the vault consist of while both exist. Returns the checks of the vault, which
   * every drill runs after the restore. There are none if the drill stored no backup.
   * @param canaries random text that was seeded unencrypted
   */
  vaultChecks(vault: Vault, swarm: Swarm, canaries: readonly string[]): Promise<readonly Check[]>;
  /** Returns the names of the drill's Docker objects that still exist, by kind. */
  leftovers(drill: string): Promise<Readonly<Record<string, readonly string[]>>>;
  /** What the lab's engine has logged during this drill; undefined where its log can't be read. */
  engineLog(): Promise<string | undefined>;
  /** Why the lab's engine does not answer; undefined if it does. */
  engineUnreachable(): Promise<string | undefined>;
  /** The command that removes a lab that `--keep` has kept. */
  readonly removeCommand: string;
  /** When a kept lab is removed automatically, in UTC. */
  readonly keptUntil: string;
  /** Returns the command that runs a program on a manager of a kept lab. Default program: `sh`. */
  shellCommand(drill: string, program?: string): Promise<string>;
  /** Returns the command that opens the application of a kept lab in a browser. */
  openCommand(drill: string): string;
}

export interface RunOptions {
  /** The drill's own report directory. */
  readonly dir: string;
  /** The directory of all runs. Default: this run reads and writes no history. */
  readonly reports?: string | undefined;
  /** @internal In an upgrade rehearsal, the directory of the ordinary runs. It is only read. */
  readonly ordinaryRuns?: string | undefined;
  /** Selects the stored backup by a day, a time, or its name in the backup repository. Default: the newest. */
  readonly at?: string | undefined;
  /** @internal Whether the user named the dump on the command line. It may then have any age. */
  readonly isGivenDump?: boolean | undefined;
  readonly seed: string;
  readonly size: Size;
  readonly keep: boolean;
  /** The engine version of the nodes, unless the plan sets one. */
  readonly engineVersion?: EngineVersion | undefined;
  /** They override the objectives of the plan. */
  readonly objectives: Objectives;
  /** Ends the drill early, with logs, clean-up and report. */
  readonly signal: AbortSignal;
  /** The command that runs this drill again. */
  readonly rerunCommand: string;
  /** Set if this run has only a part of the selected drills. */
  readonly shard?: ShardFact | undefined;
  /** Default: the report has no forecast. */
  readonly forecastRestore?: ForecastRestore | undefined;
  /** The other drills on this machine; missing where they are not known. */
  readonly others?: OtherDrills | undefined;
  /** @internal Set if the drill is repeated alone. */
  readonly firstAttempt?: SlowAttempt | undefined;
  /** @internal Set if the run has other failures of the same drill file. */
  readonly sharedSeed?: SharedSeed | undefined;
  /** Undefined if the process does not track unhandled errors. */
  readonly unhandled?: UnhandledErrors | undefined;
  /** The timing of continuous writes. Default: two to five attempts per second, until 3 s after the first response. */
  readonly writing?: WritingTimes | undefined;
}

/** The drills that run on the same machine while this one runs: their load is part of what is measured. */
export interface OtherDrills {
  /** Calls `listener` with their names now, and whenever that changes. */
  subscribe(listener: (names: readonly string[]) => void): Disposable;
}

/** Errors in the drill's own code that no phase threw: from a promise without `await`, a timer or an event listener. */
export interface UnhandledErrors {
  /** Returns the first of them; undefined if there is none. */
  first(): Error | undefined;
}

/** What every phase of one run shares. */
export interface RunContext<P extends AnyPlan = AnyPlan> {
  readonly drill: Drill<P>;
  readonly runtime: Runtime;
  readonly options: RunOptions;
  readonly journal: Journal;
  readonly scope: Scope;
  /** Its signal is part of `options.signal`. */
  readonly guard: Guard;
  /** The phase that runs now. */
  phase: Phase;
  site: Site | undefined;
  /** Set if the restore has read a backup that the drill did not make. */
  restoresStored?: boolean;
  storedChecks?: StoredChecks;
  /** Names of the nodes whose logs are in the journal already. */
  readonly logged: Set<string>;
  /** Known causes that are in the journal already. */
  readonly named: Set<string>;
  /** Restores the stored backup on a second swarm, for destructive checks. Default: they destroy the first restore. */
  readonly spare?: (found: unknown) => Promise<unknown>;
}

/** Plans a real restore of a restorable drill. @param found the result of its plan's `find` */
export type ForecastRestore = (drill: Drill, found: unknown) => Promise<RestoreForecast>;
