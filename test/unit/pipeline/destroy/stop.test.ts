// The undo of a failure of several nodes reaches each of them.
import { expect, test } from 'vitest';
import { freezeNodes } from '../../../../src/pipeline/destroy/nodes/stop.ts';
import type { Node } from '../../../../src/lab/swarm/node/node.ts';
import type { Site } from '../../../../src/lab/swarm/site.ts';
import { Swarm } from '../../../../src/lab/swarm/swarm.ts';

/** A node that freezes, and that thaws unless it is stuck. */
function createNode(name: string, { isStuck }: { readonly isStuck: boolean }) {
  const node = {
    name,
    role: 'worker',
    state: 'running',
    containerState: async () => node.state,
    freeze: async () => void (node.state = 'paused'),
    async thaw() {
      if (isStuck) throw new Error(`${name} is stuck`);
      node.state = 'running';
    },
    execInHelper: async () => `1/status: 1\n\n1/status: ${node.state === 'running' ? 2 : 1}\n`,
  };
  return node;
}

test('lets the other nodes continue when one of them stays frozen', async () => {
  const nodes = [createNode('worker-1', { isStuck: true }), createNode('worker-2', { isStuck: false })];
  const swarm = new Swarm({} as Site, nodes as unknown as Node[]);
  const { undo } = await freezeNodes(swarm, ['worker-1', 'worker-2']);
  await expect(undo()).rejects.toThrow('worker-1 is stuck');
  expect(nodes.map(({ state }) => state)).toEqual(['paused', 'running']);
});
