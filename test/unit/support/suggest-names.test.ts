import { expect, test } from 'vitest';
import { suggestNames } from '../../../src/support/nearest-name.ts';

test.for<[string[], string]>([
  [['web'], 'Did you mean "web"?'],
  [['web', 'cache', 'web'], 'Did you mean "web"? Other valid names: "cache".'],
  [['cache'], 'Use the name "cache".'],
  [['cache', 'mail'], 'Use one of these names: "cache", "mail".'],
])('names each of %j once', ([known, hint]) => {
  expect(suggestNames('wbe', known)).toBe(hint);
});
