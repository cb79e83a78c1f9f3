// Errors of the Engine API.
import { DrillError } from '../../support/errors.ts';

export const CHECK_ENGINE_LOG =
  "Check the log of the Docker engine. If swarm-drill started its own engine for a drill, the log is <drill name>/logs/lab-engine.log in the run's report directory.";

/** A refused call, with the message of the engine. */
export class EngineError extends Error {
  /** HTTP status. */
  readonly statusCode: number;

  constructor(statusCode: number, message: string) {
    super(message.trim());
    this.name = 'EngineError';
    this.statusCode = statusCode;
  }
}

/** Returns a refused call that nothing has handled as an error for the user, and any other error as it is. @param address of the engine */
export function explainRefusal(error: unknown, address?: string): unknown {
  if (!(error instanceof EngineError)) return error;
  const engine = address === undefined ? 'the Docker engine' : `the engine at ${address}`;
  return new DrillError(`${engine} refused a request with status ${error.statusCode}`, {
    code: 'engine-refuses',
    hint: [401, 403, 405].includes(error.statusCode)
      ? 'swarm-drill needs the whole Docker API. If a socket proxy or an authorization plugin limits it, select an engine without one with --engine.'
      : 'Check the log of the Docker engine, and try again.',
    cause: error,
  });
}

/** HTTP status of a refused call; undefined for other errors. */
export const statusOf = (error: unknown): number | undefined =>
  (error as { statusCode?: number } | undefined)?.statusCode;

export const isNotFound = (error: unknown): boolean => statusOf(error) === 404;
/** The object is in use, or already being removed. */
export const isConflict = (error: unknown): boolean => statusOf(error) === 409;
/** The container is already in that state. */
export const isNotModified = (error: unknown): boolean => statusOf(error) === 304;

/** Rethrows the error, unless the container was already in the requested state. */
export function unlessNotModified(error: unknown): void {
  if (!isNotModified(error)) throw error;
}

/** Returns undefined if the object does not exist. */
export async function ignoreNotFound<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (isNotFound(error)) return undefined;
    throw error;
  }
}

/** Ignores the failure of a call only if its container no longer exists. Status 404 does not prove that: it may be about the image. */
export async function ignoreRemoved<T>(
  { containers }: { readonly containers: { inspect(id: string): Promise<unknown> } },
  id: string,
  call: Promise<T>,
): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (await containers.inspect(id).then(() => false, isNotFound)) return undefined;
    throw error;
  }
}

/** Error code: the engine did not start a program in a running container. */
export const NOT_STARTED = 'exec-not-started';
