// Messages reword the names that `accept` stores.
import { expect, test } from 'vitest';
import { displayName } from '../../../src/model/display-name.ts';

test.for([
  ['unique rule by_email of customers', 'unique constraint by_email of customers'],
  [
    'web cannot sign in as shop: no such account was restored',
    'the service web cannot sign in with the database account "shop": no such account was restored',
  ],
  ['web: ls /data: succeeds', 'web: ls /data must succeed'],
  [
    'table order_items (db): gone on 2026-12-22, 1,500 rows on 2026-12-21 (and 2 more)',
    'table order_items (db): missing from the backup of 2026-12-22, but it had 1,500 rows in the backup of 2026-12-21. Number of other problems in this drill’s report: 2',
  ],
  ['line 4: `unzip a.zip` ended with 2', 'line 4 of the runbook: `unzip a.zip` exited with code 2'],
  ['smaller files', 'files that became smaller'],
  ['view unique rule of smaller files', 'view unique rule of smaller files'],
] as const)('%s', ([stored, shown]) => {
  expect(displayName(stored)).toBe(shown);
});
