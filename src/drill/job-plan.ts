// The plan of a drill that tests a user's own backup job on fixtures. Each function returns what the next phase needs.
import type { ArtifactFact } from '../model/artifact.ts';
import type { Check, CheckResult } from '../model/check.ts';
import type { Aftermath } from '../model/disaster.ts';
import type { DisasterFact } from '../model/failure.ts';
import type { Scope } from '../support/scope.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { CoverageRow } from './coverage.ts';
import type { Conditions } from './conditions.ts';
import type { SharedSeed } from './shared-seed.ts';

/** The swarm of the application, which a recovery may replace. */
export interface OnSwarm {
  readonly swarm: Swarm;
}

/** S is the seeded stack, B is its backup with the baseline, and R is the stack after the disaster. */
export interface JobPlan<S = unknown, B = unknown, R extends OnSwarm = OnSwarm> extends Conditions {
  readonly kind: 'backup-job';
  readonly disaster?: DisasterFact | undefined;
  /** Deploys the stacks and loads the fixtures, or a copy of them. */
  deploy(swarm: Swarm, scope: Scope, shared: SharedSeed | undefined): Promise<S>;
  /** Writes a marker into every volume and database. */
  write(seeded: S, id: string): Promise<void>;
  /** Runs the backup job a first time, and lets a day pass. */
  runFirstNight(seeded: S): Promise<void>;
  /**
   * Runs the backup job, and records the baseline before and after it.
   * @param marker the last one that the backup must contain
   */
  runJob(seeded: S, marker: string): Promise<B>;
  /** Causes the failure. @param lastMarker the last one that surviving data must contain */
  cause(
    seeded: S,
    backup: B,
    context: { readonly recorder: RestoreRecorder; readonly lastMarker: string },
  ): Promise<Aftermath<R>>;
  /** Recovers from the failure. The restored data is read before the application starts. */
  recover(survivors: R): Promise<void>;
  /** Resolves when the application answers, or when it is clear that it won't. */
  awaitAnswer(recovered: R): Promise<Answered>;
}

export interface RestoreRecorder {
  readonly onArtifact: (artifact: ArtifactFact) => void;
  /** Starts as many empty nodes as the drill began with. */
  readonly startNodes: () => Promise<Swarm>;
  /** Runs a step that a real recovery does not have. Its time is not part of the RTA. */
  readonly pause: <T>(name: string, body: () => Promise<T>) => Promise<T>;
}

export interface Answered {
  readonly isUp: boolean;
  readonly checks: () => Promise<readonly Check[]>;
  /** Returns those of the markers that were restored. */
  readonly surviving: (ids: readonly string[], results: readonly CheckResult[]) => Promise<readonly string[]>;
  readonly coverage: (results: readonly CheckResult[]) => readonly CoverageRow[];
}
