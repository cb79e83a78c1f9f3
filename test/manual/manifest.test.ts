// Follows the guide's steps for a manifest in the sample project, whose backup lacks a directory that its manifest lists.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { FileEntry } from '../../src/pipeline/verify/production/manifest/format.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { manifestBytes } from '../support/manifest-bytes.ts';
import { SampleProject } from '../support/manual/sample-project.ts';
import { blocksOf, expectPrinted, walk } from '../support/manual/walk.ts';
import { needs } from '../support/needs.ts';

const PAGE = 'docs/guides/3-last-nights-backup.md';

const blockFrom = (start: string): string =>
  blocksOf(PAGE).find(({ text }) => text.startsWith(start))?.text ?? PAGE;

function manifestOfShop(time: Date): Promise<Buffer> {
  const web = { project: 'shop', service: 'web' };
  const mtime = Math.floor(Number(time) / 1000) - 86_400;
  const files = [
    ...Array.from({ length: 40 }, (_, index): FileEntry => [
      `${index + 1}.jpg`,
      `picture ${index + 1}\n`.length,
      mtime,
    ]),
    ...Array.from({ length: 12 }, (_, index): FileEntry => [`previews/passport-${index}.jpg`, 2000, mtime]),
  ];
  return manifestBytes(time, { node: 'node-1' }, [
    {
      record: 'service',
      ...web,
      image: 'python:3.13-slim',
      imageId: 'sha256:0123456789ab',
      digests: [],
      isRunning: true,
    },
    {
      record: 'mount',
      kind: 'volume',
      source: 'shop_uploads',
      uses: [{ ...web, path: '/uploads' }],
      listedAt: time.toISOString(),
    },
    [['', null, mtime], ['previews', null, mtime], ...files],
    { record: 'mount-end', files: files.length, bytes: 24_431, hashes: [] },
    {
      record: 'server',
      project: 'shop',
      service: 'db',
      product: 'Postgres',
      countedAt: time.toISOString(),
      defaultDatabase: 'shop',
      databases: [{ name: 'shop', tables: [{ name: 'public.orders', rows: 20_000 }] }],
    },
  ]);
}

test(`a reader adds a manifest as in ${PAGE}`, needs('restic'), async () => {
  await using sample = await SampleProject.create({ nights: 1 });
  const init = await sample.run(
    'npx swarm-drill init deploy/shop.yml --from /srv/restic --env ops/backup.env',
  );
  expect(init.stdout).toContain(`${blockFrom('swarm-drill manifest')}The backup must include that file`);

  const time = new Date();
  await writeFile(join(sample.home, 'srv/manifest.json.gz'), await manifestOfShop(time));
  await sample.backUp(time, 0);
  const red = await sample.run('npx swarm-drill run shop');
  expect(red.exitCode, red.stdout).toBe(1);
  expectPrinted(red.stdout, blockFrom('not-recovered'));
  await walk(PAGE, sample, 'with a manifest');

  const read = (name: string) => readFile(join(sample.home, 'project/reports/latest', name), 'utf8');
  const report = JSON.parse(await read('shop/report.json')) as Report;
  expect(report.reason).toMatch(/; compared with production$/);
  expect(report.production?.otherImages).toMatchObject([{ service: 'web' }]);
  expect(await read('evidence.json')).toMatch(/"comparedWith": ?"production"/);
  expect((await sample.run('grep -rl passport reports drills')).stdout).toBe('');
});
