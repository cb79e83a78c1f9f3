// Recoveries of swarms with several managers that look right and are not: each ends red by the check that was made for it.
import { expect, test } from 'vitest';
import { oneOfThree } from '../../drills/damaged-log.drill.ts';
import fencedCluster from '../../drills/fenced-cluster.drill.ts';
import { Notes } from '../../fixtures/notes/notes.ts';
import { checks, recoveries, type Node, type Swarm } from '../../src/index.ts';
import { outcome, resultOf } from '../support/control.ts';
import { untilManaging } from '../support/facts.ts';
import { recordFault } from '../support/record-fault.ts';

test('damaged log: asks only whether the engine answers', async () => {
  const report = await outcome(() => ({
    ...oneOfThree.plan,
    async restore({ survivors }) {
      const { others, startBroken } = survivors as { others: Swarm; startBroken: () => Promise<Node> };
      // It returns when the engine answers.
      const broken = await startBroken();
      await broken.engine.ping();
      const pad = new Notes(others);
      return { swarm: others, pad, app: pad };
    },
    verify: ({ restored: { swarm } }) => [checks.nodesActive(swarm), checks.tasksRunning(swarm)],
  }));
  await recordFault(report, 'nodes active', 'the engine of one manager can not read its swarm state');
  expect(resultOf(report, 'nodes active')).toMatchObject({
    result: 'fail',
    reasons: [
      {
        code: 'node-not-active',
        subject: 'manager-3',
        params: { state: 'error', error: expect.stringMatching(/WAL|raft/) },
      },
    ],
  });
  expect(report.verdict).toBe('not-recovered');
});

test('old cluster alive: the restore is refused until its managers are fenced, and they come back after it', async () => {
  let refusal: unknown;
  const report = await outcome(() => ({
    ...fencedCluster.plan,
    async restore({ site, kept, survivors }) {
      refusal = await kept['state']?.restoreInto(site).catch((error: unknown) => error);
      const old = (survivors as Swarm).managers;
      const fenced = await recoveries.fenceNodes(old);
      const swarm = (await kept['state']?.restoreInto(site)) as Swarm;
      await recoveries.reconnectNodes(swarm, (survivors as Swarm).workers);
      await swarm.converged();
      // An old manager that reaches the restored one may learn that it was removed, and step down.
      const manager = await swarm.manager();
      for (const { address } of old)
        await manager.execInHelper({ shares: 'network', argv: ['ip', 'route', 'add', 'blackhole', address] });
      const back = await Promise.all(fenced.map((node) => node.start()));
      for (const node of back) await untilManaging(node);
      const pad = new Notes(swarm);
      return { swarm, pad, app: pad, old: back };
    },
  }));
  expect(refusal, report.reason).toMatchObject({
    blame: 'finding',
    message: expect.stringMatching(
      /^other managers of the swarm are still running .*two swarms with one identity/,
    ) as string,
  });
  await recordFault(
    report,
    'only one cluster',
    'the managers of the old cluster come back after the restore',
  );
  expect(resultOf(report, 'only one cluster')).toMatchObject({
    result: 'fail',
    differences: Array(2).fill(
      expect.stringMatching(/of the old cluster still manages a swarm with the same id$/),
    ) as string[],
  });
  expect(report.verdict).toBe('not-recovered');
});
