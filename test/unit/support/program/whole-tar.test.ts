// A real tar passes unchanged, and each kind of damage ends its stream with a finding.
import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { verifyWholeTar } from '../../../../src/support/program/whole-tar.ts';
import { failureOf, finding, withFlippedBit } from '../../../support/method-lab.ts';

/** Of this directory's own entry, and this file. */
const WHOLE = execFileSync(
  'tar',
  ['--create', '--format=ustar', '--no-recursion', '.', basename(import.meta.filename)],
  { cwd: import.meta.dirname },
);

const passOn = (tar: Buffer): Promise<Buffer> => buffer(verifyWholeTar(Readable.from([tar]), 'the artifact'));

test('passes a whole tar on', async () => {
  expect(await passOn(WHOLE)).toEqual(WHOLE);
});

test.for([
  ['is truncated in a file', WHOLE.subarray(0, 1200), 'the artifact: incomplete tar archive: '],
  ['is truncated between two files', WHOLE.subarray(0, 512), 'the end-of-archive marker is missing'],
  ['is empty', Buffer.alloc(0), 'nothing was read'],
  ['has a flipped bit in a header', withFlippedBit(WHOLE, 100), 'the artifact: incomplete tar archive: '],
] as const)('refuses a tar that %s', async ([, tar, message]) => {
  expect(await failureOf(passOn(tar))).toMatchObject({
    ...finding('torn-archive'),
    message: expect.stringContaining(message),
  });
});
