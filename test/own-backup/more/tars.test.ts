// Each night has a folder with a tar of the uploads, as `tar czf uploads.tar.gz uploads` writes it.
import { mkdir, rm, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { runDrills } from '../support/drills.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { expectVerdict } from '../../support/expected-finding.ts';
import { wholeOf } from '../../../src/model/finding.ts';

const IMAGE = 'registry.example.com/shop/web:1.4';
const STACK = {
  services: { web: { image: IMAGE, command: ['sleep', 'infinity'], volumes: ['uploads:/srv/uploads'] } },
  volumes: { uploads: {} },
};
let shop: Shop;
let reports: Readonly<Record<'lost' | 'open' | 'folder', Report>>;

/** @param numbers of pictures, the oldest night first */
async function writeNights(to: string, numbers: readonly number[]): Promise<void> {
  for (const [index, pictures] of numbers.entries()) {
    const at = daysAgo(numbers.length - index - 0.9);
    await rm(join(shop.path, 'uploads'), { recursive: true, force: true });
    for (let number = 1; number <= pictures; number++)
      await shop.write(`uploads/2026/${number}.dng`, 'photo');
    const tar = join(shop.path, to, `shop-${at.toISOString().slice(0, 10)}`, 'uploads.tar.gz');
    await mkdir(join(tar, '..'), { recursive: true });
    await execa('tar', ['-czf', tar, 'uploads'], { cwd: shop.path });
    await utimes(tar, at, at);
  }
}

beforeAll(async () => {
  shop = await Shop.open();
  await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
  await shop.write('deploy/web.yml', stringify(STACK));
  await writeNights('lost', [30, 30, 2]);
  await writeNights('complete', [30, 30]);
  /** @param find where the service looks for a picture */
  const drill = (from: string, files: string, find: string) => ({
    stack: { shop: '../deploy/web.yml' },
    from: { directory: `../${from}` },
    restore: { uploads: { files } },
    expect: [{ command: `cat /dev/null $(find ${find} -name 1.dng)`, in: 'web', contains: 'photo' }],
  });
  const tar = '/shop-*/uploads.tar.gz';
  reports = await runDrills({
    lost: await shop.writeDrill('lost', drill('lost', tar, '/srv/uploads')),
    open: await shop.writeDrill('open', drill('complete', tar, '/srv/uploads')),
    folder: await shop.writeDrill('folder', drill('complete', `${tar}/uploads`, '/srv/uploads/2026')),
  });
});
afterAll(() => shop[Symbol.asyncDispose]());

test('on the first night, the tars before show that most pictures are gone', () => {
  expectVerdict(reports.lost, 'not-recovered', {
    code: 'folder-lost-files',
    subject: 'uploads',
    params: { folder: 'uploads', now: 2, before: 30 },
  });
});

test('a tar with a folder of the name of the volume: the author of the drill has to say where its files belong', () => {
  const doubt = expectVerdict(reports.open, 'inconclusive', {
    code: 'archive-possibly-nested',
    subject: 'uploads',
    params: { archive: '/shop-*/uploads.tar.gz', directory: 'uploads' },
  });
  expect(reports.open.reason).toContain(wholeOf(doubt));
});

test('a folder of the tar is restored into the volume, and compared with the night before', () => {
  expect(reports.folder.verdict).toBe('recovered');
  const check = reports.folder.checks.find(({ name }) =>
    name.startsWith('uploads: nothing is missing compared with earlier backups'),
  );
  expect(check).toMatchObject({
    result: 'pass',
    detail: expect.stringContaining('1 backup before') as string,
  });
});
