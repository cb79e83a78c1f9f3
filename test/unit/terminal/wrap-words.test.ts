import { expect, test } from 'vitest';
import { cutAtWord, wrapWords } from '../../../src/terminal/wrap-words.ts';

const TEXT = '  what to do: Check the log of the backup job job, since it has made no backup in time.';

test('on 40 columns each word stays whole, and none is lost', () => {
  const lines = wrapWords(TEXT, 40).split('\n');
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(40);
  expect(lines.flatMap((line) => line.trim().split(' '))).toEqual(TEXT.trim().split(' '));
});

test('what people copy stays on one line, as does everything without a terminal', () => {
  const command = '  next: npx swarm-drill run shop --last-good --engine ssh://me@host';
  expect(wrapWords(command, 30)).toBe(command);
  expect(wrapWords(TEXT, undefined)).toBe(TEXT);
});

test('a line that is redrawn ends after a word', () => {
  expect(cutAtWord('restore the volume uploads', 22)).toBe('restore the volume…');
});
