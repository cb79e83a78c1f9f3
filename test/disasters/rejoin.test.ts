// A manager joins its swarm again. With two managers, the swarm stops if one of them leaves before raft has let it go.
import { expect, test } from 'vitest';
import { checks, recoveries } from '../../src/index.ts';
import { runbookOf } from '../support/runbook.ts';
import { useSwarm } from '../support/swarm-lab.ts';

const lab = useSwarm('rejoin', { managers: 2, workers: 0 });

test.for(['manager-2', 'manager-1'])('joins %s of two managers again, with its labels', async (name) => {
  const { swarm } = lab;
  await swarm.label(name, { disk: name });
  await recoveries.rejoinNode(swarm, swarm.node(name));
  expect(await checks.managersReachable(swarm, 2).observe()).toMatchObject({ differences: [] });
  const members = await swarm.members();
  expect(members).toHaveLength(2);
  expect(members.find(({ Description }) => Description.Hostname === name)?.Spec.Labels).toEqual({
    disk: name,
  });
});

test.for(['manager-2', 'manager-1'])(
  'removes %s with the commands of the report, as somebody pastes them',
  async (name) => {
    const { swarm } = lab;
    const leaving = swarm.node(name);
    const readId = async () => (await leaving.engine.info()).Swarm.NodeID;
    const reportedId = await readId();
    const lines = await runbookOf(() => recoveries.rejoinNode(swarm, leaving));
    const removal = lines.filter((line) => line.includes(reportedId)).join('\n');
    const [typedOn = ''] = removal.split(':');
    const script = removal.replaceAll(`${typedOn}: `, '').replaceAll(reportedId, await readId());

    await swarm.node(typedOn).exec(['timeout', '90', 'sh', '-ec', script]);
    expect(await swarm.node(typedOn).engine.nodes.list()).toHaveLength(1);
    await leaving.exec(['sh', '-c', 'docker swarm leave --force || docker info >/dev/null']);
    await swarm.joinNodes([leaving]);
    expect(await checks.managersReachable(swarm, 2).observe()).toMatchObject({ differences: [] });
  },
);
