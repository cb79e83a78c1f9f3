// A library of photos that comes back in parts, night after night, as its owner drills it.
import { randomBytes } from 'node:crypto';
import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { toolsRecipe } from '../../../src/lab/image/images.ts';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import type { BackupDrillInput } from '../../../src/project/drill-file/definition.ts';
import { ROOT } from '../../support/program.ts';
import { daysAgo, Shop } from '../support/shop.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

const IMAGE = 'registry.example.com/shop/photos:1';
const web = {
  image: IMAGE,
  command: ['python3', '-m', 'http.server', '8080', '--directory', '/photos'],
  volumes: ['photos:/photos'],
  ports: ['8080:8080'],
};
const PAGE = { http: ':8080/config/index.html', contains: 'tulips' };

let shop: Shop;
let file: string;
const program = (...args: string[]) =>
  execa('node', [join(ROOT, 'src/cli/start.mjs'), ...args], { cwd: ROOT, reject: false, all: true });
const reports = (): string[] => ['--reports', join(shop.path, 'reports')];

const writeDrill = (changes: Partial<BackupDrillInput> = {}): Promise<string> =>
  shop.writeDrill('photos', {
    restore: { photos: { files: join(shop.data, 'photos'), part: '1MB', always: ['config'] } },
    expect: [PAGE, { files: 'photos/**/*.dng', 'at-least': 20 }],
    rto: '10m',
    ...changes,
  });

async function night(): Promise<Report> {
  const { all } = await program('run', file, ...reports());
  const text = await readFile(join(shop.path, 'reports/latest/photos/report.json'), 'utf8').catch(() => {
    throw new Error(all);
  });
  return JSON.parse(text) as Report;
}
const resultOf = ({ verdict, reason }: Report): string => `${verdict}: ${reason}`;

/** The one with the contents of 2026. */
let pack = '';

beforeAll(async () => {
  shop = await Shop.open();
  await shop.writeImages({ names: [IMAGE], base: toolsRecipe });
  await shop.write('deploy/shop.yml', stringify({ services: { web }, volumes: { photos: {} } }));
  const add = async (year: number) => {
    for (let index = 0; index < 10; index++)
      await shop.write(`srv/photos/${year}/${index}.dng`, randomBytes(100_000), daysAgo(9));
  };
  await add(2026);
  await shop.backUp({ at: daysAgo(1.3) });
  pack = (await execa('find', [join(shop.path, 'backup/data'), '-size', '+900k'])).stdout;
  await add(2025);
  await shop.write('srv/photos/config/index.html', 'all about tulips');
  await shop.backUp();
  file = await writeDrill();
  await rename(pack, `${pack}.lost`);
});
afterAll(() => shop[Symbol.asyncDispose]());

test('`validate` counts only the part', async () => {
  const { all } = await program('validate', file);
  expect(all).toMatch(
    /a drill restores 1 MB of it[^]*disk: [12] MB needed for the data[^]*time: about 2 min/,
  );
});

test('the first night restores a half, counts all files, and names what never was', async () => {
  const report = await night();
  expect(resultOf(report)).toMatch(/^recovered/);
  expect(report.stored?.parts).toMatchObject([
    {
      all: { files: 21 },
      restored: { files: 11 },
      never: [{ folder: '2026' }],
      estimate: { isLowerBound: false },
    },
  ]);
  expect(report.checks).toContainEqual(
    expect.objectContaining({ name: 'a full restore would meet the RTO', result: 'pass' }),
  );
});

test('a lost pack is found on the night of its part', async () => {
  const report = await night();
  expect(resultOf(report)).toMatch(/^not-recovered: .*restic repository/);
  expect(report.stored?.parts).toMatchObject([{ restored: { files: 0 }, recent: { files: 11 } }]);
});

test('that part comes again in the next night, and an answer that may need an absent file proves nothing', async () => {
  await rename(`${pack}.lost`, pack);
  await writeDrill({ expect: [PAGE, { http: ':8080/2025/1.dng' }] });
  const report = await night();
  expect(report.stored?.parts).toMatchObject([{ recent: { files: 21 }, never: [] }]);
  expectVerdict(report, 'inconclusive', {
    code: 'expectation-may-need-other-part',
    params: { result: expect.stringContaining('404') },
  });
});

test('`status` and the evidence have the share', async () => {
  const share =
    'the restore target "photos" has 2.0 MB, and each run restores only a part of it. In the 30 days up to the last run, the runs together restored 100 % of the data. Each file has been restored at least once';
  expect((await program('status', ...reports())).all).toContain(share);
  const statement = JSON.parse(
    await readFile(join(shop.path, 'reports/latest/evidence.json'), 'utf8'),
  ) as object;
  expect(statement).toMatchObject({
    predicate: { results: { drills: [{ parts: [{ recent: { files: 21 } }] }] } },
  });
});

test('a folder that is gone from the backup is found at once, though it is not its turn', async () => {
  await rm(join(shop.data, 'photos/2026'), { recursive: true });
  await shop.backUp({ at: daysAgo(0.1) });
  await writeDrill({ expect: [PAGE] });
  expect(resultOf(await night())).toMatch(/^not-recovered: .*2026/);
});

test('the volume of a database is refused', async () => {
  await shop.write(
    'deploy/shop.yml',
    stringify({
      services: { db: { image: 'postgres:17', volumes: ['photos:/var/lib/postgresql/data'] } },
      volumes: { photos: {} },
    }),
  );
  expect((await program('validate', file)).all).toContain('contains the data files of the database db');
});
