// Whether a service makes backups is decided by the script that it will find after the restore.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readDrill } from '../../src/pipeline/plan/read-drill.ts';
import { BackupDrill } from '../../src/project/drill-file/definition.ts';
import { findSidecars } from '../../src/restorer/plan/sidecars.ts';
import type { StoredTarget } from '../../src/pipeline/locate/find-stored.ts';
import { openStore } from '../../src/sources/open.ts';
import { pickItem } from '../../src/sources/pick.ts';
import { createJobProject } from '../support/job-project.ts';

const { home, write } = await createJobProject();
const [SAVES, IDLES] = ['tar -cf /out/data.tar /data\n', 'sleep infinity\n'];

test.for([
  { here: IDLES, restored: SAVES, waiting: ['shop_worker'] },
  { here: SAVES, restored: IDLES, waiting: [] },
])('holds $waiting back if the backup has $restored', async ({ here, restored, waiting }) => {
  const worker = { image: 'shop:1', command: 'sh /ops/run.sh', volumes: ['./ops:/ops', 'data:/data'] };
  await write('shop.yml', { services: { worker }, volumes: { data: {} } });
  await write('ops/run.sh', here);
  await write('backup/ops/run.sh', restored);
  const from = { directory: join(home, 'backup') };
  const restore = { './ops': { files: '/ops' }, data: { empty: 'a cache' } };
  const drill = BackupDrill.parse({ stack: { shop: '../shop.yml' }, from, restore });
  const read = await readDrill(join(home, 'drills/shop.drill.yml'), drill);
  const item = await pickItem(await openStore(from, { base: home }), '/ops', { now: new Date() });
  const stored = [{ target: read.targets.find(({ kind }) => kind === 'files'), item }] as StoredTarget[];
  expect([...(await findSidecars(read, { stored })).keys()]).toEqual(waiting);
});
