// A forced initialisation changes any swarm that the engine has, so the engine must run on the directory that was restored.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { localDataRoot } from '../../../src/swarm-backup/engine/local-data-root.ts';
import type { Manager } from '../../../src/swarm-backup/engine/manager.ts';
import { restartSwarm } from '../../../src/swarm-backup/replace.ts';
import { runbookOf } from '../../support/runbook.ts';
import { sampleManifest } from '../../support/swarm-manifest.ts';

test('forces no new cluster on an engine that has its data elsewhere', async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-replace-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const asked: string[] = [];
  const engine = {
    info: async () => ({ DockerRootDir: '/srv/docker' }),
    withLimit: () => {
      asked.push('swarm');
      throw new Error('asked');
    },
  };
  const manager = { name: 'this host', engine, root: localDataRoot(home) } as unknown as Manager;
  await expect(restartSwarm(manager, sampleManifest, { by: 'forced initialisation' })).rejects.toMatchObject({
    code: 'data-root',
    message: `the backup was unpacked in ${home}, but the engine of this host has its data in /srv/docker`,
    hint: 'Pass --data-root /srv/docker.',
  });
  expect(asked).toEqual([]);
});

test('prints the forced initialisation with the address pool of the backup, without which new networks lose it', async () => {
  const refusal = new Error('the command is all that is looked at');
  const manager = {
    name: 'manager-1',
    engine: {
      info: async () => ({ DockerRootDir: '/var/lib/docker' }),
      withLimit: () => ({ swarm: { init: () => Promise.reject(refusal) } }),
    },
    root: { isAt: async () => true },
  } as unknown as Manager;
  const init = { ...sampleManifest.init, DefaultAddrPool: ['10.77.0.0/16'], SubnetSize: 26 };
  const restart = restartSwarm.bind(undefined, manager, { ...sampleManifest, init });
  expect(await runbookOf(() => restart({ by: 'forced initialisation' }).catch(() => undefined))).toEqual([
    'manager-1: docker swarm init --force-new-cluster --advertise-addr 172.31.240.11:2377 --default-addr-pool 10.77.0.0/16 --default-addr-pool-mask-length 26',
  ]);
});
