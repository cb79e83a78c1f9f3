// A power cut drops what was not synced, and reaches no file system but the data disk that the lab has made for the node.
import { expect, test } from 'vitest';
import { disasters } from '../../src/index.ts';
import { DATA_DISK } from '../../src/lab/swarm/node/data-disk.ts';
import { useSwarm } from '../support/swarm-lab.ts';

const lab = useSwarm('disasters-power', {
  managers: 1,
  workers: 2,
  dataDisks: true,
  limitedDisks: { 'worker-2': { part: 'all', bytes: 200e6 } },
});

const inVolume = (script: string): Promise<string> =>
  lab.swarm.node('worker-1').exec(['sh', '-ec', `cd /var/lib/docker/volumes/notes/_data; ${script}`]);

test('keeps older and synced writes, and drops the others', async () => {
  const { swarm } = lab;
  await swarm.node('worker-1').engine.volumes.create({ Name: 'notes' });
  await inVolume('echo older >older');
  const outage = await disasters.cutPower(swarm, 'worker-1', {
    lastWrites: () => inVolume('echo synced >synced; sync synced .; echo unsynced >unsynced'),
  });
  expect(outage.proof.map(({ what }) => what)).toEqual(['data disk of worker-1', 'container of worker-1']);
  await outage.undo();
  expect(await inVolume('cat *')).toBe('older\nsynced\n');
});

test('cuts nothing if the last writes fail', async () => {
  const lastWrites = () => Promise.reject(new Error('refused'));
  await expect(disasters.cutPower(lab.swarm, 'worker-1', { lastWrites })).rejects.toThrow('refused');
  await inVolume('echo again >again');
});

test.for([
  ['another loop device', `mkdir -p ${DATA_DISK}`],
  ['a file system that is on no loop device', `mkdir -p ${DATA_DISK}; mount -t tmpfs tmpfs ${DATA_DISK}`],
] as const)('refuses %s in place of the data disk', async ([, replace]) => {
  const node = lab.swarm.node('worker-2');
  await node.exec(['sh', '-ec', replace]);
  await expect(disasters.cutPower(lab.swarm, node)).rejects.toMatchObject({ code: 'no-data-disk' });
  await node.exec(['sh', '-ec', `echo writable >${DATA_DISK}/file`]);
});
