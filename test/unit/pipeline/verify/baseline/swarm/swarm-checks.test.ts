import { expect, test } from 'vitest';
import {
  identityMatches,
  readIdentity,
} from '../../../../../../src/pipeline/verify/baseline/swarm/identity.ts';
import { managersAtTheirAddresses } from '../../../../../../src/pipeline/verify/baseline/swarm/manager-addresses.ts';
import { managersReachable } from '../../../../../../src/pipeline/verify/baseline/swarm/managers.ts';
import { EngineError } from '../../../../../../src/lab/engine/errors.ts';
import type { Swarm } from '../../../../../../src/lab/swarm/swarm.ts';
import { createInMemorySwarm } from '../../../../../support/in-memory-swarm.ts';

/** A swarm of one manager at 10.1.0.3 and one worker. @param inRaft address of the manager in raft @param known to the worker */
const swarmWith = (inRaft: string, known: string): Swarm => {
  const manager = { name: 'manager-1', address: '10.1.0.3', engine: engineThatKnows('10.1.0.3') };
  const worker = { name: 'worker-1', address: '10.1.0.4', engine: engineThatKnows(known) };
  const members = [
    { Description: { Hostname: 'manager-1' }, ManagerStatus: { Addr: `${inRaft}:2377` } },
    { Description: { Hostname: 'worker-1' } },
  ];
  return {
    managers: [manager],
    nodes: [manager, worker],
    members: () => Promise.resolve(members),
  } as unknown as Swarm;
};

const engineThatKnows = (address: string) => ({
  info: () => Promise.resolve({ Swarm: { RemoteManagers: [{ Addr: `${address}:2377` }] } }),
});

test('accepts managers that raft and every node know at their addresses', async () => {
  const observed = await managersAtTheirAddresses(swarmWith('10.1.0.3', '10.1.0.3')).observe();
  expect(observed).toMatchObject({ compared: 3, differences: [] });
});

test('finds an old address in raft, and one that a worker still uses', async () => {
  const observed = await managersAtTheirAddresses(swarmWith('10.1.0.9', '10.1.0.9')).observe();
  expect(observed).toMatchObject({
    reasons: [
      {
        code: 'raft-has-wrong-address',
        subject: 'manager-1',
        is: 'fault',
        params: { expected: '10.1.0.3', address: '10.1.0.9' },
      },
      {
        code: 'node-has-wrong-manager-address',
        subject: 'worker-1',
        is: 'fault',
        params: { address: '10.1.0.9' },
      },
    ],
  });
});

test('finds a swarm with another id and another node', async () => {
  const before = await readIdentity(createInMemorySwarm({}, { workers: 1 }).swarm);
  const { swarm } = createInMemorySwarm({}, { workers: 1 });
  const same = await readIdentity(swarm);
  expect(await identityMatches(swarm, same).observe()).toMatchObject({ differences: [] });
  const observed = await identityMatches(swarm, {
    ...before,
    cluster: 'another',
    'node worker-1': 'another',
  }).observe();
  expect(observed).toMatchObject({
    compared: 4,
    reasons: expect.arrayContaining([
      expect.objectContaining({ code: 'identity-changed', subject: 'cluster', is: 'fault' }),
      expect.objectContaining({ code: 'identity-changed', subject: 'node worker-1', is: 'fault' }),
    ]),
  });
});

/** A member that raft counts. @param state `reachable` or `unreachable` */
const managerOf = (name: string, ID: string, state: string, Leader = false) => ({
  ID,
  Description: { Hostname: name },
  ManagerStatus: { Reachability: state, Leader },
});

test('finds a lost manager that was replaced and still counts for the quorum', async () => {
  const members = [
    managerOf('manager-1', 'a', 'reachable', true),
    managerOf('manager-2', 'b', 'reachable'),
    managerOf('manager-3', 'lost', 'unreachable'),
  ];
  const swarm = { members: async () => members } as unknown as Swarm;
  // As while one of three is away: it was not replaced.
  expect(await managersReachable(swarm, 2).observe()).toMatchObject({ differences: [] });
  members.push(managerOf('manager-3', 'new', 'reachable'));
  expect(await managersReachable(swarm, 3).observe()).toMatchObject({
    reasons: [
      { code: 'replaced-manager-in-quorum', subject: 'manager-3', is: 'fault', params: { nodeId: 'lost' } },
    ],
  });
});

test('finds that there is no manager, and does not judge one that can’t be asked', async () => {
  const { swarm } = createInMemorySwarm({}, { workers: 1 });
  const manager = swarm.node('manager-1');
  const check = managersReachable(swarm, 1);
  const refuse = (error: Error): void => {
    manager.engine.swarm.inspect = () => Promise.reject(error);
  };
  refuse(new Error('connect ECONNREFUSED'));
  await expect(check.observe()).rejects.toMatchObject({ code: 'no-manager', blame: 'harness' });
  refuse(new EngineError(503, 'This node is not a swarm manager.'));
  const unreachable = (error: string) => ({
    reasons: [{ code: 'no-manager-reachable', is: 'fault', params: { expected: 1, error } }],
  });
  expect(await check.observe()).toMatchObject(
    unreachable('no manager answers: manager-1: This node is not a swarm manager.'),
  );
  await manager.destroy();
  expect(await check.observe()).toMatchObject(unreachable('no manager runs'));
});
