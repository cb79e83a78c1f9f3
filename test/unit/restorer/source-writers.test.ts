// Which of the services that a restore starts can write to the backup source.
import { expect, test } from 'vitest';
import type { ReadDrill } from '../../../src/pipeline/plan/read-drill.ts';
import { describeSourceWriters } from '../../../src/restorer/plan/source-writers.ts';
import { readFiles } from '../project/compose/files.ts';

const STACK = `
services:
  above: { image: app, volumes: ['/mnt:/host'] }
  below: { image: app, volumes: ['dumps:/dumps'] }
  reader: { image: app, volumes: ['/mnt/nas:/nas:ro', '/mnt/nas-2:/other', 'files:/files'] }
  remote: { image: app, environment: { STORE: 's3://shop/nightly' } }
  waiting: { image: app, volumes: ['/mnt/nas:/nas'] }
volumes:
  files:
  dumps: { driver_opts: { type: none, o: bind, device: /mnt/nas/dumps } }
`;

test.for([
  ['/mnt/nas', 'above (mounts it at /host), below (mounts it at /dumps)'],
  ['/var/lib/docker/volumes/shop_files/_data/nightly', 'reader (mounts it at /files)'],
  ['s3://shop/', 'remote (has its address in STORE)'],
  ['/srv/backups', ''],
] as const)('names the writers of %s', async ([directory, writers]) => {
  const stack = await readFiles({ 'shop.yml': STACK });
  const drill = { from: { directory }, restore: {} } as ReadDrill['drill'];
  const started = stack.services.filter(({ name }) => name !== 'waiting');
  expect(describeSourceWriters({ drill, base: '/', stacks: [stack] }, started).detail).toBe(writers);
});
