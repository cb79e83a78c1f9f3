// The commands that an error advises: tests run them as they are printed, and see that they help.
import { expect } from 'vitest';
import { describeError } from '../../src/support/errors.ts';

/** Programs that hints name with arguments; other words between backticks are options and fields. */
const COMMAND = /`((?:docker|git|echo|apt-get|ip) [^`]+)`/g;

export const commandsIn = (text: string): string[] =>
  [...text.matchAll(COMMAND)].map(([, command = '']) => command);

/** Runs every command that the error names, in its order, and expects at least one. */
export async function followAdvice(
  error: unknown,
  run: (command: string) => Promise<unknown>,
): Promise<void> {
  const commands = commandsIn(typeof error === 'string' ? error : describeError(error));
  expect(commands, 'the commands that it advises').not.toEqual([]);
  for (const command of commands) await run(command);
}
