// What a run's statement states about its files: the fields that an auditor asks for. A field that can't be known is null, or says why.
import { z } from 'zod';
import { hex64 } from '../../../model/fact.ts';
import { VERDICTS } from '../../../drill/verdict/verdict.ts';
import { BackupSource } from '../../../model/artifact.ts';
import { DisasterFact } from '../../../model/failure.ts';
import { PartFact } from '../../../model/part.ts';
import { Report } from '../../../pipeline/report/schema.ts';
import { EvidenceFacts } from './facts.ts';
import { PlanRecord, Trigger } from './plan.ts';
import { type PredicateType, Subject } from './statement.ts';

/** A fault that swarm-drill's own test suite injected into sample data to try a built-in check. */
export const Fault = z.object({
  check: z.string(),
  kind: z.string().optional().describe('of the built-in check'),
  definition: hex64.describe('of the check when it was tried'),
  fault: z.string().describe('what was broken on purpose'),
  caught: z
    .boolean()
    .describe('whether the check failed because of it, or stayed unproven where it can only doubt'),
  at: z.iso.datetime().describe('UTC'),
  tool: z.string().describe('version of the program that tried it'),
});
export type Fault = z.infer<typeof Fault>;

/** Whether there are controls of this definition of a check, only of an earlier one, or none. */
export const FAULT_STATES = ['recorded', 'outdated', 'none'] as const;

/** A drill's own attempt to make its checks fail. */
const NegativeTest = z.object({
  check: z.string(),
  tried: z.string(),
  inThisRun: z.boolean().describe('false if the result was read from the proof.json of an earlier run'),
  detected: z.boolean().describe('whether the missing or different data was noticed'),
  detail: z.string(),
});
export type NegativeTest = z.infer<typeof NegativeTest>;

const count = z.int().min(0);
const seconds = z.number().min(0).nullable().describe('seconds; null if not measured or not set');
const utc = z.iso.datetime().describe('UTC');
const facts = EvidenceFacts.shape;
const inDrill = { drill: z.string().describe('name of the drill') };

const Identity = z.object({
  run: z.string().describe('id, 16 hexadecimal digits'),
  directory: z.string(),
  tool: z.string(),
  commit: z.string().describe('of the work tree that the drills came from'),
  /** Version and commit of the program that wrote reports and statement: only it writes the same bytes again. */
  writtenBy: z.string().optional(),
  system: z.string().nullable(),
  owner: z.string().nullable(),
  policy: facts.policy.unwrap().nullable(),
  controls: facts.controls.unwrap(),
  frequency: facts.frequency.unwrap(),
  pauses: facts.pauses,
});

const Scope = z.object({
  objects: z.array(
    z.object({
      ...inDrill,
      object: z.string().describe('kind of object'),
      count: count.nullable(),
      checkedBy: z.array(z.string()),
      reason: z.string().describe('why no check compared it; empty if one did'),
      leftOut: z.array(z.string()).describe('what the checks left out'),
    }),
  ),
  exclusions: z.array(
    facts.exclusions.unwrap().element.extend({ expired: z.boolean().describe('when the run started') }),
  ),
  /** Kinds of object that were there, and that no drill of the run compared. */
  uncovered: z.array(
    z.object({
      object: z.string(),
      drills: z.array(z.string()),
      reason: z.string(),
      excluded: z.boolean().describe('by an exclusion that had not expired'),
    }),
  ),
  population: z.object({ artifacts: count, chosen: z.string().describe('how the backups were chosen') }),
});

const Backup = Report.shape.artifacts.element
  .pick({ method: true, recoveryPoint: true, sha256: true, bytes: true, createdAt: true, encrypted: true })
  .extend({
    ...inDrill,
    artifact: z.string(),
    version: z.string().describe('of the tool: that of swarm-drill and its images'),
    ageSeconds: seconds.describe('at the disaster'),
    keyFingerprint: z.null().describe('not recorded: the key of a drill’s vault exists only while it runs'),
    /** The check that nothing else was there to restore from; null if it was not made. */
    onlyThisCopy: z.object({ check: z.string(), result: z.enum(['pass', 'fail', 'unproven']) }).nullable(),
  });

const Check = Report.shape.checks.element
  .pick({
    name: true,
    kind: true,
    subject: true,
    result: true,
    required: true,
    notChecked: true,
    compared: true,
    mismatched: true,
    doesNotProve: true,
    data: true,
  })
  .extend({
    /** What an expectation has found, or a dump has loaded. */
    found: z.string().optional(),
    /** Of its observing function, and of the rule of its kind or else of its name and what it covers and leaves open; null: not recorded. */
    definition: hex64.nullable(),
    /** Why it had nothing to compare; only with `notChecked`. */
    reason: z.string().optional(),
    /** Faults that this definition of a built-in check found in swarm-drill's test suite; null: none is recorded. */
    caught: z.array(z.string()).nullable(),
    /** `outdated`: only an earlier definition of the check was tried. */
    faults: z.enum(FAULT_STATES).optional(),
  });

const Procedure = z.object({
  kind: z.enum(['stored-backup', 'backup-job', 'scenario']),
  data: z.enum(['production', 'fixtures']),
  scenario: z.string().describe('the kind of failure'),
  disaster: DisasterFact.extend({ file: z.string().describe('of the drill') })
    .optional()
    .describe('set for a backup job drill with the field `disaster`'),
  sources: z.array(BackupSource).describe('the stored backups that it restored'),
  runbooks: z.array(z.string()),
  steps: z.array(z.string()).describe('of the restore, in their order'),
});
export type Procedure = z.infer<typeof Procedure>;

const Result = Report.pick({
  verdict: true,
  reason: true,
  basis: true,
  complete: true,
  startedAt: true,
  endedAt: true,
}).extend({
  ...inDrill,
  rto: seconds,
  rta: seconds,
  rpo: seconds,
  rpa: seconds,
  rpaIsLowerBound: z.boolean(),
  proven: seconds.describe('from the disaster to the last check'),
  acknowledgedWrites: count,
  lostWrites: count.nullable(),
  procedure: Procedure.optional(),
  checks: z.array(Check),
  negativeTests: z.array(NegativeTest).optional(),
  parts: z.array(PartFact).optional().describe('of a backup that is restored in parts'),
});

const Cadence = z.object({
  of: z.string().describe('e.g. tag nightly, drill total-loss'),
  every: z.string(),
  /**
   * Of the drills that the rule is about, the one that recovered longest ago or never; null if none had a result before. In a statement without
   * this field, `previous` is the end of the last run in which every drill with the tag recovered.
   */
  drill: z.string().nullable().optional(),
  /** Start of the run in which the drill last recovered; null if there is none. */
  previous: utc.nullable(),
  ageSeconds: seconds.describe('from there to the start of this run'),
  overdue: z.boolean().nullable().describe('null if there was no result before'),
});

export const EvidencePredicate = z.object({
  schema: z.literal('swarm-drill/evidence@1'),
  identity: Identity,
  scope: Scope,
  backup: z.array(Backup),
  plan: z.object({
    sha256: hex64.nullable().describe('of plan.json; null for a run that was merged'),
    recordedAt: utc.nullable(),
    trigger: Trigger.nullable(),
    drills: PlanRecord.shape.drills,
    objectivesSource: z.string().nullable(),
    token: hex64.nullable().describe('of plan.tsr, the time-stamp of the plan; null without one'),
    merged: z
      .array(z.object({ directory: z.string(), run: z.string().nullable(), statement: hex64.nullable() }))
      .nullable()
      .describe('the runs that this one was merged from; null if it is not merged'),
  }),
  people: z.object({
    operator: z.object({ name: z.string(), key: hex64 }).nullable(),
    approval: z.literal('by attestation').describe('approvers and reviewers sign statements about this one'),
  }),
  results: z.object({
    verdict: z.enum(VERDICTS),
    exitCode: z.int(),
    startedAt: utc,
    endedAt: utc,
    clock: z.string().describe('where times and durations come from'),
    drills: z.array(Result),
    /** Faults with which swarm-drill's test suite tried the built-in checks that the run used. */
    faults: z.array(Fault),
    faultsSource: z.string().optional().describe('who tried `faults` and the `caught` of each check'),
  }),
  /** What failed or stayed open: each needs an exception with cause and owner, or a later run that closes it. */
  exceptions: z.array(z.object({ ...inDrill, finding: z.string() })),
  context: z.object({
    environment: z.string().nullable().describe('how it differs from production, as stated'),
    lab: z.array(z.string()),
    engines: z.array(z.string()).describe('of the lab, of the nodes, and their kernel'),
    testData: z.string().nullable(),
    limits: z.array(z.string()).describe('what the methods do not restore'),
    lessons: z.null().describe('people add them with an attestation'),
  }),
  integrity: z.object({
    previous: PlanRecord.shape.ledger.describe('the ledger before this run'),
    /** Hash of the ledger’s entry of the start; null if it could not be written. */
    start: hex64.nullable(),
    cadence: z.array(Cadence),
    /** Runs in the ledger that started before this one and did not end. */
    aborted: z.array(z.object({ run: z.string(), directory: z.string(), at: utc })),
    outsideTime: z.object({ plan: z.string(), signature: z.string() }),
    late: z.string().nullable().describe('why another program than the one that ran the drills wrote this'),
    retention: z.string().nullable(),
  }),
});
export type EvidencePredicate = z.infer<typeof EvidencePredicate>;
export const EVIDENCE: PredicateType<EvidencePredicate> = {
  uri: 'https://swarm-drill.dev/evidence/v1',
  schema: EvidencePredicate,
};

/** For tools that know nothing of drills: https://github.com/in-toto/attestation/blob/main/spec/predicates/test-result.md */
const TestResult = z.object({
  result: z.enum(['PASSED', 'WARNED', 'FAILED']),
  configuration: z.array(Subject),
  passedTests: z.array(z.string()),
  warnedTests: z.array(z.string()),
  failedTests: z.array(z.string()),
});
export type TestResult = z.infer<typeof TestResult>;
export const TEST_RESULT: PredicateType<TestResult> = {
  uri: 'https://in-toto.io/attestation/test-result/v0.1',
  schema: TestResult,
};
