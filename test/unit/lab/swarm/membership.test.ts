// New nodes get tasks only when their ingress network knows the others.
import { expect, test } from 'vitest';
import type { MemberSpec, SwarmInit } from '../../../../src/lab/engine/api.ts';
import type { Engine } from '../../../../src/lab/engine/engine.ts';
import { EngineError } from '../../../../src/lab/engine/errors.ts';
import { seconds } from '../../../../src/support/clock.ts';
import { activateNodes, forceInitialisation, joinNodes } from '../../../../src/lab/swarm/membership.ts';
import type { Node } from '../../../../src/lab/swarm/node/node.ts';
import { forceCommand } from '../../../../src/lab/swarm/force-command.ts';

/** A manager, and one node whose ingress network knows, at each question, the next of these lists of peers. */
function scripted(answers: (readonly string[] | Error)[]) {
  const updates: { asked: number; id: string; spec: MemberSpec }[] = [];
  let asked = 0;
  const spec: MemberSpec = { Role: 'worker', Availability: 'drain', Labels: { db: '1' } };
  const nodes = {
    inspect: async () => ({ Version: { Index: 1 }, Spec: spec }),
    update: async (id: string, _version: unknown, next: MemberSpec) =>
      void updates.push({ asked, id, spec: next }),
  };
  const networks = {
    async inspect() {
      const answer = answers[Math.min(asked++, answers.length - 1)] ?? [];
      if (answer instanceof Error) throw answer;
      return { Peers: answer.map((IP) => ({ IP })) };
    },
  };
  const manager = { name: 'm1', engine: { nodes } } as unknown as Node;
  const node = {
    name: 'w1',
    engine: { networks, info: async () => ({ Swarm: { NodeID: 'id-of-w1' } }) },
  } as unknown as Node;
  return { manager, node, updates };
}

test('activates a node when it knows all addresses, and keeps its labels', async () => {
  const none = new EngineError(404, 'network ingress not found');
  const { manager, node, updates } = scripted([none, ['a'], ['a', 'b']]);
  await activateNodes(manager, [node], ['a', 'b']);
  expect(updates).toEqual([
    { asked: 3, id: 'id-of-w1', spec: { Role: 'worker', Availability: 'active', Labels: { db: '1' } } },
  ]);
});

test('activates a node that never gets to know the others', async () => {
  const { manager, node, updates } = scripted([['a']]);
  await activateNodes(manager, [node], ['a', 'b'], seconds(0.1));
  expect(updates).toHaveLength(1);
});

const REQUEST = { ListenAddr: '0.0.0.0:2377', AdvertiseAddr: '192.0.2.1' };

/** An engine that answers forced initialisations with `answers`, one after the other, then accepts them. */
function initialising(...answers: Error[]) {
  const requests: SwarmInit[] = [];
  const init = async (request: SwarmInit) => {
    const answer = answers[requests.push(request) - 1];
    if (answer) throw answer;
  };
  return { engine: { swarm: { init } } as unknown as Engine, requests };
}

test('forces a new cluster with what the request has', async () => {
  const { engine, requests } = initialising();
  await forceInitialisation(engine, REQUEST);
  expect(requests).toEqual([{ ...REQUEST, ForceNewCluster: true }]);
});

test('repeats the request while the manager that ended still has its port', async () => {
  const taken = new EngineError(
    500,
    'manager stopped: failed to listen on remote API address: listen tcp 0.0.0.0:2377: bind: address already in use',
  );
  const { engine, requests } = initialising(taken, taken);
  await forceInitialisation(engine, REQUEST);
  expect(requests).toHaveLength(3);
});

test.for([
  'context deadline exceeded',
  'error on listing clusters: rpc error: code = DeadlineExceeded desc = context deadline exceeded',
  "error on listing clusters: rpc error: code = Unknown desc = The swarm does not have a leader. It's possible that too few managers are online.",
])('goes on where the engine gave up its wait for a leader: %s', async (message) => {
  const { engine, requests } = initialising(new EngineError(500, message));
  await expect(forceInitialisation(engine, REQUEST)).resolves.toBeUndefined();
  expect(requests).toHaveLength(1);
});

test.for([
  new EngineError(503, 'This node is not a swarm manager.'),
  new EngineError(500, "manager stopped: can't initialize raft node"),
  new Error('context deadline exceeded'),
])('passes on that the initialisation failed: %s', async (error) => {
  await expect(forceInitialisation(initialising(error).engine, REQUEST)).rejects.toBe(error);
});

test.for([
  ['with the settings of every new swarm', { DefaultAddrPool: ['10.0.0.0/8'], SubnetSize: 24 }, ''],
  [
    'with its own address pools',
    { DefaultAddrPool: ['10.77.0.0/16', '10.78.0.0/16'], SubnetSize: 26 },
    ' --default-addr-pool 10.77.0.0/16 --default-addr-pool 10.78.0.0/16 --default-addr-pool-mask-length 26',
  ],
  ['that is autolocked', { Spec: { EncryptionConfig: { AutoLockManagers: true } } }, ' --autolock'],
] as const)('prints the forced initialisation of a swarm %s', ([, settings, options]) => {
  expect(forceCommand({ ...REQUEST, ...settings })).toBe(
    `docker swarm init --force-new-cluster --advertise-addr 192.0.2.1${options}`,
  );
});

test('prints no command that rotates a root certificate again: the CLI can not ask for the old number', () => {
  const Spec = { Name: 'default', CAConfig: { NodeCertExpiry: 7776e12, ForceRotate: 2 } };
  const [, body = ''] =
    /^curl .* --data '(.*)' http:\/\/docker\/swarm\/init$/.exec(forceCommand({ ...REQUEST, Spec })) ?? [];
  expect(JSON.parse(body)).toEqual({
    ...REQUEST,
    ForceNewCluster: true,
    Spec: { CAConfig: { ForceRotate: 2 } },
  });
});

test('joins again while the new leader signs no certificates, and waits for an engine that goes on joining', async () => {
  const states = ['pending', 'active'];
  const manager = { engine: { swarm: { inspect: async () => ({ JoinTokens: {} }) } } } as unknown as Node;
  const join = () =>
    Promise.reject(
      new EngineError(503, 'Timeout was reached before node joined. The attempt will continue.'),
    );
  const info = async () => ({ Swarm: { LocalNodeState: states.shift() } });
  const node = { name: 'manager-2', role: 'manager', engine: { swarm: { join }, info } } as unknown as Node;
  await joinNodes(manager, [node]);
  expect(states).toEqual([]);
});
