// docs/reference/swarm-facts.md: which settings of the swarm a forced initialisation changes without being asked to.
import { expect, test } from 'vitest';
import { failureOf } from '../support/method-lab.ts';
import { seconds } from '../../src/support/clock.ts';
import type { Node } from '../../src/lab/swarm/node/node.ts';
import { docker, forceNewCluster, initSwarm, openFactSite, untilManaging } from '../support/facts.ts';

/** Returns the swarm as `docker info` has it. */
const cluster = async (node: Node) =>
  JSON.parse(await docker(node, 'info', '--format', '{{json .Swarm.Cluster}}')) as {
    readonly Spec: { readonly EncryptionConfig: { readonly AutoLockManagers: boolean } };
    readonly DataPathPort: number;
  };

test('is refused on an autolocked manager, also with --autolock, and leaves it locked', async () => {
  await using site = await openFactSite('autolock', '28.5');
  const node = await site.node();
  await initSwarm(node, '--autolock');
  const key = await docker(node, 'swarm', 'unlock-key', '--quiet');
  // A manager whose engine was started without its key is a new one to the command, also where it was unlocked before.
  const refusal = String(await failureOf(forceNewCluster(node, '--autolock')));
  expect(refusal).toContain('Swarm is encrypted and needs to be unlocked');

  const again = await (await node.stop(seconds(5))).start();
  expect(await docker(again, 'info', '--format', '{{.Swarm.LocalNodeState}}')).toBe('locked');
  await again.exec(['docker', 'swarm', 'unlock'], { input: `${key}\n` });
  await untilManaging(again);
  expect((await cluster(again)).Spec.EncryptionConfig.AutoLockManagers).toBe(true);
});

test('keeps the data path port, also when another is asked for', async () => {
  await using site = await openFactSite('port', '20.10');
  const node = await site.node();
  await initSwarm(node, '--data-path-port', '7777');
  await forceNewCluster(node, '--data-path-port', '8888');
  await untilManaging(node);
  expect((await cluster(node)).DataPathPort).toBe(7777);
});
