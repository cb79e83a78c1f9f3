import { expect, test } from 'vitest';
import { parseEnvFile } from '../../../src/support/env-file/env-file.ts';

test.for([
  ['quotes and a comment', `export A="a b" # old`, 'a b'],
  ['blanks around the sign', `A = 'x $HOME y' `, 'x $HOME y'],
  ['a password with signs of the shell', 'A=pa#ss$word!%', 'pa#ss$word!%'],
  ['a variable that is known', 'B=/srv\nA=${B}/x', '/srv/x'],
  ['a variable that the shell would not fill in', 'B=/srv\nA=\\$B', '$B'],
  ['several lines in quotes', 'A="one\ntwo"\nB=', 'one\ntwo'],
  ['a quote that nothing closes', "# it's\nA=it's # so\nB='", "it's # so"],
  ['nothing but a comment', 'A= # none', ''],
  ['blanks without quotes', 'set -a\nA=correct horse  \nexport A', 'correct horse'],
  ['escaped quotes', String.raw`A="a \"b\" \\ c"`, String.raw`a "b" \ c`],
] as const)('reads a value as it was meant: %s', ([, text, expected]) => {
  expect(parseEnvFile(text, 'backup.env')['A']).toBe(expected);
});

test.for([
  ['a line that is none', 'A=1\nsource other.env', 'backup.env, line 2: expected NAME=value'],
  ['a command', 'A="$(pass show x)"', 'backup.env, line 1: A gets its value from a shell command'],
] as const)('refuses what it can not read, without the value: %s', ([, text, message]) => {
  expect(() => parseEnvFile(text, 'backup.env')).toThrow(
    expect.objectContaining({ blame: 'usage', message }) as Error,
  );
});
