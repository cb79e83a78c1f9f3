// The traps of the drills about lost managers and workers: the naive recovery, or the naive check, and the check that turns red.
import { expect, test } from 'vitest';
import { checks, recoveries, seconds, type Site, type Swarm } from 'swarm-drill';
import managerDiskLost from '../../drills/manager-disk-lost.drill.ts';
import { migrated } from '../../drills/new-addresses.drill.ts';
import workerReplaced from '../../drills/worker-replaced.drill.ts';
import { Notes } from '../../fixtures/notes/notes.ts';
import { selectDrills } from '../../src/runner/select/drill-files.ts';
import type { Rehearsal } from '../../src/drill/plan.ts';
import { artifact, outcome, resultOf } from '../support/control.ts';
import { recordFault } from '../support/record-fault.ts';

const failedChecks = (report: Awaited<ReturnType<typeof outcome>>): string[] =>
  report.checks.filter(({ result }) => result === 'fail').map(({ name }) => name);

test('manager disk lost: raft counts tasks whose node is gone', async () => {
  let replicas: unknown;
  const report = await outcome(() => ({
    ...managerDiskLost.plan,
    async restore(context) {
      const { swarm, app } = await managerDiskLost.plan.restore(context);
      for (const worker of swarm.workers) await worker.destroy();
      const { engine } = await swarm.manager();
      const [service] = await engine.services.list({ status: true });
      replicas = service?.ServiceStatus?.RunningTasks;
      // The naive look at the application: that its service exists.
      return { swarm, app: { ...app, write: async () => undefined, present: async (ids) => ids } };
    },
    verify: ({ restored: { swarm } }) => [checks.tasksRunning(swarm)],
  }));
  expect(replicas).toBe(1);
  expect(failedChecks(report)).toContain('tasks running');
});

test('manager disk lost: a new task has a placeholder instead of its secret', async () => {
  const report = await outcome(() => ({
    ...managerDiskLost.plan,
    async restore(context) {
      const restored = await managerDiskLost.plan.restore(context);
      const replace = [
        'printf placeholder | docker secret create placeholder -',
        'docker service update --detach --secret-rm notes_key --secret-add source=placeholder,target=notes_key notes_pad',
      ];
      await (await restored.swarm.manager()).exec(['sh', '-euc', replace.join('\n')]);
      return restored;
    },
  }));
  const check = 'new task has its files';
  await recordFault(report, check, 'the service was updated with a placeholder for its secret');
  expect(resultOf(report, check)).toMatchObject({
    result: 'fail',
    reasons: [{ code: 'mounted-file-changed', subject: expect.stringContaining('notes_key') }],
  });
});

test('worker replaced: without its labels the service exists, and its task is pending', async () => {
  const report = await outcome(() => ({
    ...workerReplaced.plan,
    firstResponseLimit: seconds(5),
    async restore({ survivors }) {
      const swarm = survivors as Swarm;
      await recoveries.replaceLostNodes(swarm, { moveLabels: false });
      return { swarm, app: new Notes(swarm) };
    },
  }));
  expect(report).toMatchObject({
    verdict: 'not-recovered',
    failure: {
      phase: 'first-response',
      reason: expect.stringContaining('has a running container of the service'),
    },
  });
});

test('new addresses: a manager that was not moved is at the old one', async () => {
  const report = await outcome(() => ({
    ...migrated.plan,
    async restore(context) {
      const swarm = await artifact<Site, Swarm>(context, 'state').restoreInto(context.site);
      await recoveries.reconnectNodes(swarm, (context.survivors as Swarm).nodes);
      // The manager that the operator believes to be at the new address.
      const [manager] = swarm.managers;
      if (manager) Object.defineProperty(manager, 'address', { value: '172.31.255.99' });
      await swarm.converged();
      return { swarm, app: new Notes(swarm), pad: new Notes(swarm) };
    },
    verify: ({ restored: { swarm } }) => [checks.managersAtTheirAddresses(swarm)],
  }));
  await recordFault(report, 'managers at their addresses', 'a manager is at its old address');
  expect(resultOf(report, 'managers at their addresses').result).toBe('fail');
});

test('partial loss: nothing is done, since the others have elected a leader, and the old one stays frozen', async () => {
  const [lossOfManagers] = await selectDrills(['partial-loss.leader-frozen']);
  const report = await outcome(() => ({
    ...(lossOfManagers as Rehearsal).plan,
    async restore({ survivors }) {
      const { swarm } = survivors as { swarm: Swarm };
      const pad = new Notes(swarm);
      return { swarm, pad, app: pad };
    },
  }));
  expect(failedChecks(report)).toContain('managers reachable');
  expect(report.verdict).toBe('not-recovered');
});
