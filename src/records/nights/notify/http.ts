// Requests of notifications: with a time limit, repeated where that can help, and with errors that never contain the address.
import { setTimeout as sleep } from 'node:timers/promises';
import { formatSeconds, monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { causesOf, DrillError } from '../../../support/errors.ts';
import type { Message } from './message.ts';
import { loginOf, type Secrets, withoutLogin } from './secret.ts';

export interface DeliveryPolicy {
  /** Of one attempt. */
  readonly limit: Seconds;
  /** Before the second attempt, before the third, … . */
  readonly pauses: readonly Seconds[];
  /** Of everything that one target takes: an attempt may have several requests, and a server may ask to wait before the next one. */
  readonly total: Seconds;
}

export const DEFAULT_POLICY: DeliveryPolicy = {
  limit: seconds(10),
  pauses: [seconds(1), seconds(3)],
  total: seconds(300),
};

/** What each attempt to send a message gets. */
export interface Sending {
  readonly message: Message;
  readonly secrets: Secrets;
  /** Of each request. */
  readonly limit: Seconds;
}

export interface HttpRequest {
  readonly url: URL;
  readonly method: 'GET' | 'POST' | 'PATCH' | 'PUT';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** There is nothing to send for this run. */
export class NotApplicable extends DrillError {
  constructor(reason: string) {
    super(reason, { code: 'not-delivered' });
  }
}

/** A failure that another attempt may not have. */
export class TemporaryFailure extends DrillError {
  /** How long the server asks to wait before the next attempt. */
  readonly wait: Seconds;

  constructor(reason: string, wait: Seconds = seconds(0), hint?: string) {
    super(reason, { code: 'not-delivered', hint });
    this.wait = wait;
  }
}

/**
 * Calls `attempt` until it succeeds, fails for good, or there are no attempts or no time left.
 * @throws the last error; it says how many attempts there were, if there were several
 */
export async function withAttempts<T>(
  { pauses, total }: DeliveryPolicy,
  attempt: () => Promise<T>,
): Promise<T> {
  const end = monotonic() + total;
  for (let attempts = 1; ; attempts++)
    try {
      return await attempt();
    } catch (error) {
      const asked = error instanceof TemporaryFailure ? error.wait : Infinity;
      const pause = Math.max(asked, pauses[attempts - 1] ?? Infinity);
      const isLast = monotonic() + pause > end;
      if (isLast && attempts > 1)
        throw new DrillError(`gave up after ${attempts} attempts`, { code: 'not-delivered', cause: error });
      if (isLast) throw error;
      await sleep(pause * 1000);
    }
}

/**
 * Sends one request and returns the body of the answer. Redirects are not followed: they would carry a secret to another server.
 * @throws TemporaryFailure for no answer, too many requests, or an error of the server; DrillError `not-delivered` for another status
 */
export async function request(
  { url: address, method, headers, body }: HttpRequest,
  { limit, secrets }: Sending,
): Promise<string> {
  // `fetch` refuses an address with a login, which people copy from a browser or from the page of the service.
  const login = loginOf(address);
  const authorization = login && `Basic ${Buffer.from(login).toString('base64')}`;
  let response: Response;
  let text: string;
  try {
    response = await fetch(withoutLogin(address), {
      method,
      headers: { 'user-agent': 'swarm-drill', ...(authorization && { authorization }), ...headers },
      ...(body !== undefined && { body }),
      redirect: 'manual',
      signal: AbortSignal.timeout(limit * 1000),
    });
    text = await response.text();
  } catch (error) {
    throw new TemporaryFailure(connectionReason(error, limit), seconds(0), CHECK_ADDRESS);
  }
  if (response.ok) return text;
  const { status } = response;
  const said = secrets.redact(text.replaceAll(/\s+/g, ' ').trim()).slice(0, 200);
  const reason = status >= 300 && status < 400 ? 'a redirect, which is not followed' : said || 'no text';
  const wait = askedWait(response.headers, said);
  const answered = `the server answered ${status}: ${reason}`;
  if (status === 429 || status >= 500 || (status === 403 && wait !== undefined))
    throw new TemporaryFailure(
      wait ? `${answered} (it asks to wait ${formatSeconds(wait)})` : answered,
      wait,
    );
  throw new DrillError(answered, { code: 'not-delivered' });
}

/**
 * Returns how long a server asks to wait before the next request: `Retry-After` has seconds or a date (RFC 9110). GitHub names the end of
 * its limit instead, or only says that there is one, which means a minute:
 * https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#handle-rate-limit-errors-appropriately
 */
function askedWait(headers: Headers, said: string): Seconds | undefined {
  const until = (time: number): Seconds => seconds(Math.max(0, Math.ceil((time - Date.now()) / 1000)));
  const after = headers.get('retry-after') ?? '';
  if (/^\d+$/.test(after)) return seconds(Number(after));
  if (!Number.isNaN(Date.parse(after))) return until(Date.parse(after));
  const reset = Number(headers.get('x-ratelimit-reset'));
  if (headers.get('x-ratelimit-remaining') === '0' && reset > 0) return until(reset * 1000);
  return /rate limit/i.test(said) ? seconds(60) : undefined;
}

const CHECK_ADDRESS =
  'Check the URL of this notification target, and that this machine can reach it. The targets are listed under `notify`, in evidence.yml or in the file that you passed with --notify.';

/** Returns the code of the system's error: its message contains the address, which may be part of the secret. */
function connectionReason(error: unknown, limit: Seconds): string {
  const causes = causesOf(error);
  if (causes.some((cause) => cause instanceof DOMException && cause.name === 'TimeoutError'))
    return `no answer within ${formatSeconds(limit)}`;
  const code = causes
    .map((cause) => (cause as NodeJS.ErrnoException | undefined)?.code)
    .find((found) => typeof found === 'string');
  return `no connection (${code ?? 'unknown reason'})`;
}
