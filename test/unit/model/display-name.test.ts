// Messages reword the names that `accept` stores.
import { expect, test } from 'vitest';
import { displayName } from '../../../src/formats/display-name.ts';

test.for([
  ['unique rule by_email of customers', 'unique constraint by_email of customers'],
  [
    'web cannot sign in as shop: no such account was restored',
    'the service web cannot sign in with the database account "shop": no such account was restored',
  ],
  ['smaller files', 'files that became smaller'],
  ['view unique rule of smaller files', 'view unique rule of smaller files'],
] as const)('%s', ([stored, shown]) => {
  expect(displayName(stored)).toBe(shown);
});
