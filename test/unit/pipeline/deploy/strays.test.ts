// Which volumes a restore removes from the nodes that Swarm moved services to.
import { expect, test } from 'vitest';
import { readStack } from '../../../../src/project/compose/read-stack.ts';
import { volumesOfOneNode } from '../../../../src/pipeline/deploy/strays.ts';
import { withFiles } from '../../project/compose/files.ts';

const SHOP = `
services:
  web: { image: a, volumes: ['uploads:/uploads'] }
  agent: { image: a, volumes: ['state:/state'], deploy: { mode: global } }
volumes: { uploads: {}, state: {} }
`;
const JOBS = `
services:
  resize: { image: a, volumes: ['pictures:/in'] }
volumes: { pictures: { external: true, name: shop_uploads } }
`;

test('names a volume that two stacks share once, and none that a global service has on each node', async () => {
  const stacks = await withFiles({ 'shop.yml': SHOP, 'jobs.yml': JOBS }, (directory) =>
    Promise.all(['shop', 'jobs'].map((name) => readStack(name, [`${directory}/${name}.yml`], {}))),
  );
  expect(volumesOfOneNode({ stacks, leftOut: new Set() })).toEqual(['shop_uploads']);
});
