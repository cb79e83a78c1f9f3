// What fails in a lab that turns out to be broken is never the backup's fault.
import { expect, test } from 'vitest';
import type { Plan } from '../../../src/drill/plan.ts';
import { finding, labFailure } from '../../../src/support/errors.ts';
import { guard, InMemoryApplication, outagePlan, runInMemory } from '../../support/in-memory-drill.ts';

const FAILURES: Record<string, Partial<Plan>> = {
  'a restore': { restore: () => Promise.reject(finding('the dump does not load', { code: 'load' })) },
  'a check': {
    verify: () => [
      {
        name: 'orders match',
        required: true,
        covers: [],
        doesNotProve: 'anything else',
        observe: async () => ({ compared: 1, differences: ['order 1 is missing'] }),
      },
    ],
  },
};

test.for(Object.entries(FAILURES))('%s that fails counts only in a sound lab', async ([, failing]) => {
  const plan = () => ({ ...outagePlan(new InMemoryApplication()), ...failing });
  const broken = new AbortController();
  const look = async () => broken.abort(labFailure('the node is gone', { code: 'lab-container-gone' }));
  const report = await runInMemory(plan(), {
    openGuard: async () => ({ ...guard, signal: broken.signal, look }),
  });
  expect(report).toMatchObject({ verdict: 'inconclusive', failure: { code: 'lab-container-gone' } });
  expect((await runInMemory(plan())).verdict).toBe('not-recovered');
});
