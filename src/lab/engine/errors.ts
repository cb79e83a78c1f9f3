// Errors of the Engine API.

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
