// Runs drills from the command line: opens the labs, runs each drill in a separate process, and shows their progress. The first Ctrl-C stops
// the running drills with cleanup; the second one stops immediately.
import { dirname } from 'node:path';
import { inheritMemories } from '../pipeline/verify/trends/memories.ts';
import { chooseEngines } from '../lab/choose-engine.ts';
import { missingImageNotices } from '../lab/named/missing.ts';
import { openLabs } from '../lab/open.ts';
import type { Drill } from '../drill/plan.ts';
import type { RunOptions } from '../drill/runtime.ts';
import type { RunObserver } from '../records/nights/observer.ts';
import type { Seconds } from '../support/clock.ts';
import { DrillPool } from './jobs/drill-pool.ts';
import { defaultJobs, measureEngines } from './jobs/engines.ts';
import { startAhead } from './jobs/idle-process.ts';
import { openSeedFolders } from './jobs/seed-folders.ts';
import { expectSeconds, inStartOrder } from './jobs/schedule.ts';
import { findOwner } from '../terminal/confirm.ts';
import { reportError } from '../terminal/exit-codes.ts';
import { requireStartable } from './select/drill-files.ts';
import type { Selection } from './select/selection.ts';
import { readLastTimes } from '../terminal/last-times.ts';
import type { LineView } from '../terminal/line-view.ts';
import { showPreparing } from '../terminal/preparing.ts';
import { createProgressView, followRun } from '../terminal/progress.ts';
import { finishRun } from './finish.ts';
import { Interruption, onInterrupt } from '../terminal/interrupt.ts';
import { removeKeptLater } from './kept-timers.ts';
import { type ObserverOptions, prepareObservers, prepareRehearsal } from './observers.ts';
import { removeLeftovers } from './leftovers.ts';
import { findReady, requireOneWithImages, withoutMistyped } from './ready.ts';
import { resolveSettings, type RunSettings } from './jobs/settings.ts';
import { findMistyped, startTypeCheck } from './types/type-check.ts';
import { requiredEngineVersions, versionNotices } from './version-selection.ts';
import { inBackground } from '../support/program/background.ts';
import { once } from '../support/once.ts';

/** As given on the command line; src/cli/commands/run.ts describes them. */
export interface RunRequest
  extends ObserverOptions, Partial<Pick<RunOptions, 'engineVersion' | 'keep' | 'seed' | 'size' | 'at'>> {
  readonly engine?: readonly string[];
  readonly rto?: Seconds;
  readonly rpo?: Seconds;
  readonly jobs?: number;
  readonly dumps?: RunSettings['dumps'];
  readonly images?: RunSettings['images'];
  readonly ordinaryRuns?: RunSettings['ordinaryRuns'];
  readonly drillLimit?: Seconds;
  readonly check: boolean;
}

/**
 * Performs a whole run, from recording its plan to the last notification.
 * @param more additional observers
 * @returns the exit code
 * @throws an error that kept the run from starting; later errors are reported here
 */
export async function runDrills(
  selection: Selection,
  request: RunRequest,
  more: readonly RunObserver[] = [],
): Promise<number> {
  const { drills, shard } = selection;
  const { engine: engines, rto, rpo, json = false, ledgerBranch } = request;
  const view = createProgressView(json ? process.stderr : process.stdout);
  const interruption = new Interruption(view);
  using _listening = onInterrupt(interruption);
  const print = (text: string): void => view.print(text);
  using checking = request.check ? startTypeCheck(drills, print) : undefined;
  const prepare = request.images ? prepareRehearsal : prepareObservers;
  await using prepared = await interruption.orStopped(
    Promise.race([prepare(drills, request, print), noneStarts(drills, checking)]),
  );
  const run = await resolveSettings({
    ...request,
    engines,
    shard,
    objectives: { ...(rto && { rto }), ...(rpo && { rpo }) },
    isShared: ledgerBranch !== undefined,
  });
  for (const { name, plan } of drills)
    if (plan.formerly !== undefined) await inheritMemories(dirname(run.directory), name, plan.formerly);
  const ending = { run, drills, observers: [...prepared.observe(run), ...more], print };
  for (const observer of ending.observers) await observer.begins?.();
  // List the backups' contents while the lab opens, because a core is idle then.
  const ofProject = drills.filter(({ name }) => !run.dumps?.[name] && !run.images);
  const accounting = once(() => inBackground(() => accountFor(ofProject, run.directory)));
  const inLabs = { ...request, checking, onReady: () => void accounting() };
  try {
    await runInLabs(selection, inLabs, run, view, interruption);
    for (const line of await interruption.orStopped(accounting())) print(line);
  } catch (error) {
    reportError(error);
    return await finishRun(ending, error);
  }
  return await finishRun(ending);
}

/** Only for drill files of stored backups. */
async function accountFor(drills: readonly Drill[], directory: string): Promise<string[]> {
  const stored = drills.filter(({ plan, file }) => plan.kind === 'stored-backup' && !/\.ts$/i.test(file));
  return stored.length === 0 ? [] : (await import('./accounting.ts')).recordAccounting(stored, directory);
}

type TypeCheck = ReturnType<typeof startTypeCheck>;

interface LabRequest extends Pick<RunRequest, 'jobs' | 'drillLimit'> {
  readonly checking: TypeCheck | undefined;
  readonly onReady?: () => void;
  readonly onEnd?: (drill: Drill) => void;
}

/**
 * Rejects if every drill has a mistake, so that such a run does not wait for its turn first. Otherwise it
 * never settles.
 */
async function noneStarts(drills: readonly Drill[], checking: TypeCheck | undefined): Promise<never> {
  try {
    await checking?.passed;
  } catch (error) {
    const mistyped = findMistyped(drills, error);
    requireStartable(
      drills.map(({ name, mistake }, index) => ({ name, mistake: mistake ?? mistyped[index] })),
    );
  }
  return new Promise(() => undefined);
}

/**
 * Opens the labs, runs the drills there, and removes what they left. A drill that can't start has a journal that says why.
 * @throws DrillError `stopped` after a signal that came before the first drill, once the labs are cleaned up
 */
export async function runInLabs(
  { drills: selected, history }: Selection,
  { checking, ...request }: LabRequest,
  run: RunSettings,
  view: LineView,
  interruption: Interruption,
): Promise<void> {
  const print = (text: string): void => view.print(text);
  // The process inherits the repository cache, so it can start this early only if loading a drill has already
  // created that cache.
  using early = selected.some(({ plan }) => plan.hasFilesInBackup)
    ? startAhead({ isForStored: true })
    : undefined;
  let drills = await interruption.orStopped(findReady(selected, run, print));
  using ahead =
    early ?? startAhead({ isForStored: drills.some(({ plan }) => plan.kind === 'stored-backup') });
  request.onReady?.();
  const { signal } = interruption;
  const chosen = await interruption.orStopped(chooseEngines(run.engines ?? [], findOwner(signal)));
  const preparing = showPreparing(print);
  await using opened = await openLabs(chosen, {
    signal,
    keep: run.keep,
    images: drills.flatMap(({ plan }) => plan.images ?? []),
    engineVersions: requiredEngineVersions(drills, run.engineVersion),
    onMissing: (missing) => requireOneWithImages(drills, missing),
    progress: (doing) => preparing.say(doing),
  }).finally(() => preparing.end());
  for (const lab of opened.labs)
    for (const notice of [...versionNotices(drills, run.engineVersion, lab), ...missingImageNotices(lab)])
      view.print(notice);
  const checked = checking?.passed.catch(async (error: unknown) => {
    drills = await withoutMistyped(drills, error, run, print);
  });
  if (checked) await interruption.orStopped(checked);
  const engines = await measureEngines(opened.labs, drills, request.jobs);
  const jobs = Math.min(request.jobs ?? defaultJobs(engines), drills.length);
  const lastTimes = await readLastTimes(dirname(run.directory), drills, history);
  {
    using following = followRun(run.directory, drills, view, lastTimes);
    // A drill that has shared a seed may have to run again, and the containers that `--keep` leaves would be in its way.
    await using seedFolders = await openSeedFolders(run.keep ? [] : drills);
    const runner = new DrillPool({
      drills: jobs > 1 ? inStartOrder(drills, expectSeconds(drills, history)) : drills,
      engines,
      jobs,
      limit: request.drillLimit === undefined ? {} : { drill: request.drillLimit },
      run,
      seedFolders: seedFolders.byFile,
      ahead,
      print,
      onEnd: request.onEnd,
      onRepeat: ({ name }) => following.restart(name),
    });
    interruption.drillsStart(runner);
    await runner.run();
  }
  view.close();
  if (run.keep) await removeKeptLater(opened.labs, run.id);
  else await removeLeftovers(opened.labs, run.id, print);
}
