// The events of a journal. Everything that a report shows is in one of them: the report is a pure function of the journal.
import { z } from 'zod';
import type { ProofRow } from '../model/disaster.ts';
import { count, duration, type Fact } from '../model/fact.ts';
import type { DisasterFact } from '../model/failure.ts';
import { Reason } from '../model/finding.ts';
import type { ArtifactFact, BackupInterval, BackupSource } from '../model/artifact.ts';
import type { JobOutputFact } from '../model/job-output.ts';
import type { MigrationFact, ReplacedImage } from '../model/upgrade.ts';
import type { PartFact } from '../model/part.ts';
import type { RestoreForecast } from '../model/restore-forecast.ts';
import type { RunbookFact } from '../model/runbook.ts';
import type { TopologyNode } from '../lab/swarm/inventory.ts';
import type { StepCommand, StepOperation } from '../support/trace.ts';
import type { CheckResult } from '../model/check.ts';
import type { CoverageRow } from './coverage.ts';
import type { KnownCause } from './known-causes.ts';
import type { ProductionFact } from '../model/production.ts';

export type { ArtifactFact, TopologyNode as NodePicture, ProofRow, RunbookFact };

/** The order of a drill. Every step belongs to one phase; phases follow each other and never overlap. */
export const PHASES = [
  'plan',
  'provision',
  'seed',
  'backup',
  'drift',
  'disaster',
  'outage',
  'restore',
  'first-response',
  'verify',
  'teardown',
] as const;
export type Phase = (typeof PHASES)[number];
/** An attempt that missed the RTO while other drills ran on the same machine. */
export interface SlowAttempt {
  /** The reason of its verdict. */
  readonly reason: string;
  /** Names of the other drills. */
  readonly others: readonly string[];
}

/**
 * Phases that call no function of the plan. In all other phases, time outside of steps is spent in the
 * drill's own code.
 */
export const HARNESS_PHASES: readonly Phase[] = ['plan', 'provision', 'first-response', 'teardown'];

export type Mark =
  /** The disaster has provably taken effect. The recovery clock starts here. */
  | 'disaster'
  /** The first application request was answered: RTA stops here. */
  | 'first-response'
  /** The last check has finished. The time to proven stops here. */
  | 'proven';

export const Environment = z.object({
  /** E.g. `Docker 26.1.5 (embedded lab)`. */
  engine: z.string(),
  /** The engine inside each node. */
  nodeEngine: z.string(),
  kernel: z.string(),
  images: z.array(
    z.object({ role: z.string(), reference: z.string(), digest: z.string(), source: z.string() }),
  ),
  /** E.g. `swarm-drill 1.2.3, Node.js v24.21.0`. */
  tool: z.string(),
  /** Of this project's work tree, with `-dirty` if it has changes; `unknown` outside git. */
  commit: z.string(),
  /** `embedded` or `engine`, with what isolates it. */
  lab: z.string(),
  isLowPriority: z
    .literal(true)
    .optional()
    .describe('set if the lab gave way to an engine in use; a missed RTO is then inconclusive'),
});
export type Environment = Fact<typeof Environment>;

export const CleanupFact = z.object({
  /** How many containers, networks and volumes of this drill the lab had, by kind; empty if they could not be counted. */
  before: z.record(z.string(), count),
  after: z.record(z.string(), count),
  /** Names of what should have been removed and was not. */
  leaked: z.array(z.string()),
  errors: z.array(z.string()),
  /**
   * With `--keep`: the commands to open a shell in the kept lab, to open it in a browser and to remove it,
   * and when it expires, in UTC.
   */
  shellCommand: z.string().optional(),
  openCommand: z.string().optional(),
  removeCommand: z.string().optional(),
  keptUntil: z.string().optional(),
});
export type CleanupFact = Fact<typeof CleanupFact>;

/** The part of a selection that one machine runs. */
export const ShardFact = z.object({
  index: z.int().min(1),
  of: z.int().min(1),
  selection: z.array(z.string()).describe('names of all drills that the shards run together'),
});
export type ShardFact = Fact<typeof ShardFact>;

/** What is compared with the other drills of the run. */
export const SubjectFact = z.object({
  of: z.string(),
  aspects: z.array(z.string()),
  method: z.string(),
  requires: z.array(z.string()).describe('methods it depends on'),
  loses: z.array(z.string()),
  limits: z.array(z.string()),
});

/** Null if the drill sets none. */
export const RecordedObjectives = z.object({
  rtoSeconds: duration.nullable(),
  rpoSeconds: duration.nullable(),
});
export type RecordedObjectives = Fact<typeof RecordedObjectives>;
export const recordObjectives = (set: {
  readonly rto?: number | undefined;
  readonly rpo?: number | undefined;
}): RecordedObjectives => ({ rtoSeconds: set.rto ?? null, rpoSeconds: set.rpo ?? null });

/** The time that tar piped to zstd takes for the same data, as a reference for backup methods. */
export const TimingFact = z.object({
  bytes: count.describe('of the unpacked tar'),
  seconds: duration.describe('to pack it'),
  unpackSeconds: duration.describe('to unpack it'),
});

/** A file that the drill's own code added to the report. */
export const AttachmentFact = z.object({
  name: z.string(),
  file: z
    .string()
    .regex(/^attachments\/[\w-]+\.\w+$/)
    .describe('relative to the report'),
  bytes: count,
});

/** The drill stopped early. `blame` decides between `not-recovered` and `inconclusive`. */
export const FailureFact = z.object({
  phase: z.enum(PHASES),
  blame: z.enum(['finding', 'harness']),
  code: z.string().optional().describe('of the error; stays when the reason is reworded'),
  reason: z.string(),
  reasons: z.array(Reason).optional().describe('the findings that `reason` tells of, as data'),
  detail: z.string(),
  /** What to do about it. */
  hint: z.string().optional(),
});

/** `t` is seconds since the drill began, on the monotonic clock. */
export type JournalEvent = { readonly t: number } & (
  | {
      readonly event: 'plan';
      /** Its version. */
      readonly journal: number;
      readonly name: string;
      readonly title: string;
      /** The kind of failure, in plain words. Default: the title. */
      readonly failure?: string;
      readonly file: string;
      /** The drill's source text: its pass criteria, recorded before anything starts. */
      readonly text: string;
      readonly topology: { readonly managers: number; readonly workers: number };
      readonly objectives: RecordedObjectives;
      /** Those of the drill itself, if the command line replaced one. */
      readonly drillObjectives?: RecordedObjectives;
      readonly subject: Fact<typeof SubjectFact> | null;
      readonly seed: string;
      readonly size: string;
      /** The command that runs this drill again with the same parameters. */
      readonly rerunCommand: string;
      readonly tags: readonly string[];
      /** Set if the drill restores an existing backup. Its artifacts are then what it read, not what it wrote. */
      readonly stored?: true;
      /** Set if the drill runs the user's own backup job on fixtures. */
      readonly job?: true;
      readonly disaster?: DisasterFact;
      /** The backup that `--at` selected: a day, a time, or a name in the backup repository. */
      readonly earlier?: string;
      /** The restore targets of which it restores only a part. */
      readonly inParts?: readonly string[];
      /** Set in an upgrade rehearsal. */
      readonly upgrade?: readonly ReplacedImage[];
      /** Set if it restores dumps alone. */
      readonly hasNoApplication?: true;
      /** Set if it restores a project of `docker compose`. */
      readonly isProject?: true;
      /** The command that does the same restore on a real engine, if there is one. */
      readonly restoreCommand?: string;
      /** Engine versions of its nodes that this release was not tested with. */
      readonly untestedEngines?: readonly string[];
      /** Set in a run with `--shard`. */
      readonly shard?: ShardFact;
      /** UTC. */
      readonly at: string;
      readonly pid: number;
    }
  | { readonly event: 'phase'; readonly phase: Phase; readonly at: string }
  /** The other drills that run on the same machine from now on. Not recorded if they are unknown. */
  | { readonly event: 'others'; readonly names: readonly string[] }
  /** The drill is repeated alone, and this journal replaces that of the first attempt. */
  | ({ readonly event: 'repeated' } & SlowAttempt)
  | {
      readonly event: 'step';
      readonly id: number;
      readonly parent: number | null;
      readonly name: string;
      readonly harness: boolean;
      /** Set if the step is one method's whole backup or restore. */
      readonly operation?: StepOperation;
      /** What an operator types for the same effect. */
      readonly command?: StepCommand;
      /** The restore target whose data it restores. */
      readonly target?: string;
      readonly at: string;
    }
  | { readonly event: 'step-end'; readonly id: number; readonly error: string | null }
  | { readonly event: 'wait'; readonly step: number | null; readonly because: string }
  /** Without it, a wait lasts until the next one, or the end of its step. */
  | { readonly event: 'wait-end'; readonly step: number | null; readonly because: string }
  /** A write of the workload that was acknowledged at `t`. Batches are one line. */
  | { readonly event: 'written'; readonly ids: readonly string[] }
  /**
   * One of the writes that go on through the disaster: it began at `started` (seconds since the drill began) and was acknowledged, or
   * failed with `error`, at `t`.
   */
  | {
      readonly event: 'attempt';
      readonly id: string;
      readonly started: number;
      readonly seconds: number;
      readonly error: string | null;
    }
  | ({ readonly event: 'baseline-timing' } & Fact<typeof TimingFact>)
  | { readonly event: 'artifact'; readonly artifact: ArtifactFact }
  /** How the user's stacks were changed to run in the lab, one sentence for each change. */
  | { readonly event: 'adapted'; readonly differences: readonly string[] }
  /** The user's runbook has ended or was stopped. Trial runs of it are not recorded. */
  | ({ readonly event: 'runbook' } & RunbookFact)
  | ({ readonly event: 'job-output' } & JobOutputFact)
  | ({ readonly event: 'restore-forecast' } & RestoreForecast)
  | ({ readonly event: 'production' } & ProductionFact)
  | ({ readonly event: 'source' } & BackupSource)
  /** When the data of a restore target was saved, UTC. Recorded before the restore, which may stop before it reads this data. */
  | { readonly event: 'saved'; readonly of: string; readonly savedAt: string }
  | ({ readonly event: 'backup-interval' } & BackupInterval)
  | ({ readonly event: 'part' } & PartFact)
  | ({ readonly event: 'migration' } & MigrationFact)
  /** When the newest restored file of a restore target was modified, UTC. */
  | { readonly event: 'newest-file'; readonly of: string; readonly changedAt: string }
  /** The timestamp of the newest row that a dump restored, UTC, and its column. */
  | {
      readonly event: 'newest-record';
      readonly of: string;
      readonly column: string;
      readonly changedAt: string;
    }
  | { readonly event: 'mark'; readonly mark: Mark; readonly at: string }
  /** The drill paused the recovery for this long to inspect it. That time is not part of the RTA. */
  | { readonly event: 'paused'; readonly seconds: number }
  /** The nodes lose their power now. Unless the lab `dropsWrites` that are not synced, that is only a process crash. */
  | { readonly event: 'power-cut'; readonly dropsWrites: boolean }
  | { readonly event: 'proof'; readonly rows: readonly ProofRow[] }
  /** Which acknowledged writes the restored workload still has. */
  | { readonly event: 'surviving'; readonly ids: readonly string[] }
  | { readonly event: 'check'; readonly check: CheckResult }
  | { readonly event: 'coverage'; readonly rows: readonly CoverageRow[] }
  | { readonly event: 'topology'; readonly when: 'before' | 'after'; readonly nodes: readonly TopologyNode[] }
  | { readonly event: 'environment'; readonly environment: Environment }
  /** A known cause of a delay, found in the log of a node. */
  | { readonly event: 'cause'; readonly cause: KnownCause }
  | { readonly event: 'log'; readonly node: string; readonly file: string; readonly bytes: number }
  | ({ readonly event: 'attachment' } & Fact<typeof AttachmentFact>)
  | ({ readonly event: 'failed' } & Fact<typeof FailureFact>)
  | { readonly event: 'cleanup'; readonly cleanup: CleanupFact }
  /** Seconds that this program's event loop was active during the whole drill. */
  | { readonly event: 'harness'; readonly busySeconds: number }
  | { readonly event: 'end'; readonly at: string }
);
export type EventName = JournalEvent['event'];
