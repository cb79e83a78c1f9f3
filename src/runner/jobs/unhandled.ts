// Tracks unhandled errors in a drill's process. Libraries and swarm-drill may cause them when a disaster
// breaks a connection, and those are only printed. One from the drill's own code ends the drill, because some
// of its work was not done. The two are told apart by where the promise was created, since its error may have
// any stack.
import { AsyncLocalStorage } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';
import type { UnhandledErrors } from '../../drill/runtime.ts';
import { isOwnCode, linesIn, placeOf } from '../../drill/verdict/own-code.ts';
import { describeError, DrillError } from '../../support/errors.ts';

const ORIGIN = Symbol('where it was made');
type Traced = Promise<unknown> & { [ORIGIN]?: { readonly stack?: string } };

/** Enough stack frames to reach the drill's call from the function that creates the promise. */
const FRAMES = 10;

let isWatching = false;
let isTracing = false;
/** Set in all asynchronous work that a drill file starts while it loads. */
const ofDrillFile = new AsyncLocalStorage<true>();

/**
 * Records where each promise is created. That costs microseconds for each, and every import creates
 * thousands, so only TypeScript drills turn it on.
 */
export function traceOrigins(): void {
  if (!isTracing) promiseHooks.onInit(recordOrigin);
  isTracing = true;
}

/** Runs `load`, which imports the file of a drill. */
export function loadOwnCode<T>(load: () => Promise<T>): Promise<T> {
  if (isWatching) traceOrigins();
  return ofDrillFile.run(true, load);
}

/** Starts to track unhandled errors. */
export function watchUnhandled(): UnhandledErrors & { readonly forget: () => void } {
  isWatching = true;
  const thrown: Error[] = [];
  const rejected = new Map<Promise<unknown>, Error>();
  process.on('unhandledRejection', (cause, promise: Traced) => {
    console.error(`unhandled promise rejection: ${describeError(cause)}`);
    const place = ownPlace(promise[ORIGIN]?.stack, cause);
    if (place !== undefined)
      rejected.set(
        promise,
        mistake(`${place}: the call on this line has no \`await\`, and it failed`, {
          cause,
          hint: 'Add `await` before the call on that line of your code. If the call is allowed to fail, add `.catch(() => undefined)`.',
        }),
      );
  });
  // A handler was attached later.
  process.on('rejectionHandled', (promise) => rejected.delete(promise));
  process.on('uncaughtException', (cause) => {
    console.error(`uncaught exception: ${describeError(cause)}`);
    const place = isOfConnection(cause) ? undefined : ownPlace(cause.stack, cause);
    if (place !== undefined)
      thrown.push(
        mistake(`${place}: a timer or an event listener in the drill's code threw this error`, {
          cause,
          hint: 'Catch the error with `try` and `catch` inside the timer or listener. Or move that code into the function of the phase, and call it with `await`.',
        }),
      );
  });
  return {
    first: () => thrown[0] ?? rejected.values().next().value,
    forget() {
      thrown.length = 0;
      rejected.clear();
    },
  };
}

/**
 * Keeps the parent process alive if a drill file causes an unhandled rejection while it loads. The drill's
 * own process hits the same error, and reports it. Any other rejection still ends the parent.
 */
export function tolerateDrillFiles(): void {
  process.on('unhandledRejection', (cause) => {
    if (!ofDrillFile.getStore()) throw cause;
    console.error(
      `warning: code in a drill file caused an unhandled promise rejection: ${describeError(cause)}\n` +
        'what to do: Fix the error in the code of that drill, and check for a missing `await`. Other drills are not affected.',
    );
  });
}

const mistake = (reason: string, detail: { readonly cause: unknown; readonly hint: string }): DrillError =>
  new DrillError(reason, { code: 'unhandled', blame: 'usage', ...detail });

function recordOrigin(promise: Traced): void {
  const origin = {};
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES;
  Error.captureStackTrace(origin, recordOrigin);
  Error.stackTraceLimit = stackTraceLimit;
  promise[ORIGIN] = origin;
}

/** Returns the line of the drill's own code that was running; undefined if there was none. */
function ownPlace(stack: string | undefined, error: unknown): string | undefined {
  // Async frames belong to callers that are waiting, not to the code that created the promise.
  const running = stack?.split('\n').filter((line) => !line.startsWith('    at async ')) ?? [];
  const lines = running.flatMap((line) => linesIn(line));
  const own = lines.findIndex(isOwnCode);
  const line = lines[own];
  // A client that the drill opened creates internal promises, which reject when its connection breaks.
  return line === undefined || (own > 1 && isOfConnection(error)) ? undefined : placeOf(line);
}

const isOfConnection = (error: unknown): boolean =>
  /^(?:EPIPE|ECONN\w+|ENOTCONN|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|ERR_STREAM_\w+)$/.test(
    String((error as NodeJS.ErrnoException | undefined)?.code),
  );
