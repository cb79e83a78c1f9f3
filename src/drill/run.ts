// Runs a drill from an empty machine to a finished journal. Each phase adds its facts to the journal, and the report is made from the journal only.
import { once } from 'node:events';
import { performance } from 'node:perf_hooks';
import { setImmediate, setTimeout as sleep } from 'node:timers/promises';
import { engineStopped, explainBreakdown } from '../support/breakdown.ts';
import { seconds, utcNow } from '../support/clock.ts';
import { describeError, DrillError, hintOf, reasonOf } from '../support/errors.ts';
import { Scope } from '../support/scope.ts';
import { withTrace, withSignal } from '../support/trace.ts';
import { blameFor, explainFailure, wasTooSlow } from './verdict/blame.ts';
import { excuseLateError } from './verdict/low-priority.ts';
import { withCurrentRun } from './current-run.ts';
import { runJobPhases } from './job-phases.ts';
import { Journal } from './journal.ts';
import { Parts } from './parts.ts';
import {
  awaitFirstResponse,
  runBackup,
  runDisaster,
  observeOutage,
  openVault,
  recordPlan,
  requireHandled,
  runRestore,
  runDrift,
  seedAndRecordBaseline,
  verifyRestore,
} from './phases.ts';
import type { AnyPlan, Drill, Plan } from './plan.ts';
import { reasonsOfError } from './publish-reasons.ts';
import { startRto } from './rto.ts';
import type { RunContext, RunOptions, Runtime } from './runtime.ts';
import { openSpare } from './spare.ts';
import { provision } from './start-nodes.ts';
import { runStoredPhases } from './stored-phases.ts';
import { tearDown } from './teardown.ts';
import { writerTo } from './writes/writer.ts';
import { finishContinuousWrites, followSurvivors, startContinuousWrites } from './writes/around-disaster.ts';
import { scaled, withScaleHint } from '../support/timeout-scale.ts';

/**
 * Runs the drill to its end. All results, including a failure, are recorded in `options.dir/journal.jsonl`.
 * @throws only if the journal itself can't be written
 */
export async function runDrill(drill: Drill, runtime: Runtime, options: RunOptions): Promise<void> {
  using journal = new Journal(options.dir);
  const utilization = performance.eventLoopUtilization();
  const begun = await beginRun(drill, runtime, options, journal);
  // `--keep` must preserve the restored data, so destructive checks get a spare swarm.
  const spareScope = new Scope();
  const run = options.keep ? { ...begun, spare: openSpare(begun, spareScope) } : begun;
  using _watching = options.others?.subscribe((names) => journal.write({ event: 'others', names }));
  if (options.firstAttempt) journal.write({ event: 'repeated', ...options.firstAttempt });
  await withTrace(journal, run.options.signal, async () => {
    await runToEnd(run, new Parts(), () => recordPlan(run)).finally(() => run.guard[Symbol.dispose]());
    // A drill that was stopped is cleaned up too.
    await withSignal(new AbortController().signal, () => tearDown(run, spareScope));
  });
  journal.write({
    event: 'harness',
    busySeconds: performance.eventLoopUtilization(utilization).active / 1000,
  });
  journal.write({ event: 'end', at: utcNow() });
}

/** The caller disposes of the run's guard. */
export async function beginRun(
  drill: Drill,
  runtime: Runtime,
  options: RunOptions,
  journal: Journal,
): Promise<RunContext> {
  const guard = await runtime.openGuard(options.dir);
  return {
    drill,
    runtime,
    options: { ...options, signal: AbortSignal.any([options.signal, guard.signal]) },
    journal,
    scope: new Scope(),
    guard,
    phase: 'plan',
    site: undefined,
    logged: new Set(),
    named: new Set(),
  };
}

/**
 * Runs the parts of the drill that have not finished yet. Never rejects: a failure is recorded.
 * @param parts the results of the finished parts
 * @param begin writes the beginning of the journal
 */
export const runToEnd = (run: RunContext, parts: Parts, begin: () => Promise<void>): Promise<void> =>
  withCurrentRun(run, () =>
    Promise.race([begin().then(() => runParts(run, parts)), rejectWhenStopped(run.options.signal)]).catch(
      (error: unknown) => recordFailures(run, error),
    ),
  );

/**
 * How long a stopped drill gets to finish its current operation. A node that is still being created would
 * escape the clean-up.
 */
const STOP_GRACE_PERIOD = seconds(10);

/**
 * Rejects shortly after the abort. The drill's own code may ignore the signal and wait forever, e.g. for
 * `sleep infinity` in a service.
 */
async function rejectWhenStopped(signal: AbortSignal): Promise<never> {
  if (!signal.aborted) await once(signal, 'abort');
  await sleep(scaled(STOP_GRACE_PERIOD) * 1000, undefined, { ref: false });
  throw signal.reason;
}

const hasKind = <Kind extends AnyPlan['kind']>(
  run: RunContext,
  kind: Kind,
): run is RunContext<Extract<AnyPlan, { readonly kind: Kind }>> => run.drill.plan.kind === kind;

async function runParts(run: RunContext, parts: Parts): Promise<void> {
  if (hasKind(run, 'stored-backup')) await runStoredPhases(run, parts);
  else if (hasKind(run, 'backup-job')) await runJobPhases(run, parts);
  else await runPhases(run as RunContext<Plan>, parts);
  // Node.js reports unhandled rejections only after the current turn of the event loop.
  await setImmediate();
  requireHandled(run);
  run.guard.signal.throwIfAborted();
}

/** Runs the phases in order. Each sees only its arguments: `restore` gets neither the old swarm nor the baseline. */
async function runPhases(run: RunContext<Plan>, parts: Parts): Promise<void> {
  const { journal } = run;
  const lost = await parts.reach('lab', journal, () => runUntilDisaster(run));
  const { site, kept, survivors, continuous, writer, ...compared } = lost;
  const withinRto = startRto();
  const recover = async () => {
    await using _writing = continuous;
    const restoring = await runRestore(run, { site, kept, survivors });
    continuous?.continueThrough(restoring.app, { restored: true });
    await awaitFirstResponse(run, restoring);
    await finishContinuousWrites(run, continuous);
    return restoring;
  };
  const restored = await parts.reach('recovery', journal, () => withinRto(recover));
  const writes = { made: writer.acknowledged, continuous };
  await withinRto(() => verifyRestore(run, { restored, writes, ...compared }));
}

async function runUntilDisaster(run: RunContext<Plan>) {
  const writer = writerTo(run.journal);
  const { swarm, opened } = await provision(run, {
    beside: async (site) => ({ site, vault: await openVault(run, site) }),
  });
  const { site, vault } = opened;
  const { seeded, sentinel, baseline } = await seedAndRecordBaseline(run, swarm, writer);
  const { kept, recorded, vaultChecks } = await runBackup(run, { swarm, vault, seeded, sentinel });
  const lateSentinel = await runDrift(run, { swarm, seeded, writer });
  await using started = new AsyncDisposableStack();
  const continuous = started.use(await startContinuousWrites(run, seeded.app));
  const survivors = await runDisaster(run, swarm);
  followSurvivors(run, continuous, survivors);
  await observeOutage(run, { survivors, baseline });
  // The continuous writes go on until the restored application has answered.
  started.move();
  return {
    site,
    kept,
    survivors,
    continuous,
    writer,
    baseline,
    recorded,
    sentinel,
    lateSentinel,
    vaultChecks,
  };
}

async function recordFailures(run: RunContext, thrown: unknown): Promise<void> {
  const { signal, unhandled } = run.options;
  if (!signal.aborted) await run.guard.look();
  // Record the reason for the stop. A child process that was stopped too may have failed first, with a
  // meaningless exit code.
  if (signal.aborted) return recordFailure(run, signal.reason);
  // An unhandled error may be the cause of the thrown one.
  const before = unhandled?.first();
  if (before && before !== thrown) await recordFailure(run, before);
  await recordFailure(run, thrown);
}

async function recordFailure(run: RunContext, thrown: unknown): Promise<void> {
  const { drill, phase, runtime, options } = run;
  const error = (blameFor(thrown, phase) === 'finding' && excuseLateError(thrown)) || thrown;
  const judged = explainFailure(error, phase, drill.file);
  // An engine stops its containers when it shuts down, so the guard may fire before the engine is unreachable.
  const mayBeGone =
    !options.signal.aborted || (error instanceof DrillError && error.code === 'lab-container-gone');
  const isGone = mayBeGone && (await runtime.engineUnreachable()) !== undefined;
  // If the engine is gone or the drill was stopped, the failure says nothing about the backup.
  const isStopped = options.signal.aborted || isGone;
  const explained = isGone ? engineStopped() : judged.blame === 'harness' ? explainBreakdown(error) : error;
  const failure = explained === error ? judged : { ...judged, reason: reasonOf(explained) };
  const hint = !isStopped && wasTooSlow(explained) ? withScaleHint(hintOf(explained)) : hintOf(explained);
  run.journal.write({
    event: 'failed',
    phase,
    ...failure,
    ...(explained instanceof DrillError && { code: explained.code }),
    ...reasonsOfError(explained, failure),
    ...(isStopped && { blame: 'harness' }),
    detail: describeError(error),
    ...(hint !== undefined && { hint }),
  });
}
