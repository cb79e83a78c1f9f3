// `verify` prints the reasons that released versions stored in today's words.
import { expect, test } from 'vitest';
import { describeStoredReason } from '../../../../../src/formats/stored-reason.ts';

test.for([
  [
    'table order_items (db): gone on 2026-12-22, 1,500 rows on 2026-12-21',
    'db: table order_items is missing from the backup of 2026-12-22, but it had 1,500 rows in the backup of 2026-12-21',
  ],
  [
    'view monthly (db) is gone: it was as before on 2026-12-20, and not on 2026-12-21',
    'db: view monthly is missing from the backup of 2026-12-21, but it was in the backup of 2026-12-20',
  ],
  ['line 4: `unzip a.zip` ended with 2', 'line 4 of the runbook: `unzip a.zip` exited with code 2'],
  [
    'select count(*) from orders: at least 1000, got 500',
    'the result of `select count(*) from orders` should be at least 1000, but it was 500',
  ],
  ['the dump ends too early (db)', 'db: the dump ends too early'],
  ['ssh: Permission denied (publickey)', 'ssh: Permission denied (publickey)'],
  ['task: non-zero exit (137)', 'task: non-zero exit (137)'],
  ['uploads is empty. What to do: Check the backup job', 'uploads is empty'],
] as const)('%s', ([stored, shown]) => {
  expect(describeStoredReason(stored)).toEqual([`reason: ${shown}`]);
});

test.for(['2 more', '2 more problems'])('gives "and %s" a line of its own', (more) => {
  expect(describeStoredReason(`the dump ends too early (db) (and ${more})`)).toEqual([
    'reason: db: the dump ends too early',
    'the report of this drill lists 2 more problems',
  ]);
});
