// A forced initialisation now and then leaves an engine without overlay networks, most often in a new swarm. So it is forced many times.
import { expect, test } from 'vitest';
import { forceNewCluster } from '../../src/pipeline/restore/recoveries/force-new-cluster.ts';
import { Swarm } from '../../src/lab/swarm/swarm.ts';
import { docker, initSwarm, openFactSite } from '../support/facts.ts';

/** `RUNS=4` forces it four times as often. */
const TURNS = 10 * Number(process.env['RUNS'] ?? 1);

test('the recovery leaves a manager that can create overlay networks, and no network of its own', async () => {
  await using opened = await openFactSite('forced-networks', '28.5');
  const swarm = await Swarm.start(opened.site, { managers: 1, workers: 0 });
  for (let turn = 0; turn < TURNS; turn++) {
    const node = (await forceNewCluster(swarm)).node('manager-1');
    await docker(node, 'network', 'create', '--driver', 'overlay', 'after');
    const names = await docker(node, 'network', 'ls', '--filter', 'driver=overlay', '--format', '{{.Name}}');
    expect(names.split('\n').filter((name) => name !== 'ingress')).toEqual(['after']);
    await docker(node, 'swarm', 'leave', '--force');
    await initSwarm(node);
  }
});
