import { expect, test, vi } from 'vitest';
import { attemptFailed } from '../../../../../src/pipeline/verify/baseline/attempt-failed.ts';
import { attemptInVain } from '../../../../../src/pipeline/restore/recoveries/attempt.ts';
import { rejoinNode } from '../../../../../src/pipeline/restore/recoveries/rejoin-node.ts';
import { relabel } from '../../../../../src/pipeline/restore/recoveries/relabel.ts';
import { removeMember } from '../../../../../src/pipeline/restore/recoveries/remove-member.ts';
import { switchVolume } from '../../../../../src/pipeline/restore/recoveries/switch-volume.ts';
import { finding, labFailure } from '../../../../../src/support/errors.ts';
import { createInMemorySwarm } from '../../../../support/in-memory-swarm.ts';
import { failureOf } from '../../../../support/method-lab.ts';
import { runbookOf } from '../../../../support/runbook.ts';

const fails = () => Promise.reject(new Error('the log can not be decrypted'));

test('returns why an attempt in vain failed, after it was put in order', async () => {
  const order: string[] = [];
  const attempt = await attemptInVain('restore raft/', fails, async () => order.push('cleaned up'));
  expect(attempt).toEqual({ what: 'restore raft/', reason: 'the log can not be decrypted' });
  expect(order).toEqual(['cleaned up']);
});

test('makes a finding of an attempt in vain that works', async () => {
  const failure = await failureOf(attemptInVain('restore raft/', () => Promise.resolve()));
  expect(failure).toMatchObject({ code: 'worked-anyway', blame: 'finding' });
});

test('does not take a failure of the lab for the reason of an attempt in vain', async () => {
  const notStarted = labFailure('the lab could not start manager-1', { code: 'node-start' });
  const body = () => Promise.reject(finding('the restore failed', { code: 'failed', cause: notStarted }));
  expect(await failureOf(attemptInVain('restore raft/', body))).toMatchObject({ cause: notStarted });
});

test('accepts only the expected reason of an attempt', async () => {
  const attempt = await attemptInVain('restore raft/', fails);
  expect(await attemptFailed(attempt, /decrypted/).observe()).toMatchObject({ compared: 1, differences: [] });
  expect(await attemptFailed(attempt, /certificate/).observe()).toMatchObject({
    reasons: [
      {
        code: 'attempt-failed-differently',
        is: 'fault',
        params: { expected: '/certificate/', error: 'the log can not be decrypted' },
      },
    ],
  });
});

test('sets labels, keeps those that a node has, and finds a node that is missing', async () => {
  const { swarm } = createInMemorySwarm({}, { workers: 1 });
  await swarm.label('worker-1', { disk: 'ssd' });
  await relabel(swarm, { 'manager-1': {}, 'worker-1': { data: 'ledger' } });
  const labels = (await swarm.members()).map(({ Spec }) => Spec.Labels);
  expect(labels).toContainEqual({ disk: 'ssd', data: 'ledger' });
  expect(await failureOf(relabel(swarm, { 'worker-2': { data: 'ledger' } }))).toMatchObject({
    code: 'no-node',
  });
});

test('refuses to switch a service to a volume that is not there, which the engine would create empty', async () => {
  const { swarm, startService } = createInMemorySwarm();
  await startService('shop_web', 'files');
  expect(await failureOf(switchVolume(swarm, 'shop_web', { from: 'files', to: 'restored' }))).toMatchObject({
    code: 'no-volume',
  });
  expect(await failureOf(switchVolume(swarm, 'shop_web', { from: 'other', to: 'files' }))).toMatchObject({
    code: 'no-mount',
  });
});

test('prints a command that replaces the mount, and does not remove it', async () => {
  const { swarm, engine, startService } = createInMemorySwarm();
  await startService('shop_web', 'files');
  await engine.volumes.create({ Name: 'restored' });
  // The engine in memory does not replace the tasks of a service whose mounts change.
  vi.spyOn(engine.services, 'update').mockImplementation(async (name, _version, spec) => {
    await engine.services.remove(name);
    await engine.services.create(spec);
  });
  const lines = await runbookOf(() => switchVolume(swarm, 'shop_web', { from: 'files', to: 'restored' }));
  expect(lines).toEqual([
    'manager-1: docker service update --mount-add type=volume,source=restored,target=/data shop_web',
  ]);
});

test('removes a lost manager that a forced new cluster has taken out of raft, so that it can not be demoted', async () => {
  const { swarm, engine, cluster } = createInMemorySwarm({}, { workers: 1 });
  const lost = (await swarm.members()).find(({ Description }) => Description.Hostname === 'worker-1');
  if (!lost) throw new Error('expected a member called worker-1');
  cluster.members.set(lost.ID, { ...lost, Spec: { ...lost.Spec, Role: 'manager' } });
  const refusal = new Error("rpc error: code = NotFound desc = can't find manager in raft memberlist");
  vi.spyOn(engine.nodes, 'update').mockRejectedValue(refusal);
  // The refused command is not printed.
  expect(await runbookOf(() => removeMember(swarm, lost))).toEqual([
    `manager-1: docker node rm --force ${lost.ID}`,
  ]);
  expect((await swarm.members()).map(({ ID }) => ID)).not.toContain(lost.ID);
});

test('takes a node for removed if only the answer to its removal was lost', async () => {
  const { swarm, engine, cluster } = createInMemorySwarm({}, { workers: 1 });
  const { NodeID: ID } = (await swarm.node('worker-1').engine.info()).Swarm;
  const remove = vi.spyOn(engine.nodes, 'remove').mockImplementationOnce(async () => {
    cluster.members.delete(ID);
    throw new Error('raft: failed to process the request: node lost leader status');
  });
  await removeMember(swarm, { ID });
  expect(remove).toHaveBeenCalledOnce();
});

test('removes a manager after raft has let it go, and before it leaves: a swarm of two would lose its quorum', async () => {
  const { swarm, engine, cluster } = createInMemorySwarm({}, { workers: 1 });
  const node = swarm.node('worker-1');
  const member = (await swarm.members()).find(({ Description }) => Description.Hostname === node.name);
  if (!member) throw new Error('expected a member called worker-1');
  const ManagerStatus = { Reachability: 'reachable' as const, Leader: false };
  cluster.members.set(member.ID, { ...member, Spec: { ...member.Spec, Role: 'manager' }, ManagerStatus });
  vi.spyOn(engine.nodes, 'update').mockImplementation(async () => {
    setTimeout(() => cluster.members.set(member.ID, member), 100);
  });
  const inRaft: boolean[] = [];
  vi.spyOn(engine.nodes, 'remove').mockImplementation(async (id) => {
    inRaft.push(cluster.members.get(id)?.ManagerStatus !== undefined);
  });
  vi.spyOn(node, 'exec').mockResolvedValue('');
  vi.spyOn(swarm, 'joinNodes').mockRejectedValue(new Error('nodes in memory do not join'));
  expect(await runbookOf(() => rejoinNode(swarm, node).catch(() => undefined))).toEqual([
    expect.stringContaining(`manager-1: docker node demote ${member.ID} && until `),
    `manager-1: docker node rm --force ${member.ID}`,
    'worker-1: docker swarm leave --force',
  ]);
  expect(inRaft).toEqual([false]);
});
