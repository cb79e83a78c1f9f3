import { expect, test } from 'vitest';
import { runProgram } from '../../../../../../../src/support/program/command.ts';
import {
  toShellExports,
  redactValues,
} from '../../../../../../../src/pipeline/backup/methods/stack/git-stack/values.ts';
import { parseEnvFile as parse } from '../../../../../../../src/support/env-file/env-file.ts';
import { needs } from '../../../../../../support/needs.ts';

const parseEnvFile = (text: string, name: string) => parse(text, name, { dialect: 'portable' });

test('parses names, values, comments and quotes', () => {
  const text = `
# images
IMAGE=registry.example.org/shop:1.2@sha256:abc
export PORT=8080   # published
EMPTY=
QUOTED="with spaces and #"
SINGLE='with $ and \\ and "'
`;
  expect(parseEnvFile(text, '.env')).toEqual({
    IMAGE: 'registry.example.org/shop:1.2@sha256:abc',
    PORT: '8080',
    EMPTY: '',
    QUOTED: 'with spaces and #',
    SINGLE: 'with $ and \\ and "',
  });
});

test('refuses a line that shells and compose tools read differently, without showing its value', () => {
  for (const line of [
    'PRICE=$5',
    'P="a\\"b"',
    'A=geheim geheim',
    '1A=b',
    'just words',
    "OPEN='geheim",
    'A = b',
  ])
    expect(() => parseEnvFile(`FINE=1\n${line}\n`, 'web.env')).toThrow(
      /^web\.env: line 2 is not in a supported format$/,
    );
});

/** Every character at every place of a line. */
const LINES = Array.from({ length: 95 }, (_, at) => String.fromCharCode(32 + at))
  .concat('\t', 'ü')
  .flatMap((char) => [
    ...[`A=${char}x`, `A=x${char}y`, `A=x${char}`, `A=x:${char}y`, `A=x ${char}y`, `export A=x${char}y`],
    ...[`A='x${char}y'`, `A="x${char}y"`, `A="x"${char}`, `A='x'${char}y`, `A=x #${char}`],
  ]);

test.for(['sh', 'bash'])('reads every line that it accepts as %s does', needs('bash'), async (shell) => {
  const accepted = LINES.flatMap((line) => {
    try {
      return [{ line, value: parseEnvFile(line, '.env')['A'] }];
    } catch {
      return [];
    }
  });
  expect(accepted.length).toBeGreaterThan(500);
  const script = accepted.map(({ line }) => `${line}\nprintf '%s\\0' "$A"`).join('\n');
  const printed = await runProgram(shell, ['-eu'], { input: script });
  expect(printed.split('\0').slice(0, -1)).toEqual(accepted.map(({ value }) => value));
});

test.for([
  ['\uFEFFA=b\n', /^\.env: line 1 begins with a byte-order mark/],
  ['A=b\nB=c\r\n', /^\.env: line 2 ends with a carriage return/],
] as const)('names what an editor added that a shell reads: %j', ([text, reason]) => {
  expect(() => parseEnvFile(text, '.env')).toThrow(reason);
});

test('gives a shell the exact values', async () => {
  const values = { QUOTES: `it's "$HOME" \\ \`id\``, EMPTY: '', PLAIN: 'a=b #c' };
  const print = 'eval "$(cat)"; printf "%s\\n" "$QUOTES" "$EMPTY" "$PLAIN"';
  const printed = await runProgram('sh', ['-euc', print], { input: toShellExports(values) });
  expect(printed).toBe(Object.values(values).join('\n'));
});

test('redacts values with their names, the longest first', () => {
  const values = { HOST: 'shop', PASSWORD: 'shop$&secret', PORT: '80', QUOTED: 'say "it"' };
  expect(redactValues(values, JSON.stringify(['say "it"']))).toBe('["${QUOTED}"]');
  expect(redactValues(values, 'is shop$&secret at shop:80')).toBe('is ${PASSWORD} at ${HOST}:80');
});
