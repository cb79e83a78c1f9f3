// What a run needs from the other folders, handed in by the command line: the drill itself starts no engine and writes no report.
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
import type { StoredChecks } from './stored-checks.ts';

export interface Runtime {
  environment(): Promise<Environment>;
  /** Starts to watch the disks that a drill writes to. @param reports its report directory */
  openGuard(reports: string): Promise<Guard>;
  /** Opens an empty site of the drill's own; its undo is registered in `scope` first. @param options.isSpare `--keep` does not keep it */
  openSite(
    drill: string,
    scope: Scope,
    engineVersion: EngineVersion | undefined,
    options?: { readonly isSpare: boolean },
  ): Promise<Site>;
  /** Starts the swarm that the drill begins with. */
  startSwarm(site: Site, topology: Topology, addressPool: AddressPool | undefined): Promise<Swarm>;
  /** Starts one node that is in no swarm. */
  startMachine(site: Site): Promise<Swarm>;
  /** Opens a vault that shares nothing with the site. */
  openVault(
    site: Site,
    scope: Scope,
    onArtifact: (artifact: ArtifactFact) => void,
    options: Plan['vault'],
  ): Promise<Vault>;
  /**
   * Records what swarm and vault consist of while both exist, and returns the checks of the vault that every drill makes after the
   * restore without its author writing them. There are none if the drill kept no backup.
   * @param canaries random text that was seeded in plain
   */
  vaultChecks(vault: Vault, swarm: Swarm, canaries: readonly string[]): Promise<readonly Check[]>;
  /** Names of what the lab holds of this drill now, by kind. */
  leftovers(drill: string): Promise<Readonly<Record<string, readonly string[]>>>;
  /** What the lab's engine has logged during this drill; undefined where its log can't be read. */
  engineLog(): Promise<string | undefined>;
  /** Why the lab's engine does not answer; undefined if it does. */
  engineUnreachable(): Promise<string | undefined>;
  /** The command that removes what `--keep` leaves. */
  readonly removeCommand: string;
  /** When that is removed by itself, in UTC. */
  readonly keptUntil: string;
  /** The command that runs a program on a manager of what `--keep` leaves. Default: one that lists the nodes. */
  shellCommand(drill: string, program?: string): Promise<string>;
  /** The command that opens the application of what `--keep` leaves for a browser. */
  openCommand(drill: string): string;
}

export interface RunOptions {
  /** The drill's own report directory. */
  readonly dir: string;
  /** The directory of all runs. Default: nothing is remembered of this one. */
  readonly reports?: string | undefined;
  /** @internal In an upgrade rehearsal, the directory of the ordinary runs. It is only read. */
  readonly ordinaryRuns?: string | undefined;
  /** Which of the stored backups is restored: a day, a moment, or a name in the store. Default: the newest. */
  readonly at?: string | undefined;
  /** @internal Whether the user named the dump on the command line. It may then have any age. */
  readonly isGivenDump?: boolean | undefined;
  readonly seed: string;
  readonly size: Size;
  readonly keep: boolean;
  /** Of the nodes of drills whose plan names none. */
  readonly engineVersion?: EngineVersion | undefined;
  /** Override the plan's own. */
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
  /** Errors that nobody waits for; missing where they are not known. */
  readonly unhandled?: UnhandledErrors | undefined;
  /** Of drills with continuous writes. Default: two to five attempts per second, until 3 s after the first response. */
  readonly writing?: WritingTimes | undefined;
}

/** The drills that run on the same machine while this one runs: their load is part of what is measured. */
export interface OtherDrills {
  /** Calls `listener` with their names now, and whenever that changes. */
  subscribe(listener: (names: readonly string[]) => void): Disposable;
}

/** Errors in the drill's own code that none of its functions threw: of a promise without `await`, a timer, an event listener. */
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
  /** Restores the stored backup on a swarm of its own, for checks that destroy what they look at. Default: they destroy what was restored. */
  readonly spare?: (found: unknown) => Promise<unknown>;
}

/** Plans a real restore of a restorable drill. @param found the result of its plan's `find` */
export type ForecastRestore = (drill: Drill, found: unknown) => Promise<RestoreForecast>;
