// Sends requests to the Engine API over dockerode's transport. dockerode's own calls have no time limit, and types that are too narrow or missing.
import type Docker from 'dockerode';
import { formatSeconds, type Seconds } from '../../support/clock.ts';
import { reasonOf } from '../../support/errors.ts';
import { EngineError } from './errors.ts';
import { harnessTimeout } from '../../support/timeout-scale.ts';

export interface EngineRequest {
  readonly method: 'GET' | 'POST' | 'DELETE';
  readonly path: string;
  readonly query?: object | undefined;
  readonly body?: object | undefined;
  /** A tar, instead of `body`. */
  readonly file?: NodeJS.ReadableStream;
  /** Login for the registry that the engine asks. */
  readonly authconfig?: object | undefined;
  /** The answer is a stream that the caller reads. */
  readonly isStream?: boolean;
}

const ACCEPTED = { 101: true, 200: true, 201: true, 204: true };

/** @returns the parsed answer @throws EngineError if the engine refuses the request; DrillError `no-answer` if it takes longer than `limit` */
export async function sendRequest<T = unknown>(
  { modem }: Docker,
  { path, query = {}, body = {}, ...request }: EngineRequest,
  limit?: Seconds,
): Promise<T> {
  // A request that is not aborted would keep this program from exiting.
  const abortSignal = limit === undefined ? undefined : AbortSignal.timeout(limit * 1000);
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const options = { _query: query, _body: body };
  modem.dial(
    // docker-modem only adds a query after a question mark.
    { ...request, path: `${path}?`, options, statusCodes: ACCEPTED, ...(abortSignal && { abortSignal }) },
    (error: Error | null, answer: unknown) => (error ? reject(error) : resolve(answer as T)),
  );
  // Aborting does not end a request that still waits for a connection.
  abortSignal?.addEventListener('abort', () => reject(abortSignal.reason as Error), { once: true });
  try {
    return await promise;
  } catch (cause) {
    if (limit === undefined || !abortSignal?.aborted) throw refusalOf(cause);
    throw harnessTimeout(
      `the Docker API request ${request.method} ${path} timed out after ${formatSeconds(limit)}`,
      {
        code: 'no-answer',
        hint: 'Check the log of the Docker engine. If the engine accepts connections but still does not answer, restart it.',
        cause,
      },
    );
  }
}

/** Turns docker-modem's error into an EngineError with the engine's own message. */
export function refusalOf(error: unknown): unknown {
  const { statusCode, json } = error as { statusCode?: number; json?: { message?: string } };
  // Where the answer was to be a stream, the message is only in the text that docker-modem writes.
  const text = reasonOf(error).replace(/^\(HTTP code \d+\) [^-]+ - /, '');
  return statusCode === undefined ? error : new EngineError(statusCode, json?.message ?? text);
}
