// The traps of a forced initialisation with the docker CLI: the swarm loses its address pool, and begins a rotation of a CA that was
// rotated once, which waits for lost nodes.
import { expect, test } from 'vitest';
import rotatedCa from '../../drills/rotated-ca.drill.ts';
import { ledger } from '../../fixtures/ledger/ledger.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import type { CheckResult } from '../../src/model/check.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { monotonic } from '../../src/support/clock.ts';
import { waitUntil } from '../../src/support/poll.ts';
import { checks, type Swarm } from '../../src/index.ts';
import { outcome, resultOf } from '../support/control.ts';
import { forceNewCluster, restartNode } from '../support/facts.ts';
import { recordFault } from '../support/record-fault.ts';

const { plan } = rotatedCa;
const addressPool = { pools: ['10.77.0.0/16'], subnetSize: 26 };
/** Seconds in which the one node that is left would have ended the rotation: with no lost node it takes 2. */
const LONG_ENOUGH = 15;

test('a forced initialisation with the docker CLI loses the pool, and begins a rotation that waits for the lost manager', async () => {
  let isStuck = false;
  const ofPool: CheckResult[] = [];
  const report = await outcome(() => ({
    ...plan,
    topology: { managers: 2, workers: 0 },
    addressPool,
    async restore({ site, kept }) {
      const swarm = (await kept['state']?.restoreInto(site)) as Swarm;
      const forced = await swarm.manager();
      await forceNewCluster(forced);
      // Until its engine starts again, 26.1 remembers the pool that the restore gave it.
      const manager = await restartNode(forced);
      swarm.replace(manager);
      const began = monotonic();
      isStuck = await waitUntil('the rotation to end', async () => {
        const { RootRotationInProgress } = await manager.engine.swarm.inspect();
        if (RootRotationInProgress !== true) return { done: false };
        return monotonic() - began > LONG_ENOUGH ? { done: true } : { notYet: 'it is in progress' };
      });
      // Another leader would read the pool of the swarm.
      ofPool.push(await runCheck(checks.newNetworksFromPool(swarm, addressPool)));
      await swarm.join({ managers: 1 });
      const shop = await ledger.restoreInto(
        swarm,
        kept as unknown as Parameters<typeof ledger.restoreInto>[1],
      );
      return { swarm, shop, app: shop };
    },
    verify: (context) => plan.verify(context).filter(({ name }) => name !== 'managers reachable'),
  }));
  expect(isStuck, report.reason).toBe(true);
  await recordFault(
    report,
    'root certificate stable',
    'a rotation of the root certificate waits for lost nodes',
  );
  expect(resultOf(report, 'root certificate stable')).toMatchObject({ result: 'fail' });
  expect(report.verdict).toBe('not-recovered');

  const seen = { ...report, checks: ofPool as unknown as Report['checks'] };
  await recordFault(seen, 'new networks from pool', 'the swarm has lost its address pool');
  expect(ofPool).toMatchObject([
    {
      result: 'fail',
      reasons: [
        {
          code: 'subnet-outside-pool',
          params: { ...addressPool, subnet: expect.stringMatching(/^10\.\d+\.\d+\.\d+\/24$/) },
        },
      ],
    },
  ]);
});
