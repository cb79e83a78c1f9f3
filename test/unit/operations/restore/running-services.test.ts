import { expect, test } from 'vitest';
import { readJobDrill } from '../../../../src/drill-kinds/backup-job/read-job.ts';
import { checkDeployed } from '../../../../src/operations/restore/running-services.ts';
import { createInMemorySwarm } from '../../../support/in-memory-swarm.ts';
import { createJobProject } from '../../../support/job-project.ts';

const { write } = await createJobProject();
const service = { image: 'python:3.13-slim', volumes: ['files:/data'] };
await write('shop.yml', { services: { web: service, backup: service }, volumes: { files: {} } });
const { read } = await readJobDrill(await write('drills/job.drill.yml', ''), {
  stack: { shop: '../shop.yml' },
  backup: { in: 'backup', command: 'true' },
  from: { directory: '/mnt/backups' },
  restore: { files: { files: '/files.tar' } },
  expect: [],
  'leave-out': {},
});

async function checkWith(replicas: number | undefined) {
  const { swarm, startService } = createInMemorySwarm();
  if (replicas !== undefined)
    await startService('shop_web', 'shop_files', { Replicated: { Replicas: replicas } });
  return checkDeployed(read, { ...read, swarm, leftOut: new Set(['shop_backup']) });
}

test('a service that is not deployed or is scaled to 0 fails the check, unless it waits', async () => {
  expect(await checkWith(1)).toBeUndefined();
  expect(await checkWith(0)).toMatchObject({
    result: 'fail',
    differences: ['web is scaled to 0'],
  });
  expect(await checkWith(undefined)).toMatchObject({
    result: 'fail',
    differences: ['web is not deployed'],
  });
});
