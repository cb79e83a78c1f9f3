// Which drills are repeated alone.
import { expect, test } from 'vitest';
import type { Report } from '../../../../src/pipeline/report/schema.ts';
import { findSlowAttempt } from '../../../../src/runner/jobs/slow-attempt.ts';

const SLOW = {
  reason: 'RTO missed',
  objectives: { rtoSeconds: 20, rpoSeconds: 60 },
  actual: { rtaSeconds: 25, rpaSeconds: 5 },
  checks: [{ kind: 'expectation', result: 'pass' }],
  failure: null,
  sideBySide: { duringRecovery: 0.5, intervals: [{ others: ['wiki', 'blog'] }, { others: ['wiki'] }] },
};
const findIn = (changes: object) => findSlowAttempt({ ...SLOW, ...changes } as unknown as Report);

test('one that only missed its RTO beside others, also by the estimate from a part', () => {
  expect(findIn({})).toEqual({ reason: 'RTO missed', others: ['blog', 'wiki'] });
  const inParts = {
    actual: { rtaSeconds: 5, rpaSeconds: 5 },
    checks: [{ kind: 'whole-in-time', result: 'fail' }],
  };
  expect(findIn(inParts)).toBeDefined();
});

test.for<[string, object]>([
  ['met its RTO', { actual: { rtaSeconds: 20, rpaSeconds: 5 } }],
  ['recovered alone', { sideBySide: { ...SLOW.sideBySide, duringRecovery: 0 } }],
  ['missed its RPO, too', { actual: { rtaSeconds: 25, rpaSeconds: 61 } }],
  ['failed a check, too', { checks: [{ result: 'fail' }] }],
  ['failed in a phase', { failure: { blame: 'finding' } }],
])('not one that %s', ([, changes]) => {
  expect(findIn(changes)).toBeUndefined();
});
