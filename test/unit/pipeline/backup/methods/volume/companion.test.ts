// What the volume backup companion can't stop, or did not archive.
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import type { Engine } from '../../../../../../src/lab/engine/engine.ts';
import {
  readArchive,
  volumeCompanion,
} from '../../../../../../src/pipeline/backup/methods/volume/volume-companion.ts';
import { createInMemorySwarm, InMemoryArtifact } from '../../../../../support/in-memory-swarm.ts';
import { failureOf, finding } from '../../../../../support/method-lab.ts';

test('refuses a labelled service on a worker, also if a template names its volume', async () => {
  const { swarm, engine, engines, volume } = createInMemorySwarm({}, { workers: 1 });
  const worker = engines[1];
  if (!worker) throw new Error('no worker');
  const info = await worker.info();
  worker.info = async () => ({ ...info, Swarm: { ...info.Swarm, ControlAvailable: false } });
  worker.fill('data-worker-1', { a: 'b' });
  const service = await engine.services.create({
    Name: 'web',
    Labels: { 'docker-volume-backup.stop-during-backup': 'true' },
    Mode: { Replicated: { Replicas: 0 } },
    TaskTemplate: {
      ContainerSpec: {
        Image: 'server',
        Mounts: [{ Type: 'volume', Source: 'data-{{.Node.Hostname}}', Target: '/data' }],
      },
    },
  });
  const task = await worker.containers.create({
    Image: 'server',
    Labels: { 'com.docker.swarm.service.id': service },
    HostConfig: { Binds: ['data-worker-1:/data'] },
  });
  await worker.containers.start(task);
  const backup = volumeCompanion().backup(
    { ...volume('data-worker-1'), node: swarm.node('worker-1') },
    new InMemoryArtifact().writer,
  );
  expect(await failureOf(backup)).toMatchObject(finding('companion-not-on-manager'));
});

test('fails when the engine returns no archive', async () => {
  const stored: Readable[] = [];
  const engine = { containers: { readArchive: async () => Readable.from([]) } } as unknown as Engine;
  const reading = readArchive(engine, 'companion', async (tar) => void stored.push(tar));
  expect(await failureOf(reading)).toMatchObject(finding('torn-archive'));
  expect(stored).toEqual([]);
});
