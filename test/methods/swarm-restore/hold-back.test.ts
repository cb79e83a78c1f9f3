// `swarm restore` lets no task start on a new, empty volume, and leaves alone what has its data.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { waitUntil } from '../../../src/support/poll.ts';
import { containerOf, killedAfter, onNode, openStage, type Stage } from '../../support/swarm-backup-stage.ts';

/** Writes to its volume at once, as a database does that finds it empty. */
const WRITER = 'date >>/srv/started; trap "exit 0" TERM; sleep infinity & wait';
const HERE = '--constraint node.role==manager';
const NOT_LOST = '--constraint node.hostname!=worker-2';
const volume = (name: string): string => `--mount source=${name},target=/srv`;

const SERVICES: Readonly<Record<string, string>> = {
  eager: `${HERE} ${volume('eager')} --restart-delay 0s`,
  failed: `${HERE} ${volume('failed')}`,
  idle: `${HERE} ${volume('idle')} --replicas 0`,
  everywhere: `${NOT_LOST} ${volume('everywhere')} --restart-delay 0s --mode global`,
  slots: `${NOT_LOST} ${volume('slot-{{.Task.Slot}}')} --restart-delay 0s --replicas 2`,
  survivor: `--constraint node.hostname==worker-1 ${volume('survivor')}`,
  roaming: `--constraint node.labels.roaming==yes ${volume('roaming')}`,
  memory: `${HERE} ${volume('memory')},volume-opt=type=tmpfs,volume-opt=device=tmpfs`,
  stateless: HERE,
};

let stage: Stage;
let node: Node;
let survivor: Node;
let survived: string;
let waiting: readonly { readonly reason: string; readonly commands: readonly string[] }[];

const sh = async (script: string, on = node): Promise<string> =>
  (await on.exec(['sh', '-euc', script])).trim();
const listOn = async (on: Node, command: string): Promise<string[]> =>
  (await sh(command, on)).split('\n').toSorted();
const volumesOn = (on: Node): Promise<string[]> => listOn(on, 'docker volume ls --quiet');
const until = (what: string, script: string): Promise<unknown> =>
  waitUntil(what, async () => ({ done: await sh(script) }));

beforeAll(async () => {
  stage = await openStage('swarm-hold-back');
  const { swarm, site } = stage;
  node = swarm.node('manager-1');
  const workers = ['worker-1', 'worker-2'].map((name) => site.startNode({ name, role: 'worker' }));
  const [first, lost] = (await Promise.all(workers)) as [Node, Node];
  survivor = first;
  await swarm.joinNodes([survivor, lost]);
  await sh('docker node update --label-add roaming=yes worker-2');
  const create = `docker service create --detach --no-resolve-image`;
  for (const [name, options] of Object.entries(SERVICES)) {
    await sh(`${create} --name ${name} ${options} ${swarm.imageOf('tools')} sh -c '${WRITER}'`);
  }
  await swarm.converged();
  await sh('docker node update --label-add roaming=yes manager-1');
  // The nodes are then only in the snapshot, as in a swarm that has run for a while.
  await sh('docker swarm update --snapshot-interval 5');
  await sh(`docker service update --detach --no-resolve-image --image shop/none:1 failed`);
  await until('the failed update', 'docker service inspect failed | grep -q \'"State": "paused"\'');
  const made = await stage.backup(node.volume, 'swarm.age');
  expect(made.exitCode, made.stderr).toBe(0);
  survived = await sh('docker ps --quiet', survivor);
  await Promise.all([node.destroy(), lost.destroy()]);
  node = await site.startNode({ name: 'manager-1', role: 'manager' });
});
afterAll(() => stage[Symbol.asyncDispose]());

const killAfter = (step: string): Promise<void> => {
  const input = ['--input', stage.path('swarm.age'), ...stage.opened];
  return killedAfter(step, ['restore', ...onNode(stage.site, node.volume), ...input]);
};

test('the nodes are paused before the swarm starts', async () => {
  await killAfter('start the engine');
  await until(
    'the swarm',
    `docker swarm init --force-new-cluster --advertise-addr ${node.address} || docker node ls`,
  );
  await until('the nodes', 'docker node ls');
  expect(await listOn(node, 'docker node ls --format {{.Availability}}')).toEqual(Array(3).fill('Pause'));
});

test('holds back what has lost a volume, also if the command is killed and repeated', async () => {
  const before = await volumesOn(survivor);
  await killAfter('waiting for the nodes with volumes:');
  const { exitCode, json, stderr } = await stage.restore(node.volume, 'swarm.age');
  expect(json).toMatchObject({ alreadyRestored: true, recovered: 'restore' });
  expect(exitCode, stderr).toBe(0);
  waiting = json['waiting'] as typeof waiting;
  expect(
    waiting.flatMap(({ reason }) => /^service (.* held back.*?),/.exec(reason)?.[1] ?? []).toSorted(),
  ).toEqual([
    'eager is held back',
    'everywhere is held back on all nodes but worker-1',
    'failed is held back',
    'idle is held back',
    'roaming is held back on all nodes but worker-2',
    'slots is held back on all nodes but worker-1',
  ]);
  for (const service of ['stateless', 'memory']) await containerOf(node, service);
  expect(await volumesOn(node)).toEqual(['memory']);
  expect(await volumesOn(survivor)).toEqual(before);
  expect(await sh('docker ps --quiet', survivor)).toBe(survived);
  expect(await listOn(node, 'docker node ls --format {{.Availability}}')).toEqual(Array(3).fill('Active'));
});

test('changes nothing when it is repeated', async () => {
  const specs = 'docker service inspect --format {{.Version.Index}} $(docker service ls --quiet)';
  const before = await sh(specs);
  const { json } = await stage.restore(node.volume, 'swarm.age');
  expect(json).toMatchObject({ ok: true, alreadyRestored: true, recovered: null, waiting });
  expect(await sh(specs)).toBe(before);
});

test('the printed commands start the services, and leave nothing of the restore', async () => {
  for (const { commands } of waiting) await sh(commands.join('; '));
  for (const service of ['eager', 'everywhere', 'failed', 'roaming']) await containerOf(node, service);
  await until('both replicas', 'docker service ls --filter name=slots | grep -q " 2/2  "');
  const specs = await sh(`docker service inspect --format '{{json .Spec}}' $(docker service ls --quiet)
    docker node inspect --format '{{json .Spec}}' $(docker node ls --quiet)`);
  expect(specs).not.toMatch(/drill\.start|swarm-drill\.(?:paused|replicas)/);
});

test('holds nothing back on a machine that has its volumes', async () => {
  await sh('docker service rm idle');
  await until('the services', '! docker service ls | grep -q " 0/"');
  const made = await stage.backup(node.volume, 'again.age');
  expect(made.exitCode, made.stderr).toBe(0);
  const before = await Promise.all([node, survivor].map(volumesOn));
  const { exitCode, json, stderr } = await stage.restore(node.volume, 'again.age', '--yes');
  expect(exitCode, stderr).toBe(0);
  expect(json['waiting']).toEqual([]);
  expect(await Promise.all([node, survivor].map(volumesOn))).toEqual(before);
});
