// Runs a drill for `watch`. After each edit, it repeats only the affected parts, and keeps the rest of the lab.
import { rm } from 'node:fs/promises';
import { utcNow } from '../support/clock.ts';
import { step, withSignal, withTrace } from '../support/trace.ts';
import type { JournalEvent } from './events.ts';
import { Journal, type Mark } from './journal.ts';
import { type Part, Parts, PARTS } from './parts.ts';
import { recordPlan } from './phases.ts';
import type { Drill } from './plan.ts';
import { beginRun, runToEnd } from './run.ts';
import type { RunContext, RunOptions, Runtime } from './runtime.ts';
import { openSpare } from './spare.ts';

interface WatchedOptions {
  readonly openRuntime: () => Runtime;
  readonly run: RunOptions;
  /** Gets what is recorded, as it happens. */
  readonly listen: (event: JournalEvent) => void;
  /** Gets the reason if the guard ends the lab between two attempts. */
  readonly onLabLost?: (reason: unknown) => void;
}

export class WatchedDrill implements AsyncDisposable {
  readonly #options: WatchedOptions;
  #run: RunContext | undefined;
  #parts = new Parts({ outlive: true });
  /** Step ids continue across attempts, because the journal keeps steps of earlier attempts. */
  readonly #stepIds = { next: 1 };
  #isIdle = true;
  #removed: Promise<void> | undefined;

  constructor(options: WatchedOptions) {
    this.#options = options;
  }

  /**
   * Runs the drill from this part, or from an earlier one if necessary. Afterwards, the journal looks like
   * that of a single run.
   */
  async attempt(drill: Drill, from: Part, stop: AbortSignal): Promise<void> {
    this.#isIdle = false;
    const back = this.#goBackTo(from);
    const opened = back && this.#run ? this.#run : await this.#beginAnew(drill);
    const signal = AbortSignal.any([stop, opened.guard.signal]);
    const run = { ...opened, drill, options: { ...opened.options, signal } };
    this.#run = run;
    const { journal } = run;
    const record = (): Promise<void> => recordPlan(run);
    const begin = async (): Promise<void> => {
      if (!back) return record();
      await journal.goBackTo(back.mark, record);
      if (back.part === 'recovery') await step('destroy what was restored', () => run.site?.clear());
    };
    await withTrace(journal, signal, () => runToEnd(run, this.#parts, begin), this.#stepIds);
    journal.write({ event: 'end', at: utcNow() });
    this.#isIdle = true;
    if (run.guard.signal.aborted) await this[Symbol.asyncDispose]();
  }

  /** Removes everything from the lab. */
  async [Symbol.asyncDispose](): Promise<void> {
    const run = this.#run;
    this.#run = undefined;
    this.#parts = new Parts({ outlive: true });
    if (run) {
      run.guard[Symbol.dispose]();
      this.#removed = run.scope.close().then(() => run.journal[Symbol.dispose]());
    }
    await this.#removed;
  }

  /**
   * Returns the latest part up to `from` at which the drill can resume, and the journal's position there;
   * undefined if it has to start again.
   */
  #goBackTo(from: Part): { readonly part: Part; readonly mark: Mark } | undefined {
    const parts = PARTS.slice(1, PARTS.indexOf(from) + 1).reverse();
    for (const part of parts) {
      const mark = part === 'recovery' && this.#hasSurvivors() ? undefined : this.#parts.goBackTo(part);
      if (mark) return { part, mark };
    }
    return undefined;
  }

  /**
   * Surviving nodes and continuous writes have changed since the disaster, so the drill cannot resume at the
   * recovery.
   */
  #hasSurvivors(): boolean {
    const lost = this.#parts.valueOf('lab') as
      Partial<Record<'survivors' | 'continuous', unknown>> | undefined;
    return lost?.survivors !== undefined || lost?.continuous !== undefined;
  }

  async #beginAnew(drill: Drill): Promise<RunContext> {
    await this[Symbol.asyncDispose]();
    const { openRuntime, run: options, listen } = this.#options;
    await rm(options.dir, { recursive: true, force: true });
    const run = await beginRun(drill, openRuntime(), options, new Journal(options.dir, listen));
    const { signal } = run.guard;
    // The guard can fire between attempts, because services keep writing while the drill waits for the next save.
    signal.addEventListener('abort', () => {
      if (!this.#isIdle) return;
      this.#options.onLabLost?.(signal.reason);
      void this[Symbol.asyncDispose]();
    });
    const restoreAgain = openSpare(run, run.scope);
    // The spare swarm outlives the attempt that created it, so it uses the guard's signal.
    return { ...run, spare: (found) => withSignal(signal, () => restoreAgain(found)) };
  }
}
