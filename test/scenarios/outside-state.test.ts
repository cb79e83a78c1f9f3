// The trap of what a backup of swarm state does not have: only the whole inventory shows that it is missing.
import { expect, test } from 'vitest';
import { checks } from 'swarm-drill';
import outsideRaft from '../../drills/outside-raft.drill.ts';
import { outcome, resultOf } from '../support/control.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { reasonsOf } from '../support/findings.ts';

test('outside of raft: a comparison of what raft has is green without the host', async () => {
  const report = await outcome(() => ({
    ...outsideRaft.plan,
    async restore(context) {
      const restored = await outsideRaft.plan.restore(context);
      const [node] = restored.swarm.nodes;
      await node?.exec(['docker', 'rm', '--force', 'proxy']);
      await node?.exec(['docker', 'network', 'rm', 'office']);
      await node?.exec(['rm', '/etc/docker/daemon.json']);
      return restored;
    },
    verify: ({ restored: { swarm }, baseline }) => [
      {
        ...checks.inventoryMatches(swarm, baseline.inventory, {
          kinds: ['cluster identity', 'services', 'networks', 'secrets', 'configs', 'nodes', 'node labels'],
        }),
        name: 'raft matches',
      },
      checks.inventoryMatches(swarm, baseline.inventory),
    ],
  }));
  expect(resultOf(report, 'raft matches').result).toBe('pass');
  const check = resultOf(report, 'inventory matches');
  expect(check.result).toBe('fail');
  expectFinding(reasonsOf(check), {
    code: 'inventory-object-missing',
    subject: expect.stringMatching(/^office/),
    params: { kind: 'local networks' },
  });
  expect(reasonsOf(check).map(({ params }) => params['kind'])).toEqual(
    expect.arrayContaining(['containers outside of Swarm', 'daemon configuration']),
  );
});
