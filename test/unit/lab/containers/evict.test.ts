// Taking a volume from services that started too early.
import { expect, test } from 'vitest';
import { seconds } from '../../../../src/support/clock.ts';
import { createInMemorySwarm } from '../../../support/in-memory-swarm.ts';
import { evictAndEmptyVolume } from '../../../../src/lab/containers/evict.ts';
import { withServicesStopped } from '../../../../src/lab/containers/stop-services.ts';
import { runbookOf } from '../../../support/runbook.ts';

test('names a container that is not a task of the swarm, and lets it run', async () => {
  const { volume, engine } = createInMemorySwarm();
  const HostConfig = { Binds: ['others:/srv'] };
  const id = await engine.containers.create({ name: 'foreign', Image: 'tools', HostConfig });
  await engine.containers.start(id);
  await expect(evictAndEmptyVolume(volume('others'), seconds(0.05))).rejects.toThrow(
    /the volume others to be free: foreign still uses it/,
  );
  expect((await engine.containers.inspect(id)).State.Running).toBe(true);
});

test('does not create a missing volume', async () => {
  const { volume, engine } = createInMemorySwarm();
  await evictAndEmptyVolume(volume('missing'));
  expect(await engine.volumes.list()).toEqual([]);
});

test('prints what an operator types before a restore: the tasks end, and the volume is emptied', async () => {
  const { swarm, volume, startService } = createInMemorySwarm();
  await startService('shop_database', 'shop_data', { Replicated: { Replicas: 2 } });
  const lines = await runbookOf(() =>
    withServicesStopped(swarm, ['shop_database'], () => evictAndEmptyVolume(volume('shop_data'))),
  );
  expect(lines).toEqual([
    'manager-1: docker service scale shop_database=0',
    'manager-1: docker ps -aq -f volume=shop_data -f label=com.docker.swarm.task.id | xargs -r docker rm --force',
    'manager-1: docker run --rm -v shop_data:/volume <image with find> find /volume -mindepth 1 -delete',
    'manager-1: docker service scale shop_database=2',
  ]);
});
