// A drill whose author changes it: after each change it goes back only as far as it has to, and the rest of the lab stays.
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
  /** Steps are numbered through: the journal keeps those of earlier attempts. */
  readonly #stepIds = { next: 1 };
  #isIdle = true;
  #removed: Promise<void> | undefined;

  constructor(options: WatchedOptions) {
    this.#options = options;
  }

  /** Runs the drill from this part on, or from an earlier one that has to come first. Its journal is then like that of a single run. */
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

  /** Returns the last part, up to this one, from which the drill can go on, and where the journal was then; undefined if it has to start anew. */
  #goBackTo(from: Part): { readonly part: Part; readonly mark: Mark } | undefined {
    const parts = PARTS.slice(1, PARTS.indexOf(from) + 1).reverse();
    for (const part of parts) {
      const mark = part === 'recovery' && this.#hasSurvivors() ? undefined : this.#parts.goBackTo(part);
      if (mark) return { part, mark };
    }
    return undefined;
  }

  /** Survivors have changed since the disaster, and so has what writes to them: the drill can't go back to that moment. */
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
    // The services go on writing while the drill waits for the next save.
    signal.addEventListener('abort', () => {
      if (!this.#isIdle) return;
      this.#options.onLabLost?.(signal.reason);
      void this[Symbol.asyncDispose]();
    });
    const restoreAgain = openSpare(run, run.scope);
    // It outlives the attempt that needed it first.
    return { ...run, spare: (found) => withSignal(signal, () => restoreAgain(found)) };
  }
}
