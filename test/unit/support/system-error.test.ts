import { mkdir, readFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { describeError } from '../../../src/support/errors.ts';
import { explainSystemError, systemReason } from '../../../src/support/system-error.ts';

const thrown = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => undefined,
    (error: unknown) => error,
  );

test('names path, reason and what to do, without a stack trace', async () => {
  const error = await thrown(mkdir(import.meta.filename, { recursive: true }));
  expect(describeError(explainSystemError(error))).toBe(
    `cannot create the directory ${import.meta.filename}: file already exists\nwhat to do: Use another path, or move the existing file away.`,
  );
});

test('names what a call without a path says', async () => {
  const error = await thrown(readFile(import.meta.dirname));
  // Node.js 26 has one.
  Reflect.deleteProperty(error as object, 'path');
  expect(describeError(explainSystemError(error))).toMatch(
    /^EISDIR: illegal operation on a directory, read.*\nwhat to do: This path is a directory\. Specify a file instead\.$/,
  );
  const refused = await thrown(once(connect('/nowhere/socket'), 'connect'));
  expect(describeError(explainSystemError(refused))).not.toContain('    at ');
});

test('returns an error of this program as it is, with its stack trace', () => {
  const error = new TypeError('x is undefined');
  expect(explainSystemError(error)).toBe(error);
});

test('gives the reason for a message that names the file itself', async () => {
  expect(systemReason(await thrown(readFile('/nowhere')))).toBe('no such file or directory');
  expect(systemReason(new Error('the header is damaged'))).toBe('the header is damaged');
});
