// Which lines of pg_waldump are the end of a transaction, and when that was.
import { expect, test } from 'vitest';
import { endOfTransaction } from '../../../../../../../src/pipeline/backup/methods/postgres/wal/coverage.ts';

test.for([
  ['tx: 740, lsn: 0/03000158, desc: COMMIT 2026-11-23 02:15:07.123456 UTC; inval msgs: catcache 80', true],
  ['tx: 741, lsn: 0/03000158, desc: ABORT 2026-11-23 02:15:07.123456 UTC', true],
  ['tx: 0, lsn: 0/03000158, desc: COMMIT_PREPARED 740: 2026-11-23 02:15:07.123456 UTC', true],
  ['tx: 740, lsn: 0/03000158, desc: PREPARE gid x: 2026-11-23 02:15:07.123456 UTC', false],
  ['first record is after 0/3000000, at 0/3000028, skipping over 40 bytes', false],
] as const)('recognises the end of a transaction: %s', ([line, ends]) => {
  expect(endOfTransaction(line)).toBe(ends ? '2026-11-23T02:15:07.123456Z' : undefined);
});
