// The plan of a drill that tests a user's own backup job on fixtures. Each stage hands the runner what the next phase needs.
import type { ArtifactFact } from '../model/artifact.ts';
import type { Check, CheckResult } from '../model/check.ts';
import type { DisasterFact } from '../model/failure.ts';
import type { Scope } from '../support/scope.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { CoverageRow } from './coverage.ts';
import type { Conditions } from './conditions.ts';

/** S is the seeded stack, B its backup with the baseline, R the restored stack. */
export interface JobPlan<S = unknown, B = unknown, R = unknown> extends Conditions {
  readonly kind: 'backup-job';
  readonly disaster?: DisasterFact | undefined;
  /** Deploys the stacks and loads the fixtures. */
  deploy(swarm: Swarm, scope: Scope): Promise<S>;
  /** Writes a marker into every volume and database. */
  write(seeded: S, id: string): Promise<void>;
  /** Runs the job between two readings of the baseline. @param marker the last one that the backup must contain */
  runJob(seeded: S, marker: string): Promise<B>;
  /** Restores the backup on new nodes, and reads the restored data before the application starts. */
  restore(swarm: Swarm, backup: B, recorder: RestoreRecorder): Promise<R>;
  /** Resolves when the application answers, or will not. */
  awaitAnswer(restored: R): Promise<Answered>;
}

export interface RestoreRecorder {
  readonly onArtifact: (artifact: ArtifactFact) => void;
  /** Runs a step that a real recovery does not have. Its time is not part of the RTA. */
  readonly pause: <T>(name: string, body: () => Promise<T>) => Promise<T>;
}

export interface Answered {
  readonly isUp: boolean;
  readonly checks: () => Promise<readonly Check[]>;
  /** Returns those of the markers that were restored. */
  readonly surviving: (ids: readonly string[], results: readonly CheckResult[]) => readonly string[];
  readonly coverage: (results: readonly CheckResult[]) => readonly CoverageRow[];
}
