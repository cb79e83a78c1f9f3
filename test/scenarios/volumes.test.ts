// Data that a backup of named volumes misses, and a restored volume that its service can't write. One swarm for all tests.
import { expect, test } from 'vitest';
import { baselines, checks } from '../../src/index.ts';
import { requireFilledVolume } from '../../src/lab/containers/volume.ts';
import { useSwarm } from '../support/swarm-lab.ts';

const SERVICES = {
  unnamed: ['--mount', 'type=volume,target=/data'],
  mistyped: ['--mount', 'type=volume,source=notes,target=/srv/note'],
  user: ['--mount', 'type=volume,source=own,target=/data', '--user', '1000:1000'],
};

const lab = useSwarm('scenarios-volumes', { managers: 1, workers: 0 }, async (swarm) => {
  for (const [name, options] of Object.entries(SERVICES))
    await swarm
      .node('manager-1')
      .exec([
        ...['docker', 'service', 'create', '--detach', '--no-resolve-image', '--name', name, ...options],
        ...['--endpoint-mode', 'dnsrr', '--stop-grace-period', '1s', swarm.imageOf('tools'), 'sleep', '3600'],
      ]);
  await swarm.converged();
});

test('finds data in a volume without a name, and beside a volume at a mistyped path', async () => {
  const { swarm } = lab;
  expect(await checks.dataInVolumes(swarm).observe()).toMatchObject({ compared: 3, differences: [] });
  await swarm.execInTask('unnamed', ['sh', '-c', 'echo a >/data/notes.txt']);
  await swarm.execInTask('mistyped', ['sh', '-c', 'mkdir /srv/notes; echo a >/srv/notes/notes.txt']);
  expect(await checks.dataInVolumes(swarm).observe()).toMatchObject({
    reasons: [
      {
        code: 'data-outside-volumes',
        subject: 'mistyped.1',
        params: { paths: ['/srv/notes/notes.txt'], more: 0 },
      },
      { code: 'data-in-anonymous-volume', subject: 'unnamed.1', params: { path: '/data', entries: 1 } },
    ],
  });
});

test('refuses to back up the volume at the mistyped path', async () => {
  const { swarm } = lab;
  await expect(
    requireFilledVolume({ swarm, node: swarm.node('manager-1'), name: 'notes' }),
  ).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringContaining('nothing to back up, it is empty') as string,
  });
});

test('finds that the directory of a volume has gone to root', async () => {
  const { swarm } = lab;
  const giveTo = (owner: string) =>
    swarm.node('manager-1').exec(['chown', owner, '/var/lib/docker/volumes/own/_data']);
  await giveTo('1000:1000');
  const baseline = await baselines.mountedVolumes(swarm);
  await giveTo('0:0');
  const subject = 'user.1: /data';
  expect(await checks.mountedVolumesMatch(swarm, baseline).observe()).toMatchObject({
    reasons: [
      { code: 'mounted-volume-owner-changed', subject, params: { before: '1000:1000', now: '0:0' } },
      { code: 'mounted-volume-root-unwritable', subject },
    ],
  });
});
