// Builds a report from a journal: a pure function that accepts any prefix of a journal, so that a crash still leaves a report.
import { PROCESS_CRASH } from '../../model/failure.ts';
import type { JournalEvent } from '../../drill/events.ts';
import { judge } from '../../drill/verdict/verdict.ts';
import type { Fact } from '../../model/fact.ts';
import { measureAvailability } from './measure/availability.ts';
import { selectEvents, selectFacts } from '../../formats/journal/reader.ts';
import { findMarks, measureActuals, measurePauses } from './measure/actuals.ts';
import { nameCauses } from './measure/name-causes.ts';
import type { Report, Step } from './schema.ts';
import { measureOthers } from './measure/side-by-side.ts';
import { buildTimeline } from './measure/timeline.ts';
import { roundToThousandths } from '../../support/clock.ts';
import { findBasis } from '../../drill/verdict/basis.ts';
import { asStoredReport } from '../../formats/journal/stored-reports.ts';
import { UNFINISHED } from '../../formats/released-words.ts';

/** What is known about a drill from outside its journal. */
interface ReportContext {
  /** Used when the journal stops before its plan. Default `unknown`. */
  readonly name?: string;
  /** UTC, used when no event carries a date. Default: the epoch. */
  readonly at?: string;
  readonly damagedLines?: number;
}

/** Returns what report.json has. */
export function buildReport(events: readonly JournalEvent[], around: ReportContext = {}): Report {
  const { name = 'unknown', at = new Date(0).toISOString(), damagedLines = 0 } = around;
  const plan = selectEvents(events, 'plan')[0];
  const end = selectEvents(events, 'end')[0];
  const failures = selectFacts(events, 'failed');
  const total = events.at(-1)?.t ?? 0;
  const dated = events.find((event) => 'at' in event);
  const origin = Date.parse(dated?.at ?? at) - (dated?.t ?? 0) * 1000;
  const utcAt = (t: number): string => new Date(origin + t * 1000).toISOString();

  const causes = selectEvents(events, 'cause').map(({ cause }) => cause);
  const steps = nameCauses(buildTimeline(events, utcAt), causes);
  const marks = findMarks(events);
  const actual = measureActuals(events, marks);
  const objectives = plan?.objectives ?? { rtoSeconds: null, rpoSeconds: null };
  const checks = selectEvents(events, 'check').map(({ check }) => check);
  const production = selectFacts(events, 'production').at(-1);
  const basis = findBasis(checks, plan?.stored === true, production?.nodesWithoutManifest);
  const proof = selectEvents(events, 'proof').flatMap(({ rows }) => rows);
  const cleanup = selectEvents(events, 'cleanup').at(-1)?.cleanup ?? null;
  const environment = selectEvents(events, 'environment').at(-1)?.environment ?? null;
  const [powerCut] = selectEvents(events, 'power-cut');
  const isProcessCrash = powerCut?.dropsWrites === false;
  const runbooks = selectFacts(events, 'runbook');
  const outputs = selectFacts(events, 'job-output');
  const attachments = selectFacts(events, 'attachment');
  const sources = selectFacts(events, 'source');
  const intervals = selectFacts(events, 'backup-interval');
  const newestFiles = selectFacts(events, 'newest-file');
  const newestRecords = selectFacts(events, 'newest-record');
  const migration = selectFacts(events, 'migration').at(-1);
  const restoreForecast = selectFacts(events, 'restore-forecast').at(-1);
  const differences = selectEvents(events, 'adapted').flatMap((event) => event.differences);
  const nodesAt = (when: 'before' | 'after') =>
    selectEvents(events, 'topology').findLast((event) => event.when === when)?.nodes ?? [];

  const busy = selectEvents(events, 'harness').at(-1)?.busySeconds ?? 0;
  const harness = roundToThousandths(
    steps.reduce((sum, step) => sum + (step.harness ? step.seconds : 0), busy),
  );

  const report: Fact<typeof Report> = {
    schema: 'swarm-drill/report@2',
    ...(plan && { journal: plan.journal }),
    name: plan?.name ?? name,
    title: plan?.title ?? name,
    failureClass: isProcessCrash ? 'process crash' : (plan?.failure ?? plan?.title ?? name),
    ...judge({
      stored: plan?.stored === true || plan?.job === true,
      hasNoApplication: plan?.hasNoApplication === true,
      powerCut,
      isLowPriority: environment?.isLowPriority,
      basis,
      objectives,
      actual,
      checks,
      failures,
      disaster: marks.disaster !== null,
      proof,
      cleanup,
      cutOff: end ? null : describeCutOff(steps),
      damagedLines,
    }),
    ...(plan && { basis }),
    ...(production && { production }),
    startedAt: utcAt(0),
    endedAt: end?.at ?? utcAt(total),
    totalSeconds: roundToThousandths(total),
    subject: plan?.subject ?? null,
    ...(plan?.stored && {
      stored: {
        differences,
        ...(plan.earlier !== undefined && { earlier: plan.earlier }),
        ...(sources.length > 0 && { sources }),
        ...(intervals.length > 0 && { intervals }),
        ...(newestFiles.length > 0 && { newestFiles }),
        ...(newestRecords.length > 0 && { newestRecords }),
        ...(plan.isProject && { isProject: true }),
        ...(plan.hasNoApplication && { hasNoApplication: true }),
        ...(plan.upgrade && { upgrade: { images: plan.upgrade, ...(migration && { migration }) } }),
        ...(plan.restoreCommand !== undefined && { restoreCommand: plan.restoreCommand }),
        ...(restoreForecast && { restoreForecast }),
        ...(plan.inParts && { inParts: plan.inParts, parts: selectFacts(events, 'part') }),
      },
    }),
    ...(plan?.job && {
      job: {
        differences,
        pausedSeconds: measurePauses(events),
        ...(plan.isProject && { isProject: true }),
        ...(plan.disaster && { disaster: { ...plan.disaster, ...(isProcessCrash && PROCESS_CRASH) } }),
        ...(outputs.length > 0 && { outputs }),
      },
    }),
    ...(runbooks.length > 0 && { runbooks }),
    baselineTiming: selectFacts(events, 'baseline-timing').at(-1) ?? null,
    seed: plan?.seed ?? '',
    size: plan?.size ?? '',
    file: plan?.file ?? '',
    text: plan?.text ?? '',
    rerunCommand: plan?.rerunCommand ?? '',
    tags: plan?.tags ?? [],
    shard: plan?.shard ?? null,
    complete: end !== undefined,
    damagedLines,
    topology: plan?.topology ?? { managers: 0, workers: 0 },
    objectives,
    ...(plan?.drillObjectives && { drillObjectives: plan.drillObjectives }),
    actual,
    availability: measureAvailability(events),
    marks,
    sideBySide: measureOthers(events, marks),
    steps,
    checks,
    coverage: selectEvents(events, 'coverage').flatMap(({ rows }) => rows),
    artifacts: selectEvents(events, 'artifact').map(({ artifact }) => artifact),
    disaster: proof,
    topologies: { before: nodesAt('before'), after: nodesAt('after') },
    environment,
    ...(plan?.untestedEngines && { untestedEngines: plan.untestedEngines }),
    logs: selectFacts(events, 'log'),
    ...(attachments.length > 0 && { attachments }),
    failure: failures[0] ?? null,
    harness: { seconds: harness, share: total > 0 ? roundToThousandths(harness / total) : 0 },
    cleanup,
  };
  // A report is plain data that shares nothing with its journal.
  return asStoredReport(structuredClone(report) as Report, events);
}

/** Returns where the journal ends, e.g. `in restore, in the step "pg_restore"`. */
function describeCutOff(steps: readonly Step[]): string {
  const row = steps.at(-1);
  if (!row) return 'before the first step';
  let step = [row].find(isUnfinished);
  for (let inner = step; inner; inner = inner.parts.findLast(isUnfinished)) step = inner;
  return step ? `in ${row.phase}, in the step "${step.name}"` : `in ${row.phase}`;
}
const isUnfinished = (step: Step): boolean => step.error === UNFINISHED;
