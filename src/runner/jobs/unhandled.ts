// Notices the errors in the process of a drill that nobody waits for. Connections break when a drill destroys what is at their other end, and
// libraries and this program may leave such an error: it is printed, and ends nothing. An error of the drill's own code proves that something
// which the drill was to do is not done. Where a promise was made tells the two apart: its error may come from anywhere.
import { AsyncLocalStorage } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';
import type { UnhandledErrors } from '../../drill/runtime.ts';
import { isOwnCode, linesIn, placeOf } from '../../drill/verdict/own-code.ts';
import { describeError, DrillError } from '../../support/errors.ts';

const ORIGIN = Symbol('where it was made');
type Traced = Promise<unknown> & { [ORIGIN]?: { readonly stack?: string } };

/** Between the call in the drill and the promise that it returns are a few functions. */
const FRAMES = 10;

let isWatching = false;
let isTracing = false;
/** Has a value in all that the file of a drill starts while it is loaded. */
const ofDrillFile = new AsyncLocalStorage<true>();

/** It takes some microseconds for each promise, and Node.js makes thousands for each import: only the process of a drill with code pays that. */
export function traceOrigins(): void {
  if (!isTracing) promiseHooks.onInit(recordOrigin);
  isTracing = true;
}

/** Runs `load`, which imports the file of a drill. */
export function loadOwnCode<T>(load: () => Promise<T>): Promise<T> {
  if (isWatching) traceOrigins();
  return ofDrillFile.run(true, load);
}

/** Watches from now on. */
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
  // Somebody waited for it later.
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
 * Lets the program go on that only reads the files of drills: the process of the drill meets the same error, and its report says so. Any other
 * error ends the program, as it does without a listener.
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
  // A function that waits for something is not running.
  const running = stack?.split('\n').filter((line) => !line.startsWith('    at async ')) ?? [];
  const lines = running.flatMap((line) => linesIn(line));
  const own = lines.findIndex(isOwnCode);
  const line = lines[own];
  // A client that the drill has opened keeps promises of its own about its connection.
  return line === undefined || (own > 1 && isOfConnection(error)) ? undefined : placeOf(line);
}

const isOfConnection = (error: unknown): boolean =>
  /^(?:EPIPE|ECONN\w+|ENOTCONN|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|ERR_STREAM_\w+)$/.test(
    String((error as NodeJS.ErrnoException | undefined)?.code),
  );
