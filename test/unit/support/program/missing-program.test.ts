// A program that is not installed.
import { expect, test } from 'vitest';
import { reasonOf } from '../../../../src/support/errors.ts';
import { runProgram } from '../../../../src/support/program/command.ts';

test('the reason names the missing program, without the error text of the library that starts it', async () => {
  const reason = await runProgram('no-such-program', ['--version']).catch(reasonOf);
  expect(reason).toBe('there is no program "no-such-program"');
});
