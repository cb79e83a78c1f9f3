// Which services get until the RTO. The files `slow-start.test.ts` have real ones.
import { expect, test } from 'vitest';
import type { Before } from '../../../../../src/pipeline/verify/application/services/seen.ts';
import { startDeadlines } from '../../../../../src/pipeline/verify/application/services/start-deadlines.ts';
import { seconds } from '../../../../../src/support/clock.ts';

const KINDS = ['works', 'unknown', 'fails'];

const withRto = (rto: number) => startDeadlines({ startedAt: 0, rto: seconds(rto) }, (key) => key as Before);

test.each([
  [14_400, [14_400, 600, undefined]],
  [90, [90, 90, undefined]],
])('an RTO of %d s applies in full only to a service that is known to start', (rto, expected) => {
  expect(KINDS.map((key) => withRto(rto).of(key)?.at)).toEqual(expected);
});

test('a crash ends the wait for the other services, unless the service always crashes', () => {
  const deadlines = withRto(14_400);
  deadlines.noteCrash('fails');
  expect(deadlines.of('works')?.at).toBe(14_400);
  deadlines.noteCrash('works');
  expect(deadlines.of('works')).toBeUndefined();
});
