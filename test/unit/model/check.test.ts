// The detail of a failed check that has none of its own.
import { expect, test } from 'vitest';
import { summariseDifferences } from '../../../src/model/check.ts';

test.for([
  [1, ['a is missing'], 'a is missing'],
  [2, ['a is missing'], '2 differences, for example: a is missing'],
  [1, [], '1 difference'],
] as const)('summarises %i differences with the descriptions %j', ([mismatched, differences, text]) => {
  expect(summariseDifferences({ mismatched, differences })).toBe(text);
});
