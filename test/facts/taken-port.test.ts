// docs/reference/swarm-facts.md: a forced initialisation whose port is taken, and the same command again.
import { expect, test } from 'vitest';
import { PORT_STILL_TAKEN } from '../../src/lab/swarm/membership.ts';
import { docker, forceNewCluster, initSwarm, openFactSite, untilManaging } from '../support/facts.ts';
import { failureOf } from '../support/method-lab.ts';

const LISTEN = ['--listen-addr', '0.0.0.0:2399'];
/** Listens there for 5 s. */
const TAKE_PORT = 'timeout 5 nc -l -p 2399 >/dev/null 2>&1 &';

test('a forced initialisation whose port is taken leaves no manager, and works when it is repeated', async () => {
  await using site = await openFactSite('port', '28.5');
  const node = await site.node();
  await initSwarm(node);
  const cluster = await docker(node, 'info', '--format', '{{.Swarm.Cluster.ID}}');
  await node.exec(['sh', '-c', TAKE_PORT]);
  expect(String(await failureOf(initSwarm(node, '--force-new-cluster', ...LISTEN)))).toMatch(
    PORT_STILL_TAKEN,
  );
  expect(await docker(node, 'info', '--format', '{{.Swarm.LocalNodeState}}')).toBe('inactive');
  await forceNewCluster(node, ...LISTEN);
  await untilManaging(node);
  expect(await docker(node, 'info', '--format', '{{.Swarm.Cluster.ID}}')).toBe(cluster);
});
