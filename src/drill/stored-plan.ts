// The plan of a drill that restores a stored backup. The runner passes each function what the one before it returned.
import type { ArtifactFact } from '../model/artifact.ts';
import type { Check, CheckResult } from '../model/check.ts';
import type { ProofRow } from '../model/disaster.ts';
import type { CoverageRow } from './coverage.ts';
import type { LeastSpace } from '../support/space/space-guard.ts';
import type { Seconds } from '../support/clock.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { Conditions } from './conditions.ts';

/** The backup of one database or volume. */
export interface StoredBackup {
  /** The service or volume. */
  readonly of: string;
  /** UTC. */
  readonly takenAt: string;
  /** For messages: `snapshot 1a2b3c4d`. */
  readonly name: string;
}

/** The part of the plan that runs before any node starts. F is what `find` returns. */
export interface BackupSearch<F = unknown> extends Conditions {
  readonly kind: 'stored-backup';
  /**
   * Finds the backup to restore, before any node starts.
   * @param context.at selects an older backup by a day, a time, or its name in the backup repository
   * @param context.reports as for `controls`
   * @param context.ordinaryRuns the directory of the earlier runs, if this run is kept apart from them
   */
  find(context: {
    readonly at: string | undefined;
    readonly reports?: string | undefined;
    readonly ordinaryRuns?: string | undefined;
  }): Promise<F>;
  /** Lists what `find` would return: when and where each part was backed up. */
  listBackups(context: { readonly at: string | undefined }): Promise<readonly StoredBackup[]>;
}

/** All that can be planned if the backup lacks even the compose files: `find` throws that finding. */
export type LostBackupPlan = BackupSearch<never>;

/** A drill of a backup that is stored already: nothing is seeded, backed up or destroyed. R is what `restore` returns. */
export interface BackupPlan<F = unknown, R = unknown> extends BackupSearch<F> {
  /** Returns the disk space that the restore needs at least. No node starts without it. */
  leastSpace?(context: { readonly found: F }): LeastSpace;
  /**
   * Prepares the empty swarm, and returns proof that none of the data is there yet. The recovery clock starts
   * afterwards.
   */
  prepare(context: { readonly swarm: Swarm; readonly found: F }): Promise<readonly ProofRow[]>;
  /** Restores the backup, and records each artifact that it reads with `onArtifact`. */
  restore(context: {
    readonly swarm: Swarm;
    readonly found: F;
    readonly onArtifact: (artifact: ArtifactFact) => void;
  }): Promise<R>;
  /**
   * Attaches this plan's unevaluated expectations to a restore. A watched drill reuses the restore of an
   * earlier plan.
   */
  expecting(context: { readonly restored: R }): R;
  /** Returns how the lab's deployment differs from the user's files, one sentence for each difference. */
  differences(context: { readonly restored: R }): readonly string[];
  /** Resolves when the restored workload answers, or when it is clear that it won't. `verify` judges the answers. */
  answers(context: {
    readonly restored: R;
    readonly reports?: string | undefined;
  }): Promise<{ readonly answered: boolean }>;
  /**
   * @param context.reports as for `controls`
   * @param context.rpo replaces the RPO of the plan
   * @param context.isGivenDump whether the user named the dump on the command line
   */
  verify(context: {
    readonly restored: R;
    readonly reports?: string | undefined;
    readonly rpo?: Seconds | undefined;
    readonly isGivenDump?: boolean | undefined;
  }): readonly Check[];
  /** Records what the report shows and no check judges. The services have started by then, and still have their data. */
  recordFacts?(context: { readonly restored: R }): Promise<void>;
  /**
   * Returns the checks that run last, because they may destroy the restored data.
   * @param context.reports the directory of all runs, with the history of earlier backups; undefined: no
   * history is kept
   * @param context.spare restores the backup on a second swarm, which they may destroy instead
   */
  controls(context: {
    readonly restored: R;
    readonly reports: string | undefined;
    readonly spare?: (() => Promise<R>) | undefined;
  }): readonly Check[];
  /** Lists what was restored, with the checks that looked at it. */
  coverage(context: {
    readonly restored: R;
    readonly results: readonly CheckResult[];
  }): readonly CoverageRow[];
}
