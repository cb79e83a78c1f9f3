// Runs a command that changes a real system: prints its steps on standard error and its result on standard output, and stops with cleanup on Ctrl-C.
import type { JournalEvent } from '../drill/events.ts';
import { statusOf } from '../lab/engine/errors.ts';
import { DrillError, hintOf, reasonOf } from '../support/errors.ts';
import { explainSystemError } from '../support/system-error.ts';
import { monotonic } from '../support/clock.ts';
import { type TraceSink, withTrace } from '../support/trace.ts';
import { EXIT } from './exit-codes.ts';
import { onInterrupt } from './interrupt.ts';
import { LineView } from './line-view.ts';
import { ProgressTracker } from './progress-tracker.ts';
import type { Audience } from './audience.ts';
import type { LastTimes } from './last-times.ts';

const POLL_INTERVAL_MS = 500;

/** A result as it is printed: lines for people, an object for programs. */
export interface CommandOutcome {
  readonly lines: readonly string[];
  readonly json: object;
  /** It is done, and ends with this error all the same. */
  readonly failure?: Error | undefined;
}

/** @throws what `body` throws, after printing it as JSON with `json` */
export async function runCommand<T>(
  command: string,
  json: boolean,
  renderOutcome: (result: T) => CommandOutcome,
  body: () => Promise<T>,
): Promise<void> {
  const abort = new AbortController();
  using _listening = onInterrupt({
    stopGracefully() {
      console.error('stopping: undoing what was started; press Ctrl-C again to stop immediately');
      abort.abort(new DrillError('stopped by a signal', { code: 'stopped' }));
    },
    stopImmediately() {
      console.error('stopped; the next backup or restore recovers from the interruption');
      process.exit(EXIT.interrupted);
    },
  });
  using trace = followSteps(`swarm ${command}`);
  const outcome = await withTrace(trace, abort.signal, body).then(
    renderOutcome,
    (cause: unknown): CommandOutcome => ({ lines: [], json: {}, failure: asDrillError(cause) as Error }),
  );
  const { lines, json: facts, failure } = outcome;
  const result = failure === undefined ? { ok: true } : { ok: false, error: errorFacts(failure) };
  if (json) console.log(JSON.stringify({ command, ...result, ...facts }, undefined, 2));
  else for (const line of lines) console.log(line);
  if (failure !== undefined) throw failure;
}

/** Turns errors of the file system and of an engine's API into DrillErrors: a stack of this program does not explain them. */
export function asDrillError(error: unknown): unknown {
  const explained = explainSystemError(error);
  if (explained !== error)
    return new DrillError(reasonOf(explained), {
      code: 'file-system',
      hint: hintOf(explained),
      cause: error,
    });
  if (error instanceof DrillError || statusOf(error) === undefined) return error;
  return new DrillError(reasonOf(error), { code: 'engine-refused', cause: error });
}

function errorFacts(error: unknown): object {
  if (!(error instanceof DrillError))
    return { code: 'unexpected', blame: 'harness', reason: reasonOf(error) };
  const { code, blame, hint, command, node, output } = error;
  return { code, blame, reason: reasonOf(error), hint, command, node, output };
}

/** Prints a line when a step ends, and when a wait gets long, as a run of drills does. */
export function followSteps(
  name: string,
  { last, audience }: { readonly last?: LastTimes | undefined; readonly audience?: Audience } = {},
): TraceSink & Disposable {
  const view = new LineView(console.error, undefined, audience).withSteps();
  const tracker = new ProgressTracker(name, last);
  const show = (event: JournalEvent): void => view.onEvent(tracker, event);
  const timer = setInterval(() => view.onTick([tracker]), POLL_INTERVAL_MS).unref();
  return {
    stepStarted(id, parent, step, { harness = false }) {
      // The program's own clean-up is of no interest to the user.
      if (harness) return;
      show({ event: 'step', t: monotonic(), at: '', id, parent: parent ?? null, name: step, harness });
    },
    stepEnded: (id, error) => show({ event: 'step-end', t: monotonic(), id, error: error ?? null }),
    waiting(step, because) {
      if (step === undefined) view.print(`${name}: waiting for ${because}`);
      else show({ event: 'wait', t: monotonic(), step, because });
    },
    [Symbol.dispose]: () => clearInterval(timer),
  };
}
