// Which node of a lab gets the data of a service.
import { expect, test } from 'vitest';
import { planNodes } from '../../../src/pipeline/deploy/nodes.ts';
import type { Session } from '../../../src/pipeline/deploy/session.ts';
import { filesInLab } from '../../../src/restorer/lab/lab-files.ts';
import type { Machine } from '../../../src/restorer/machine/machine.ts';
import { placeInSwarm } from '../../../src/restorer/plan/placement.ts';
import type { RestoreRequest } from '../../../src/restorer/plan/request.ts';
import { readFiles } from '../project/compose/files.ts';

const MEMBERS = ['manager', 'worker'].map((Role) => ({
  ID: `${Role}-1`,
  Spec: { Role, Availability: 'active' },
  Status: { State: 'ready' },
  Description: { Hostname: `${Role}-1` },
}));

/** The swarm lists the task of the worker first. */
const machineOf = (name: string): Machine =>
  ({
    name,
    engine: {
      info: async () => ({ Swarm: { NodeID: name } }),
      nodes: { list: async () => MEMBERS },
      services: { list: async () => [{ ID: 'agent', Spec: { Name: 'shop_agent' } }] },
      tasks: {
        list: async () =>
          MEMBERS.toReversed().map(({ ID }) => ({
            ServiceID: 'agent',
            NodeID: ID,
            Status: { State: 'running' },
          })),
      },
    },
  }) as unknown as Machine;

test('restores a global service on the node that the lab has chosen, and still allows the others', async () => {
  const stack = await readFiles({
    'shop.yml': `services: { agent: { image: a, volumes: ['/state:/state'], deploy: { mode: global } } }`,
  });
  const nodes = planNodes(stack.services, { managers: 1, workers: 1 });
  const files = filesInLab({ nodes } as Session);
  const request = { stacks: [stack], leftOut: new Set(), files } as unknown as RestoreRequest;
  const { allowed } = await placeInSwarm([machineOf('manager-1'), machineOf('worker-1')], {
    request,
    places: [],
    before: {},
  });
  expect(allowed.get('shop_agent')?.map(({ name }) => name)).toEqual([
    nodes.homes.get('shop_agent'),
    'worker-1',
  ]);
});
