// A restore target that the compose file lacks, while one of its variables has no value.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readDrill } from '../../../../src/pipeline/plan/read-drill.ts';
import { BackupDrill, type BackupDrillInput } from '../../../../src/project/drill-file/definition.ts';

const home = await mkdtemp(join(tmpdir(), 'swarm-drill-read-'));
afterAll(() => rm(home, { recursive: true }));
await writeFile(
  join(home, 'shop.yml'),
  "services: { web: { image: nginx, volumes: ['/srv/${SITE}uploads:/uploads'] } }",
);

const read = (restore: BackupDrillInput['restore'], env: Record<string, string> = {}) =>
  readDrill(
    join(home, 'shop.drill.yml'),
    BackupDrill.parse({ stack: { shop: 'shop.yml' }, from: { directory: 'backup' }, env, restore }),
  );
const UPLOADS = { '/srv/shop/uploads': { files: '/uploads' } };

test('names the variable as a possible cause of an unknown name', async () => {
  await expect(read(UPLOADS)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('these variables have no value: SITE') as string,
  });
});

test('does not name it for another mistake in a restore target', async () => {
  const error = await read({ web: { project: 'settings' } }).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'usage', message: expect.not.stringContaining('SITE') as string });
});

test('finds the target once the variable has a value', async () => {
  const { targets } = await read(UPLOADS, { SITE: 'shop/' });
  expect(targets.map(({ name }) => name)).toEqual(['/srv/shop/uploads']);
});
