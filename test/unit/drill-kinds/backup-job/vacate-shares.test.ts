import { expect, test, vi } from 'vitest';
import { joinGroups } from '../../../../src/drill-kinds/backup-job/layout.ts';
import { readJobDrill } from '../../../../src/drill-kinds/backup-job/read-job.ts';
import { Commands } from '../../../../src/drill-kinds/backup-job/recovery/commands.ts';
import { vacateShares } from '../../../../src/drill-kinds/backup-job/recovery/vacate-shares.ts';
import { createInMemorySwarm } from '../../../support/in-memory-swarm.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { write } = await createJobProject();
await write('shop.yml', {
  services: { web: { image: 'python:3.13-slim', volumes: ['files:/data'] } },
  volumes: { files: { driver: 'rclone' } },
});
const { read, layout } = await readJobDrill(await write('drills/job.drill.yml', ''), {
  stack: { shop: '../shop.yml' },
  backup: { in: 'web', command: 'true' },
  from: { directory: '/mnt/backups' },
  restore: { files: { files: '/files.tar' } },
  expect: [],
  'leave-out': {},
});

test('only a share that has data gets a step that moves it away', async () => {
  const sh = vi.fn(() => ({}));
  const { swarm, engine, filesOf } = createInMemorySwarm({ sh });
  await engine.volumes.create({ Name: 'shop_files' });
  const vacate = () =>
    vacateShares({ ...read, swarm }, joinGroups(layout.groups), new Commands(read, 'volume-removed'));
  await vacate();
  expect(sh).not.toHaveBeenCalled();
  filesOf('shop_files')?.set('picture', Buffer.from('x'));
  await vacate();
  expect(sh).toHaveBeenCalledOnce();
});
