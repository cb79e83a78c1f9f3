// `swarm restore` on a spare machine, while the manager of the backup lives, and after it is gone.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { commandsIn, followAdvice } from '../../support/advice.ts';
import { type Machine, openMachine } from '../../support/swarm-backup-machine.ts';
import { onNode, outcomeOf, program } from '../../support/swarm-backup-stage.ts';

const PHRASE = 'a phrase for this test\n';
let spare: Machine;
let old: Node;

beforeAll(async () => {
  spare = await openMachine('swarm-spare');
  old = await spare.site.startNode({ name: 'manager-2', role: 'manager' });
  await old.exec(['docker', 'swarm', 'init', '--advertise-addr', old.address]);
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-spare-'));
  await writeFile(join(home, 'phrase'), PHRASE);
  const options = ['--output', join(home, 'swarm.age'), '--passphrase-file', join(home, 'phrase')];
  await outcomeOf(program(['backup', ...onNode(spare.site, old.volume), ...options]));
  await spare.sh('base64 -d >/root/swarm.age', await readFile(join(home, 'swarm.age'), 'base64'));
  await spare.sh('cat >/root/phrase', PHRASE);
  await rm(home, { recursive: true });
});
afterAll(() => spare[Symbol.asyncDispose]());

const restore = () =>
  spare.swarm('restore --input /root/swarm.age --passphrase-file /root/phrase --yes --force');

async function refusal() {
  const { exitCode, json, stderr } = await restore();
  expect(exitCode, stderr).toBe(1);
  expect(await spare.ok('docker info --format {{.Swarm.LocalNodeState}}')).toContain('inactive');
  return json['error'] as { code: string; reason: string; hint: string };
}

test('refuses while the manager answers at the address in the backup, and names it', async () => {
  const { code, reason, hint } = await refusal();
  expect([code, reason]).toEqual(['others-alive', expect.stringContaining(`manager-2 at ${old.address}`)]);
  expect(hint).not.toContain('ip address');
  expect(await old.exec(['docker', 'node', 'ls'])).toMatch(/manager-2 +Ready +Active +Leader/);
});

test('refuses also when somebody has given the spare machine that address already', async () => {
  await spare.ok(`ip address add ${old.address}/24 dev eth0`);
  const { code, hint } = await refusal();
  expect(code).toBe('address-taken');
  await followAdvice(hint, (command) => spare.ok(command));
  expect((await refusal()).code).toBe('others-alive');
});

test('says that a machine still has the address when only its swarm is gone', async () => {
  await old.exec(['docker', 'swarm', 'leave', '--force']);
  expect((await refusal()).hint).toMatch(/^A machine still answers/);
});

test('restores in another subnet, where a neighbour reaches it with the route that it names', async () => {
  await old.destroy();
  const neighbour = await spare.site.startNode({ name: 'worker-1', role: 'worker' });
  // The lab passes on only what is in its own subnet: this is a small part of it.
  const move = (from: string, to: string) =>
    `ip address del ${from}/24 dev eth0; ip address add ${from.replace(/\d+$/, to)}/29 dev eth0`;
  await spare.ok(move(spare.address, '242'));
  const onNeighbour = (line: string) => neighbour.exec(['sh', '-ec', line]);
  await onNeighbour(move(neighbour.address, '243'));
  const [add = 'false', route = 'false'] = commandsIn((await refusal()).hint);
  await spare.ok(add);
  const { exitCode, stderr } = await restore();
  expect(exitCode, stderr).toBe(0);
  const [command = 'false'] =
    /docker swarm join .*/.exec(await spare.ok('docker swarm join-token worker')) ?? [];
  await expect(onNeighbour(`nc -z -w 2 ${old.address} 2377`)).rejects.toThrow();
  await onNeighbour(`${route}; ${command}`);
  expect(await spare.ok('docker node ls')).toContain('worker-1');
});
