// The traps of the drills about what a backup of swarm state does not have: the naive recovery, and the check that turns red.
import { expect, test } from 'vitest';
import { checks, disasters } from 'swarm-drill';
import { waitUntil } from 'swarm-drill/workload';
import outsideRaft from '../../drills/outside-raft.drill.ts';
import stackRemoved from '../../drills/stack-removed.drill.ts';
import { notes } from '../../fixtures/notes/notes.ts';
import { outcome, resultOf } from '../support/control.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { reasonsOf } from '../support/findings.ts';

test('stack removed: a work tree that is ahead is other code, and a subnet that it does not name is another one', async () => {
  const report = await outcome(() => ({
    ...stackRemoved.plan,
    async restore(context) {
      const restored = await stackRemoved.plan.restore(context);
      const { swarm } = restored;
      await disasters.removeServices(swarm, `${notes.stack}_pad`);
      const { engine } = await swarm.manager();
      await waitUntil('the removal of the network', async () => ({
        done: await engine.networks.remove(`${notes.stack}_notes`),
      }));
      await swarm.deploy(notes.stack, notes.compose(swarm, { changes: [['delay: 1s', 'delay: 2s']] }));
      return restored;
    },
  }));
  const check = resultOf(report, 'inventory matches');
  expect(check.result).toBe('fail');
  expectFinding(reasonsOf(check), {
    code: 'inventory-object-changed',
    params: { field: expect.stringContaining('RestartPolicy.Delay') },
  });
  expectFinding(reasonsOf(check), {
    code: 'inventory-object-changed',
    subject: 'notes_notes',
    params: { kind: 'networks', field: expect.stringMatching(/^\.IPAM\.Config/) },
  });
});

test('outside of raft: daemon.json comes back, the engine has not read it, and a mounted file is missing', async () => {
  const report = await outcome(() => ({
    ...outsideRaft.plan,
    async restore(context) {
      const restored = await outsideRaft.plan.restore(context);
      const manager = await restored.swarm.manager();
      const withoutLabels = `mv daemon.json kept; echo '{ "labels": [] }' >daemon.json`;
      await manager.exec([
        'sh',
        '-euc',
        `cd /etc/docker; ${withoutLabels}; kill -HUP "$(cat /run/docker.pid)"`,
      ]);
      await waitUntil('the engine without settings', async () => {
        const { Labels } = await manager.engine.info();
        return Labels?.length ? { notYet: Labels.join(', ') } : { done: true };
      });
      await manager.exec(['mv', '/etc/docker/kept', '/etc/docker/daemon.json']);
      await manager.exec(['rm', '/srv/assets/logo']);
      return restored;
    },
  }));
  expect(resultOf(report, 'inventory matches').result).toBe('pass');
  expect(resultOf(report, 'mounted directory has its files').result).toBe('fail');
  expect(resultOf(report, 'engine has its settings')).toMatchObject({
    result: 'fail',
    differences: ['labels of the engine: expected rack=a4, got none'],
  });
});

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
