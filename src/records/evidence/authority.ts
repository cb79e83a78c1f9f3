// Asks a time-stamp authority over HTTP (RFC 3161).
import { randomBytes } from 'node:crypto';
import { fromBER, Integer, Sequence } from 'asn1js';
import { MessageImprint, TimeStampReq, TimeStampResp } from 'pkijs';
import { DrillError, reasonOf } from '../../support/errors.ts';
import { attempt, Unreadable } from './format/json.ts';
import { parseToken, requireImprint } from './format/token.ts';

export type TimeStampAuthority = ReturnType<typeof connectAuthority>;

/** A run waits for this twice at most. */
const TIMEOUT_MS = 10_000;
/** A token with its certificates has some kilobytes. */
const MOST_BYTES = 1 << 20;
/** Of PKIStatus: granted, and granted with modifications. Everything else is a refusal. */
const GRANTED: readonly number[] = [0, 1];

/** @param timeoutMs for one answer, in milliseconds */
export const connectAuthority = (url: string, timeoutMs = TIMEOUT_MS) => ({
  url,
  /**
   * Returns the DER of a token (ContentInfo) over the SHA-256 of `data`.
   * @throws DrillError `time-stamp` if the authority is not reachable, too slow, refuses, or answers something else
   */
  async stamp(data: Uint8Array) {
    // A positive number in its only spelling: the highest bit is the sign, and the first byte may not be zero.
    const nonce = randomBytes(8);
    nonce[0] = ((nonce[0] ?? 0) & 0x3f) | 0x40;
    const response = await post(url, await createRequest(data, nonce), timeoutMs);
    try {
      return readToken(response, data, nonce);
    } catch (error) {
      if (error instanceof DrillError) throw error;
      const reason = error instanceof Unreadable ? error.message : 'the answer is not a time-stamp response';
      throw timeStampError(reason);
    }
  },
});

const timeStampError = (reason: string): DrillError => new DrillError(reason, { code: 'time-stamp' });

/** Returns a request for the SHA-256 of `data` and for the certificate, as DER. @param nonce which the answer has to repeat */
async function createRequest(data: Uint8Array, nonce: Buffer): Promise<Uint8Array<ArrayBuffer>> {
  const messageImprint = await MessageImprint.create('SHA-256', copy(data));
  const number = new Integer({ valueHex: copy(nonce) });
  const request = new TimeStampReq({ version: 1, messageImprint, nonce: number, certReq: true });
  return new Uint8Array(request.toSchema().toBER());
}

/**
 * Returns the token of a response, byte by byte as the authority sent it: encoding it again could change what its signature covers.
 * The signature itself is checked by `swarm-drill verify`, against the certificates that an auditor trusts.
 * @throws for a refusal, for another hash or number than those of the request, and for anything else
 */
function readToken(response: Uint8Array, data: Uint8Array, nonce: Buffer): Buffer {
  const { offset, result } = fromBER(copy(response));
  if (offset === -1 || !(result instanceof Sequence))
    throw timeStampError('the answer is not a time-stamp response');
  const { status, statusStrings = [] } = new TimeStampResp({ schema: result }).status;
  if (!GRANTED.includes(status)) {
    const reasons = statusStrings.map((text) => text.valueBlock.value);
    throw timeStampError(['the authority refused: status', status, ...reasons].join(' '));
  }
  const [, sent] = result.valueBlock.value;
  if (!sent) throw timeStampError('the answer has no token');
  const token = Buffer.from(sent.valueBeforeDecodeView);
  const { info } = parseToken(token);
  if (!attempt('', () => requireImprint(info, data)).ok)
    throw timeStampError('the token is for another hash than the one that was sent');
  if (!info.nonce || !Buffer.from(info.nonce.valueBlock.valueHexView).equals(nonce))
    throw timeStampError('the token does not repeat the random number of the request: it may be an old one');
  return token;
}

/** The buffers of Node.js may be parts of larger ones. */
const copy = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

async function post(url: string, body: Uint8Array<ArrayBuffer>, timeoutMs: number): Promise<Uint8Array> {
  try {
    const response = await fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/timestamp-query', accept: 'application/timestamp-reply' },
      body,
      signal: AbortSignal.timeout(timeoutMs),
    });
    if (!response.ok) throw timeStampError(`the time-stamp authority answered with HTTP ${response.status}`);
    return await readLimited(response);
  } catch (cause) {
    if (cause instanceof DOMException && cause.name === 'TimeoutError')
      throw timeStampError(`the authority did not answer within ${timeoutMs / 1000} s`);
    // fetch says "fetch failed"; the reason is in its cause.
    throw cause instanceof TypeError ? timeStampError(reasonOf(cause.cause ?? cause)) : cause;
  }
}

async function readLimited(response: Response): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  const body: AsyncIterable<Uint8Array> | Iterable<Uint8Array> = response.body ?? [];
  for await (const part of body) {
    bytes += part.length;
    if (bytes > MOST_BYTES) throw timeStampError(`the answer has more than ${MOST_BYTES} bytes`);
    parts.push(part);
  }
  return Buffer.concat(parts);
}
