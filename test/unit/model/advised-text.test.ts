// Findings that carry their advice.
import { expect, test } from 'vitest';
import { advised, joinAdvised, splitAdvice } from '../../../src/model/advised-text.ts';

test('adds further advice to the first', () => {
  expect(splitAdvice(advised(advised('a is lost', 'Save it.'), 'Ask Ops'))).toEqual({
    text: 'a is lost',
    advice: 'Save it. Ask Ops',
  });
});

test('joins findings, and gives each advice once', () => {
  const findings = [advised('a', 'Save it'), 'b', advised('c', 'Save it'), advised('d', 'Dump it')];
  expect(splitAdvice(joinAdvised(findings))).toEqual({ text: 'a; b; c; d', advice: 'Save it. Dump it' });
  expect(joinAdvised(['a', 'b'])).toBe('a; b');
});
