// What people type at a swarm, in a swarm in memory: the command, its line in the runbook, and what is waited for.
import { expect, test } from 'vitest';
import { operator } from '../../../../../src/index.ts';
import type { Program } from '../../../../support/in-memory-engine.ts';
import { createInMemorySwarm } from '../../../../support/in-memory-swarm.ts';
import { runbookOf } from '../../../../support/runbook.ts';

/** A swarm with a worker, and what was typed on its manager. @param answer what `docker` does */
function swarmWithDocker(answer: Program = () => ({})) {
  const typed: string[] = [];
  const docker: Program = (call) => {
    typed.push(call.argv.join(' '));
    return answer(call);
  };
  return { typed, ...createInMemorySwarm({}, { workers: 1, commands: { docker } }) };
}

test('types each command on a manager, and prints it as it is typed', async () => {
  const { swarm, typed } = swarmWithDocker(() => ({ stdout: 'done\n' }));
  const lines = await runbookOf(async () => {
    await operator.scaleService(swarm, 'shop_web', 2);
    await operator.pinService(swarm, 'shop_web', 'data==here');
    await operator.activateNode(swarm, 'worker-1');
    const printed = await operator.runDocker(swarm, 'look', [
      'node',
      'ls',
      '--format',
      '{{.ID}} {{.Status}}',
    ]);
    expect(printed).toBe('done\n');
  });
  expect(typed).toEqual([
    'docker service scale --detach shop_web=2',
    'docker service update --detach --constraint-add node.labels.data==here shop_web',
    'docker node update --availability active worker-1',
    'docker node ls --format {{.ID}} {{.Status}}',
  ]);
  expect(lines).toEqual([
    ...typed.slice(0, 3).map((line) => `manager-1: ${line}`),
    "manager-1: docker node ls --format '{{.ID}} {{.Status}}'",
  ]);
});

test('types a command again that Swarm got ahead of, and no other that failed', async () => {
  const failures = ['rpc error: update out of sequence', 'no such service: web'];
  const { swarm, typed } = swarmWithDocker(() => ({ exitCode: 1, stderr: failures.shift() ?? '' }));
  await expect(operator.scaleService(swarm, 'web', 2)).rejects.toThrow('no such service: web');
  expect(typed).toHaveLength(2);
});

test('a drained node has no task left', async () => {
  const { swarm, cluster, startService, typed } = swarmWithDocker(() => {
    // They end after the command.
    setTimeout(() => cluster.removeTasks(cluster.service('shop_web')), 20);
    return {};
  });
  await startService('shop_web', 'uploads', { Replicated: { Replicas: 2 } });
  const tasksOf = async (name: string) => (await swarm.node(name).engine.containers.list()).length;
  expect(await tasksOf('worker-1')).toBe(1);
  await operator.drainNode(swarm, 'worker-1');
  expect(await tasksOf('worker-1')).toBe(0);
  expect(typed).toEqual(['docker node update --availability drain worker-1']);
});

test('a node that is not there is named, and nothing is typed', async () => {
  const { swarm, typed } = swarmWithDocker();
  await expect(operator.drainNode(swarm, 'worker-2')).rejects.toThrow(
    'there is no node "worker-2", only manager-1, worker-1',
  );
  expect(typed).toEqual([]);
});

test('finds the volume that a task has at a path', async () => {
  const { swarm, startService } = swarmWithDocker();
  await startService('shop_web', 'uploads');
  expect(await operator.volumeMountedAt(swarm, 'shop_web', '/data')).toMatchObject({ name: 'uploads' });
  await expect(operator.volumeMountedAt(swarm, 'shop_web', '/srv')).rejects.toMatchObject({
    message: 'shop_web: no volume is mounted at /srv',
    blame: 'finding',
  });
});

test('a restore finds the volume of a running service empty and unused', async () => {
  const { volume, engine, filesOf, startService, stateOf } = swarmWithDocker();
  await startService('shop_web', 'uploads');
  engine.fill('uploads', { 'written-since': 'the disaster' });
  const before = await stateOf('shop_web');
  const found = await operator.restoreWhileStopped('shop_web', volume('uploads'), {
    restoreInto: async ({ name }) => ({
      tasks: (await engine.containers.list()).length,
      files: filesOf(name)?.size,
    }),
  });
  expect(found).toEqual({ tasks: 0, files: 0 });
  expect(await stateOf('shop_web')).toEqual(before);
});
