// `init --from` on a directory with dumps of several servers, and their drills with the images that the dumps ask for.
import { appendFile, cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { makeBackups } from '../stores/support/production.ts';
import { backupsOfStores } from '../stores/support/project.ts';
import { IMAGES, SERVERS } from '../stores/support/servers.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { openProject, outcome, truncated } from './support/project.ts';

const project = await openProject();

const OF_POSTGRES = ['plain.sql', 'custom.dump', 'archive.tar'];
const OF_OTHERS = [
  'whole/mongo.archive.gz',
  'forms/mongo-folder',
  'whole/redis.rdb',
  'forms/appendonlydir',
  'whole/mysql.sql.gz',
];
/** The image that each drill has to choose. */
const WHOLE = {
  'plain-dump': /^postgres:18$/,
  'custom-dump': /^postgres:18$/,
  'archive-dump': /^postgres:18$/,
  'mongo-dump': /^mongo:8\.\d+$/,
  'mongo-folder-dump': /^mongo:8\.\d+$/,
  'atlas-dump': /^mongo:8\.0$/,
  'redis-dump': /^redis:8\.\d+$/,
  'appendonlydir-dump': /^redis:8\.\d+$/,
  'mysql-dump': /^mysql:9\.\d+$/,
};

/** With the tag of every minor version: conda-forge has the newest one. */
const withMinors = (image: (typeof IMAGES)['mongo']) => ({
  ...image,
  names: Array.from({ length: 20 }, (_, minor) => `${image.names[0]}.${minor}`),
});

let output: string;
beforeAll(async () => {
  const dumps = join(project.path, 'dumps');
  const [stores, postgres] = [await backupsOfStores(), await makeBackups(SERVERS, 'postgres-formats')];
  for (const name of OF_POSTGRES) await cp(join(postgres, name), join(dumps, name), { recursive: true });
  for (const path of OF_OTHERS)
    await cp(join(stores, path), join(dumps, path.replace(/.*\//, '')), { recursive: true });
  await project.write('dumps/cut-redis.rdb', await truncated(join(dumps, 'redis.rdb')));
  const archive = gunzipSync(await readFile(join(dumps, 'mongo.archive.gz'))).toString('latin1');
  const ofAtlas = archive.replace(/(?<=server_version\0.{4}8\.)\d/s, '1');
  await project.write('dumps/atlas.archive', Buffer.from(ofAtlas, 'latin1'));
  await project.write('dumps/README.txt', 'These are the dumps.');
  await writeImageArchive(
    [IMAGES.postgres, ...[IMAGES.mongo, IMAGES.redis, IMAGES.mysql].map(withMinors)],
    join(project.path, 'images.tar'),
  );
  const init = await project.swarmDrill('init', '--from', 'dumps');
  for (const name of await readdir(join(project.path, 'drills')))
    await appendFile(join(project.path, 'drills', name), 'images: ../images.tar\n');
  output = `${init.output}\n${(await project.swarmDrill('run')).output}`;
});

test('init writes a drill for each dump, and for nothing else', async () => {
  const names = [...Object.keys(WHOLE), 'cut-redis-dump'];
  expect(await readdir(join(project.path, 'drills'))).toEqual(names.map((one) => `${one}.drill.yml`).sort());
});

test.for(Object.entries(WHOLE))('%s is recovered by the server that wrote it', async ([drill, image]) => {
  const report = await project.report(drill).catch(() => expect.fail(output));
  expect(outcome(report)).toMatch(/^recovered: .*no application was tested/);
  expect(report.title.replace('restore of a dump into ', '')).toMatch(image);
});

test('the report says that a version of MongoDB has no image', async () => {
  expect(JSON.stringify(await project.report('atlas-dump'))).toContain(
    'the image mongo:8.1 was never published, so the drill used mongo:8.0',
  );
});

test('a truncated file on which the server does not start is not recovered', async () => {
  expect(outcome(await project.report('cut-redis-dump'))).toMatch(/^not-recovered/);
});

test('restore refuses the drill', async () => {
  expect(await project.swarmDrill('restore', 'plain-dump', '--dry-run')).toEqual({
    exitCode: 64,
    output: expect.stringContaining('tests a dump alone'),
  });
});
