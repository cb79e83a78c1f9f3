// The phases of a drill, one function each, in the order in which `runDrill` calls them.
import { relative } from 'node:path';
import { isTested } from '../support/engine-version.ts';
import type { ArtifactFact } from '../model/artifact.ts';
import type { Check, CheckResult } from '../model/check.ts';
import type { Aftermath } from '../model/disaster.ts';
import { firstResponseId } from '../model/own-writes.ts';
import { orTimedOut } from '../support/abort.ts';
import { minutes, seconds, utcNow } from '../support/clock.ts';
import { DrillError, causesOf } from '../support/errors.ts';
import { waitUntil, writtenOr } from '../support/poll.ts';
import { step } from '../support/trace.ts';
import type { Inventory } from '../lab/swarm/inventory.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { Vault } from '../lab/vault/vault.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import {
  acknowledgedWritesPresent,
  type AcknowledgedWrites,
  earlySentinelPresent,
  idsOf,
  lateSentinelAsExpected,
} from './writes/acknowledged-writes.ts';
import { separate, type Separated } from './backups.ts';
import { coverageOf } from './coverage.ts';
import { type Phase, recordObjectives } from './events.ts';
import { JOURNAL_VERSION } from '../formats/journal/versions.ts';
import { engineVersionsOf } from './conditions.ts';
import type { Plan, Restored, Seeded } from './plan.ts';
import { readRecordedText } from './recorded-text.ts';
import { readChecks } from './read-checks.ts';
import { effectiveRto } from './rto.ts';
import { runCheck, observeOwn } from './run-check.ts';
import type { RunContext } from './runtime.ts';
import { storedChecks } from './stored-checks.ts';
import { DEFAULT_TAGS } from './tags.ts';
import { collectLogs } from './teardown.ts';
import type { Writer } from './writes/writer.ts';
import { noteServiceLogs } from './service-logs.ts';
import { commandLine } from '../support/program/shell.ts';
import { programFrom } from '../support/project.ts';
import { requireNotLate } from './verdict/low-priority.ts';
import { NO_DISASTER } from './verdict/verdict.ts';
import { scaled } from '../support/timeout-scale.ts';
import { isBrokenConnection } from './verdict/error-meaning.ts';

/** Acknowledged writes before the backup, in addition to the sentinel. */
const EARLY_WRITES = 10;
const FIRST_RESPONSE_LIMIT = minutes(3);
/**
 * The timeout of one request. A client may wait forever for a service that accepted its connection before it
 * was ready.
 */
const ANSWER_LIMIT = seconds(30);

type Baseline = object & { readonly inventory: Inventory };

/** @throws the reason if the drill was stopped, or an unhandled error of the previous phase */
export function enterPhase(run: RunContext, phase: Phase): void {
  run.options.signal.throwIfAborted();
  requireHandled(run);
  run.phase = phase;
  run.journal.write({ event: 'phase', phase, at: utcNow() });
}

/** @throws the first unhandled error: it means that some work of the drill was not done */
export function requireHandled({ options }: RunContext): void {
  const error = options.unhandled?.first();
  if (error) throw error;
}

/** Records the drill's source, objectives and parameters before anything starts. */
export async function recordPlan(run: Pick<RunContext, 'drill' | 'options' | 'journal'>): Promise<void> {
  const { drill, options, journal } = run;
  const { name, title, file, plan } = drill;
  const { subject } = plan;
  journal.reword = plan.inOwnWords;
  // `--at` selects an old backup on purpose, so the drill's RPO does not apply.
  const ownRpo = options.at === undefined ? plan.objectives.rpo : undefined;
  const { rto = plan.objectives.rto, rpo = ownRpo } = options.objectives;
  const isReplaced = rto !== plan.objectives.rto || rpo !== plan.objectives.rpo;
  const untestedEngines = engineVersionsOf(plan, options.engineVersion).filter((one) => !isTested(one));
  journal.write({
    event: 'plan',
    journal: JOURNAL_VERSION,
    name,
    title,
    failure: plan.failure ?? title,
    file: relative(process.cwd(), file),
    text: await readRecordedText(drill),
    topology: { managers: plan.topology.managers, workers: plan.topology.workers },
    objectives: recordObjectives({ rto, rpo }),
    ...(isReplaced && { drillObjectives: recordObjectives(plan.objectives) }),
    subject: subject
      ? {
          of: subject.of,
          aspects: subject.aspects,
          method: subject.method.name,
          requires: (subject.requires ?? []).map((method) => method.name),
          loses: subject.method.loses,
          limits: subject.method.limits,
        }
      : null,
    seed: options.seed,
    size: options.size,
    rerunCommand: options.rerunCommand,
    tags: plan.tags ?? DEFAULT_TAGS,
    ...(plan.kind === 'stored-backup' && { stored: true as const }),
    ...(plan.kind === 'backup-job' && {
      job: true as const,
      ...(plan.disaster && { disaster: plan.disaster }),
    }),
    ...(plan.isRestorable && { restoreCommand: restoreCommandOf(drill.name, options.at) }),
    ...(plan.inParts && { inParts: plan.inParts }),
    ...(plan.hasNoApplication && { hasNoApplication: true as const }),
    ...(plan.upgrade && { upgrade: plan.upgrade }),
    ...(plan.isProject && { isProject: true }),
    ...(options.at !== undefined && { earlier: options.at }),
    ...(untestedEngines.length > 0 && { untestedEngines }),
    ...(options.shard && { shard: options.shard }),
    at: utcNow(),
    pid: process.pid,
  });
}

const restoreCommandOf = (drill: string, at: string | undefined): string =>
  `${programFrom(process.cwd())} ${commandLine(['restore', drill, ...(at === undefined ? [] : ['--at', at])])}`;

export function openVault({ drill, runtime, journal, scope }: RunContext<Plan>, site: Site): Promise<Vault> {
  const onArtifact = (artifact: ArtifactFact): void => journal.write({ event: 'artifact', artifact });
  return step('open the vault', () => runtime.openVault(site, scope, onArtifact, drill.plan.vault));
}

/** Deploys and fills the workload, writes the early sentinel, and records what must be true again after the restore. */
export async function seedAndRecordBaseline(run: RunContext<Plan>, swarm: Swarm, writer: Writer) {
  const { plan } = run.drill;
  const { seed, size } = run.options;
  enterPhase(run, 'seed');
  const seeded = await plan.seed({ swarm, seed, size });
  await step(`make ${EARLY_WRITES} acknowledged writes`, () =>
    writer.writeMany(seeded.app, 'early', EARLY_WRITES),
  );
  const sentinel = await writer.write(seeded.app, 'before');
  const inventory = await step('take the inventory', () => swarm.inventory());
  const { baseline } = plan;
  const recorded = baseline
    ? await step('record the baseline', () => baseline({ swarm, seeded }) as Promise<object>)
    : {};
  run.journal.write({ event: 'topology', when: 'before', nodes: inventory.topology });
  return { seeded, sentinel, baseline: { ...recorded, inventory } };
}

/** Takes the backup, then records what the checks of the vault will compare. */
export async function runBackup(
  run: RunContext<Plan>,
  { sentinel, ...context }: Parameters<Plan['backup']>[0] & { readonly sentinel: string },
) {
  const { plan } = run.drill;
  const { swarm, vault, seeded } = context;
  enterPhase(run, 'backup');
  const { baselineTiming } = plan;
  if (baselineTiming)
    run.journal.write({
      event: 'baseline-timing',
      ...(await step('measure the baseline timing', () => baselineTiming({ seeded }), { harness: true })),
    });
  const backups = separate(await plan.backup(context));
  const canaries = [sentinel, ...(seeded.canaries ?? [])];
  const vaultChecks = await step(
    'record what swarm and vault consist of',
    () => run.runtime.vaultChecks(vault, swarm, canaries),
    { harness: true },
  );
  return { ...backups, vaultChecks };
}

/** Keeps the workload writing after the backup. @returns the sentinel that the backup must not contain */
export async function runDrift(
  run: RunContext<Plan>,
  { swarm, seeded, writer }: { readonly swarm: Swarm; readonly seeded: Seeded; readonly writer: Writer },
): Promise<string> {
  enterPhase(run, 'drift');
  const write = (count: number): Promise<void> => writer.writeMany(seeded.app, 'late', count);
  await step('write after the backup', () => run.drill.plan.drift({ swarm, seeded, write }));
  const sentinel = await writer.write(seeded.app, 'after');
  await step('confirm the acknowledged writes', () => writer.confirm(seeded.app));
  await step('collect logs', () => collectLogs(run), { harness: true });
  return sentinel;
}

export async function runDisaster(run: RunContext<Plan>, swarm: Swarm): Promise<unknown> {
  enterPhase(run, 'disaster');
  const aftermath = await run.drill.plan.disaster({ swarm });
  recordDisaster(run, aftermath);
  return aftermath.survivors;
}

/** Starts the recovery clock. @throws DrillError `no-disaster` unless every row of the proof says that something changed */
export function recordDisaster(run: RunContext, { proof }: Aftermath<unknown>): void {
  run.journal.write({ event: 'proof', rows: proof });
  const untouched = proof.filter((row) => row.after === row.before).map(({ what }) => what);
  if (proof.length === 0 || untouched.length > 0) {
    const reason =
      untouched.length > 0
        ? `it did not change ${untouched.join(', ')}`
        : 'the disaster returned an empty `proof`';
    throw new DrillError(`${NO_DISASTER}: ${reason}`, { code: 'no-disaster' });
  }
  run.journal.write({ event: 'mark', mark: 'disaster', at: utcNow() });
}

export async function observeOutage(
  run: RunContext<Plan>,
  context: { readonly survivors: unknown; readonly baseline: Baseline },
): Promise<void> {
  const { outage } = run.drill.plan;
  if (!outage) return;
  enterPhase(run, 'outage');
  await runChecks(run, readChecks(await Promise.resolve(outage(context))));
}

export async function runRestore(run: RunContext<Plan>, context: Parameters<Plan['restore']>[0]) {
  const { journal, drill } = run;
  enterPhase(run, 'restore');
  const before = journal.storedBackupsRead;
  run.storedChecks = {};
  const restored = await storedChecks.run(run.storedChecks, () => drill.plan.restore(context));
  run.restoresStored = journal.storedBackupsRead > before;
  return restored;
}

/** Stops the RTA clock when the restored workload has acknowledged one write and read it back. */
export async function awaitFirstResponse(run: RunContext<Plan>, { app, swarm }: Restored): Promise<void> {
  enterPhase(run, 'first-response');
  const { firstResponseLimit } = run.drill.plan;
  const answerLimit = seconds(Math.min(firstResponseLimit ?? Infinity, scaled(ANSWER_LIMIT)));
  const silence = new Error(`no answer within ${answerLimit} s`);
  // An error response means that the application has started, and failing tasks mean that it has crashed.
  const isStillStarting = async (thrown: unknown): Promise<boolean> =>
    (thrown === silence || causesOf(thrown).some(isBrokenConnection)) && (await swarm.hasAllTasks());
  let attempt = 0;
  const respond = async () => {
    const id = firstResponseId(++attempt);
    await app.write(id);
    return (await app.present([id])).includes(id)
      ? { done: true }
      : { notYet: 'it acknowledged a write and does not have it' };
  };
  await step('first answered request', () =>
    waitUntil('the application', () => orTimedOut(answerLimit, respond, silence), {
      ...writtenOr(firstResponseLimit, FIRST_RESPONSE_LIMIT),
      blame: 'finding',
      isStillStarting,
    }),
  );
  run.journal.write({ event: 'mark', mark: 'first-response', at: utcNow() });
}

/** What the checks after a restore compare. */
interface Verified {
  readonly restored: Restored;
  readonly baseline: Baseline;
  readonly recorded: Separated['recorded'];
  readonly writes: AcknowledgedWrites;
  readonly sentinel: string;
  readonly lateSentinel: string;
  readonly vaultChecks: readonly Check[];
}

/**
 * Runs the checks of the sentinels, the author's checks and those of the vault. The time to proven ends with
 * the last one.
 */
export async function verifyRestore(
  run: RunContext<Plan>,
  { restored, baseline, recorded, writes, sentinel, lateSentinel, vaultChecks }: Verified,
): Promise<void> {
  const { journal } = run;
  const { plan } = run.drill;
  const { app, swarm } = restored;
  enterPhase(run, 'verify');
  // An application that answered once and then fails has not recovered.
  const present = await step('count the surviving writes', () =>
    waitUntil('the application', async () => ({ done: await app.present(idsOf(writes)) }), {
      ...writtenOr(plan.firstResponseLimit, FIRST_RESPONSE_LIMIT),
      blame: 'finding',
    }),
  );
  journal.write({ event: 'surviving', ids: present });
  const recoveryPoint = plan.recoveryPoint ?? 'backup';
  const early = writes.made.slice(0, writes.made.indexOf(sentinel) + 1);
  // A stored backup predates the drill, so it cannot contain the drill's early writes.
  const backupPredatesWrites =
    run.restoresStored === true && recoveryPoint === 'backup' && !early.some((id) => present.includes(id));
  const own = readChecks(await Promise.resolve(plan.verify({ restored, baseline, recorded })));
  const all = [
    ...(backupPredatesWrites ? [] : [earlySentinelPresent(app, early)]),
    lateSentinelAsExpected(app, lateSentinel, recoveryPoint),
    ...own,
    ...acknowledgedWritesPresent(writes, present, recoveryPoint),
    ...vaultChecks,
  ];
  const [checks, last] = [all.filter(({ disrupts }) => !disrupts), all.filter(({ disrupts }) => disrupts)];
  const results = await runChecks(run, checks);
  await noteServiceLogs(swarm);
  // Recorded before the disruptive checks, which may leave a node stopped. An unreadable swarm has already
  // failed its checks.
  const { topology } = await step('record the topology', () => swarm.inventory(), { harness: true });
  journal.write({ event: 'topology', when: 'after', nodes: topology });
  // The checks of a stored backup also run before the disruptive ones.
  const { reports, keep } = run.options;
  // A watched drill, which has a spare, repeats its checks on the same swarm, so that swarm must keep its data.
  const mayDestroy =
    !keep && !run.spare && last.length === 0 && results.every(({ result }) => result !== 'fail');
  const stored = {
    drillFile: run.drill.file,
    reports,
    rpo: plan.objectives.rpo,
    rto: effectiveRto(),
    mayDestroy,
  };
  await runChecks(run, (await run.storedChecks?.make?.(stored)) ?? []);
  // With `--keep`, the last check must also restart what it stopped.
  results.push(...(await runChecks(run, last, { areLast: !run.options.keep })));
  journal.write({ event: 'mark', mark: 'proven', at: utcNow() });
  journal.write({ event: 'coverage', rows: coverageOf([...checks, ...last], results, baseline.inventory) });
}

/**
 * Runs the checks one at a time: a check may stop a manager, which must not affect another check.
 * @param areLast whether the swarm is no longer needed after them
 */
export async function runChecks(
  { journal, guard }: RunContext,
  checks: readonly Check[],
  { areLast = false }: { readonly areLast?: boolean } = {},
): Promise<CheckResult[]> {
  const results: CheckResult[] = [];
  for (const check of checks) {
    const result = await runCheck(
      check,
      areLast && check === checks.at(-1),
      check.kind !== undefined && check.ruleFiles ? observeOwn : undefined,
    );
    // If the lab has broken down, a failure says nothing about the backup, and neither does a pass of `mustDiffer`.
    if (result.result === 'fail' || check.mustDiffer) await guard.look();
    guard.signal.throwIfAborted();
    requireNotLate(result);
    journal.write({ event: 'check', check: result });
    results.push(result);
  }
  return results;
}
