// Recognises and describes failed assertions of node:assert, vitest, Chai, Jest and Playwright.
import { inspect } from 'node:util';
import { forTerminal } from '../../support/redaction/left-out.ts';
import { isOwnCode, linesIn, placeOf } from './own-code.ts';

interface AssertionFailure extends Error {
  readonly actual?: unknown;
  readonly expected?: unknown;
  /** Set by node:assert, whose generated messages end with a diff. */
  readonly generatedMessage?: boolean;
}

/** In characters. */
const MAX_MESSAGE = 600;
const MAX_VALUE = 200;

export const isAssertionFailure = (error: unknown): error is AssertionFailure =>
  error instanceof Error &&
  (error.name === 'AssertionError' || 'matcherResult' in error || ('actual' in error && 'expected' in error));

/** Returns the source line, the message and both values on one line, without known secrets. */
export function describeAssertion(
  error: AssertionFailure,
  { showsValues }: { readonly showsValues: boolean },
): string {
  const line = linesIn(error.stack).find(isOwnCode);
  const text = showsValues
    ? `${messageOf(error)}${valuesOf(error)}`
    : 'an assertion failed; its values are hidden because they may be production data';
  return line ? `${placeOf(line)}: ${text}` : text;
}

function messageOf({ message, generatedMessage }: AssertionFailure): string {
  const [summary = ''] = message.split(generatedMessage ? /(?: Input)?:?\n/ : '\nCall log:');
  return excerpt(forTerminal(summary).replaceAll(/\s+/g, ' ').trim(), 0, MAX_MESSAGE);
}

/** Playwright and Jest have the values in their message. Long values are shown around their first difference. */
function valuesOf(error: AssertionFailure): string {
  if (error.actual === undefined && error.expected === undefined) return '';
  const [expected, actual] = [format(error.expected), format(error.actual)];
  const differsAt = `${expected}\0`.split('').findIndex((character, at) => character !== actual[at]);
  const start = differsAt < MAX_VALUE / 2 ? 0 : differsAt - MAX_VALUE / 4;
  const got = `actual: ${excerpt(actual, start, MAX_VALUE)}`;
  // Both are the same after a negated assertion.
  return expected === actual ? ` (${got})` : ` (expected: ${excerpt(expected, start, MAX_VALUE)}, ${got})`;
}

const IN_FULL = {
  depth: 8,
  breakLength: Infinity,
  compact: true,
  sorted: true,
  maxArrayLength: null,
  maxStringLength: null,
};

const format = (value: unknown): string =>
  forTerminal(value instanceof Error ? String(value) : inspect(value, IN_FULL));

const excerpt = (text: string, start: number, length: number): string =>
  `${start > 0 ? '…' : ''}${text.slice(start, start + length)}${text.length > start + length ? '…' : ''}`;
