// docs/reference/swarm-facts.md: a manager with an expired certificate refuses a forced initialisation, until docker-state.json is set aside.
import { expect, test } from 'vitest';
import { seconds } from '../../src/support/clock.ts';
import { expiredCertificateOf, NODE_CERTIFICATE, useOwnRoot } from '../support/expired-certificate.ts';
import { failureOf } from '../support/method-lab.ts';
import { docker, forceNewCluster, initSwarm, openFactSite, untilManaging } from '../support/facts.ts';

test('setting docker-state.json aside lets a forced initialisation through', async () => {
  await using site = await openFactSite('expired', '20.10');
  // OpenSSL of older nodes signs only requests.
  const signing = site.site.withEngineVersion('26.1').startNode({ name: 'worker-1', role: 'worker' });
  const [node, signer] = await Promise.all([site.node(), signing]);
  await initSwarm(node);
  const cluster = await docker(node, 'info', '--format', '{{.Swarm.Cluster.ID}}');
  await useOwnRoot(node, signer);
  const certificate = await expiredCertificateOf(node, signer);
  await node.exec(['sh', '-c', `cat >${NODE_CERTIFICATE}`], { input: certificate });

  const expired = await (await node.stop(seconds(5))).start();
  const state = (of = expired): Promise<string> =>
    docker(of, 'info', '--format', '{{.Swarm.LocalNodeState}}: {{.Swarm.Error}}');
  expect(await state()).toMatch(/^error: .*expired/i);
  expect(String(await failureOf(forceNewCluster(expired)))).toContain('not a swarm manager');

  await expired.exec(['sh', '-c', 'mv /var/lib/docker/swarm/docker-state.json /root/']);
  const again = await (await expired.stop(seconds(5))).start();
  expect(await state(again)).toBe('inactive:');
  await forceNewCluster(again);
  await untilManaging(again);
  expect(await docker(again, 'info', '--format', '{{.Swarm.Cluster.ID}}')).toBe(cluster);
  expect(await state(again)).toBe('active:');
});
