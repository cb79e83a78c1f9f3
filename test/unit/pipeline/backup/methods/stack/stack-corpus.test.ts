// The corpus of stacks can be read; what it shows needs a lab and is in test/methods/corpus/.
import { expect, test } from 'vitest';
import { corpusEntries } from '../../../../../methods/corpus/entries.ts';

test('every entry of the corpus has a change and valid patterns, of which there are at least 40', () => {
  const entries = corpusEntries();
  expect(entries.flatMap(({ finds }) => finds.split('\n')).length).toBeGreaterThanOrEqual(40);
  for (const { finds, change, compose, contents } of entries) {
    expect(change).not.toBe('');
    for (const pattern of finds.split('\n')) expect('no error').not.toMatch(new RegExp(pattern));
    for (const file of compose.split('\n')) expect(Object.keys(contents)).toContain(file);
  }
});
