// JSON of evidence: written in one way (RFC 8785), and read without any tolerance, so that no bit of a file can change unnoticed.
import { isUtf8 } from 'node:buffer';
import serialize from 'canonicalize';
import { type z } from 'zod';

/** Returns `value` as canonical JSON, without a line break: equal values have equal bytes. Fields that are undefined are left out. */
export function canonicalJson(value: unknown): string {
  const text = serialize(value);
  if (text === undefined) throw new TypeError('canonical JSON: expected a value, got undefined');
  return text;
}

/** One contradiction between the evidence and what it should be. */
export interface Problem {
  /** A file relative to the directory that is verified, a line of the ledger, or a drill. */
  readonly where: string;
  readonly what: string;
  readonly expected?: string | undefined;
  readonly got?: string | undefined;
  /** What resolves it, if anything can. */
  readonly advice?: string | undefined;
}

/** A file, or a part of one, that is not what it should be. */
export class Unreadable extends Error {
  readonly expected: string | undefined;
  readonly got: string | undefined;

  constructor(what: string, expected?: string, got?: string) {
    super(what);
    this.expected = expected;
    this.got = got;
  }
}

/** A value that was read, or the reason why it could not be. */
export type Read<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problem: Problem };

/** Returns what `read` returns, or why it is unreadable. @param where names the file in the problem */
export function attempt<T>(where: string, read: () => T): Read<T> {
  try {
    return { ok: true, value: read() };
  } catch (error) {
    return { ok: false, problem: problemOf(where, error) };
  }
}

/** Turns an error of reading or verifying into a problem. @throws the error itself if it is another one, a mistake of this program */
export function problemOf(where: string, error: unknown): Problem {
  if (error instanceof Unreadable)
    return { where, what: error.message, expected: error.expected, got: error.got };
  if (error instanceof Error && 'code' in error && 'syscall' in error)
    return { where, what: `unreadable: ${error.message}` };
  throw error;
}

/**
 * Reads JSON that is laid out in one way only: compact or indented by two, keys once, no needless escapes.
 * @throws Unreadable, with the first field that does not match
 */
export function parseJson<T>(schema: z.ZodType<T>, bytes: Uint8Array | string): T {
  const text = typeof bytes === 'string' ? bytes : decodeText(bytes);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new Unreadable(`not JSON: ${error instanceof Error ? error.message : ''}`);
  }
  const spellings = [JSON.stringify(value), JSON.stringify(value, null, 2)];
  if (!spellings.some((spelling) => text === spelling || text === `${spelling}\n`))
    throw new Unreadable(
      'spelled differently than swarm-drill writes it',
      'JSON as JSON.stringify writes it',
      'other white space, escapes or repeated keys',
    );
  const { data, error } = schema.safeParse(value);
  if (!error) return data;
  const [issue] = error.issues;
  throw new Unreadable(`${issue?.path.join('.') || 'the whole'}: ${issue?.message ?? 'invalid'}`);
}

/** Decodes UTF-8. @throws Unreadable for bytes that are not UTF-8 */
export function decodeText(bytes: Uint8Array): string {
  if (!isUtf8(bytes)) throw new Unreadable('not UTF-8');
  return Buffer.from(bytes).toString();
}
