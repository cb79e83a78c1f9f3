// Ctrl-C: the first one stops gracefully, the second one immediately.
import { orAborted } from '../support/abort.ts';
import { type DrillError, labFailure } from '../support/errors.ts';
import { asReachedHere } from '../support/project.ts';
import { EXIT } from './exit-codes.ts';
import type { LineView } from './line-view.ts';

/** The terminal and npm both send the signal: within this time, two signals are the same key press. */
const SAME_KEY_PRESS_MS = 300;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

interface InterruptHandlers {
  readonly stopGracefully: () => void;
  readonly stopImmediately: () => void;
}

/** What runs the drills. */
interface Stoppable {
  stop(): void;
  kill(): void;
}

export const stoppedEarly = (): DrillError =>
  labFailure('stopped before a drill started', { code: 'stopped' });

/** What the signals do to a run, before and while its drills run. */
export class Interruption implements InterruptHandlers {
  readonly #view: LineView;
  /** Aborted by a signal that came before the drills started. */
  readonly #early = new AbortController();
  #runner: Stoppable | undefined;

  constructor(view: LineView) {
    this.#view = view;
  }

  /** Fires only before the drills start. */
  get signal(): AbortSignal {
    return this.#early.signal;
  }

  /** Waits for `work`, which no longer matters once the run is stopped. @throws DrillError `stopped`, also what `work` does */
  orStopped<T>(work: Promise<T>): Promise<T> {
    return orAborted(this.#early.signal, () => work);
  }

  /** From now on, the first signal stops the drills. @throws DrillError `stopped` if there was one */
  drillsStart(runner: Stoppable): void {
    this.#early.signal.throwIfAborted();
    this.#runner = runner;
  }

  readonly stopGracefully = (): void => {
    if (!this.#runner) {
      this.#view.print('stopping: cleaning up; press Ctrl-C again to stop immediately');
      return this.#early.abort(stoppedEarly());
    }
    this.#view.print(
      'stopping: collecting logs, cleaning up and writing the report; press Ctrl-C again to stop immediately',
    );
    this.#runner.stop();
  };

  readonly stopImmediately = (): void => {
    this.#runner?.kill();
    this.#view.close();
    console.error(asReachedHere('stopped; remove the leftovers with `swarm-drill clean`'));
    process.exit(EXIT.interrupted);
  };
}

/** Calls `stopGracefully` at the first signal and `stopImmediately` at a later one, until disposed. */
export function onInterrupt({ stopGracefully, stopImmediately }: InterruptHandlers): Disposable {
  let first: number | undefined;
  const onSignal = (): void => {
    const now = performance.now();
    if (first === undefined) {
      first = now;
      stopGracefully();
    } else if (now - first > SAME_KEY_PRESS_MS) stopImmediately();
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  return {
    [Symbol.dispose]() {
      for (const signal of SIGNALS) process.off(signal, onSignal);
    },
  };
}
