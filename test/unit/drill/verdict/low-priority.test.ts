// At low priority, a recovery that is only late is inconclusive. Each case also runs at normal priority.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Plan } from '../../../../src/drill/plan.ts';
import { MEASURE_ELSEWHERE } from '../../../../src/drill/verdict/verdict.ts';
import type { Check } from '../../../../src/model/check.ts';
import { observed } from '../../../../src/model/observation.ts';
import { adviseOn } from '../../../../src/pipeline/report/view/advice.ts';
import { found } from '../../../../src/pipeline/verify/application/services/wording.ts';
import { seconds } from '../../../../src/support/clock.ts';
import { finding } from '../../../../src/support/errors.ts';
import { InMemoryApplication, outagePlan, runInMemory, runtime } from '../../../support/in-memory-drill.ts';

const SHORT = 0.01;
const LONG = 600;

function run(changes: Partial<Plan>, rto: number, isLowPriority: boolean) {
  const usual = outagePlan(new InMemoryApplication());
  const restore: Plan['restore'] = (context) => sleep(50).then(() => usual.restore(context));
  const environment = async () => ({
    ...(await runtime.environment()),
    ...(isLowPriority && { isLowPriority }),
  });
  return runInMemory(
    { ...usual, restore, recoveryPoint: 'latest', objectives: { rto: seconds(rto) }, ...changes },
    { environment },
  );
}

const checking = (observe: Check['observe'], more: Partial<Check> = {}): Partial<Plan> => ({
  verify: () => [{ name: 'it works', required: true, covers: [], doesNotProve: 'more', observe, ...more }],
});
const failing = (code: string): Partial<Plan> => ({
  restore: () => Promise.reject(finding('the server does not start', { code })),
});
const differs = async () => ({ compared: 1, differences: ['it differs'] });
const isDown = async () =>
  observed({ compared: 1, differences: [found('service-not-back', { subject: 'web' })] });
const timesOut = () => Promise.reject(finding('waited for the server', { code: 'wait-timeout' }));

test.for<[string, Partial<Plan>, number, string]>([
  ['a missed RTO', {}, SHORT, 'inconclusive'],
  [
    'an estimate above the RTO',
    checking(differs, { kind: 'whole-in-time', ruleFiles: [] }),
    LONG,
    'inconclusive',
  ],
  ['a wait that ends with the RTO', failing('wait-timeout'), SHORT, 'inconclusive'],
  ['such a wait in a check', checking(timesOut), SHORT, 'inconclusive'],
  ['a service that is down when the RTO is over', checking(isDown), SHORT, 'inconclusive'],
  ['a service that is down long before', checking(isDown), LONG, 'not-recovered'],
  ['a wait that ends long before', failing('wait-timeout'), LONG, 'not-recovered'],
  ['a dump that does not load, however late', failing('not-loaded'), SHORT, 'not-recovered'],
  ['lost data, however late', checking(differs), SHORT, 'not-recovered'],
])('judges %s', async ([, changes, rto, verdict]) => {
  const [low, normal] = await Promise.all([run(changes, rto, true), run(changes, rto, false)]);
  expect([low.verdict, normal.verdict]).toEqual([verdict, 'not-recovered']);
  expect(adviseOn(low) === MEASURE_ELSEWHERE).toBe(verdict === 'inconclusive');
});

test('accepts an RTO that is met at low priority', async () => {
  expect((await run({}, LONG, true)).verdict).toBe('recovered');
});
