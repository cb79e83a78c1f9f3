// The trap of drills about engine versions: the restore runs on the version that made the backup, and says nothing about another.
import { expect, test } from 'vitest';
import '../../drills/versions.drill.ts';
import type { Rehearsal } from '../../src/drill/plan.ts';
import { declaredDrills } from '../../src/drill/drill.ts';
import type { Site } from '../../src/lab/swarm/site.ts';
import { outcome, resultOf } from '../support/control.ts';
import { recordFault } from '../support/record-fault.ts';

const upgrade = declaredDrills().find(({ name }) => name === 'versions.20-10-to-28-5') as
  Rehearsal | undefined;

test('a restore on the version that made the backup does not prove the upgrade', async () => {
  if (!upgrade) throw new Error('there is no drill versions.20-10-to-28-5');
  const { plan } = upgrade;
  const report = await outcome(() => ({
    ...plan,
    restore(context) {
      // An author who forgets `withEngineVersion`.
      const site = { withEngineVersion: () => context.site } as unknown as Site;
      return plan.restore({ ...context, site });
    },
  }));
  await recordFault(report, 'nodes run engine', 'the restore ran on the old version of the engine');
  expect(resultOf(report, 'nodes run engine')).toMatchObject({
    result: 'fail',
    reasons: [
      {
        code: 'engine-version-wrong',
        subject: 'manager-1',
        params: { expected: '28.5', version: expect.stringMatching(/^20\.10\./) },
      },
    ],
  });
  expect(report.checks.filter(({ result }) => result === 'fail').map(({ name }) => name)).toEqual([
    'nodes run engine',
  ]);
  expect(report.verdict).toBe('not-recovered');
});
