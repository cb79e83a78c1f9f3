// Recoveries of autolocked swarms that look right and are not.
import { expect, test } from 'vitest';
import { allManagers, lostKey } from '../../drills/autolocked-swarm.drill.ts';
import { methods, type Swarm } from '../../src/index.ts';
import type { Plan } from '../../src/drill/plan.ts';
import { outcome, resultOf } from '../support/control.ts';
import { codesOf } from '../support/findings.ts';
import { recordFault } from '../support/record-fault.ts';

const state = methods.swarmState();

/** The plan, with something done to the restored swarm before its checks. */
const followedBy = (plan: Plan, step: (swarm: Swarm) => Promise<unknown>): Plan => ({
  ...plan,
  verify: (context) => [
    {
      name: 'naive step',
      required: true,
      doesNotProve: 'anything',
      covers: [],
      async observe() {
        await step(context.restored.swarm);
        return { compared: 1, differences: [] };
      },
    },
    ...plan.verify(context),
  ],
});

test('leaves autolock off after the recovery of several managers', async () => {
  const report = await outcome(() =>
    followedBy(allManagers.plan, async (swarm) =>
      (await swarm.manager()).exec(['docker', 'swarm', 'update', '--autolock=false']),
    ),
  );
  await recordFault(report, 'swarm locked', 'autolock is off after the restore');
  expect(resultOf(report, 'swarm locked')).toMatchObject({ result: 'fail' });
  expect(codesOf(resultOf(report, 'swarm locked'))).toContain('autolock-off');
  await recordFault(report, 'unlock key as expected', 'autolock is off after the restore');
  expect(resultOf(report, 'unlock key as expected')).toMatchObject({ result: 'fail' });
  expect(report.verdict).toBe('not-recovered');
});

test('takes the unlock key that is said to be lost from the swarm itself', async () => {
  const report = await outcome(() => ({
    ...lostKey.plan,
    async backup(context) {
      const kept = await lostKey.plan.backup(context);
      return { ...kept, state: await context.vault.keep(state, context.swarm) };
    },
  }));
  await recordFault(report, 'restore refused', 'the unlock key that is said to be lost is in the backup');
  expect(resultOf(report, 'restore refused')).toMatchObject({
    result: 'fail',
    differences: ['expected the restore to be refused (no-unlock-key): it restored the swarm'],
  });
  expect(report.verdict).toBe('not-recovered');
});
