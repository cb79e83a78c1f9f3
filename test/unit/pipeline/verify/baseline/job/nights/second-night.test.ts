// What the restored markers say about the job's second night.
import { expect, test } from 'vitest';
import { runCheck } from '../../../../../../../src/drill/run-check.ts';
import type { DataSet } from '../../../../../../../src/pipeline/verify/baseline/job/data-set.ts';
import {
  FIRST_NIGHT,
  SECOND_NIGHT,
  secondNightRestored,
} from '../../../../../../../src/pipeline/verify/baseline/job/nights/second-night.ts';
import type { Snapshot } from '../../../../../../../src/pipeline/verify/baseline/job/snapshot.ts';
import { codesOf } from '../../../../../../support/findings.ts';

const marker = 'appended';
const CURRENT = [SECOND_NIGHT, marker];
const data = { mounts: [{ name: 'data', source: 'lib_data' }], servers: [] } as unknown as DataSet;

const withMarkers = (ids: readonly string[]): Snapshot => ({
  copies: [
    { source: 'lib_data', files: { markers: ids.map((id) => ({ id })) } },
  ] as unknown as Snapshot['copies'],
  servers: new Map(),
});

test.for<[string, string[], string[], string]>([
  ['has the second night', CURRENT, [], 'pass'],
  ['is that of the first night', [FIRST_NIGHT], [], 'fail first-night-only'],
  ['lacks a changed file', [SECOND_NIGHT], [], 'fail changes-not-backed-up'],
  ['lacks a new file', [marker], [], 'fail changes-not-backed-up'],
  ['still has a removed file', [FIRST_NIGHT, ...CURRENT], [], 'pass removed-data-returns'],
  ['is old, beside a file that the lab could not age', [FIRST_NIGHT], ['last-run'], 'unproven not-aged'],
  ['is new, beside such a file', CURRENT, ['last-run'], 'pass'],
])('a backup that %s', async ([, restored, unaged, expected]) => {
  const snapshots = {
    before: withMarkers(CURRENT),
    after: withMarkers(CURRENT),
    restored: withMarkers(restored),
  };
  const result = await runCheck(
    secondNightRestored({ data, marker, unaged, untouched: [], copies: [], ...snapshots }),
  );
  expect([result.result, ...codesOf(result)].join(' ')).toBe(expected);
});
