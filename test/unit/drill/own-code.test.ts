// The places in a stack, by which a failed check names its line.
import { expect, test } from 'vitest';
import { linesIn } from '../../../src/drill/verdict/own-code.ts';

test.for([
  ['    at /srv/my shop (old)/a.ts:5:19', '/srv/my shop (old)/a.ts'],
  ['    at async Object.f (/srv/my shop/a.ts:5:19)', '/srv/my shop/a.ts'],
  ['    at async f (file:///srv/my%20shop/a.js?save=2:5:19)', '/srv/my shop/a.js'],
  ['    at eval (eval at f (/srv/a.js:5:19), <anonymous>:1:1)', '/srv/a.js'],
])('finds the file of `%s`', ([frame, path]) => {
  expect(linesIn(`Error: no\n${frame}\n    at node:internal/main:1:1`)).toEqual([{ path, line: '5' }]);
});
