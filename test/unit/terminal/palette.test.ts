import { PassThrough } from 'node:stream';
import { WriteStream } from 'node:tty';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createPalette } from '../../../src/terminal/palette.ts';

const pipe = new PassThrough() as unknown as NodeJS.WriteStream;
const terminal = Object.assign(new PassThrough(), {
  isTTY: true,
  getColorDepth: (): number => WriteStream.prototype.getColorDepth(),
}) as unknown as NodeJS.WriteStream;

beforeEach(() => {
  for (const name of ['NO_COLOR', 'FORCE_COLOR', 'NODE_DISABLE_COLORS', 'CI', 'TMUX'])
    vi.stubEnv(name, undefined);
  vi.stubEnv('TERM', 'xterm');
});
afterEach(() => void vi.unstubAllEnvs());

const RED = '\x1b[31mlost\x1b[39m';

test.for([
  [{}, RED],
  [{ NO_COLOR: '1' }, 'lost'],
  [{ TERM: 'dumb' }, 'lost'],
  [{ TERM: 'dumb', FORCE_COLOR: '1' }, RED],
  [{ CI: 'true', GITLAB_CI: 'true' }, RED],
] as const)('follows %o at a terminal', ([env, expected]) => {
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  expect(createPalette(terminal).red('lost')).toBe(expected);
});

test.for(['CI', 'FORCE_COLOR'])('writes no colours to a pipe, also with %s', (name) => {
  vi.stubEnv(name, '1');
  expect(createPalette(pipe).red('lost')).toBe('lost');
  expect(createPalette().red('lost')).toBe('lost');
});

test('continues a colour after another one inside it', () => {
  const { red, green } = createPalette(terminal);
  expect(red(`a ${green('b')} c`)).toMatch(/\x1b\[32mb(?:\x1b\[39m)?\x1b\[31m c/);
});
