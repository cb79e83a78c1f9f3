// The parts of a message, and the one text that a journal has of them.
import { expect, test } from 'vitest';
import { joinMessages, type Message, toMessage, wholeOf, withAdvice } from '../../../src/model/finding.ts';
import { readStoredText } from '../../../src/model/stored-text.ts';

test('adds further advice to the first', () => {
  expect(withAdvice(toMessage({ text: 'a is lost.', advice: 'Save it.' }), 'Ask Ops')).toEqual({
    text: 'a is lost',
    advice: ['Save it. Ask Ops'],
  });
});

test('joins messages, and gives each advice once', () => {
  const saved = (text: string, advice = 'Save it'): Message => toMessage({ text, advice });
  expect(joinMessages([saved('a'), { text: 'b' }, saved('c'), saved('d', 'Dump it')])).toEqual({
    text: 'a; b; c; d',
    advice: ['Save it. Dump it'],
  });
  expect(joinMessages([{ text: 'a' }, { text: 'b' }])).toEqual({ text: 'a; b' });
});

test.for<[string, Message]>([
  ['a is lost', { text: 'a is lost' }],
  ['a. Possible cause: b. What to do: Fix it', { text: 'a', cause: 'b', advice: ['Fix it'] }],
  [
    'a. What to do: Add this: - { tcp: "web:80" }',
    { text: 'a', advice: ['Add this:', '- { tcp: "web:80" }'] },
  ],
  ['a. What to do: Choose: (a) One. (b) Two', { text: 'a', advice: ['Choose:', '(a) One.', '(b) Two'] }],
])('writes and reads "%s" as released versions did', ([whole, message]) => {
  expect(wholeOf(message)).toBe(whole);
  expect(readStoredText(whole)).toEqual(message);
});
