// Runs the drills of a run in parallel, each in its own process. They share only the engine, so a crash of
// one does not affect the others.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { SlowAttempt } from '../../drill/events.ts';
import { toDrillFile } from '../../drill/file-name.ts';
import type { Drill } from '../../drill/plan.ts';
import { type ReasonToSeed, type SeedFolder, SharedSeed } from '../../drill/shared-seed.ts';
import type { Cause } from '../../drill/verdict/unstarted.ts';
import { connect, reasonGone } from '../../lab/engine/connect.ts';
import { reasonOf } from '../../support/errors.ts';
import type { RunSettings } from './settings.ts';
import { type DrillProcess, startDrillProcess } from './drill-process.ts';
import type { ProcessAhead } from './idle-process.ts';
import type { DrillEnd } from './messages.ts';
import { completeJournal, recordNotStarted } from './post-mortem.ts';
import { nextToStart, type DrillEngine, type Running } from './schedule.ts';
import { drillLimitOf, limitTime, STOPPING_LIMIT, type TimeLimit } from './time-limit.ts';
import { scaled } from '../../support/timeout-scale.ts';

interface DrillPoolOptions {
  /** In the order in which they should start. */
  readonly drills: readonly Drill[];
  readonly engines: readonly DrillEngine[];
  /** The maximum number of parallel drills. */
  readonly jobs: number;
  /** Default: `drillLimitOf` the drill, and `STOPPING_LIMIT` after it. */
  readonly limit?: Partial<TimeLimit> | undefined;
  readonly run: RunSettings;
  /** By the path of a drill file. Default: each drill seeds its own application. */
  readonly seedFolders?: ReadonlyMap<string, SeedFolder> | undefined;
  /** An idle process for the first drill. */
  readonly ahead?: ProcessAhead;
  readonly print: (text: string) => void;
  /** Called for each drill that was started, when its journal is complete. */
  readonly onEnd?: ((drill: Drill) => void) | undefined;
  /** Called before a drill's journal is replaced by that of a second attempt. */
  readonly onRepeat?: ((drill: Drill) => void) | undefined;
}

interface RunningDrill extends Running {
  readonly process: DrillProcess;
  /** Resolves when the drill ended and its journal is complete. */
  readonly done: Promise<void>;
}

export class DrillPool {
  readonly #options: DrillPoolOptions;
  readonly #running = new Set<RunningDrill>();
  #waiting: readonly Drill[];
  /** Why an engine gets no more drills, by its address. */
  readonly #lost = new Map<string, string>();
  /**
   * Retries for results that could not be written. If the disk was full, the other drills may free space when
   * they end.
   */
  readonly #unrecorded: (() => Promise<void>)[] = [];
  /** The drills that missed their RTO beside others. */
  readonly #slow: (Running & { readonly attempt: SlowAttempt })[] = [];
  /** Why a drill is repeated with its own seed. */
  readonly #reasonsToSeed = new Map<Drill, ReasonToSeed>();
  /** Why the first attempt of a drill does not count. */
  readonly #discarded = new Map<Drill, string>();
  /** The drill files of which the terminal has said that they share no seed. */
  readonly #unshared = new Set<string>();
  #isStopping = false;

  constructor(options: DrillPoolOptions) {
    this.#options = options;
    this.#waiting = options.drills;
  }

  /**
   * Runs every drill. Afterwards each has a journal, even if it crashed or did not start.
   * @throws after all drills have ended, if a journal still can't be written
   */
  async run(): Promise<void> {
    await this.#runWaiting();
    await this.#repeatSlow();
    for (const record of this.#unrecorded) await record();
    for (const drill of this.#waiting)
      await recordNotStarted(this.#options.run, drill, this.#reasonNotStarted(drill));
  }

  /** Starts no more drills, and ends those that run, with logs, cleanup and report. */
  stop(): void {
    this.#isStopping = true;
    for (const { process } of this.#running)
      process.stop({
        reason: 'the drill was stopped, because the run was interrupted',
        hint: 'This result says nothing about the backup. Repeat the `run` command with --last-failed.',
      });
  }

  /** Ends the processes of all drills immediately. */
  kill(): void {
    for (const { process } of this.#running) process.kill();
  }

  async #runWaiting(): Promise<void> {
    for (;;) {
      for (let next = this.#next(); next; next = this.#next()) void this.#start(next);
      if (this.#running.size === 0) break;
      await Promise.race([...this.#running].map(({ done }) => done));
    }
  }

  #next(): Running | undefined {
    if (this.#isStopping) return undefined;
    const { engines, jobs } = this.#options;
    return nextToStart({
      waiting: this.#waiting,
      running: [...this.#running],
      engines: engines.filter(({ address }) => !this.#lost.has(address)),
      jobs,
    });
  }

  /**
   * Repeats them alone, because a recovery time under the load of other drills says nothing about the backup.
   * With `--keep`, the first attempt's containers are in the way.
   */
  async #repeatSlow(): Promise<void> {
    const { run, print } = this.#options;
    for (const { drill, engine: first, attempt } of run.keep ? [] : this.#slow.splice(0)) {
      const missed = `missed its RTO beside ${attempt.others.join(', ')}`;
      this.#discardAttempt(drill, `it ${missed}`);
      const engine = [first, ...this.#options.engines].find(({ address }) => !this.#lost.has(address));
      if (this.#isStopping || !engine) continue;
      print(`${drill.name}: ${missed}, so it runs again alone`);
      await this.#start({ drill, engine }, attempt);
      await this.#runWaiting();
    }
  }

  /** A copy lacks what the fixtures have left in the memory of a service, so it must not be why a drill fails. */
  #repeatWithOwnSeed(drill: Drill, reason: ReasonToSeed): void {
    this.#discardAttempt(drill, reason.text);
    this.#reasonsToSeed.set(drill, reason);
    if (!this.#isStopping)
      this.#options.print(`${drill.name}: runs again with its own seed, because ${reason.text}`);
  }

  /** The drill waits again. If its second attempt never starts, it is inconclusive. */
  #discardAttempt(drill: Drill, reason: string): void {
    const { run, onRepeat } = this.#options;
    onRepeat?.(drill);
    rmSync(join(run.directory, drill.name), { recursive: true });
    this.#discarded.set(drill, reason);
    this.#waiting = [drill, ...this.#waiting];
  }

  #explainUnshared({ file }: Drill): void {
    const folder = this.#options.seedFolders?.get(file);
    const decision = folder && new SharedSeed(folder).decision;
    if (!decision || decision.isShared || decision.reason === undefined || this.#unshared.has(file)) return;
    this.#unshared.add(file);
    this.#options.print(
      `${toDrillFile(file).name}: each failure is seeded separately, because ${decision.reason}`,
    );
  }

  /** Resolves when the drill has ended. */
  #start({ drill, engine }: Running, firstAttempt?: SlowAttempt): Promise<void> {
    const { run, print, jobs, limit, ahead, seedFolders } = this.#options;
    const folder = seedFolders?.get(drill.file);
    this.#waiting = this.#waiting.filter((one) => one !== drill);
    const process = limitTime(
      {
        drill: drillLimitOf({ objectives: { ...drill.plan.objectives, ...run.objectives } }),
        stopping: scaled(STOPPING_LIMIT),
        ...limit,
      },
      startDrillProcess({
        drill,
        lab: engine.lab,
        run,
        firstAttempt,
        seedFolder: folder && { ...folder, reasonToSeed: this.#reasonsToSeed.get(drill) },
        ahead,
        print: (line) => print(jobs > 1 ? `${drill.name}: ${line}` : line),
      }),
    );
    const job: RunningDrill = {
      drill,
      engine,
      process,
      done: process.ended.then(async (end) => {
        await this.#conclude(drill, engine, end).catch((error: unknown) => {
          print(`${drill.name}: the result can't be recorded yet: ${reasonOf(error)}`);
          this.#unrecorded.push(() => this.#conclude(drill, engine, end));
        });
        this.#running.delete(job);
        this.#announce(engine);
        this.#explainUnshared(drill);
        const { slow, reasonToSeed, verdict } = end.kind === 'reported' ? end : {};
        // What was merely interrupted keeps its report and its logs.
        const isInterrupted = this.#isStopping && verdict === 'inconclusive';
        if (slow) this.#slow.push({ drill, engine, attempt: slow });
        else if (reasonToSeed !== undefined && !isInterrupted)
          return this.#repeatWithOwnSeed(drill, reasonToSeed);
        this.#options.onEnd?.(drill);
      }),
    };
    this.#running.add(job);
    this.#announce(engine);
    return job.done;
  }

  /**
   * Completes the journal of a crashed drill. If a drill is inconclusive because its engine is gone, the
   * waiting drills go to other engines.
   */
  async #conclude(drill: Drill, engine: DrillEngine, end: DrillEnd): Promise<void> {
    if (end.kind === 'reported' && end.verdict !== 'inconclusive') return;
    const reason = await reasonGone(connect(engine.lab.host));
    if (reason !== undefined) this.#loseEngine(engine, reason);
    if (end.kind === 'reported') return;
    this.#options.print(`${drill.name}: ${end.reason}`);
    const completed = await completeJournal({
      end,
      drill: drill.name,
      run: this.#options.run,
      lab: engine.lab,
      isReachable: reason === undefined,
    });
    if (!completed) await recordNotStarted(this.#options.run, drill, end);
  }

  #loseEngine({ address }: DrillEngine, reason: string): void {
    if (this.#lost.has(address)) return;
    this.#lost.set(address, reason);
    this.#options.print(
      `the engine at ${address} does not respond, so no more drills will start there: ${reason}`,
    );
  }

  /** Passes to every drill on the machine which others run there now. */
  #announce({ machine }: DrillEngine): void {
    const here = [...this.#running].filter(({ engine }) => engine.machine === machine);
    for (const job of here)
      job.process.announce(here.filter((other) => other !== job).map(({ drill }) => drill.name));
  }

  #reasonNotStarted(drill: Drill): Cause {
    const engines = [...this.#lost].map(([address, reason]) => `${address}: ${reason}`);
    const [why, hint] = this.#isStopping
      ? ['the run was stopped', 'Repeat the `run` command with --last-failed.']
      : [
          `no Docker engine is reachable any more (${engines.join('; ')})`,
          'Start the Docker engine, and repeat the `run` command with --last-failed.',
        ];
    const first = this.#discarded.get(drill);
    const reason =
      first === undefined
        ? `not started: ${why}`
        : `no second attempt, because ${why}. The first does not count, because ${first}`;
    return { reason, hint };
  }
}
