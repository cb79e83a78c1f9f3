// What the restored counters, and the waits of the writer, say about a backup that was made during writes.
import { expect, test } from 'vitest';
import { PAIR_TABLES } from '../../../../../../../src/databases/common/pair.ts';
import { runCheck } from '../../../../../../../src/drill/run-check.ts';
import type { Check } from '../../../../../../../src/model/check.ts';
import {
  type DuringJob,
  liveCopyCheck,
  oneMomentChecks,
} from '../../../../../../../src/pipeline/verify/baseline/job/busy/checks.ts';
import type { WriteLog } from '../../../../../../../src/pipeline/verify/baseline/job/busy/pair-writer.ts';
import type { DataSet } from '../../../../../../../src/pipeline/verify/baseline/job/data-set.ts';
import type { Snapshot } from '../../../../../../../src/pipeline/verify/baseline/job/snapshot.ts';
import { codesOf } from '../../../../../../support/findings.ts';
import { readFiles } from '../../../../../project/compose/files.ts';

const { services } = await readFiles({ 'shop.yml': 'services: { db: { image: "postgres:17" } }' });
const service = services[0] as WriteLog['service'];

/** The writer waited for two seconds after the counter 2, and had to send 7 again. */
const waits = [0, 0.001, 2, 0.001, 0.001, 0.001, 0.001, 0.001];
const BUSY: DuringJob = {
  writes: [{ service, database: 'shop', waits, refused: new Set([7]) }],
  servers: [],
  openFiles: [],
};
const SECOND_TRY: DuringJob = { ...BUSY, failure: 'it exited with code 1' };

const NO_DATA: DataSet = { mounts: [], servers: [], logins: { passwords: new Map(), words: new Set() } };
const DATA: DataSet = {
  ...NO_DATA,
  servers: [{ service, databases: [{ name: 'shop', hasTarget: true }], users: [], excluded: [] }],
};

function restoredWith(counters: readonly number[]): Snapshot {
  const pair = counters.map((counter, index) => ({
    table: PAIR_TABLES[index],
    service: service.fullName,
    counter,
  }));
  return {
    copies: [],
    servers: new Map([[service.fullName, new Map([['shop', { pair }]])]]),
  } as unknown as Snapshot;
}

async function judge(check: Check): Promise<string> {
  const result = await runCheck(check);
  return [result.notChecked ? 'open' : result.result, ...new Set(codesOf(result))].join(' ');
}

test.for([
  ['has both tables from one moment', BUSY, [4, 4], 'pass'],
  ['has them from different moments', BUSY, [4, 5], 'fail backup-inconsistent'],
  ['has only one of them', BUSY, [4], 'fail backup-inconsistent'],
  ['is from before the job', BUSY, [0, 0], 'fail backup-lacks-commit'],
  ['has neither of them', BUSY, [], 'open own-tables-left-out'],
  ['is from a second try', SECOND_TRY, [4, 4], 'open job-fails-beside-writes'],
] as const)('a backup that %s', async ([, during, counters, expected]) => {
  const checks = oneMomentChecks(during, DATA, restoredWith(counters));
  expect(await Promise.all(checks.map(judge))).toEqual([expected]);
});

test('a server that was not restored has no check of its moment', () => {
  expect(oneMomentChecks(BUSY, NO_DATA, restoredWith([4, 5]))).toEqual([]);
});

test.for([
  ['ran throughout', BUSY, 'running', [4, 4], 'fail live-copy'],
  ['was only slow', BUSY, 'running', [2, 2], 'fail live-copy'],
  ['was held during the copy', BUSY, 'held', [2, 2], 'pass'],
  ['was held before it acknowledged a commit', BUSY, 'held', [3, 3], 'pass'],
  ['was held at another time', BUSY, 'held', [4, 4], 'fail live-copy'],
  ['was held for only one table', BUSY, 'held', [2, 4], 'fail live-copy'],
  ['refused the next commit', BUSY, 'held', [6, 6], 'pass'],
  ['was held in a second try', SECOND_TRY, 'held', [4, 4], 'pass'],
  ['ran in a second try', SECOND_TRY, 'running', [2, 2], 'fail live-copy'],
  ['may have been held in a second try', SECOND_TRY, 'unknown', [2, 2], 'open possible-live-copy'],
  ['accepted no writes', { ...BUSY, writes: [] }, 'running', [], 'open server-read-only'],
] as const)('a copy of a server that %s', async ([, during, was, counters, expected]) => {
  const server = { service, directories: [], labels: '', was };
  expect(await judge(liveCopyCheck(server, 'copy', during, restoredWith(counters)))).toBe(expected);
});
