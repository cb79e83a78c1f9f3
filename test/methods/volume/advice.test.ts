// What the methods of volumes advise: each command runs as it is printed, and the advice helps.
import { expect, test } from 'vitest';
import { restoreIntoEmptyVolume } from '../../../src/lab/containers/empty-volume.ts';
import { findTask } from '../../../src/lab/containers/task.ts';
import { requireFilledVolume } from '../../../src/lab/containers/volume.ts';
import { commandsIn, followAdvice } from '../../support/advice.ts';
import { useMethodLab } from '../../support/method-lab.ts';
import { findingOf, startUser } from '../../support/volumes.ts';

const site = useMethodLab('volume-advice', async () => undefined);
const run = (command: string): Promise<string> => site.volume('').node.exec(['sh', '-euc', command]);

test('a volume that a container holds', async () => {
  const volume = site.volume('held');
  const wanted = { volume: 'held', labels: { team: 'shop' } };
  const image = site.swarm.imageOf('tools');
  await run(`docker run --detach --network none --volume held:/data ${image} sleep infinity`);
  const restore = () => restoreIntoEmptyVolume(volume, wanted, async () => undefined);
  const found = await findingOf(restore());
  expect(found.code).toBe('volume-in-use');
  await followAdvice(found, run);
  await restore();
});

test('a volume that does not exist, and a service without a task', async () => {
  const missing = await findingOf(requireFilledVolume(site.volume('nowhere')));
  expect(missing.hint).toContain("use the volume's full name");
  await startUser(site.volume('files'), 'stopped', { replicas: 0, wait: false });
  const stopped = { swarm: site.swarm, service: 'stopped' };
  expect((await findingOf(findTask(stopped))).hint).toContain('has 0 replicas');
  await run('docker service update --detach --replicas 1 --constraint-add node.labels.disk==none stopped');
  const { hint = '' } = await findingOf(findTask(stopped));
  // The second command is for a Compose project.
  const [forSwarm = 'false'] = commandsIn(hint);
  expect(await run(forSwarm)).toContain('stopped.1');
});
