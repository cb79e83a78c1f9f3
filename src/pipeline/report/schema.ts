// The format of report.json and run.json; docs/*.schema.json are generated from it. Samples: test/support/report/samples.ts.
import { z } from 'zod';
import { CoverageRow } from '../../drill/coverage.ts';
import {
  AttachmentFact,
  CleanupFact,
  Environment,
  FailureFact,
  PHASES,
  RecordedObjectives,
  ShardFact,
  SubjectFact,
  TimingFact,
} from '../../drill/events.ts';
import { VERDICTS } from '../../drill/verdict/verdict.ts';
import { ArtifactFact, BackupInterval, BackupSource } from '../../model/artifact.ts';
import { CheckResult } from '../../model/check.ts';
import { count, duration, utc } from '../../model/fact.ts';
import { DisasterFact } from '../../model/failure.ts';
import { JobOutputFact } from '../../model/job-output.ts';
import { PartFact } from '../../model/part.ts';
import { RestoreForecast } from '../../model/restore-forecast.ts';
import { MigrationFact, ReplacedImage } from '../../model/upgrade.ts';
import { RunbookFact } from '../../model/runbook.ts';
import { Basis } from '../../drill/verdict/basis.ts';
import { ProductionFact } from '../../model/production.ts';

const Verdict = z.enum(VERDICTS);
const measured = duration.nullable();
const ratio = z.number().nullable();

/** One timed piece of work. Parts may overlap, steps don't. */
export const Step = z.object({
  name: z.string(),
  phase: z.enum(PHASES),
  startedAt: utc,
  offset: duration.describe('seconds from the start of the drill'),
  seconds: duration,
  ok: z.boolean(),
  harness: z.boolean().describe("swarm-drill's own work, never part of RTA"),
  gap: z.boolean().describe('time between steps that no step accounts for'),
  operation: z
    .object({ kind: z.enum(['backup', 'restore']), method: z.string() })
    .optional()
    .describe('set on a step that is the complete backup or restore of one method'),
  command: z
    .object({
      on: z.string().describe('name of the machine'),
      line: z.string(),
      note: z.string().optional().describe('what it does, and what to do before or after it'),
      variables: z
        .record(z.string(), z.string())
        .optional()
        .describe('set if it works on real machines: what each of its shell variables stands for'),
    })
    .optional()
    .describe('what an operator types for the same effect, without secrets'),
  target: z.string().optional().describe('the restore target whose data it restores'),
  error: z.string().nullable(),
  waits: z.array(z.object({ because: z.string(), seconds: duration })),
  causes: z
    .array(
      z.object({
        name: z.string(),
        link: z.string().describe('issue upstream'),
        node: z.string().describe('whose log shows it'),
        seconds: duration.describe('how long this step waited for it'),
      }),
    )
    .optional()
    .describe('known causes of its waits, from the logs of the nodes'),
  get parts() {
    return z.array(Step);
  },
});
export type Step = z.infer<typeof Step>;

const Availability = z.object({
  attempts: count.describe('writes that were tried, one after the other'),
  failed: count,
  longestGapSeconds: measured.describe(
    'longest time without an acknowledged write, around the disaster; if no attempt failed, the time of the slowest write',
  ),
  gapStartedAt: measured.describe('seconds from the start of the drill'),
  gapEndedAt: measured.describe('null if no write was acknowledged after the gap: it may have been longer'),
  usualSeconds: measured.describe('median time of a write before the disaster'),
  lostWrites: count.nullable().describe('acknowledged and missing after the restore'),
  errors: z.array(z.object({ reason: z.string(), count })).describe('why attempts failed'),
  series: z
    .array(
      z.object({
        offset: duration.describe('seconds from the start of the drill'),
        seconds: duration.describe('length of this interval'),
        acknowledged: count,
        failed: count,
        slowestSeconds: duration,
      }),
    )
    .describe('the attempts that ended in each interval, from the first to the last'),
});
export type Availability = z.infer<typeof Availability>;

const TopologyNode = z.object({
  name: z.string(),
  role: z.enum(['manager', 'worker']),
  address: z.string(),
  engine: z.string().optional().describe('version of its engine'),
  leader: z.boolean(),
  state: z.string(),
  labels: z.record(z.string(), z.string()),
  tasks: z.array(z.string()),
});

const Actual = z.object({
  rtaSeconds: measured.describe('from the disaster to the first request that the application answered'),
  provenSeconds: measured.describe('from the disaster to the last check'),
  rpaSeconds: measured.describe(
    'from the last acknowledged write before the first lost one, to the disaster, or to the last lost one if that was later; of a stored backup, its age',
  ),
  rpaIsLowerBound: z
    .boolean()
    .describe('the first acknowledged write is lost, so the loss may reach further back: no RPO is met'),
  lostWrites: count.nullable().describe('acknowledged and missing after the restore'),
  lostBeforeBackup: count.nullable().describe('of these, acknowledged before the backup began'),
  acknowledgedWrites: count,
});

const othersDuringRecovery = z
  .number()
  .min(0)
  .nullable()
  .describe(
    'mean number of other drills on the same machine, from the disaster to the first answered request',
  );

export const Report = z.object({
  schema: z.literal('swarm-drill/report@2'),
  journal: z
    .int()
    .optional()
    .describe('version of the journal; absent if that is 3, or if the journal has no plan'),
  name: z.string(),
  title: z.string(),
  failureClass: z.string().describe('the kind of failure; drills of one kind are compared in run.json'),
  verdict: Verdict,
  reason: z.string().describe('one sentence for people; it may be reworded'),
  basis: Basis.optional().describe('what the restored data was compared with, if the journal records it'),
  production: ProductionFact.optional().describe(
    'set if a stored backup was restored and searched for manifests',
  ),
  startedAt: utc,
  endedAt: utc,
  totalSeconds: duration,
  subject: SubjectFact.nullable().describe(
    'what this drill contributes to the comparison of methods in run.json',
  ),
  stored: z
    .object({
      differences: z
        .array(z.string())
        .describe('what differs from the compose files, because the lab can’t have it'),
      earlier: z.string().optional().describe('the backup that was asked for instead of the newest'),
      sources: z.array(BackupSource).optional().describe('the backups that were selected for the restore'),
      intervals: z.array(BackupInterval).optional().describe('of each restore target'),
      newestFiles: z
        .array(z.object({ of: z.string(), changedAt: utc }))
        .optional()
        .describe('time of the newest file of each restored directory'),
      newestRecords: z
        .array(z.object({ of: z.string(), column: z.string(), changedAt: utc }))
        .optional()
        .describe('time of the newest row that was found in each restored dump'),
      isProject: z.literal(true).optional().describe('set for a project of docker compose'),
      hasNoApplication: z.literal(true).optional().describe('set if the drill restored dumps alone'),
      upgrade: z
        .object({ images: z.array(ReplacedImage), migration: MigrationFact.optional() })
        .optional()
        .describe('set for an upgrade rehearsal'),
      restoreCommand: z.string().optional().describe('command that does the same restore on a real engine'),
      restoreForecast: RestoreForecast.optional().describe(
        'what that command would say on an empty machine; it does not affect the verdict',
      ),
      inParts: z.array(z.string()).optional().describe('the restore targets that are only partly restored'),
      parts: z.array(PartFact).optional().describe('of those of them that the drill got to'),
    })
    .optional()
    .describe('set if the drill restored a backup that was stored before it; `artifacts` are what it read'),
  job: z
    .object({
      differences: z
        .array(z.string())
        .describe('what differs from production, because the lab can’t have it'),
      pausedSeconds: duration.describe('spent on inspecting the restore, and subtracted from the RTA'),
      isProject: z.literal(true).optional().describe('set for a project of docker compose'),
      disaster: DisasterFact.optional().describe('set if the drill has the field `disaster`'),
      outputs: z.array(JobOutputFact).optional().describe('of the steps that exited with code 0'),
    })
    .optional()
    .describe('set if the drill ran the user’s own backup job on fixtures'),
  runbooks: z
    .array(RunbookFact)
    .optional()
    .describe('the rehearsed restore scripts and pages; absent if there was none'),
  baselineTiming: TimingFact.nullable().describe('tar piped to zstd, and back, with the same data'),
  seed: z.string(),
  size: z.string(),
  file: z.string().describe('the drill file, relative to the project root'),
  text: z.string().describe('the source of the drill: its pass criteria, recorded before anything started'),
  rerunCommand: z.string().describe('command that runs this drill again'),
  tags: z.array(z.string()),
  shard: ShardFact.nullable().describe('the part of a run that was split between machines'),
  complete: z.boolean().describe('false when the journal ends before the drill did'),
  damagedLines: count.describe('lines of the journal that could not be parsed'),
  topology: z.object({ managers: count, workers: count }),
  objectives: RecordedObjectives,
  drillObjectives: RecordedObjectives.optional().describe(
    'objectives of the drill itself, if the command line replaced one',
  ),
  actual: Actual,
  availability: Availability.nullable().describe('null without continuous writes'),
  marks: z
    .object({
      disaster: measured,
      firstResponse: measured,
      proven: measured,
    })
    .describe('seconds from the start of the drill'),
  sideBySide: z
    .object({
      most: count.describe('largest number of other drills at one time'),
      duringRecovery: othersDuringRecovery,
      intervals: z.array(z.object({ offset: duration, seconds: duration, others: z.array(z.string()) })),
      firstAttempt: z
        .object({ reason: z.string(), others: z.array(z.string()) })
        .optional()
        .describe('set if the drill missed its RTO beside these drills, and was repeated alone'),
    })
    .nullable()
    .describe('other drills on the same machine while this one ran; null where that is not known'),
  steps: z.array(Step).describe('in order and without overlap; they add up to totalSeconds'),
  checks: z.array(CheckResult),
  coverage: z.array(CoverageRow),
  artifacts: z.array(ArtifactFact),
  disaster: z.array(z.object({ what: z.string(), id: z.string(), before: z.string(), after: z.string() })),
  topologies: z.object({ before: z.array(TopologyNode), after: z.array(TopologyNode) }),
  environment: Environment.nullable(),
  untestedEngines: z
    .array(z.string())
    .optional()
    .describe('engine versions of the nodes that swarm-drill was not tested with'),
  logs: z.array(z.object({ node: z.string(), file: z.string(), bytes: count })),
  attachments: z.array(AttachmentFact).optional().describe('files added with `attach`; not redacted'),
  failure: FailureFact.nullable(),
  harness: z.object({
    seconds: duration.describe('time in which swarm-drill itself was busy, and its own steps'),
    share: z.number().min(0).describe('of totalSeconds'),
  }),
  cleanup: CleanupFact.nullable().describe('null when the journal ends before the cleanup'),
});
export type Report = z.infer<typeof Report>;

export const MatrixRow = z.object({
  drill: z.string(),
  method: z.string(),
  verdict: Verdict,
  aspects: z.record(
    z.string(),
    z.object({
      state: z
        .enum(['restored', 'documented loss', 'undocumented loss', 'restored despite documented loss'])
        .describe('an undocumented loss is a finding: the method does not list it as a limit'),
      compared: count,
      mismatched: count,
    }),
  ),
  backupSeconds: measured.describe('including the methods it depends on'),
  restoreSeconds: measured.describe('of the same methods only'),
  rtaSeconds: measured.describe('of the whole drill'),
  othersDuringRecovery,
  storedBytes: count.describe('stored in the vault'),
  dataBytes: count.nullable().describe('of an uncompressed tar of the same data'),
  backupRatio: ratio.describe('time to back up, divided by the baseline timing of the same drill'),
  restoreRatio: ratio.describe('time to restore, divided by the baseline timing of the same drill'),
  limits: z.array(z.string()),
});
export type MatrixRow = z.infer<typeof MatrixRow>;

export const Matrix = z.object({
  of: z.string(),
  aspects: z.array(z.string()).describe('columns, in order'),
  warning: z.string().nullable().describe('why the recovery times of the rows are not comparable'),
  rows: z.array(MatrixRow),
});
export type Matrix = z.infer<typeof Matrix>;

export const FailureRow = z.object({
  drill: z.string(),
  title: z.string(),
  verdict: Verdict,
  reason: z.string(),
  tags: z.array(z.string()),
  method: z.string().describe('the method that the drill is about, or all that it used'),
  methods: z.array(z.string()).describe('every method that the drill used'),
  engine: z.string().describe('version of the engine in the nodes; empty if unknown'),
  ...Actual.omit({ lostBeforeBackup: true }).shape,
  ...RecordedObjectives.shape,
  longestGapSeconds: measured.describe('longest unavailability; null without continuous writes'),
  gapIsLowerBound: z.boolean().describe('no write was acknowledged after the gap'),
  othersDuringRecovery,
  objectives: z.enum(['met', 'missed', 'not measured', 'none set']),
  dominant: z
    .object({
      step: z.string(),
      within: z.array(z.string()),
      seconds: duration,
      causes: z.array(z.object({ name: z.string(), link: z.string() })).describe('known causes of its waits'),
    })
    .nullable()
    .describe('the step that the recovery waited for longest'),
  checks: z.object({
    passed: count,
    failed: count,
    unproven: count,
    notChecked: count
      .optional()
      .describe('how many of the unproven checks had nothing to compare; absent if none'),
  }),
  unproven: z
    .array(z.object({ check: z.string(), reason: z.string(), notChecked: CheckResult.shape.notChecked }))
    .describe('what could not be tested'),
});
export type FailureRow = z.infer<typeof FailureRow>;

export const FailureClass = z.object({
  failure: z.string(),
  page: z.string().describe('its page, relative to run.json'),
  rows: z.array(FailureRow),
});
export type FailureClass = z.infer<typeof FailureClass>;

export const Run = z.object({
  schema: z.literal('swarm-drill/run@2'),
  startedAt: utc,
  endedAt: utc,
  verdict: Verdict.describe('the worst of the drills’ verdicts'),
  exitCode: z.int(),
  concurrency: z
    .object({
      drillSeconds: duration.describe('sum of the times of the drills'),
      elapsedSeconds: duration.describe('time in which at least one drill ran'),
      gain: z
        .number()
        .min(1)
        .describe(
          'drillSeconds / elapsedSeconds: an upper bound, since drills that share a machine slow each other down',
        ),
    })
    .describe('what running drills side by side gained'),
  warnings: z.array(z.string()).describe('why measurements of these drills are not comparable'),
  failures: z
    .array(FailureClass)
    .describe('the kinds of failure; drills that did not recover are first, then the slowest recovery'),
  matrix: z
    .array(Matrix)
    .describe('comparison of the backup methods that the drills of this run used, by kind of data'),
  drills: z.array(Report),
});
export type Run = z.infer<typeof Run>;
