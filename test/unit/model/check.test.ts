// The detail of a failed check that has none of its own.
import { expect, test } from 'vitest';
import { summariseDifferences } from '../../../src/model/check.ts';

test.for([
  [1, 1, 'a is missing'],
  [1, 3, '1 of 3 items differs; first difference: a is missing'],
  [2, 1, '2 differences; first difference: a is missing'],
] as const)('summarises %i differences in %i items', ([mismatched, compared, text]) => {
  expect(summariseDifferences({ mismatched, compared, differences: ['a is missing'] })).toBe(text);
});
